package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The delivery queue of one subscription. Each entry, a turn, is a range of one stream's messages. Turns are delivered in FIFO order, from
 * the stream's buffer if possible, and otherwise from the stores, with one request outstanding at a time. A stream
 * whose next messages are on an offline store, or still on their way to the stores, is stalled: it loses its place, so
 * that it does not delay the others.
 */
final class TurnQueue {

    /** How long to wait for missing messages to reach a store before they are reported as lost. */
    static final Duration IN_FLIGHT_TIMEOUT = Duration.ofSeconds(30);

    private static final class Turn {
        final MergedStream stream;
        final long from;
        final boolean hasStore;

        /** Whether the turn was queued when live chunks arrived. Such a turn can be withdrawn in favour of the stored order. */
        final boolean live;

        /** Whether the turn is another attempt to continue a stalled stream. */
        boolean retry;

        long upTo;
        boolean skipsPrefetch;
        List<Chunk> content = List.of();

        Turn(MergedStream stream, long from, long upTo, boolean live) {
            this.stream = stream;
            this.from = from;
            this.upTo = upTo;
            this.hasStore = stream.hasStore;
            this.live = live;
        }

        boolean isDone() {
            return stream.deliveredUpTo >= upTo;
        }
    }

    private final StoreContext context;
    private final MergedStream.Output output;
    private final Consumer<MergedStream> onTurnEnded;
    private final Runnable onResponse;
    private final Deque<Turn> turns = new ArrayDeque<>();
    private final Set<MergedStream> stalled = new LinkedHashSet<>();

    private int storedTurns;
    private int retryTurns;
    private boolean isRequestOutstanding;
    private boolean pausedAfterFailure;
    private boolean cancelled;

    /**
     * @param onTurnEnded is called when a turn of a stream has ended
     * @param onResponse asks the owner to call {@link #serve} again
     */
    TurnQueue(
            StoreContext context, MergedStream.Output output, Consumer<MergedStream> onTurnEnded, Runnable onResponse) {
        this.context = context;
        this.output = output;
        this.onTurnEnded = onTurnEnded;
        this.onResponse = onResponse;
    }

    /** Queues a stream's messages up to the number {@code upTo}, except those that are already queued. */
    void add(MergedStream stream, long upTo, boolean live) {
        long from = stream.firstUnqueued();
        if (upTo < from) {
            return;
        }
        stream.queuedUpTo = upTo;
        if (!live) {
            stream.nonLiveQueuedUpTo = upTo;
        }
        Turn last = turns.peekLast();
        if (last != null && last.stream.equals(stream) && last.live == live && !last.retry) {
            last.upTo = upTo;
        } else {
            append(new Turn(stream, from, upTo, live));
        }
    }

    void requeue(MergedStream stream) {
        stream.queuedUpTo = stream.deliveredUpTo;
        add(stream, stream.bookmark.highestKnown, false);
    }

    private void append(Turn turn) {
        turns.add(turn);
        adjustCounts(turn, 1);
    }

    private void adjustCounts(Turn turn, int sign) {
        storedTurns += turn.hasStore && !turn.retry ? sign : 0;
        retryTurns += turn.retry ? sign : 0;
    }

    /** Removes the turns of live chunks, and returns their streams. */
    Set<MergedStream> withdrawLive() {
        Set<MergedStream> withdrawn = new LinkedHashSet<>();
        for (Iterator<Turn> all = turns.iterator(); all.hasNext(); ) {
            Turn turn = all.next();
            if (turn.live) {
                all.remove();
                adjustCounts(turn, -1);
                turn.stream.queuedUpTo = turn.stream.nonLiveQueuedUpTo;
                withdrawn.add(turn.stream);
            }
        }
        return withdrawn;
    }

    int size() {
        return turns.size();
    }

    /** Whether a turn is queued for a stream that has a store. Retries of stalled streams do not count. */
    boolean hasStoredTurns() {
        return storedTurns > 0;
    }

    /** The streams that wait for a store. */
    Set<MergedStream> stalled() {
        return stalled;
    }

    /** Resumes after a failure, and queues a new attempt for each stalled stream once all earlier ones have ended. */
    void retry() {
        pausedAfterFailure = false;
        if (retryTurns == 0) {
            for (MergedStream stream : stalled) {
                Turn turn = new Turn(stream, stream.deliveredUpTo + 1, stream.nonLiveQueuedUpTo, false);
                turn.retry = true;
                turn.skipsPrefetch = true;
                append(turn);
            }
        }
    }

    /** Delivers until the listener has received {@code grantedBytes} in total, or a store must be asked. */
    void serve(long grantedBytes) {
        while (!cancelled && !isRequestOutstanding && !pausedAfterFailure && !turns.isEmpty()) {
            Turn turn = turns.element();
            MergedStream stream = turn.stream;
            if (turn.isDone()) {
                end(turn);
                if (turn.retry) {
                    stalled.remove(stream);
                    // Further turns of the stream may have been dropped while it was stalled.
                    long goal = stream.nonLiveQueuedUpTo;
                    if (goal > stream.deliveredUpTo) {
                        turns.addFirst(new Turn(stream, stream.deliveredUpTo + 1, goal, false));
                        adjustCounts(turns.element(), 1);
                    }
                }
            } else if (!turn.retry && stalled.contains(stream)) {
                stall(turn);
            } else if (output.deliveredBytes >= grantedBytes) {
                return;
            } else if ((stream.bookmark.beforeStartTime || !stream.reportPurgedAsGap()) && !deliverFromMemory(turn)) {
                fillHole(turn);
            }
        }
    }

