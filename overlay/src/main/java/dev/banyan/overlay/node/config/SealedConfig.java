package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.ApplicationLoader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Keeps system properties out of a complete configuration. Pekko adds its defaults, merged with the system properties,
 * as a fallback, and then validates the configuration against that fallback. The first step would let in properties
 * that have no default. The second would reject {@code -Dpekko.cluster.seed-nodes.0=...} unless the configuration had
 * that seed too. This dynamic proxy turns both steps ({@code withFallback} and {@code checkValid}) into no-ops.
 */
public final class SealedConfig implements InvocationHandler {
    private final Config config;

    private SealedConfig(Config config) {
        this.config = config;
    }

    /** Wraps the configuration if any {@code pekko.*} system property is set; otherwise returns it unchanged. */
    public static Config of(Config config) {
        Class<?> type = config.getClass();
        return ConfigFactory.systemProperties().hasPath("pekko")
                ? (Config) Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), new SealedConfig(config))
                : config;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "checkValid" -> null;
                case "withFallback" ->
                    arguments[0].equals(ConfigFactory.defaultReference(ApplicationLoader.find()))
                            ? proxy
                            : method.invoke(config, arguments);
                // Called when this configuration is the fallback of another. The method's interface is not public, so
                // reflection cannot invoke it.
                case "toFallbackValue" -> config.root();
                default -> method.invoke(config, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
