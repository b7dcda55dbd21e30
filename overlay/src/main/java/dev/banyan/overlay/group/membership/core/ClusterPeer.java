package dev.banyan.overlay.group.membership.core;

/**
 * Another member of the cluster, as this node sees it.
 *
 * @param address its control address: the {@code host:port} of its Pekko remoting
 * @param status the name of its status in Pekko Cluster
 * @param active whether it is up or weakly up
 * @param leaving whether it is leaving or exiting
 * @param older whether it is active and has been a member for longer than this node
 * @param version its version of Banyan
 * @param outdated whether it runs a release that is too old for this node to accept
 */
public record ClusterPeer(
        String name,
        String address,
        String status,
        boolean active,
        boolean leaving,
        boolean reachable,
        boolean older,
        String version,
        boolean outdated) {
    boolean hasStatusDown() {
        return status.equals("Down");
    }
}
