package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the event log. Which fields are null, and what the others hold, depends on the kind; {@code
 * docs/reference/admin-api.md} lists the kinds.
 *
 * @param at ISO 8601 in UTC
 * @param from the previous parent, the neighbour that demoted this node as slow, or the node that drove a rollout
 * @param to the new parent (equal to {@code from} if that parent has recovered), the child, the root, the slow neighbour or the new driver
 * @param cause a code such as PARENT_LOST
 * @param detail the reason as text; may be empty
 * @param rttMillis round-trip time to the new parent
 * @param delayToRootMillis estimated one-way delay from the root along the tree
 * @param detachedMillis time spent without a parent, or outside the cluster
 * @param reason how the parent was chosen; omitted if the entry is not about the choice of a parent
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
     * Why a node chose its parent.
     *
     * @param basis the rule that decided; see {@link dev.banyan.overlay.PlaceReason}
     * @param other the member to which that rule refers, if any
     * @param costMillis the parent's cost: the delay from the root, plus a fraction of the last link's delay
     * @param turnedDown the rejected candidates, cheapest first
     */
    public record Reason(String basis, @Nullable String other, double costMillis, List<TurnedDown> turnedDown) {
        public Reason {
            turnedDown = List.copyOf(turnedDown);
        }
    }

    /**
     * A rejected candidate parent.
     *
     * @param verdict why the candidate was rejected; see {@link dev.banyan.overlay.PlaceReason.Option}
     * @param detail the verdict as text
     * @param rttMillis round-trip time to the candidate; 0 if unknown
     * @param delayToRootMillis one-way delay from the root through the candidate
     */
    public record TurnedDown(
            String member,
            String verdict,
            String detail,
            double rttMillis,
            double delayToRootMillis,
            double costMillis) {}
}
