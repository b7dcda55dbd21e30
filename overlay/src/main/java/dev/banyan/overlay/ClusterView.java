package dev.banyan.overlay;

import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the cluster as one node sees it.
 *
 * @param state this node's membership state
 * @param detail a description of what the node is waiting for; empty if it is a member
 * @param seeds the configured seed nodes, each as {@code host:port}
 * @param members the known nodes, including this one, sorted by name; an edge node lists only itself
 * @param obstacle why no seed can admit this node, if that is certain; the node cannot join until the cause is fixed
 * @param otherGroups the sorted names of the groups that a sample of the other nodes have joined, which may include
 *     this node's own groups; a node takes that sample only while it is the root of a group
 */
public record ClusterView(
        State state,
        String detail,
        List<String> seeds,
        List<Member> members,
        Optional<String> obstacle,
        List<String> otherGroups) {
    public ClusterView {
        seeds = List.copyOf(seeds);
        members = List.copyOf(members);
        otherGroups = List.copyOf(otherGroups);
    }

    /** Creates a view without an obstacle or other groups. */
    public ClusterView(State state, String detail, List<String> seeds, List<Member> members) {
        this(state, detail, seeds, members, Optional.empty(), List.of());
    }

    /** The membership states of a node. */
    public enum State {
        /** The node is looking for a cluster to join. */
        JOINING,
        /** The node is a member of the cluster. */
        MEMBER,
        /** The cluster has removed (downed) the node, which is about to rejoin it. Its groups continue. */
        REBUILDING,
        /** The node is shutting down. */
        LEAVING
    }

    /**
     * A node of the cluster.
     *
     * @param name the node's name
     * @param address the {@code host:port} of its control channel
     * @param status its status in Pekko Cluster: Joining, WeaklyUp, Up, Leaving, Exiting or Down
     * @param reachable whether it responds to the cluster's heartbeats
     * @param version the Banyan version that it runs; empty if unknown
     */
    public record Member(String name, String address, String status, boolean reachable, String version) {
        /** Creates a member whose version is unknown. */
        public Member(String name, String address, String status, boolean reachable) {
            this(name, address, status, reachable, "");
        }
    }
}
