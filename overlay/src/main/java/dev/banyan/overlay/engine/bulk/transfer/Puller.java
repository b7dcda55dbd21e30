package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Pulls the chunks of the {@link PulledStripes} from all neighbours that have them, rarest first.
 *
 * <p>A chunk is pulled from a second peer only if the first pull is overdue; see {@link #STUCK_FACTOR}. Chunks are
 * pulled from the source only if the other peers cannot supply them fast enough.
 */
final class Puller {
    /**
     * The rarest chunks are chosen among about this many wanted chunks with the lowest indexes. This keeps the order of
     * arrival roughly sequential, which suits streaming readers and disks.
     */
    private static final int CANDIDATE_CHUNKS = 64;

    /**
     * Clients read a download from an origin while it arrives. In such a transfer, this many chunks have priority,
     * starting at the first one not received.
     */
    private static final int READ_AHEAD_CHUNKS = 4;

    /**
     * The minimum time after which a pull that is neither delivered nor declined counts as late. The timeout is twice
     * the latency of the peer that would take over the pull, if that is longer.
     */
    private static final long LATE_NANOS = LowPrioritySender.PULL_TIMEOUT_NANOS + SendLoad.PERIOD_NANOS;

    /**
     * A chunk is pulled again from another peer only after this multiple of the timeout for a late pull ({@link #LATE_NANOS}).
     * The factor does not apply if at most {@link #CANDIDATE_CHUNKS} chunks are lacking, or if no other chunk remains to be
     * pulled.
     */
    private static final int STUCK_FACTOR = 16;

    /** The longest wait for the chunks that are still in flight from a peer that was instructed to stop pushing. */
    private static final long DRAIN_NANOS = 1_000_000_000;

    private final TransferState state;
    private final PulledStripes stripes;
    private final SourcePullPolicy sourcePolicy;

    /** The <em>wanted</em> chunks: the missing chunks of the pulled stripes that are not expected from any peer. */
    private BitSet wanted = new BitSet();

    /** The chunks that have been pulled a second time. A chunk is removed when a pull for it is declined. */
    private final BitSet pulledTwice = new BitSet();

    private long periodEndsNanos = Long.MIN_VALUE;

    Puller(TransferState state) {
        this.state = state;
        this.stripes = new PulledStripes(state);
        this.sourcePolicy = new SourcePullPolicy(state);
    }

    StripeSet stripes() {
        return stripes.current();
    }

    long lastProgressNanos() {
        return stripes.progressNanos();
    }

    void chooseStripes(boolean needsPush) {
        if (stripes.update(needsPush)) {
            recomputeWanted();
        }
    }

    /** Recomputes the wanted chunks, as after a change of the pulled stripes, the links or the file's length. */
    void recomputeWanted() {
        wanted = stripes().isEmpty() ? new BitSet() : state.ofStripes(state.chunks.missing(), stripes());
        for (BulkPeer link : state.links.values()) {
            if (link.isUsable()) {
                link.pulls.outstanding.keySet().forEach(wanted::clear);
            }
        }
    }

    /** Records the arrival of a lacking chunk, whether or not it was pulled. */
    void received(int index) {
        wanted.clear(index);
        stripes.chunkReceived(index);
        sourcePolicy.countReceivedChunk();
    }

    void declined(int index) {
        if (pulledTwice.get(index)) {
            pulledTwice.clear(index);
            recomputeWanted();
        } else if (stripes().has(index) && state.chunks.lacks(index)) {
            wanted.set(index);
        }
    }

    /** Sends new pulls to the peers whose {@link PullWindow} has room, up to {@link Credit#pullableBytes} in all. */
    void update(Credit credit) {
        if (!isActive()) {
            sourcePolicy.restartMeasurement();
            return;
        }
        boolean isNewPeriod = state.nowNanos >= periodEndsNanos;
        if (isNewPeriod) {
            periodEndsNanos = state.nowNanos + SendLoad.PERIOD_NANOS;
            sourcePolicy.endPeriod();
        }
        boolean isNearEnd = state.chunks.lackingCount() <= CANDIDATE_CHUNKS || wanted.isEmpty();
        List<BulkPeer> candidatePeers = new ArrayList<>(0);
        for (BulkPeer link : state.links.values()) {
            if (link.servesPulls()
                    && link.pulls.freeSlots() > 0
                    && (isNearEnd || isNewPeriod || link.peerHas.intersects(wanted))) {
                candidatePeers.add(link);
            }
        }
        candidatePeers.sort(Comparator.comparingLong(link -> link.pulls.latencyNanos));
        long pullsAllowed = candidatePeers.isEmpty() ? 0 : credit.pullableBytes() / state.header.chunkBytes();
        // Limit each peer to half of the transfer's receive window, so that no single peer can occupy all of it.
        long pullsPerLinkMax = state.windowBytes() / 2 / state.header.chunkBytes();
        for (BulkPeer link : candidatePeers) {
            int room = (int) Math.min(
                    Math.min(link.pulls.freeSlots(), pullsPerLinkMax - link.pulls.outstanding.size()), pullsAllowed);
            if (room <= 0) {
                continue;
            }
            BitSet offered = link.toSource
                    ? sourcePolicy.selectPullable(link, pullableFrom(link))
                    : link.offered(pullableFrom(link));
            // Do not pull a chunk twice on one link. A chunk can be wanted although a pull for it is outstanding on
            // this link, because recomputeWanted() ignores the pulls of a link that is suspected of having failed.
            link.pulls.outstanding.keySet().forEach(offered::clear);
            List<Integer> indexes = rarest(offered, room);
            indexes = indexes.isEmpty() ? takeOverLatePull(link, isNearEnd ? 1 : STUCK_FACTOR) : indexes;
            pullsAllowed -= indexes.size();
            pull(link, indexes);
        }
    }

    private boolean isActive() {
        return !stripes().isEmpty() && state.chunks.lacksAny();
    }

    /**
     * Returns the wanted chunks that may be pulled from {@code holder} now. It excludes the stripes that another peer
     * was just instructed to stop pushing, because their chunks may still be in flight.
     */
    private BitSet pullableFrom(BulkPeer holder) {
        BitSet chunks = wanted;
        for (BulkPeer link : state.links.values()) {
            if (link != holder && link.isDraining() && state.nowNanos - link.stoppedNanos < DRAIN_NANOS) {
                chunks = (BitSet) chunks.clone();
                chunks.andNot(state.ofStripes(chunks, link.stoppedStripes));
            }
        }
        return chunks;
    }

    /**
     * Returns up to {@code count} of the rarest offered chunks, except that those described at {@link #READ_AHEAD_CHUNKS} take
     * precedence. Members break ties differently, so that they have chunks to exchange.
     */
    private List<Integer> rarest(BitSet offered, int count) {
        if (count <= 0 || offered.isEmpty()) {
            return List.of();
        }
        int[] candidates = new int[CANDIDATE_CHUNKS + count];
        int found = 0;
        for (int index = offered.nextSetBit(0);
                index >= 0 && found < candidates.length;
                index = offered.nextSetBit(index + 1)) {
            candidates[found++] = index;
        }
        // Each sort key holds, from the highest bits: the weighted number of peers that have the chunk, a hash, and the
        // index. A peer counts twice if it has spare upload capacity, once if it has none, and not at all if this node
        // may not pull from it.
        long[] keys = new long[found];
        for (int i = 0; i < found; i++) {
            keys[i] = ((candidates[i] + 1) * state.salt) >>> 48 << 32 | candidates[i];
        }
        if (found > count) {
            for (BulkPeer link : state.links.values()) {
                long weight = !link.servesPulls() ? 0 : link.status.saturated() ? 1 : 2;
                for (int i = 0; i < found; i++) {
                    keys[i] += link.peerHas.get(candidates[i]) ? weight << 48 : 0;
                }
            }
            // Clients read in order. With rarest-first alone, a common chunk would stall them until the transfer ends.
            int urgentEnd = state.header.isOpen() ? state.chunks.received().nextClearBit(0) + READ_AHEAD_CHUNKS : 0;
            for (int i = 0; i < found && candidates[i] < urgentEnd; i++) {
                keys[i] = candidates[i];
            }
            Arrays.sort(keys);
        }
        List<Integer> chosen = new ArrayList<>();
        for (int i = 0; i < Math.min(count, found); i++) {
            chosen.add((int) keys[i]);
        }
        Collections.sort(chosen);
        return Collections.unmodifiableList(chosen);
    }

    /**
     * Returns at most one chunk that {@code idle} has, and whose pull from another peer has been outstanding for {@code
     * factor} times the timeout ({@link #LATE_NANOS}). Skips chunks that are about to arrive or have already been
     * pulled twice. Returns none if {@code idle} has outstanding pulls itself, or if it is the source and {@link
     * SourcePullPolicy#shouldPullFromSource} does not allow pulls from it.
     */
    private List<Integer> takeOverLatePull(BulkPeer idle, int factor) {
        if (!idle.pulls.outstanding.isEmpty() || (idle.toSource && !sourcePolicy.shouldPullFromSource())) {
            return List.of();
        }
        long cutoffNanos = state.nowNanos - factor * Math.max(LATE_NANOS, 2 * idle.pulls.latencyNanos);
        for (BulkPeer link : state.links.values()) {
            if (link.pulls.oldestPullNanos() > cutoffNanos) {
                continue;
            }
            for (Map.Entry<Integer, Long> pull : link.pulls.outstanding.entrySet()) {
                int index = pull.getKey();
                if (pull.getValue() <= cutoffNanos
                        && !isAboutToArrive(link, pull.getValue(), idle)
                        && !pulledTwice.get(index)
                        && state.chunks.lacks(index)
                        && idle.offers(index)) {
                    pulledTwice.set(index);
                    return List.of(index);
                }
            }
        }
        return List.of();
    }

    /**
     * Whether a chunk that was pulled on {@code link} is expected so soon, judging by that link's usual latency, that
     * pulling it from {@code idle} too would gain little.
     */
    private boolean isAboutToArrive(BulkPeer link, long pulledNanos, BulkPeer idle) {
        long remainingNanos = pulledNanos + link.pulls.latencyNanos - state.nowNanos;
        return remainingNanos < 2 * idle.pulls.latencyNanos && remainingNanos > -SendLoad.PERIOD_NANOS;
    }

    private void pull(BulkPeer link, List<Integer> indexes) {
        if (!indexes.isEmpty()) {
            for (int index : indexes) {
                wanted.clear(index);
                link.pulls.outstanding.put(index, state.nowNanos);
            }
            state.counters.requestedChunks += indexes.size();
            state.send(link, new BulkFrame.Pull(indexes));
        }
    }

    long nextWakeNanos() {
        return isActive() ? periodEndsNanos : TreeProtocol.NEVER;
    }
}
