package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The reason for which a node chose its position in the tree, based on what it knew at the time. Later versions may add
 * or change values of {@code basis} and {@link Option#verdict}.
 *
 * <p>For a node with a parent, {@code basis} is one of:
 *
 * <ul>
 *   <li>{@code LEAST_COST}: the parent had the lowest cost among the members with a free slot.
 *   <li>{@code FREED}: the parent had the lowest cost and had been full, but had a free slot when the node asked.
 *   <li>{@code TOOK_OVER}: the node displaced {@code other}, which became its child.
 *   <li>{@code EXCHANGED}: the node swapped positions with {@code other}.
 *   <li>{@code ADVISED}: another member recommended the parent.
 *   <li>{@code SPREAD}: the node accepts no connections, and chose a random nearby member with a slot for such nodes.
 * </ul>
 *
 * <p>For a root, {@code basis} is one of:
 *
 * <ul>
 *   <li>{@code FOUNDED}: the node knew no older member.
 *   <li>{@code HEIR}: the node was the successor of the previous root.
 *   <li>{@code RANK}: the node outranks the root {@code other}.
 *   <li>{@code OLDEST}: no older member responded.
 * </ul>
 *
 * @param basis the deciding reason
 * @param other the member that the basis refers to, if any
 * @param cost the position's cost per member of the node's subtree: the delay from the root, plus a fraction of the
 *     delay of the link to the parent; zero for a root
 * @param turnedDown up to 8 rejected candidates, cheapest first; those with the verdict {@code NOT_ATTACHED} or {@code
 *     WORSE_ROOT} come last
 */
public record PlaceReason(String basis, Optional<String> other, Duration cost, List<Option> turnedDown) {
    public PlaceReason {
        turnedDown = List.copyOf(turnedDown);
    }

    /**
     * A rejected candidate parent. The {@code verdict} is one of:
     *
     * <ul>
     *   <li>{@code FORMER}: it was the previous parent, and the new one is sufficiently better.
     *   <li>{@code COSTS_MORE}: its cost was higher.
     *   <li>{@code FULL}: it had no free slot.
     *   <li>{@code TOO_LITTLE_GAIN}: the saving did not justify a move.
     *   <li>{@code REFUSED}: it refused the request or did not respond.
     *   <li>{@code BELOW}: it is in the node's subtree, or about to be.
     *   <li>{@code WORSE_ROOT}: the node was a root, and the candidate's root was unknown or did not outrank the node.
     *   <li>{@code NOT_ATTACHED}: it had no path to the root, or its round-trip time had not been measured.
     * </ul>
     *
     * @param verdict why the candidate was rejected
     * @param rtt the round-trip time to the candidate; zero if unknown
     * @param delayToRoot the one-way delay from the root to the node through this candidate
     */
    public record Option(String member, String verdict, Duration rtt, Duration delayToRoot, Duration cost) {}
}
