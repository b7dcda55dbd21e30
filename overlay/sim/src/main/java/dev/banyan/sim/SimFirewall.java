package dev.banyan.sim;

import dev.banyan.tree.sim.SimEffect;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides which dials and datagrams reach a simulated node. Datagrams model the traffic on real nodes' mail links. An
 * open mail link works in both directions. A datagram therefore arrives if its sender can dial this node, or if this
 * node has recently opened a mail link to the sender.
 */
final class SimFirewall {
    /** The reason of a rejected dial. */
    static final String BLOCKED = "blocked by a firewall";

    /** The time for which a real node keeps an unused mail link open. */
    private static final long IDLE_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    /** The time at which the mail link to each node, by index, was last used. */
    private final TreeMap<Integer, Long> lastUsedNanos = new TreeMap<>();

    private final int self;
    private final SimReachability network;
    private final boolean failsDialsFast;

    /** @param failsDialsFast whether a blocked dial fails immediately instead of timing out */
    SimFirewall(int self, SimReachability network, boolean failsDialsFast) {
        this.failsDialsFast = failsDialsFast;
        this.self = self;
        this.network = network;
    }

    boolean failsDialsFast() {
        return failsDialsFast;
    }

    /** Whether the given node can open a connection to this node. */
    boolean acceptsDial(int from) {
        return network.canDial(from, self);
    }

    /** Records the mail links that this node's outgoing datagrams open or keep alive. */
    void recordSent(long nowNanos, List<SimEffect> effects) {
        for (SimEffect effect : effects) {
            if (effect instanceof SimEffect.SendDatagram datagram && network.canDial(self, datagram.to())) {
                lastUsedNanos.put(datagram.to(), nowNanos);
            }
        }
    }

    /** Whether a datagram from that node arrives. One that needs this node's own mail link keeps the link alive. */
    boolean admitDatagram(long nowNanos, int from) {
        return acceptsDial(from)
                || lastUsedNanos.computeIfPresent(
                                from, (_, used) -> nowNanos - used < IDLE_TIMEOUT_NANOS ? nowNanos : null)
                        != null;
    }
}
