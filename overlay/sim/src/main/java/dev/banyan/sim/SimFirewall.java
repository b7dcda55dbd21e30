package dev.banyan.sim;

import dev.banyan.tree.sim.SimEffect;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** The mail links of a simulated node that accepts no connections: it only hears from nodes that it has written to recently. */
final class SimFirewall {
    /** As long as a real node keeps a silent mail link open. */
    private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    /** When the link to each node, by index, was last used. */
    private final TreeMap<Integer, Long> usedNanos = new TreeMap<>();

    /** Opens a link to the recipient of each datagram among the effects. */
    void sent(long nowNanos, List<SimEffect> effects) {
        for (SimEffect effect : effects) {
            if (effect instanceof SimEffect.SendDatagram datagram) {
                usedNanos.put(datagram.to(), nowNanos);
            }
        }
    }

    /** Whether a datagram from that node arrives. */
    boolean admits(long nowNanos, int from) {
        return usedNanos.computeIfPresent(from, (node, used) -> nowNanos - used < IDLE_NANOS ? nowNanos : null) != null;
    }
}
