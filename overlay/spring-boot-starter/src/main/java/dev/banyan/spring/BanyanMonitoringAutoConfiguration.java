package dev.banyan.spring;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayMetrics;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/**
 * Provides the health indicator {@code banyan} if Actuator is present, and {@link OverlayMetrics} if Micrometer is. Both
 * describe the only or primary {@link Overlay} bean, which the application may define itself.
 */
@AutoConfiguration(after = BanyanAutoConfiguration.class)
@Conditional(Switches.Enabled.class)
@ConditionalOnSingleCandidate(Overlay.class)
public final class BanyanMonitoringAutoConfiguration {
    BanyanMonitoringAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        OverlayMetrics banyanMetrics(Overlay node) {
            return new OverlayMetrics(node);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @Conditional(Switches.HealthEnabled.class)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = {"banyanHealthIndicator", "banyanHealthContributor"})
        org.springframework.boot.actuate.health.HealthIndicator banyanHealthIndicator(Overlay node) {
            Supplier<NodeHealth> probe = NodeHealth.healthCheck(node);
            return () -> {
                NodeHealth health = probe.get();
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @Conditional(Switches.HealthEnabled.class)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = {"banyanHealthIndicator", "banyanHealthContributor"})
        org.springframework.boot.health.contributor.HealthIndicator banyanHealthIndicator(Overlay node) {
            Supplier<NodeHealth> probe = NodeHealth.healthCheck(node);
            return () -> {
                NodeHealth health = probe.get();
                return org.springframework.boot.health.contributor.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }
}
