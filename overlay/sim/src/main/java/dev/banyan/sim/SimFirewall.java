package dev.banyan.sim;

import dev.banyan.tree.sim.SimEffect;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** The mail links of a simulated node. It hears from nodes that can connect to it, and from those to which it has recently connected itself. */
final class SimFirewall {
    /** The reason of a rejected dial. */
    static final String BLOCKED = "blocked by a firewall";

    /** As long as a real node keeps a silent mail link open. */
    private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    /** When the link to each node, by index, was last used. */
    private final TreeMap<Integer, Long> usedNanos = new TreeMap<>();

    private final int self;
    private final SimReachability network;
    private final boolean rejects;

    /** @param rejects whether a blocked dial fails at once instead of timing out */
    SimFirewall(int self, SimReachability network, boolean rejects) {
        this.rejects = rejects;
        this.self = self;
        this.network = network;
    }

    boolean rejects() {
        return rejects;
    }

    /** Whether that node can open a connection to this one. */
    boolean accepts(int from) {
        return network.canDial(from, self);
    }

    /** Opens a link to the recipient of each datagram among the effects. */
    void sent(long nowNanos, List<SimEffect> effects) {
        for (SimEffect effect : effects) {
            if (effect instanceof SimEffect.SendDatagram datagram && network.canDial(self, datagram.to())) {
                usedNanos.put(datagram.to(), nowNanos);
            }
        }
    }

    /** Whether a datagram from that node arrives. */
    boolean admits(long nowNanos, int from) {
        return accepts(from)
                || usedNanos.computeIfPresent(from, (node, used) -> nowNanos - used < IDLE_NANOS ? nowNanos : null)
                        != null;
    }
}
