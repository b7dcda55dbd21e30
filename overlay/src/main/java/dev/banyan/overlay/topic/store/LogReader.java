package dev.banyan.overlay.topic.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Queues a subscription's stored messages in the order in which they were stored. Each store's {@link StoreLog} is a sequence of <em>marks</em>,
 * which say that a stream had reached a message number at a stamp (a logical time). This class reads all logs in rounds
 * and merges them by stamp. The first mark that covers a message decides its place in the {@link TurnQueue}. A round
 * begins when the previous round's messages have been delivered.
 */
final class LogReader {

    interface Owner {
        /** Returns the stream of a summary from the log; null if it is not wanted. */
        @Nullable
        MergedStream discovered(StreamSummary summary);

        /** Called when messages of the stream have been queued for delivery, or have proved to be unwanted. */
        void queued(MergedStream stream);

        /** All messages up to this stamp have been delivered. */
        void deliveredUpTo(long stamp);

        /** The log has no more marks. */
        void caughtUp();

        /** Called after a response has been handled, so that the owner continues delivery. */
        void advance();
    }

    private record Placement(MergedStream stream, long last, long stamp) {}

    private static final long UNSET = -1;

    private final StoreContext context;
    private final ReadPosition position;
    private final TurnQueue turns;
    private final Owner owner;

    // Each stream has a bookmark, so the limit on bookmarks bounds these collections.
    private final Set<MergedStream> awaitingFindNumbers = new LinkedHashSet<>();
    private final Set<MergedStream> awaitingFindStamps = new LinkedHashSet<>();
    /** The streams that lack only one message, each with the stamp that {@link #findStamps} has found for that message. */
    private final List<Placement> singles = new ArrayList<>();

    private final List<Placement> round = new ArrayList<>();

    /** The stamp after which the next round starts. */
    private long afterStamp = UNSET;

    /** The highest stamp up to which a round has read. */
    private long scannedStamp;

    /** Whether every awaited store has answered all requests that led to {@link #afterStamp}. */
    private boolean allStoresAnswered;

    /** The stamp that was last passed to {@link Owner#deliveredUpTo}. */
    private long allAnsweredUpToStamp;

    private boolean caughtUp;
    /** Whether the current round has reached the end of all logs. */
    private boolean exhausted;
    /** Whether {@link #restart} has been called since the current round began. */
    private boolean restartedInRound;

    private boolean requestInFlight;
    private boolean awaitsRetry;
    private boolean cancelled;

    LogReader(StoreContext context, ReadPosition position, TurnQueue turns, Owner owner) {
        this.context = context;
        this.position = position;
        this.turns = turns;
        this.owner = owner;
    }

    boolean isCaughtUp() {
        return caughtUp;
    }

    /** Continues reading until a round that begins after this call reaches the end of the log. */
    void restart() {
        afterStamp = caughtUp ? UNSET : afterStamp;
        caughtUp = false;
        restartedInRound = true;
    }

    /** Notes a stream whose next message may lie in the part of the log already read, which would require a rewind. */
    void requestRewind(MergedStream stream) {
        awaitingFindStamps.add(stream);
    }

    /** Notes a stream whose messages up to {@link ReadPosition#skipUpToStamp} are still to be skipped. */
    void requestSkip(MergedStream stream) {
        awaitingFindNumbers.add(stream);
    }

    boolean isSkipPending(MergedStream stream) {
        return awaitingFindNumbers.contains(stream);
    }

    /** Cancels {@link #requestSkip} for a stream that began after the subscription, and so has nothing to skip. */
    void cancelSkip(MergedStream stream) {
        awaitingFindNumbers.remove(stream);
    }

    void allowRetry() {
        awaitsRetry = false;
    }

    void cancel() {
        cancelled = true;
    }

    /** Takes the next step, if one is due. Returns whether it has queued messages or caught up. */
    boolean step() {
        if (caughtUp || requestInFlight || awaitsRetry || cancelled) {
            return false;
        }
        if (afterStamp == UNSET) {
            afterStamp = Math.max(position.listedStamp, scannedStamp);
            allStoresAnswered = afterStamp <= Math.max(position.listedStamp, allAnsweredUpToStamp);
        }
        if (!awaitingFindNumbers.isEmpty()) {
            findNumbers();
        } else if (!awaitingFindStamps.isEmpty() && round.isEmpty()) {
            findStamps();
        } else if (!singles.isEmpty() || !round.isEmpty() || exhausted) {
            queueRound();
            return true;
        } else if (!turns.hasStoredTurns()) {
            if (allStoresAnswered && turns.stalled().isEmpty()) {
                allAnsweredUpToStamp = afterStamp;
                owner.deliveredUpTo(afterStamp);
            }
            readRound();
        }
        return false;
    }

