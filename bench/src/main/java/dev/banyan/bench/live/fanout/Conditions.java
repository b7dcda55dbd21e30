package dev.banyan.bench.live.fanout;

import dev.banyan.tree.config.BitRate;
import java.util.Optional;

/**
 * The environment in which all contestants run.
 *
 * @param tuned whether the JVMs get the options and the class archive of {@code banyan node}, and not the default options that
 *     an application has
 * @param restarts whether every round starts new JVMs; otherwise they run until the last round
 * @param linkRate the bandwidth of each process in both directions, in a network namespace of its own; empty for the loopback interface
 */
public record Conditions(boolean tuned, boolean restarts, Optional<BitRate> linkRate) {
    /** Default JVM options on the loopback interface. */
    public static final Conditions PLAIN = new Conditions(false, false, Optional.empty());
}
