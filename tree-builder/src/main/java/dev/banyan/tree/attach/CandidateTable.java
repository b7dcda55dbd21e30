package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The round-trip times and positions of candidate parents. The table exceeds {@link AttachSettings#CANDIDATE_LIMIT} by
 * at most a third, and evicts the least recently updated entries first.
 *
 * <p>The tree builder's latest candidates and the peers that the current search has measured are evicted last. A search
 * probes each peer only once per round, so it would lose an evicted peer as a candidate.
 */
final class CandidateTable {
    static final class KnownPeer {
        final NodeId node;
        long rttNanos;
        long rttAtNanos;

        @Nullable
        Position position;

        long updatedAtNanos;
        long positionAtNanos;
        long exploredUntilNanos = Long.MIN_VALUE;
        private int candidateListNumber = -1;
        private int searchNumber = -1;

        KnownPeer(NodeId node) {
            this.node = node;
        }

        private void setPosition(Position reported, long nowNanos) {
            position = reported;
            positionAtNanos = nowNanos;
        }

        boolean isMeasured() {
            return rttNanos != 0;
        }

        /** Whether this peer recently listed its children to a look. If so, looks skip the peer while it is full. */
        boolean wasExplored(long nowNanos) {
            return nowNanos < exploredUntilNanos;
        }
    }

    /** The maximum age of a measurement that {@link #recentRttNanos} returns. Network paths change, though rarely. */
    private static final long RECENT_NANOS = 600_000_000_000L;

    private record Estimate(NodeId node, long rttNanos) {}

    private final AttachContext context;
    private final MoveMargin margin;
    private final Vivaldi vivaldi;
    /** The entries in insertion order. Hashed, because a search looks up dozens of peers. */
    private final LinkedHashMap<NodeId, KnownPeer> known = new LinkedHashMap<>();

    private int searchNumber;
    private int candidateListNumber;

    CandidateTable(AttachContext context, MoveMargin margin, Vivaldi vivaldi) {
        this.context = context;
        this.margin = margin;
        this.vivaldi = vivaldi;
    }

    @Nullable
    KnownPeer get(NodeId node) {
        return known.get(node);
    }

    @Nullable
    Position position(NodeId node) {
        KnownPeer k = known.get(node);
        return k == null ? null : k.position;
    }

    boolean isMeasured(NodeId node) {
        KnownPeer k = known.get(node);
        return k != null && k.isMeasured();
    }

    /** Returns the round-trip time if it was measured within {@link #RECENT_NANOS}, and 0 otherwise. */
    long recentRttNanos(NodeId node) {
        KnownPeer k = known.get(node);
        return k != null && context.now() - k.rttAtNanos < RECENT_NANOS ? k.rttNanos : 0;
    }

    /** Starts a new search. The peers measured from now on are evicted last, until the next search starts. */
    void searchBegins() {
        searchNumber++;
    }

    void recordCandidates(List<Candidate> nearestFirst) {
        // Incrementing the number unmarks all earlier candidates at once. Clearing a flag in every entry
        // would slow large simulations down noticeably.
        candidateListNumber++;
        for (Candidate candidate : nearestFirst) {
            KnownPeer k = touch(candidate.node());
            k.candidateListNumber = candidateListNumber;
            recordRtt(k, candidate.rttNanos());
        }
        evictExcess();
    }

    /** Records the round-trip time and position from a response to a probe or an attach request. */
    void recordResponse(NodeId node, long rttNanos, Position position) {
        KnownPeer k = touch(node);
        k.searchNumber = searchNumber;
        recordRtt(k, rttNanos);
        k.setPosition(position, context.now());
        evictExcess();
    }

    /** Records a peer's position from a message that yields no round-trip time. */
    void recordPosition(NodeId node, Position position) {
        touch(node).setPosition(position, context.now());
        evictExcess();
    }

    /** Records the position of a child that a redirect has listed. The child's round-trip time is not updated. */
    void recordHint(Position parent, ChildHint hint) {
        touch(hint.child()).setPosition(hint.position(parent, context.settings), context.now());
        evictExcess();
    }

    /** Marks a full peer as {@linkplain KnownPeer#wasExplored explored} for the given time. A time of 0 removes the mark. */
    void markExplored(NodeId node, long durationNanos) {
        KnownPeer k = known.get(node);
        if (k != null) {
            k.exploredUntilNanos = context.now() + durationNanos;
        }
    }

    void forget(NodeId node) {
        known.remove(node);
    }

    private void recordRtt(KnownPeer k, long rttNanos) {
        if (k.isMeasured()) {
            margin.updateSpread(k.rttNanos, rttNanos);
        }
        // Queueing can only increase a round-trip time, so keep the minimum. A larger value replaces the minimum only
        // when the minimum is older than twice AttachSettings.IMPROVE_INTERVAL.
        boolean stale = context.now() - k.rttAtNanos > 2 * AttachSettings.IMPROVE_INTERVAL.toNanos();
        if (!k.isMeasured() || stale || rttNanos <= k.rttNanos) {
            k.rttNanos = rttNanos;
            k.rttAtNanos = context.now();
        }
    }

    private KnownPeer touch(NodeId node) {
        KnownPeer k = known.computeIfAbsent(node, KnownPeer::new);
        k.updatedAtNanos = context.now();
        return k;
    }

    /** Evicts entries down to the limit. Eviction is batched, because one search adds dozens of peers. */
    private void evictExcess() {
        int limit = AttachSettings.CANDIDATE_LIMIT;
        if (known.size() <= limit + limit / 3) {
            return;
        }
        List<KnownPeer> leastUsefulFirst = new ArrayList<>(known.values());
        // A chain of comparators would slow large simulations down noticeably.
        leastUsefulFirst.sort((a, b) -> isEvictedLast(a) != isEvictedLast(b)
                ? Boolean.compare(isEvictedLast(a), isEvictedLast(b))
                : Long.compare(a.updatedAtNanos, b.updatedAtNanos));
        leastUsefulFirst.subList(0, known.size() - limit).forEach(k -> known.remove(k.node));
    }

    private boolean isEvictedLast(KnownPeer k) {
        return k.candidateListNumber == candidateListNumber || k.searchNumber == searchNumber;
    }

    Iterable<KnownPeer> all() {
        return known.values();
    }

    List<NodeId> nodes() {
        return List.copyOf(known.keySet());
    }

    /** Returns known peers, nearest first, by measured or else predicted round-trip time; unknown times last. */
    List<NodeId> nearest(int limit) {
        List<Estimate> all = new ArrayList<>(known.size());
        known.values().forEach(k -> all.add(new Estimate(k.node, likelyRttNanos(k))));
        // The sort is stable, so ties keep their insertion order.
        all.sort(Comparator.comparingLong(Estimate::rttNanos));
        return all.stream().limit(limit).map(Estimate::node).toList();
    }

    private long likelyRttNanos(KnownPeer k) {
        if (k.isMeasured()) {
            return k.rttNanos;
        }
        Position p = k.position;
        return p != null && vivaldi.isPlausible(p.coordinate())
                ? vivaldi.coordinate().rttNanos(p.coordinate())
                : Long.MAX_VALUE;
    }
}
