package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decides whether a seed connects back to a node that is testing for NAT ({@link NatTest}). A node chooses its
 * advertised address, so it could make the seed dial an unrelated host. The decision never depends on the outcome of an
 * earlier dial, which would tell the node something about that host.
 */
final class DialBackLimits {
    /** The minimum interval between dial-backs to one node; shorter than any interval at which {@link NatTest} repeats a request. */
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** The time after a node's last admitted request during which a request for another address is refused. */
    private static final long ADDRESS_CHANGE_NANOS = Duration.ofSeconds(20).toNanos();

    /** Beyond this number of nodes, the oldest request is forgotten. */
    private static final int NODES_MAX = 4096;

    private static final Pattern LOCAL =
            Pattern.compile("(?i)(localhost:|127\\.|0\\.|169\\.254\\.|\\[?(::|0:|fe80:)).*");

    private record Request(String address, long nanos) {}

    /** The last admitted request of each node, by node name, oldest first. */
    private final Map<String, Request> lastAdmitted = new BoundedMap<>(NODES_MAX);

    /**
     * Returns whether to dial the node, and if so records the request.
     *
     * @param remoteHost the IP address from which the request came
     */
    boolean admit(long nowNanos, NodeId node, String remoteHost) {
        String address = node.displayAddress();
        if (!node.isEdge() || !node.isDialable() || (isLocal(address) && !isLocal(remoteHost))) {
            return false;
        }
        Request last = lastAdmitted.get(node.name());
        if (last != null
                && nowNanos - last.nanos() < (last.address().equals(address) ? INTERVAL_NANOS : ADDRESS_CHANGE_NANOS)) {
            return false;
        }
        lastAdmitted.remove(node.name());
        lastAdmitted.put(node.name(), new Request(address, nowNanos));
        return true;
    }

    /** Whether the text starts with a loopback, link-local or unspecified address. */
    private static boolean isLocal(String address) {
        return LOCAL.matcher(address).matches();
    }
}
