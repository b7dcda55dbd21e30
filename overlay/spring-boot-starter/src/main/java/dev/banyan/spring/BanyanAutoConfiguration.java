package dev.banyan.spring;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Provides the {@link OverlaySettings}, {@link Overlay} and {@link Group} beans, unless {@code banyan.enabled} is false.
 * An application that defines its own {@code Overlay} bean must join groups itself.
 */
@AutoConfiguration
@Conditional(Switches.Enabled.class)
public final class BanyanAutoConfiguration {
    BanyanAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    OverlaySettings banyanSettings(
            ConfigurableEnvironment environment, ObjectProvider<OverlaySettingsCustomizer> customizers) {
        OverlaySettings settings = SettingsBinder.bind(environment);
        for (OverlaySettingsCustomizer customizer : customizers.orderedStream().toList()) {
            settings = customizer.customize(settings);
        }
        return settings;
    }

    /** The node and its group are never lazy beans, because a node receives and relays even if no bean refers to it. */
    @Configuration(proxyBeanMethods = false)
    @Conditional(Switches.Enabled.class)
    @ConditionalOnMissingBean(Overlay.class)
    static class Node {
        @Bean
        SubscriptionDrain banyanSubscriptionDrain(ConfigurableApplicationContext context) {
            return new SubscriptionDrain(context);
        }

        /** The node closes only after its dependent beans and all lifecycle beans (such as the web server) stop. */
        @Bean(destroyMethod = "close")
        @Lazy(false)
        Overlay banyanOverlay(OverlaySettings settings) {
            try {
                return Overlay.start(settings);
            } catch (ConfigException e) {
                throw NodeStartException.invalidSetting(String.valueOf(e.getMessage()), e);
            } catch (OverlayException e) {
                throw new NodeStartException(
                        String.valueOf(e.getMessage()),
                        "Correct the cause, or set " + Switches.ENABLED + "=false to start without a node.",
                        e);
            }
        }

        /** No destroy method: the node leaves the group as it closes, and an explicit leave would delete resumable partial files. */
        @Bean(destroyMethod = "")
        @Lazy(false)
        @ConditionalOnMissingBean
        @Conditional(Switches.AutoJoin.class)
        Group banyanGroup(Overlay node, OverlaySettings settings, ConfigurableEnvironment environment) {
            Duration timeout = AutoJoin.timeout(environment);
            return AutoJoin.join(node, settings.config().getString("banyan.group"), timeout);
        }
    }
}
