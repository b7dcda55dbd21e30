package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.roster.SubtreeRoster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members of this node's subtree. A member is missing if its path to this node has broken and it may still return.
 * A stream's low watermark waits for a missing member, unless the member was already excluded as too slow when it was cut off.
 */
final class LiveRoster extends SubtreeRoster<LiveMembershipRecord> {
    final StaleCounts staleCounts;

    private final LiveState state;
    /** At the root: for each missing member, the streams from which it was excluded when it was cut off. */
    private final TreeMap<NodeId, SortedSet<StreamId>> excludedStreamsByMember = new TreeMap<>();

    private final List<Departed> departed = new ArrayList<>();

    LiveRoster(LiveState state) {
        super(state.self, state.settings.rosterLimit(), state.settings.orphanGrace());
        this.state = state;
        this.staleCounts = new StaleCounts(state, this);
    }

    /** At the root: whether the stream's low watermark waits for a missing member to return. */
    boolean awaitsMissing(StreamId stream) {
        for (NodeId missingMember : missing()) {
            if (!wasExcludedWhenCutOff(missingMember, stream)
                    || descendants(missingMember).stream().anyMatch(member -> !wasExcludedWhenCutOff(member, stream))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the missing member was excluded from the stream when it was cut off, so that the low watermark does not wait for it. */
    boolean wasExcludedWhenCutOff(NodeId member, StreamId stream) {
        SortedSet<StreamId> streams = excludedStreamsByMember.get(member);
        return streams != null && streams.contains(stream);
    }

    boolean isPresent(NodeId member) {
        return contains(member) && !isMissing(member);
    }

    List<NodeId> missingMembers() {
        return memberRecords().stream()
                .map(LiveMembershipRecord::node)
                .filter(this::isMissing)
                .toList();
    }

    /** Returns the members of the child's subtree, including the child. */
    List<NodeId> subtreeOf(NodeId child) {
        return memberRecords().stream()
                .map(LiveMembershipRecord::node)
                .filter(node -> child.equals(via(node)))
                .toList();
    }

    /**
     * Handles the closed link of a child.
     *
     * @param gone whether the child's process has exited, or the child is leaving the group
     * @param excludedFrom the streams whose low watermarks had excluded the child's subtree
     */
    void childLinkClosed(NodeId child, boolean gone, SortedSet<StreamId> excludedFrom) {
        Optional<LiveMembershipRecord> childRecord = memberRecord(child).filter(_ -> child.equals(via(child)));
        if (childRecord.isEmpty()) {
            return;
        }
        // Skip the descendants that were already missing before the child's link closed. The closed link does not
        // change whether low watermarks wait for them.
        List<NodeId> presentSubtree = state.isRoot && !excludedFrom.isEmpty()
                ? subtreeOf(child).stream().filter(node -> !isMissing(node)).toList()
                : List.of();
        apply(child, List.of(new LiveMembershipRecord(child, childRecord.get().number(), Optional.empty(), gone)));
        presentSubtree.stream()
                .filter(this::isMissing)
                .forEach(node -> excludedStreamsByMember.put(node, excludedFrom));
    }

    /** Whether any member has left or was evicted since the last {@link #takeDeparted}. */
    boolean hasDepartures() {
        return !departed.isEmpty();
    }

    List<Departed> takeDeparted() {
        List<Departed> taken = List.copyOf(departed);
        departed.clear();
        return taken;
    }

    @Override
    protected long nowNanos() {
        return state.nowNanos;
    }

    @Override
    protected boolean isRoot() {
        return state.isRoot;
    }

    @Override
    protected void attached(LiveMembershipRecord current, @Nullable LiveMembershipRecord previous) {
        excludedStreamsByMember.remove(current.node());
        staleCounts.rosterChanged(current.node());
    }

    @Override
    protected void memberRemoved(LiveMembershipRecord lastRecord, RemovalCause removalCause) {
        excludedStreamsByMember.remove(lastRecord.node());
        staleCounts.rosterChanged(lastRecord.node());
        if (removalCause != RemovalCause.DETACHED) {
            Departed.Cause cause = removalCause == RemovalCause.GONE ? Departed.Cause.GONE : Departed.Cause.STRUCK;
            departed.add(new Departed(lastRecord.node(), Optional.empty(), cause));
        }
    }

    @Override
    protected void refused(LiveMembershipRecord memberRecord) {
        state.reportLimitReached("member " + memberRecord.node(), "roster-limit");
    }
}
