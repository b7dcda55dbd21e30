package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.deploy.RolloutOption;
import dev.banyan.server.cli.DurationConverter;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command-line form of the {@link RolloutOption}s. */
final class RolloutArguments {
    private static final Pattern AMOUNT = Pattern.compile("\\s*(\\d{1,9})\\s*(%?)\\s*");

    enum Promotion {
        auto,
        manual
    }

    enum OnFailure {
        rollback,
        pause
    }

    private RolloutArguments() {}

    /** Creates a picocli mixin with these options. An option that the user omits has the value null. */
    static CommandSpec mixin() {
        CommandSpec mixin = CommandSpec.create();
        for (RolloutOption option : RolloutOption.values()) {
            OptionSpec.Builder spec = OptionSpec.builder("--" + option.key).description(option.help);
            switch (option.type) {
                case COUNT -> spec.paramLabel("N").type(Integer.class);
                case AMOUNT -> spec.paramLabel("N|P%").type(String.class);
                case PERCENT -> spec.paramLabel("P%").type(String.class);
                case TIME -> spec.paramLabel("TIME").type(Duration.class).converters(new DurationConverter());
                case FLAG -> spec.type(Boolean.class);
                case MODE -> spec.paramLabel("MODE").type(Promotion.class);
                case ACTION -> spec.paramLabel("ACTION").type(OnFailure.class);
            }
            if (!option.help.isEmpty()) {
                mixin.addOption(spec.build());
            }
        }
        return mixin;
    }

    /** Applies the user's options to {@code base}; throws {@link IllegalArgumentException} if they are invalid. */
    static DeployOptions apply(CommandSpec mixin, DeployOptions base) {
        DeployOptions options = base;
        for (RolloutOption option : RolloutOption.values()) {
            Object value = mixin.findOption(option.key).getValue();
            if (value != null && !option.help.isEmpty()) {
                options = apply(option, value, options);
            }
        }
        if (options.manualPromotion() && options.canary() == 0) {
            throw new IllegalArgumentException("--promote manual holds after the canaries; add --canary 1");
        }
        return options;
    }

    private static DeployOptions apply(RolloutOption option, Object value, DeployOptions options) {
        boolean isBatchPercentage =
                option == RolloutOption.BATCH && value.toString().contains("%");
        long number = switch (option.type) {
            case COUNT -> (Integer) value;
            case AMOUNT -> parseAmount(option, value, "a number of members or a percentage, such as 5 or 25%");
            case PERCENT -> parseAmount(option, value, "a percentage, such as 50%");
            case TIME -> ((Duration) value).toMillis();
            case FLAG, MODE, ACTION ->
                value.equals(true) || value == Promotion.manual || value == OnFailure.pause ? 1 : 0;
        };
        return (isBatchPercentage ? RolloutOption.BATCH_PERCENT : option).applyTo(options, number);
    }

    private static int parseAmount(RolloutOption option, Object text, String expected) {
        Matcher amount = AMOUNT.matcher(text.toString());
        if (!amount.matches()) {
            throw new IllegalArgumentException("--" + option.key + " must be " + expected + ", was '" + text + "'");
        }
        return Integer.parseInt(amount.group(1));
    }
}
