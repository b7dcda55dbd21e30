package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The last few chunks of a file, whose end one slow upstream must not delay: each that is late may be asked for from another neighbour too.
 * The first copy counts, and whoever may be about to send the other is told at once.
 *
 * <p>Late is what takes much longer than as many chunks took on average of the whole file. Gaps of late would not do: an upstream that has
 * been slow for a while would seem to be as quick as ever.
 */
final class EndGame {
    /** The end is at most that part of a file: few bytes are in vain even if all of it comes twice. */
    private static final int FILE_PARTS = 32;
    /** So many times as long as the average is late. As for silence. */
    private static final int LATE_TIMES = 3;

    /** The upstream that is to push a chunk, and when that is late. */
    private record Turn(int link, long lateNanos) {}

    private final TransferState state;
    private final TreeMap<Integer, Turn> turns = new TreeMap<>();
    /** Chunks that are being verified and were to come from two neighbours. */
    private final BitSet cameFirst = new BitSet();

    private long receivedCount;
    /** Right before the first chunk came, later by the time in which nobody was to bring any; and when the last one came. */
    private long beganNanos;

    private long cameNanos;
    private long lookedNanos;
    private boolean alone;

    EndGame(TransferState state) {
        this.state = state;
    }

    /** Sees who is to push each of the last chunks now. */
    void update() {
        measure();
        if (!isOn()) {
            turns.clear();
            return;
        }
        BitSet lacking = state.chunks.lacking();
        turns.keySet().removeIf(index -> !lacking.get(index));
        lacking.stream().forEach(this::update);
    }

    private void measure() {
        long count = state.counters.receivedBytes / state.header.chunkBytes();
        if (count > receivedCount) {
            receivedCount = count;
            cameNanos = state.nowNanos;
        }
        if (alone || count == 0) {
            beganNanos += state.nowNanos - lookedNanos;
            cameNanos = Math.max(cameNanos, beganNanos);
        }
        lookedNanos = state.nowNanos;
        alone = !state.hasUpstream();
    }

    /** Not before as many have come as are lacking, or it is not known how fast they do; nor in a pure relay, which always lacks just a few. */
    private boolean isOn() {
        int count = state.chunks.lackingCount();
        int most = Math.min(state.settings.endGameChunks(), state.header.chunkCount() / FILE_PARTS);
        return count > 0 && count <= most && count <= receivedCount && !state.pureRelay;
    }

    private void update(int index) {
        BulkPeer upstream = state.upstreams[state.stripeOf(index)];
        Turn turn = turns.get(index);
        if (upstream == null || upstream.wrong.get(index)) {
            turns.remove(index);
        } else if (turn == null || turn.link() != upstream.number) {
            turns.put(index, new Turn(upstream.number, state.nowNanos + patienceNanos(state.stripeOf(index))));
        }
    }

    /** How long the rest of the stripe may take. */
    private long patienceNanos(int stripe) {
        long gapNanos = (cameNanos - beganNanos) / receivedCount * state.stripeCount();
        return Math.max(
                state.settings.upstreamIdle().toNanos(), LATE_TIMES * gapNanos * state.chunks.lackingCountOf(stripe));
    }

    /** Chunks that are late and not asked for; from the last on, since who pushes them goes upward. */
    NavigableSet<Integer> late() {
        TreeSet<Integer> late = new TreeSet<>(Comparator.reverseOrder());
        turns.forEach((index, turn) -> {
            boolean asked = state.chunks.asked().containsKey(index) || state.refetch.containsKey(index);
            if (!asked && isLate(index, turn.link())) {
                late.add(index);
            }
        });
        return late;
    }

    /** Whether the link is the chunk's upstream, and late with it. It pushes the chunk without being asked. */
    boolean isLate(int index, int link) {
        Turn turn = turns.get(index);
        return turn != null && turn.link() == link && turn.lateNanos() <= state.nowNanos;
    }

    /** A chunk came that was lacking; it may be wrong. */
    void came(int index) {
        cameFirst.set(index, turns.containsKey(index) && state.chunks.asked().containsKey(index));
    }

    /** The chunk is right: who else was to bring it need not. */
    void verified(int index) {
        if (cameFirst.get(index)) {
            cameFirst.clear(index);
            ProgressNotifier.flushToUpstreams(state);
        }
    }

    /** When the next chunk is late, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (Turn turn : turns.values()) {
            if (turn.lateNanos() > state.nowNanos) {
                next = Math.min(next, turn.lateNanos());
            }
        }
        return next;
    }
}
