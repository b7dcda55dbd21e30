package dev.banyan.overlay.node.spring;

import io.netty.util.Version;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Skips the Spring Boot auto-configurations that would match only because Banyan depends on Netty and Jackson 2. The
 * class path does not tell who added a library, so the application is assumed to use a library if the class path has
 * one of its modules that Banyan does not need, or if a related property is set.
 */
final class DependencyFilter
        implements AutoConfigurationImportFilter, Condition, BeanClassLoaderAware, BeanFactoryAware, EnvironmentAware {
    static final String BOOT_3_NETTY = "org.springframework.boot.autoconfigure.netty.NettyAutoConfiguration";
    static final String BOOT_3_JACKSON = "org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration";
    static final String BOOT_4_JACKSON_2 =
            "org.springframework.boot.actuate.autoconfigure.endpoint.jackson.Jackson2EndpointAutoConfiguration";

    private static final Set<String> BANYAN_NETTY_MODULES = Set.of(
            "netty-buffer",
            "netty-codec",
            "netty-codec-base",
            "netty-common",
            "netty-handler",
            "netty-resolver",
            "netty-transport",
            "netty-transport-classes-epoll",
            "netty-transport-native-epoll",
            "netty-transport-native-unix-common");

    /**
     * Classes that show that the application has Jackson 2 modules of its own; Spring Boot's Jackson 2 support adds the
     * first two. The names omit the package prefix, because shading would rewrite a full class name.
     */
    private static final List<String> OTHER_JACKSON_2_MODULES = List.of(
            "datatype.jdk8.Jdk8Module",
            "module.paramnames.ParameterNamesModule",
            "module.kotlin.KotlinModule",
            "dataformat.cbor.CBORFactory",
            "dataformat.xml.XmlMapper",
            "dataformat.yaml.YAMLFactory");

    private @Nullable ClassLoader loader;
    private @Nullable Environment environment;
    private @Nullable ConditionEvaluationReport report;

    /** @param candidates has null in place of each class that another filter has rejected */
    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            String candidate = candidates[i];
            matches[i] = candidate == null || isWanted(candidate);
            if (!matches[i] && report != null) {
                report.recordConditionEvaluation(
                        candidate, this, ConditionOutcome.noMatch("only Banyan uses the library"));
            }
        }
        return matches;
    }

    /** Never called: this class is a {@link Condition} only because the report needs one for each outcome. */
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return false;
    }

    private boolean isWanted(String candidate) {
        return switch (candidate) {
            case BOOT_3_NETTY ->
                isSet("spring.netty.leak-detection")
                        || !BANYAN_NETTY_MODULES.containsAll(
                                Version.identify(loader).keySet());
            case BOOT_3_JACKSON ->
                appUsesJackson2()
                        // Actuator needs Jackson, but adds no module that would reveal this.
                        || isPresent("org.springframework.boot.actuate.endpoint.annotation.Endpoint")
                        || (isPresent("org.springframework.http.converter.HttpMessageConverter")
                                && !hasReplacedJackson());
            case BOOT_4_JACKSON_2 -> appUsesJackson2() || !isPresent("tools.jackson.databind.ObjectMapper");
            default -> true;
        };
    }

    /** Whether this is a web application with Gson or JSON-B. Without Jackson's modules, these replace Jackson. */
    private boolean hasReplacedJackson() {
        return isPresent("org.springframework.web.servlet.DispatcherServlet")
                && (isPresent("com.google.gson.Gson") || isPresent("jakarta.json.bind.Jsonb"));
    }

    private boolean appUsesJackson2() {
        return isSet("spring.http.converters.preferred-json-mapper")
                || isSet("spring.mvc.converters.preferred-json-mapper")
                || isSet("spring.http.codecs.preferred-json-mapper")
                || OTHER_JACKSON_2_MODULES.stream().anyMatch(name -> isPresent("com.fasterxml.jackson." + name));
    }

    private boolean isSet(String property) {
        return environment != null && environment.containsProperty(property);
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, loader);
    }

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        this.loader = loader;
    }

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        report = ConditionEvaluationReport.find(beans);
    }
}
