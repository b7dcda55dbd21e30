package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A group's tree, assembled from the responses of all members at about the same time.
 *
 * @param group the group's name
 * @param root the name of the root of the querying node's tree; empty until that node knows the root
 * @param members each member's description of itself, sorted by name
 * @param silent the members that did not respond in time. An edge node responds only while it is in the same tree as
 *     the querying node
 */
public record TreeSurvey(String group, Optional<String> root, List<Member> members, List<String> silent) {
    public TreeSurvey {
        members = List.copyOf(members);
        silent = List.copyOf(silent);
    }

    /**
     * One member's position in the tree.
     *
     * @param parent the name of its parent; empty on a root and while it is searching for a parent
     * @param attached whether it is the root, or has a parent and has recently received a root heartbeat
     * @param coordinateErrorP50 the median relative error of the round-trip times recently predicted from network
     *     coordinates; empty until a prediction has been compared with a measurement
     * @param fanOut the maximum number of children
     * @param neighbours its tree neighbours: first the parent, then the children sorted by name
     */
    public record Member(
            String name,
            Optional<String> parent,
            boolean attached,
            OptionalDouble coordinateErrorP50,
            int fanOut,
            List<Neighbour> neighbours) {
        public Member {
            neighbours = List.copyOf(neighbours);
        }
    }

    /**
     * A tree neighbour, with the traffic on all tree and bulk links to it since the member started, including frame
     * headers.
     *
     * @param child {@code true} for a child, {@code false} for the parent
     * @param rtt the measured round-trip time; zero if not yet measured
     */
    public record Neighbour(String name, boolean child, Duration rtt, long bytesSent, long bytesReceived) {}
}
