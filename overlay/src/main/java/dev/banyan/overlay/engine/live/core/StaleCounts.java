package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.roster.SubtreeRoster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that have moved or restarted but are still in a child's subscriber counts. Acknowledgements would
 * count such members twice.
 *
 * <p>Counts are sums, so they cannot be deduplicated. Instead, this class tracks each child's claims: the members that the
 * child reports in its subtree. A claim is current if the {@link LiveRoster} attributes the member to that child, or if the
 * roster is full and does not know the member. At most one claim per node name is current, and none for this node's own name.
 * All other claims are stale, until they become current, the child withdraws them, or its link closes. A stale claim holds
 * back the low watermarks of the streams that the child's subtree subscribes to, unless the child is excluded.
 */
final class StaleCounts {
    /**
     * A claim stale for this long is overdue: watermarks advance, and acknowledgements list the member as demoted.
     */
    private static final long HOLD_NANOS_MAX = 30_000_000_000L;

    /**
     * A placeholder for this node's ID in each {@link Claims}. The real ID cannot be used, because a {@link
     * SubtreeRoster} never lists the node that owns it as a member. A child may nevertheless claim this node, for
     * example after parent and child have swapped places, and that claim must be recorded.
     */
    private static final NodeId SELF_PLACEHOLDER = new NodeId("anchor", 0, "anchor:0");

    private record Claim(int link, NodeId child, NodeId member) {}

    private final LiveState state;
    private final LiveRoster roster;
    private final TreeMap<Integer, Claims> byLink = new TreeMap<>();
    private final LinkedHashMap<String, List<Claim>> byName = new LinkedHashMap<>();
    private final LinkedHashSet<String> changedNames = new LinkedHashSet<>();

    /** Stale claims with their deadlines, earliest first. */
    private final LinkedHashMap<Claim, Long> staleDeadlines = new LinkedHashMap<>();

    private final LinkedHashSet<Claim> overdue = new LinkedHashSet<>();
    private boolean stalenessChanged;

    StaleCounts(LiveState state, LiveRoster roster) {
        this.state = state;
        this.roster = roster;
    }

    void onChildReport(PeerLink child, List<LiveMembershipRecord> memberRecords) {
        if (!memberRecords.isEmpty()) {
            byLink.computeIfAbsent(child.number, _ -> new Claims(child)).update(memberRecords);
        }
    }

    void linkClosed(PeerLink child) {
        Claims claims = byLink.remove(child.number);
        if (claims != null) {
            claims.memberRecords().forEach(last -> withdraw(claims.claim(last)));
        }
    }

    void rosterChanged(NodeId member) {
        changedNames.add(member.name());
    }

    /** Whether a stale claim that is not yet overdue holds back the stream's low watermark. */
    boolean holdsBack(StreamState stream) {
        for (Claim claim : staleDeadlines.keySet()) {
            if (affectsSubscriberCount(claim, stream)) {
                return true;
            }
        }
        return false;
    }

    /** Returns an upper bound of the number of members that overdue claims add to the stream's subscriber count. */
    int overdueCount(StreamState stream) {
        int count = 0;
        for (Claim claim : overdue) {
            count += affectsSubscriberCount(claim, stream) ? 1 : 0;
        }
        return count;
    }

    /** Whether the member has an overdue claim, and so is subtracted from the stream's subscriber count. */
    boolean isOverdue(NodeId member, StreamState stream) {
        return byName.getOrDefault(member.name(), List.of()).stream()
                .anyMatch(claim -> claim.member().equals(member)
                        && overdue.contains(claim)
                        && affectsSubscriberCount(claim, stream));
    }

    private boolean affectsSubscriberCount(Claim claim, StreamState stream) {
        PeerLink child = state.links.get(claim.link());
        Channel channel = child == null ? null : child.channels.get(stream.id);
        return stream.topic.countsByChild.containsKey(claim.link()) && (channel == null || !channel.excluded);
    }

