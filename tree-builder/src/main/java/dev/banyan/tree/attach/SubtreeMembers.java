package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.roster.SubtreeRoster;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The roster of an {@link Attachment}: this node's descendants. It emits events for its changes, and tracks the highest-ranked member. */
final class SubtreeMembers extends SubtreeRoster<MembershipRecord> {
    /** The maximum number of descendants that a node tracks. Each tracked descendant takes about 200 bytes. */
    private static final int ROSTER_LIMIT = 200_000;

    /** Multiplies the grace period of disconnected members while this node is starved, as reports are then delayed. */
    private static final int STARVED_GRACE_FACTOR = 5;

    private final AttachContext context;
    private final Place place;
    private final NatMembers natMembers = new NatMembers();
    /** The cached highest-ranked descendant; null if it must be recomputed. */
    private @Nullable Member highestRanked;

    private long revision;

    SubtreeMembers(AttachContext context, Place place) {
        super(context.id(), ROSTER_LIMIT, context.settings.orphanGrace());
        this.context = context;
        this.place = place;
    }

    void apply(NodeId via, MembershipRecord memberRecord) {
        apply(via, List.of(memberRecord));
    }

    /** Evicts the members whose grace period has ended. The root also discards the records queued for a parent. */
    void tick() {
        evictOverdue();
        if (place.isRoot()) {
            dropRecordsToReport();
        }
    }

    /** Increases whenever a member joins, moves, changes its description or is removed. */
    long revision() {
        return revision;
    }

    /** Returns the number of members in this node's subtree, including this node. */
    int sizeWithSelf() {
        return size() + 1;
    }

    NatMembers natMembers() {
        return natMembers;
    }

    Optional<Member> highestRanked() {
        if (highestRanked == null) {
            memberRecords().forEach(memberRecord -> highestRanked = higherRanked(highestRanked, memberRecord.member()));
        }
        // Members that cannot be dialled rank last, so the filter removes the best member only if no member can be
        // dialled.
        return Optional.ofNullable(highestRanked).filter(member -> member.id().isDialable());
    }

    private static Member higherRanked(@Nullable Member one, Member other) {
        return one == null || other.rank().compareTo(one.rank()) < 0 ? other : one;
    }

    /** Visits every member of the subtree with its parent, in insertion order. */
    void forEach(BiConsumer<Member, NodeId> visitor) {
        memberRecords()
                .forEach(memberRecord -> visitor.accept(
                        memberRecord.member(), memberRecord.parent().orElseThrow()));
    }

    @Override
    protected long nowNanos() {
        return context.now();
    }

    @Override
    protected long graceNanos() {
        return (context.starved ? STARVED_GRACE_FACTOR : 1) * super.graceNanos();
    }

    @Override
    protected boolean isRoot() {
        return place.isRoot();
    }

    @Override
    protected void attached(MembershipRecord current, @Nullable MembershipRecord previous) {
        if (current.equals(previous)) {
            return;
        }
        revision++;
        if (previous != null && !previous.member().equals(current.member())) {
            natMembers.remove(previous.member());
            highestRanked = null;
        } else if (highestRanked != null || size() == 1) {
            highestRanked = higherRanked(highestRanked, current.member());
        }
        natMembers.add(current.member());
        context.publish(
                new TreeEvent.MemberAttached(current.member(), current.parent().orElseThrow()));
    }

    @Override
    protected void memberRemoved(MembershipRecord lastRecord, RemovalCause cause) {
        revision++;
        natMembers.remove(lastRecord.member());
        if (lastRecord.member().equals(highestRanked)) {
            highestRanked = null;
        }
        TreeEvent.Departure departure = switch (cause) {
            case GONE -> lastRecord.left() ? TreeEvent.Departure.LEFT : TreeEvent.Departure.GONE;
            case EVICTED, DETACHED -> TreeEvent.Departure.LOST;
        };
        String reason = switch (cause) {
            case GONE -> lastRecord.left() ? "left the group" : "process exited";
            case EVICTED ->
                "disconnected from the root for "
                        + context.settings.orphanGrace().toMillis() + " ms";
            case DETACHED -> "detached";
        };
        context.publish(new TreeEvent.MemberDetached(lastRecord.node(), departure, reason));
    }
}
