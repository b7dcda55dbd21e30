package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A line of a node's journal. Which fields are null depends on the kind.
 *
 * @param at when, ISO-8601 in UTC
 * @param kind what happened: PARENT_CHANGED, ORPHANED, CHILD_ATTACHED, CHILD_DETACHED, CHILD_SUSPECTED (it is silent),
 *     CHILD_RECOVERED (it is heard again), ROOT_CHANGED, MISSED (events were dropped), CONTROL_LOST (the cluster downed this
 *     node), CONTROL_RESTORED (it is a member again), GROUP_REBUILT (a fault had ended the group at this node), RECEIVER_DEMOTED (a stream waits for a
 *     neighbour or a subscriber no longer), RECEIVER_BLOCKS (all wait for one, as its policy says),
 *     SUBSCRIBER_CUT (it was ended for that), DEMOTED_HERE (a neighbour waits for this node no
 *     longer), LIVE_REFUSED (a stream, topic or subscription found no room)
 * @param from the former parent
 * @param to the receiver that is too slow, the new parent (the same as {@code from} when it is heard again), the child, or the root
 * @param cause why, as in PARENT_LOST
 * @param detail the reason in words; may be empty
 * @param rttMillis round trip to the new parent
 * @param delayToRootMillis one-way delay from the root along the tree, estimated
 * @param detachedMillis time without a parent, or without the cluster
 * @param reason what was weighed when a parent was chosen; left out of all else, and by nodes of an earlier version
 */
public record JournalEntry(
        String at,
        String kind,
        @Nullable String from,
        @Nullable String to,
        @Nullable String cause,
        String detail,
        @Nullable Double rttMillis,
        @Nullable Double delayToRootMillis,
        @Nullable Double detachedMillis,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Reason reason) {
    /**
     * Why a node has its place, as it knew when it decided.
     *
     * @param basis what spoke for the place, as {@link dev.banyan.overlay.PlaceReason} says
     * @param other whom the basis names; else null
     * @param costMillis delay from the root and a part of the delay of the node's own link
     * @param turnedDown who else was weighed, the cheapest first
     */
    public record Reason(String basis, @Nullable String other, double costMillis, List<TurnedDown> turnedDown) {
        public Reason {
            turnedDown = List.copyOf(turnedDown);
        }
    }

    /**
     * A possible parent that did not become it.
     *
     * @param verdict what spoke against it, as {@link dev.banyan.overlay.PlaceReason.Option} says
     * @param detail the same in words
     * @param rttMillis round trip to it; 0 if unknown
     * @param delayToRootMillis one-way delay from the root to the node by way of it
     */
    public record TurnedDown(
            String member,
            String verdict,
            String detail,
            double rttMillis,
            double delayToRootMillis,
            double costMillis) {}
}
