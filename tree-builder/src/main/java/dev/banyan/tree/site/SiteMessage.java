package dev.banyan.tree.site;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;

/**
 * Messages about sites. They travel on tree links and require protocol version 5 or later. A message for particular
 * members is forwarded along the tree towards them.
 */
public sealed interface SiteMessage extends TreeMessage {
    /** The maximum number of members in one message. */
    int MEMBERS_MAX = 256;

    /** The maximum number of landmarks, and also of the parents in an {@link Advise}. */
    int LANDMARKS_MAX = 32;

    private static <T> List<T> bounded(List<T> list, int sizeMax) {
        if (list.size() > sizeMax) {
            throw new IllegalArgumentException(
                    "a site message lists " + list.size() + " members; the maximum is " + sizeMax);
        }
        return List.copyOf(list);
    }

    /** A measured round-trip time; positive. */
    record Time(NodeId to, long rttNanos) {
        public Time {
            if (rttNanos <= 0) {
                throw new IllegalArgumentException("invalid round-trip time: " + rttNanos + " ns");
            }
        }
    }

    /** Tells a child which site the sender, its parent, belongs to. */
    record ParentSite(Site site) implements SiteMessage {}

    /** The root's advice to a member to move to one of the given parents, which are in a nearer site. */
    record Advise(NodeId member, List<NodeId> parents) implements SiteMessage {
        public Advise {
            parents = bounded(parents, LANDMARKS_MAX);
        }
    }

    /** The root assigns an inferred site to members, or withdraws it with {@link Site#NONE}. */
    record Assign(List<NodeId> members, Site site) implements SiteMessage {
        public Assign {
            members = bounded(members, MEMBERS_MAX);
        }
    }

    /**
     * Summarizes the tree links in the sender's subtree for the sender's parent. A link is long if its round-trip time
     * is at least {@link SiteInference#BETWEEN_NANOS_MIN}. Members behind NAT are left out, with their subtrees.
     *
     * @param insideNanos the mean round-trip time of the sender's short links, with each child's nonzero value counted
     *     as one more link; 0 if it is at most {@link SiteInference#INSIDE_NANOS_MIN}
     * @param betweenNanos the minimum round-trip time of the long links, except for those inside an inferred site;
     *     {@link Long#MAX_VALUE} if there are none
     * @param distant the members whose link to their parent is long
     * @param scattered whether there are too many long links to list; the other fields then carry no information
     */
    record Links(long insideNanos, long betweenNanos, List<NodeId> distant, boolean scattered) implements SiteMessage {
        /** The summary of a subtree that has no long links, and whose short links have a negligible round-trip time. */
        public static final Links NONE = new Links(0, Long.MAX_VALUE, List.of(), false);

        public static final Links SCATTERED = new Links(0, Long.MAX_VALUE, List.of(), true);

        public Links {
            insideNanos = Math.max(0, Math.min(insideNanos, SiteInference.BETWEEN_NANOS_MIN));
            betweenNanos = Math.max(SiteInference.BETWEEN_NANOS_MIN, betweenNanos);
            distant = bounded(distant, MEMBERS_MAX);
        }
    }

    /** The root asks members for their round-trip times to the landmarks. */
    record Measure(List<NodeId> members, List<NodeId> landmarks) implements SiteMessage {
        public Measure {
            members = bounded(members, MEMBERS_MAX);
            landmarks = bounded(landmarks, LANDMARKS_MAX);
        }
    }

    /** The response to {@link Measure}, which is forwarded to the root. */
    record Measured(NodeId member, List<Time> times) implements SiteMessage {
        public Measured {
            times = bounded(times, LANDMARKS_MAX);
        }
    }
}