    /**
     * Re-evaluates the claims that have changed, and marks the claims that have been stale for too long as overdue.
     * Must run before this node reports its subscriber counts.
     *
     * @param onOverdue called when a claim becomes overdue, with the claimed member and each stream from whose
     *     subscriber count that member is now subtracted
     */
    void tick(BiConsumer<NodeId, StreamState> onOverdue) {
        if (!changedNames.isEmpty()) {
            changedNames.forEach(this::evaluate);
            changedNames.clear();
        }
        while (state.nowNanos >= nextWakeNanos()) {
            Claim claim = staleDeadlines.keySet().iterator().next();
            staleDeadlines.remove(claim);
            overdue.add(claim);
            stalenessChanged = true;
            state.streams.values().stream()
                    .filter(stream -> affectsSubscriberCount(claim, stream))
                    .forEach(stream -> onOverdue.accept(claim.member(), stream));
        }
        if (stalenessChanged) {
            stalenessChanged = false;
            state.streams.values().forEach(state::touch);
        }
    }

    long nextWakeNanos() {
        return staleDeadlines.isEmpty()
                ? Long.MAX_VALUE
                : staleDeadlines.values().iterator().next();
    }

    private void evaluate(String name) {
        List<Claim> claims = byName.getOrDefault(name, List.of());
        Claim current = null;
        for (Claim claim : claims) {
            NodeId via = roster.via(claim.member());
            boolean isBeyondRosterLimit = via == null && roster.size() >= state.settings.rosterLimit();
            if ((claim.child().equals(via) || isBeyondRosterLimit) && !name.equals(state.self.name())) {
                current = claim;
            }
        }
        for (Claim claim : claims) {
            if (claim.equals(current)) {
                clearStaleness(claim);
            } else if (!overdue.contains(claim)) {
                stalenessChanged |= staleDeadlines.putIfAbsent(claim, state.nowNanos + HOLD_NANOS_MAX) == null;
            }
        }
    }

    private void clearStaleness(Claim claim) {
        stalenessChanged |= staleDeadlines.remove(claim) != null || overdue.remove(claim);
    }

    private void withdraw(Claim claim) {
        clearStaleness(claim);
        changedNames.add(claim.member().name());
        byName.computeIfPresent(claim.member().name(), (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
        });
    }

    /**
     * One child's subtree according to that child alone. The child's reports are complete, so a member that is no
     * longer connected to the child is removed at once, without a grace period.
     */
    private final class Claims extends SubtreeRoster<LiveMembershipRecord> {
        private final PeerLink child;

        Claims(PeerLink child) {
            super(SELF_PLACEHOLDER, state.settings.rosterLimit(), Duration.ZERO);
            this.child = child;
        }

        void update(List<LiveMembershipRecord> memberRecords) {
            apply(
                    child.peer,
                    memberRecords.stream().map(this::withPlaceholderParent).toList());
            evictOverdue();
            dropRecordsToReport();
        }

        private LiveMembershipRecord withPlaceholderParent(LiveMembershipRecord next) {
            return next.node().equals(child.peer) && next.parent().isPresent()
                    ? new LiveMembershipRecord(child.peer, next.number(), Optional.of(SELF_PLACEHOLDER), false)
                    : next;
        }

        Claim claim(LiveMembershipRecord memberRecord) {
            return new Claim(child.number, child.peer, memberRecord.node());
        }

        @Override
        protected long nowNanos() {
            return state.nowNanos;
        }

        @Override
        protected boolean isRoot() {
            return false;
        }

        @Override
        protected void attached(LiveMembershipRecord current, @Nullable LiveMembershipRecord before) {
            if (before == null) {
                byName.computeIfAbsent(current.node().name(), _ -> new ArrayList<>(1))
                        .add(claim(current));
                changedNames.add(current.node().name());
            }
        }

        @Override
        protected void memberRemoved(LiveMembershipRecord last, RemovalCause cause) {
            withdraw(claim(last));
        }

        @Override
        protected void refused(LiveMembershipRecord memberRecord) {
            // Nothing to do: LiveRoster has the same size limit, and already reports when that limit is reached.
        }
    }
}
