package dev.banyan.server.admin.request;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.deploy.RolloutOption;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The request fields for the strategy of a rollout: one optional field for each {@link RolloutOption}.
 *
 * @param values the fields that are present, each of the type that {@link #typeOf} names
 */
public record StrategyFields(Map<String, Object> values) {
    static Class<?> typeOf(RolloutOption option) {
        return switch (option.type) {
            case COUNT, AMOUNT, PERCENT, TIME -> Integer.class;
            case FLAG, MODE, ACTION -> Boolean.class;
        };
    }

    static StrategyFields of(DeployOptions options) {
        RolloutOption unusedBatchOption = options.batchIsPercent() ? RolloutOption.BATCH : RolloutOption.BATCH_PERCENT;
        Map<String, Object> values = new LinkedHashMap<>();
        for (RolloutOption option : RolloutOption.values()) {
            if (option != unusedBatchOption && option.isSetIn(options)) {
                int value = Math.toIntExact(option.valueIn(options));
                values.put(option.field, typeOf(option) == Boolean.class ? value != 0 : value);
            }
        }
        return new StrategyFields(values);
    }

    /** Overrides {@code base} with these fields. Throws {@link IllegalArgumentException} if one is out of range. */
    DeployOptions applyTo(DeployOptions base) {
        DeployOptions options = base;
        for (RolloutOption option : RolloutOption.values()) {
            Object value = values.get(option.field);
            if (value != null) {
                options =
                        option.applyTo(options, value instanceof Integer number ? number : value.equals(true) ? 1 : 0);
            }
        }
        return options;
    }
}
