package dev.banyan.overlay;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The programs that a deployed version can supply; see {@link DeployOptions#withHooks}. */
public enum DeployHook {
    /** Migrates data, on one member before the first wave. It never runs for a rollback. */
    BEFORE_ROLLOUT,
    /** Drains a member before it switches to the version. */
    BEFORE_SWITCH,
    /** Starts or restarts the service after the switch. It takes the place of {@code banyan.receive.hook}. */
    ACTIVATE,
    /** Tests the service, repeatedly. */
    HEALTH_CHECK,
    /** Returns a member to service after its health check has passed for {@link DeployOptions#minHealthy}. */
    AFTER_HEALTHY,
    /** Prints the service's log after another hook has failed. The last lines of the output are reported with that failure. */
    FAILURE_OUTPUT;

    /** Returns the name in the project file and the admin API, such as {@code health-check}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the hook with this {@link #key}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static DeployHook ofKey(String key) {
        return Stream.of(values())
                .filter(hook -> hook.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown hook '" + key + "'; the hooks are "
                        + Stream.of(values()).map(DeployHook::key).collect(Collectors.joining(", "))));
    }
}
