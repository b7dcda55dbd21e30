package dev.banyan.overlay.deploy.core;

import java.util.List;

/**
 * The real state of a simulated member, whatever its node reports. It uses no type of the product.
 *
 * <p>The beginning of a version's name gives its behaviour: {@code bad} fails at once, {@code late} crashes 20 s after each start, {@code hang} has a
 * hook that hangs, and {@code stuck} hangs in the hook after the health gate. Versions that differ only after a {@code +} have the same bytes.
 */
class Machine {
    static final long NEVER = Long.MAX_VALUE;

    /** The behaviour of a hook. */
    enum Hook {
        WORKS,
        FAILS,
        HANGS
    }

    final String name;

    /** Each as {@code name=value}. */
    List<String> labels = List.of();

    boolean up;
    String current = "";
    boolean drained;

    /** Whether a hook or a health check has failed on its own since the last drain began. */
    boolean failedSinceDrain;

    /** Whether the service has passed a health check since its start. */
    boolean served;

    /** The time from which the service is down, until the hook restarts it. */
    long outageNanos = NEVER;

    /** The last time that the node started or stopped, or that its labels changed. */
    long disturbedNanos;

    /** The last time that a hook ended or a check failed; {@link #NEVER} while a hook runs. */
    long busyNanos;

    /** Whether the hook fails for every version. */
    boolean broken;

    /** The number of coming health checks that fail although the service works. */
    int lostProbes;

    Hook drain = Hook.WORKS;
    Hook migration = Hook.WORKS;

    Machine(String name) {
        this.name = name;
    }

    static String bytesOf(String version) {
        return version.split("\\+", 2)[0];
    }

    static boolean selects(String selector, List<String> labels) {
        for (String condition : selector.split(",", -1)) {
            if (!condition.isEmpty() && labels.contains(condition.replace("!=", "=")) == condition.contains("!=")) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return name + labels + " on '" + current + "'";
    }
}
