package dev.banyan.spring;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Conditions on boolean properties. Unlike {@code @ConditionalOnProperty}, they understand "on" and "off". */
final class Switches {
    static final String ENABLED = "banyan.enabled";
    static final String AUTO_JOIN = "banyan.auto-join";

    private Switches() {}

    private static boolean isOn(ConditionContext context, String property, boolean defaultValue) {
        return Binder.get(context.getEnvironment())
                .bind(property, Boolean.class)
                .orElse(defaultValue);
    }

    static final class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isOn(context, ENABLED, true);
        }
    }

    static final class AutoJoin implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isOn(context, AUTO_JOIN, true);
        }
    }

    /** Equivalent to {@code @ConditionalOnEnabledHealthIndicator}, whose package depends on the Spring Boot version. */
    static final class HealthEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean byDefault = isOn(context, "management.health.defaults.enabled", true);
            return isOn(context, "management.health.banyan.enabled", byDefault);
        }
    }
}