    private static boolean deliverFromMemory(Turn turn) {
        List<Chunk> content = turn.content;
        turn.content = List.of();
        content.forEach(chunk -> turn.stream.deliver(chunk, turn.upTo));
        return !content.isEmpty() || turn.stream.deliverBuffered(turn.upTo);
    }

    private void end(Turn turn) {
        if (turns.removeFirstOccurrence(turn)) {
            adjustCounts(turn, -1);
        }
        onTurnEnded.accept(turn.stream);
    }

    private void stall(Turn turn) {
        turn.stream.nonLiveQueuedUpTo = Math.max(turn.stream.nonLiveQueuedUpTo, turn.upTo);
        stalled.add(turn.stream);
        end(turn);
    }

    private void fillHole(Turn turn) {
        MergedStream stream = turn.stream;
        if (stream.hasStore) {
            if (turn.skipsPrefetch || !prefetch(turn)) {
                search(turn);
            }
        } else if (stream.bookmark.beforeStartTime && stream.live && stream.holeEnd() == stream.bookmark.highestKnown) {
            // Report no gap yet: only the next message shows whether the missing ones precede the start time.
            end(turn);
        } else {
            stream.reportGapUpTo(holeEnd(turn));
        }
    }

    private static long holeEnd(Turn turn) {
        return Math.min(turn.upTo, turn.stream.holeEnd());
    }

    /**
     * Reads several turns in one request, since turns are short if many publishers are active. Returns false if no
     * store is responsive.
     */
    private boolean prefetch(Turn first) {
        first.skipsPrefetch = true;
        KnownStore store = context.responsiveStores(first.stream.bookmark.stream.topic()).stream()
                .findFirst()
                .orElse(null);
        if (store == null) {
            return false;
        }
        Set<MergedStream> seekingStart = new HashSet<>();
        // Request only one turn of a stream that must seek its start time: that is costly, and once is enough.
        List<Turn> batch = turns.stream()
                .limit(StoreMessage.BATCH_MAX)
                .filter(turn ->
                        turn.equals(first) || (turn.hasStore && !turn.live && !turn.skipsPrefetch && !turn.isDone()))
                .filter(turn -> !turn.stream.bookmark.beforeStartTime || seekingStart.add(turn.stream))
                .toList();
        List<StoreMessage.Read> reads = batch.stream()
                .map(turn -> turn.equals(first)
                        ? turn.stream.readRequest(turn.stream.deliveredUpTo + 1, holeEnd(turn))
                        : turn.stream.readRequest(Math.max(turn.from, turn.stream.deliveredUpTo + 1), turn.upTo))
                .toList();
        isRequestOutstanding = true;
        context.client.ask(
                store,
                new StoreMessage.ReadMany(reads),
                response -> handleResponse(() -> {
                    if (response instanceof StoreMessage.Contents found) {
                        for (int i = 0; i < found.contents().size(); i++) {
                            batch.get(i).skipsPrefetch = true;
                            batch.get(i).content = found.contents().get(i).chunks();
                            batch.get(i).stream.skipTo(found.contents().get(i).tooEarly());
                        }
                    }
                }));
        return true;
    }

    private void search(Turn turn) {
        isRequestOutstanding = true;
        long deliveredBefore = turn.stream.deliveredUpTo;
        new StoreSearch(
                        context,
                        turn.stream.readRequest(deliveredBefore + 1, holeEnd(turn)),
                        finding -> handleResponse(() -> searchEnded(turn, deliveredBefore, finding)))
                .askNextStore();
    }

    private void handleResponse(Runnable handler) {
        isRequestOutstanding = false;
        if (!cancelled) {
            handler.run();
            onResponse.run();
        }
    }

    private void searchEnded(Turn turn, long deliveredBefore, StoreSearch.Finding finding) {
        MergedStream stream = turn.stream;
        stream.skipTo(finding.tooEarly());
        finding.chunks().forEach(chunk -> stream.deliver(chunk, turn.upTo));
        if (stream.deliveredUpTo > deliveredBefore
                || stream.reportPurgedAsGap()
                || stream.holeEnd() <= stream.deliveredUpTo) {
            return;
        }
        if (finding.outlook() == StoreSearch.Outlook.FAILING && !turn.retry) {
            pausedAfterFailure = true;
        } else if (mayStillArrive(stream, finding.outlook())) {
            stall(turn);
        } else {
            stream.reportGapUpTo(Math.min(finding.missingTo(), stream.holeEnd()));
            // Deliver the chunks after the gap now. They could expire before the next request, and so on forever.
            finding.chunks().forEach(chunk -> stream.deliver(chunk, turn.upTo));
        }
    }

    private boolean mayStillArrive(MergedStream stream, StoreSearch.Outlook outlook) {
        if (outlook != StoreSearch.Outlook.IN_FLIGHT) {
            stream.inFlightSinceNanos = OptionalLong.empty();
            return outlook != StoreSearch.Outlook.GONE;
        }
        long since = stream.inFlightSinceNanos.orElse(context.host.nanos());
        stream.inFlightSinceNanos = OptionalLong.of(since);
        return !context.host.hasElapsed(IN_FLIGHT_TIMEOUT, since);
    }

    /** Whether only stalled streams are left. */
    boolean isIdle() {
        return turns.size() == retryTurns;
    }

    void cancel() {
        cancelled = true;
    }

    /** Delivers each turn's messages that are in memory and follow without a hole, ignoring the granted bytes. */
    void flush() {
        for (Turn turn : turns) {
            boolean delivering = true;
            while (delivering) {
                delivering = !turn.isDone() && deliverFromMemory(turn);
            }
        }
    }
}
