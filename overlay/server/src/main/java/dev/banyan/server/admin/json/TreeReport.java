package dev.banyan.server.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's tree, assembled from the reports of all members.
 *
 * @param root the root that this node follows; null if it has none yet
 * @param nodes sorted by depth, then by name
 * @param silent members that did not respond in time
 * @param lost members that became unreachable in the last 24 hours without leaving, and have not returned
 */
public record TreeReport(String group, @Nullable String root, List<Node> nodes, List<String> silent, List<Lost> lost) {
    public TreeReport {
        nodes = List.copyOf(nodes);
        silent = List.copyOf(silent);
        lost = List.copyOf(lost);
    }

    /**
     * A member that is presumed dead.
     *
     * @param since when this node first found the member unreachable; ISO 8601
     */
    public record Lost(String name, String since) {}

    /**
     * One member.
     *
     * @param parent null on a root and on a member that is looking for a parent
     * @param children sorted by name
     * @param depth 0 on the root; -1 if its ancestors do not lead to a root
     * @param rttMillis measured round-trip time to the parent; 0 without a parent
     * @param attached whether it has received a recent root heartbeat
     * @param coordinateErrorP50 median relative error of recently predicted round-trip times; null before the first
     *     measurement
     * @param fanOut maximum number of children
     * @param links the parent, then the children by name
     * @param role {@code core} or {@code edge}; null for a member that has just joined
     * @param site null if the member has none, or this node does not know the member's site
     * @param reachability null for a member that has just joined
     */
    public record Node(
            String name,
            @Nullable String parent,
            List<String> children,
            int depth,
            double rttMillis,
            boolean attached,
            @Nullable Double coordinateErrorP50,
            int fanOut,
            List<Link> links,
            @Nullable String role,
            @Nullable String site,
            @Nullable Reachability reachability) {
        public Node {
            children = List.copyOf(children);
            links = List.copyOf(links);
        }
    }

    /**
     * A member's tree neighbour, and the traffic on all links between them since the member started, including headers.
     *
     * @param role the peer's role: PARENT or CHILD
     */
    public record Link(String peer, String role, double rttMillis, long bytesSent, long bytesReceived) {}
}
