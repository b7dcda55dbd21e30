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
 * Keeps system properties out of a complete configuration. Pekko adds the defaults, merged with the system properties, as a fallback and
 * then validates against that fallback. That would let in properties that have no default, and {@code -Dpekko.cluster.seed-nodes.0=...} would fail
 * the start unless the node had that seed too. This dynamic proxy turns both steps into no-ops.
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
                // it cannot be invoked.
                case "toFallbackValue" -> config.root();
                default -> method.invoke(config, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
