package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.roster.SubtreeRoster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Whom the extents of this node's reports cover. At the root the floors wait for the missing, but for those they did not wait for before. */
final class LiveRoster extends SubtreeRoster<LiveMembershipRecord> {
    final StaleCounts staleCounts;

    private final LiveState state;
    /** At the root: streams whose floors did not wait for somebody when its line was lost. */
    private final TreeMap<NodeId, SortedSet<StreamId>> givenUp = new TreeMap<>();

    private final List<Departed> departed = new ArrayList<>();

    LiveRoster(LiveState state) {
        super(state.self, state.settings.rosterLimit(), state.settings.orphanGrace());
        this.state = state;
        this.staleCounts = new StaleCounts(state, this);
    }

    /** At the root: the floor of the stream waits for somebody who is on its way back. */
    boolean awaitsMissing(StreamId stream) {
        for (NodeId top : missing()) {
            if (!isGivenUp(top, stream) || below(top).stream().anyMatch(member -> !isGivenUp(member, stream))) {
                return true;
            }
        }
        return false;
    }

    /** At the root: the floor does not wait for that member, which has no line now, as it did not before that was lost. */
    boolean isGivenUp(NodeId member, StreamId stream) {
        SortedSet<StreamId> streams = givenUp.get(member);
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

    /** All whom the reports of that child cover. */
    List<NodeId> coveredBy(NodeId child) {
        return memberRecords().stream()
                .map(LiveMembershipRecord::node)
                .filter(node -> child.equals(via(node)))
                .toList();
    }

    /**
     * The link to a child has ended.
     *
     * @param tooSlowFor streams whose floors waited for nobody below it
     */
    void childGone(NodeId child, boolean gone, SortedSet<StreamId> tooSlowFor) {
        Optional<LiveMembershipRecord> known = memberRecord(child).filter(c -> child.equals(via(child)));
        if (known.isEmpty()) {
            return;
        }
        // Who had lost its way below the child before is waited for.
        List<NodeId> below = state.root && !tooSlowFor.isEmpty()
                ? coveredBy(child).stream().filter(node -> !isMissing(node)).toList()
                : List.of();
        apply(child, List.of(new LiveMembershipRecord(child, known.get().number(), Optional.empty(), gone)));
        below.stream().filter(this::isMissing).forEach(node -> givenUp.put(node, tooSlowFor));
    }

    /** Whether somebody was struck since that was asked for. */
    boolean hasDeparted() {
        return !departed.isEmpty();
    }

    /** Takes out who was struck since the last call. */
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
        return state.root;
    }

    @Override
    protected void attached(LiveMembershipRecord now, @Nullable LiveMembershipRecord before) {
        givenUp.remove(now.node());
        staleCounts.rosterChanged(now.node());
    }

    @Override
    protected void forgotten(LiveMembershipRecord last, Loss loss) {
        givenUp.remove(last.node());
        staleCounts.rosterChanged(last.node());
        if (loss != Loss.DETACHED) {
            Departed.Cause cause = loss == Loss.GONE ? Departed.Cause.GONE : Departed.Cause.STRUCK;
            departed.add(new Departed(last.node(), Optional.empty(), cause));
        }
    }

    @Override
    protected void refused(LiveMembershipRecord memberRecord) {
        state.refuse("member " + memberRecord.node(), "roster-limit");
    }
}