    private void ask(StoreMessage request, Consumer<List<StoreMessage>> answered) {
        List<KnownStore> stores = context.responsiveStores(position.key);
        requestInFlight = true;
        context.askAll(stores, request, responses -> {
            requestInFlight = false;
            if (cancelled) {
                return;
            }
            // After a failure, allowRetry() lets the request be repeated, until the store answers or is unresponsive.
            awaitsRetry = responses.stream().anyMatch(StoreMessage.Failed.class::isInstance);
            if (!awaitsRetry) {
                allStoresAnswered &= stores.containsAll(context.awaitedStores(position.key));
                answered.accept(responses);
            }
            owner.advance();
        });
    }

    private static List<MergedStream> batchOf(Set<MergedStream> streams) {
        return streams.stream().limit(StoreMessage.BATCH_MAX).toList();
    }

    /** The values other than 0 that the stores have found for one item of a request. */
    private static LongStream foundValues(List<StoreMessage> responses, int index) {
        return responses.stream()
                .mapToLong(response -> response instanceof StoreMessage.Found found
                        ? found.values().get(index)
                        : 0)
                .filter(value -> value > 0);
    }

    /** Asks which message each stream had reached at {@link ReadPosition#skipUpToStamp}, and skips to there. */
    private void findNumbers() {
        List<MergedStream> batch = batchOf(awaitingFindNumbers);
        List<StreamKey> keys =
                batch.stream().map(stream -> stream.bookmark.stream).toList();
        ask(new StoreMessage.FindNumbers(keys, position.skipUpToStamp), responses -> {
            for (int i = 0; i < batch.size(); i++) {
                MergedStream stream = batch.get(i);
                awaitingFindNumbers.remove(stream);
                stream.skipTo(
                        responses.isEmpty()
                                ? stream.optionalUpTo
                                : foundValues(responses, i).max().orElse(0));
                owner.queued(stream);
            }
        });
    }

    /** Asks when each stream's next message was stored, and rewinds to there. A single missing message is queued without scanning the log. */
    private void findStamps() {
        List<MergedStream> batch = batchOf(awaitingFindStamps);
        List<StoreMessage.Read> reads = batch.stream()
                .map(stream -> stream.readRequest(stream.firstUnqueued(), stream.bookmark.highestKnown))
                .toList();
        ask(new StoreMessage.FindStamps(reads), responses -> {
            for (int i = 0; i < batch.size(); i++) {
                MergedStream stream = batch.get(i);
                StoreMessage.Read read = reads.get(i);
                awaitingFindStamps.remove(stream);
                long stamp = foundValues(responses, i).min().orElse(Long.MAX_VALUE);
                if (stamp > afterStamp) {
                    continue;
                }
                if (read.from() == read.to()) {
                    singles.add(new Placement(stream, read.to(), stamp));
                } else {
                    afterStamp = stamp - 1;
                }
            }
        });
    }

    private void readRound() {
        restartedInRound = false;
        long from = afterStamp;
        StoreMessage.ListStreams listRequest = position.nextPageRequest(0, false);
        ask(new StoreMessage.ReadLog(listRequest, from, position.latestClock), responses -> {
            List<StoreMessage.LogPage> pages = responses.stream()
                    .filter(StoreMessage.LogPage.class::isInstance)
                    .map(StoreMessage.LogPage.class::cast)
                    .toList();
            exhausted = !restartedInRound && pages.stream().noneMatch(StoreMessage.LogPage::more);
            afterStamp = Math.max(
                    from,
                    pages.stream().mapToLong(StoreMessage.LogPage::upTo).min().orElse(from));
            pages.forEach(page -> position.latestClock = Math.max(position.latestClock, page.upTo()));
            scannedStamp = Math.max(scannedStamp, afterStamp);
            for (StoreMessage.LogPage page : pages) {
                collect(page, exhausted ? Long.MAX_VALUE : afterStamp);
            }
        });
    }

    /** Adds a page's marks to the round. Those after {@code upTo} must wait, because another store may have earlier marks on its next page. */
    private void collect(StoreMessage.LogPage page, long upTo) {
        Map<Integer, Optional<MergedStream>> streams = new HashMap<>();
        for (StoreMessage.Mark mark : page.marks()) {
            if (mark.stamp() <= upTo) {
                streams.computeIfAbsent(
                                mark.stream(),
                                index -> Optional.ofNullable(
                                        owner.discovered(page.streams().get(index))))
                        .ifPresent(stream -> round.add(new Placement(stream, mark.last(), mark.stamp())));
            }
        }
    }

    private void queueRound() {
        singles.stream().filter(single -> single.stamp() <= afterStamp).forEach(round::add);
        singles.clear();
        round.sort(Comparator.comparingLong(Placement::stamp));
        for (Placement placement : round) {
            MergedStream stream = placement.stream();
            turns.add(stream, Math.min(placement.last(), stream.bookmark.highestKnown), false);
            owner.queued(stream);
        }
        round.clear();
        caughtUp = exhausted && !restartedInRound;
        exhausted = false;
        if (caughtUp) {
            owner.caughtUp();
        }
    }
}
