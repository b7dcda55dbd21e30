package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployOptions.Option;
import dev.banyan.overlay.deploy.core.Strategy;
import java.time.Duration;

/**
 * The rollout options, as shared by the command line, the project file, the admin API and {@link OptionInheritance}.
 * Values are numbers: milliseconds for a time, and 0 or 1 for a flag or a choice. {@link DeployOptions} has their
 * defaults and checks their ranges.
 *
 * <p>A new option needs a constant here, one of the same name in {@code DeployOptions.Option}, and accessors in {@code
 * DeployOptions}. The rollout logic reads it with {@link Strategy#extension}, which returns 0 for generations that
 * predate the option, so 0 must mean the behaviour without the option.
 */
public enum RolloutOption {
    CANARY("canary", "canary", Type.COUNT, "Activate this many members first, and continue only if they are healthy."),
    BATCH(
            "batch",
            "batch",
            Type.AMOUNT,
            "Activate at most this many members, or this share of the targets, at a time (default: all). Also limits rollbacks and members that catch up."),
    /** {@link #BATCH} given as a percentage. At most one of the two is non-zero. */
    BATCH_PERCENT("batch", "batchPercent", Type.PERCENT, ""),
    INTERVAL("interval", "intervalMillis", Type.TIME, "Wait this long between waves."),
    PROMOTION(
            "promote",
            "manualPromotion",
            Type.MODE,
            "'manual': hold after the canaries until 'banyan deployment resume' (default: auto)."),
    BY_SITE(
            "by-site",
            "bySite",
            Type.FLAG,
            "Finish one site before starting the next. By default, each wave is spread over the sites."),
    MIN_HEALTHY(
            "min-healthy",
            "minHealthyMillis",
            Type.TIME,
            "How long the health check must pass without interruption (default: 5s)."),
    HEALTH_TIMEOUT(
            "health-timeout",
            "healthTimeoutMillis",
            Type.TIME,
            "How long the health check may fail after the hook, while the service starts (default: 1m)."),
    BAKE(
            "bake",
            Strategy.BAKE,
            Type.TIME,
            "Keep counting failures this long after the last wave, before the version becomes stable."),
    MAX_FAILURES(
            "max-failures",
            "maxFailures",
            Type.COUNT,
            "Stop when more than this many members have failed (default: 0)."),
    ON_FAILURE(
            "on-failure",
            "pauseOnFailure",
            Type.ACTION,
            "'rollback': return the activated members to the stable version; 'pause': leave them (default: rollback)."),
    MIN_REACHABLE(
            "min-reachable",
            "minReachablePercent",
            Type.PERCENT,
            "Pause while fewer than this share of the known targets respond (default: 50%%).");

    /** The syntax of a value on the command line. */
    public enum Type {
        COUNT,
        /** A count or a percentage. */
        AMOUNT,
        PERCENT,
        TIME,
        FLAG,
        /** {@code auto} (0) or {@code manual} (1). */
        MODE,
        /** {@code rollback} (0) or {@code pause} (1). */
        ACTION
    }

    /** The name on the command line, without the dashes, and in the project file. */
    public final String key;

    /** The name in the admin API and in {@link Strategy#values}. */
    public final String field;

    public final Type type;

    /** The help text, as a format string; empty if this constant shares the command-line option of another. */
    public final String help;

    RolloutOption(String key, String field, Type type, String help) {
        this.key = key;
        this.field = field;
        this.type = type;
        this.help = help;
    }

    public long valueIn(DeployOptions options) {
        return switch (this) {
            case CANARY -> options.canary();
            case BATCH -> options.batchIsPercent() ? 0 : options.batch();
            case BATCH_PERCENT -> options.batchIsPercent() ? options.batch() : 0;
            case INTERVAL -> options.interval().toMillis();
            case PROMOTION -> options.manualPromotion() ? 1 : 0;
            case BY_SITE -> options.bySite() ? 1 : 0;
            case MIN_HEALTHY -> options.minHealthy().toMillis();
            case HEALTH_TIMEOUT -> options.healthTimeout().toMillis();
            case BAKE -> options.bake().toMillis();
            case MAX_FAILURES -> options.maxFailures();
            case ON_FAILURE -> options.rollbackOnFailure() ? 0 : 1;
            case MIN_REACHABLE -> options.minReachable();
        };
    }

    /** Returns a copy with this value, or throws {@link IllegalArgumentException} if the value is out of range. */
    public DeployOptions applyTo(DeployOptions options, long value) {
        return switch (this) {
            case CANARY -> options.withCanary(Math.toIntExact(value));
            case BATCH -> options.withBatch(Math.toIntExact(value));
            case BATCH_PERCENT -> options.withBatchPercent(Math.toIntExact(value));
            case INTERVAL -> options.withInterval(Duration.ofMillis(value));
            case PROMOTION -> options.withManualPromotion(value != 0);
            case BY_SITE -> options.withBySite(value != 0);
            case MIN_HEALTHY -> options.withMinHealthy(Duration.ofMillis(value));
            case HEALTH_TIMEOUT -> options.withHealthTimeout(Duration.ofMillis(value));
            case BAKE -> options.withBake(Duration.ofMillis(value));
            case MAX_FAILURES -> options.withMaxFailures(Math.toIntExact(value));
            case ON_FAILURE -> options.withRollbackOnFailure(value == 0);
            case MIN_REACHABLE -> options.withMinReachable(Math.toIntExact(value));
        };
    }

    /** Whether the option has been set, even if to its default. {@link #BATCH} and {@link #BATCH_PERCENT} count as set together. */
    public boolean isSetIn(DeployOptions options) {
        return options.isSet(this == BATCH_PERCENT ? Option.BATCH : Option.valueOf(name()));
    }

    /**
     * Returns the value of an omitted option, normally that of the previous deployment. Relaxed failure limits are not
     * inherited, so that an emergency deployment does not weaken later ones.
     */
    long inheritedValue(long previousValue, long defaultValue) {
        return switch (this) {
            case MAX_FAILURES -> defaultValue;
            case MIN_REACHABLE -> Math.max(previousValue, defaultValue);
            default -> previousValue;
        };
    }

    /** The option with a value, as an operator types it. */
    String asArgument(long value) {
        return "--" + key
                + switch (type) {
                    case COUNT, AMOUNT -> " " + value;
                    case PERCENT -> " " + value + "%";
                    case TIME -> " " + (value % 1000 == 0 ? value / 1000 + "s" : value + "ms");
                    case FLAG -> value != 0 ? "" : "=false";
                    case MODE -> value != 0 ? " manual" : " auto";
                    case ACTION -> value != 0 ? " pause" : " rollback";
                };
    }
}
