package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.live.core.EndCause;
import dev.banyan.overlay.live.core.GapReason;
import dev.banyan.overlay.live.core.LiveEffect;
import dev.banyan.overlay.live.core.SlowPolicy;
import dev.banyan.overlay.live.core.StartAt;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Delivers the streams of one subscription from live chunks where it can, and from the stores where there is a hole. One read is outstanding at a time. A stream
 * that waits for a store does not delay the others.
 */
final class StreamMerger implements StoreListing.Owner {
    private static final Duration IN_FLIGHT_MAX = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** With more streams waiting, live ones are left to the listing. */
    private static final int BACKLOG_MAX = 4096;

    private final StoreContext context;
    private final ReadPosition position;
    private final ReplayRequest request;
    private final MergedStream.Output output;
    private final StoreListing listing;
    private final Runnable advanced;

    /** Each has a bookmark, which bounds this table and the sets. */
    private final Map<PublisherId, MergedStream> streams = new LinkedHashMap<>();

    private final Set<MergedStream> due = new LinkedHashSet<>();
    private final Set<MergedStream> stalled = new LinkedHashSet<>();

    /** The streams that have not reached what was listed. */
    private final Set<MergedStream> owing = new LinkedHashSet<>();

    private final StartAt start;
    private long grantedBytes;
    private long retriedNanos;
    private boolean lists;
    private boolean liveReady;
    private boolean firstPass = true;
    private boolean replaying = true;
    private boolean allListed;
    private boolean absenceChecked;

    /** Whether an interruption is unreported because the stores are expected to make up for it. */
    private boolean noticeDeferred;

    private long unacknowledgedNotices;

    private boolean reading;
    private boolean cancelled;

    /** @param start for the streams that exist already and have no bookmark */
    StreamMerger(StoreContext context, ReadPosition position, ReplayRequest request, StartAt start, Runnable advanced) {
        this.context = context;
        this.position = position;
        this.request = request;
        this.start = start;

        this.advanced = advanced;
        this.output = new MergedStream.Output(
                request.listener(),
                position.sinceMicros,
                request.options().durableName().isEmpty());
        this.listing = new StoreListing(context, position, true, this);
        this.retriedNanos = context.host.nanos();
        if (position.owesNotice) {
            notifyInterruption();
        }
        position.bookmarks().stream()
                .filter(bookmark -> bookmark.done < bookmark.known)
                .forEach(bookmark -> owe(stream(bookmark)));
    }

    private MergedStream stream(Bookmark bookmark) {
        return streams.computeIfAbsent(bookmark.stream.publisher(), publisher -> {
            MergedStream stream = new MergedStream(bookmark, output);
            findStores(stream);
            return stream;
        });
    }

    private void findStores(MergedStream stream) {
        List<KnownStore> stores = context.catalog.of(stream.bookmark.stream.topic());
        stream.stored = !stores.isEmpty();
        stream.storeOnline = stores.stream().anyMatch(KnownStore::online);
    }

    private void owe(MergedStream stream) {
        stream.goal = stream.bookmark.known;
        owing.add(stream);
        stalled.remove(stream);
        due.add(stream);
    }

    private void notifyInterruption() {
        noticeDeferred = false;
        unacknowledgedNotices++;
        position.owesNotice = true;
        position.dirty = true;
        output.listener.interrupted();
    }

    void noticeAcknowledged() {
        unacknowledgedNotices = Math.max(0, unacknowledgedNotices - 1);
        position.owesNotice = unacknowledgedNotices > 0;
    }

    /** Live delivery covers all new messages from now on, so a listing finds the rest. */
    void liveReady() {
        liveReady = true;
        listing.relist();
        listing.hurry();
        lists = true;
        advance();
    }

    void started(StreamKey key, long fromNumber) {
        if (position.isFinished(key.publisher())) {
            return;
        }
        boolean stored = !context.catalog.of(key.topic()).isEmpty();
        Bookmark known = position.find(key.publisher());
        boolean isNew = known == null;
        if (isNew && stored && !output.acknowledges && due.size() > BACKLOG_MAX) {
            listing.hurry();
            return;
        }
        long before = fromNumber == LiveEffect.StreamStarted.GO_ON ? 0 : fromNumber - 1;
        boolean byNumber = !start.isLatest() && start.number() > 1;
        MergedStream stream = stream(known != null ? known : position.bookmark(key, byNumber || !stored ? before : 0));
        stream.live = true;
        stream.lost = false;
        if (isNew) {
            stream.optionalUpTo = before;
        }
    }

    void jumped(StreamKey key, long number, GapReason reason) {
        update(key, stream -> {
            stream.bookmark.known = Math.max(stream.bookmark.known, number);
            stream.gapReason = reason;
        });
    }

    void received(StreamKey key, Chunk chunk) {
        update(
                key,
                stream -> stream.add(
                        chunk,
                        request.policy() == SlowPolicy.BLOCK
                                || !stream.stored
                                || (!stream.storeOnline && stream.holeEnd() <= stream.sent)));
        MergedStream stream = streams.get(key.publisher());
        if (stream != null) {
            stream.shrinkTo(request.bufferBytes());
        }
    }

    void ended(StreamKey key, EndCause cause) {
        update(key, stream -> {
            stream.live = false;
            stream.lost = cause == EndCause.LOST;
            stream.bookmark.closed |= cause == EndCause.CLOSED;
        });
    }

    private void update(StreamKey key, Consumer<MergedStream> change) {
        if (!streams.containsKey(key.publisher())) {
            // It may have been left to the listing.
            started(key, 1);
        }
        MergedStream stream = streams.get(key.publisher());
        if (stream != null) {
            change.accept(stream);
            position.dirty = true;
            if (!(firstPass && stream.stored) && !stalled.contains(stream)) {
                due.add(stream);
            }
            advance();
        }
    }

    void interrupted() {
        listing.hurry();
        if (output.acknowledges || !isFullyStored()) {
            notifyInterruption();
        } else {
            noticeDeferred = true;
            allListed = false;
            listing.relist();
        }
    }

    private boolean isFullyStored() {
        return context.catalog.of(position.key).stream().anyMatch(store -> store.storesAllOf(position.key));
    }

    long pinnedBytes() {
        return output.pinnedBytes;
    }

    @Override
    public void listed(List<StreamSummary> summaries, boolean forgotten) {
        boolean earliest = firstPass && start.equals(StartAt.EARLIEST);
        if (forgotten && !earliest) {
            notifyInterruption();
        }
        for (StreamSummary summary : summaries) {
            boolean isNew = position.find(summary.stream().publisher()) == null;
            Bookmark bookmark = position.listed(summary, unwanted(summary));
            if (bookmark != null) {
                MergedStream stream = stream(bookmark);
                if (isNew && earliest) {
                    stream.optionalUpTo = summary.last();
                }
                summary.content().forEach(chunk -> stream.add(chunk, false));
                owe(stream);
            }
        }
    }

    @Override
    public void passEnded(boolean complete) {
        endFirstPass();
        List<KnownStore> unlisted = listing.unlisted();
        allListed = replaying && liveReady && unlisted.stream().noneMatch(context.catalog::isAwaited);
        if (complete || allListed) {
            reportLostStores();
        }
        if (noticeDeferred) {
            boolean unrecoverable = unlisted.isEmpty()
                    ? !isCovered()
                    : !replaying && !unlisted.stream().allMatch(context.catalog::isAwaited);
            if (!isFullyStored() || unrecoverable) {
                notifyInterruption();
            } else if (unlisted.isEmpty()) {
                noticeDeferred = false;
            }
        }
        if (complete && !noticeDeferred) {
            position.confirmEpochs();
        }
    }

    /** Whether some store has recorded all the topics, without an interruption, since the last complete pass. */
    private boolean isCovered() {
        return context.catalog.of(position.key).stream()
                .anyMatch(store ->
                        store.online() && position.isContinuous(store.id()) && store.storesAllOf(position.key));
    }

    /** A store that is gone is a loss, unless another one has stored the same topics all along. */
    private void reportLostStores() {
        List<KnownStore> stores = context.catalog.of(position.key);
        // After its replay, a subscription without a name reports each lapse of live delivery itself.
        boolean lost = position.forgetStoresExcept(stores) && !isCovered() && (replaying || !output.acknowledges);
        if (lost || (!absenceChecked && wentUnrecorded(stores))) {
            notifyInterruption();
        }
        absenceChecked = true;
    }

    /** Whether there may have been a time, while the name was not in use, at which no store recorded its topics. */
    private boolean wentUnrecorded(List<KnownStore> stores) {
        return stores.stream().anyMatch(store -> position.outagesOf(store.id()).orElse(0) > 0)
                && stores.stream()
                        .noneMatch(store ->
                                position.outagesOf(store.id()).orElse(1) == 0 && store.storesAllOf(position.key));
    }

    /** As for live streams, a start number does not apply to an open publisher that has not reached it. */
    private long unwanted(StreamSummary summary) {
        long before = firstPass && !start.isLatest() ? Math.max(0, start.number() - 1) : 0;
        return summary.closed() || summary.last() >= before ? before : 0;
    }

    private void endFirstPass() {
        if (firstPass) {
            firstPass = false;
            due.addAll(streams.values());
        }
    }

    private boolean isInUse(Bookmark bookmark) {
        return streams.containsKey(bookmark.stream.publisher());
    }

    /** See {@link ReadPosition#makeRoom}. */
    boolean makeRoom() {
        return position.makeRoom(this::isInUse);
    }

    void grant(long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        advance();
    }

    void storesChanged() {
        streams.values().forEach(this::findStores);
        listing.hurry();
    }

    void tick() {
        if (context.host.hasElapsed(RETRY, retriedNanos)) {
            retriedNanos = context.host.nanos();
            // A node that is cut off can still read its own store.
            lists |= !liveReady && !context.catalog.of(position.key).isEmpty();
            due.addAll(stalled);
            streams.values().removeIf(stream -> stream.isDispensable() && !due.contains(stream));
            position.compact(this::isInUse);
        }
        advance();
    }

    @Override
    public void advance() {
        while (!cancelled && !reading && !due.isEmpty() && output.sentBytes < grantedBytes) {
            serve(due.iterator().next());
        }
        if (lists && !cancelled) {
            if (replaying && allListed && owing.isEmpty()) {
                endReplay();
            }
            if (stalled.size() < BACKLOG_MAX && stalled.containsAll(owing)) {
                listing.next();
            }
        }
        advanced.run();
    }

    private void endReplay() {
        replaying = false;
        if (!listing.unlisted().isEmpty()) {
            notifyInterruption();
        }
        output.listener.replayEnded();
    }

    private void serve(MergedStream stream) {
        if (!stream.isBehind() || stream.sendBuffered()) {
            served(stream);
        } else if (stream.stored) {
            reading = true;
            long sent = stream.sent;
            new StoreSearch(
                            context,
                            new StoreMessage.Read(
                                    stream.bookmark.stream,
                                    sent + 1,
                                    stream.holeEnd(),
                                    stream.bookmark.early ? position.sinceMicros : StoreMessage.ANY_TIME),
                            finding -> {
                                reading = false;
                                if (!cancelled) {
                                    found(stream, sent, finding);
                                    advance();
                                }
                            })
                    .next();
        } else if (stream.bookmark.early && stream.live && stream.holeEnd() == stream.bookmark.known) {
            // Only the next message shows whether the missing ones are wanted.
            due.remove(stream);
            owing.remove(stream);
        } else {
            stream.giveUpTo(stream.holeEnd());
            served(stream);
        }
    }

    private void served(MergedStream stream) {
        stalled.remove(stream);
        if (stream.sent >= stream.goal) {
            owing.remove(stream);
            due.remove(stream);
            if (stream.isBehind()) {
                due.add(stream);
            } else {
                stream.endIfOver();
            }
        }
    }

    private void found(MergedStream stream, long sentBefore, StoreSearch.Finding finding) {
        position.dirty = true;
        stream.skipTo(finding.tooEarly());
        finding.chunks().forEach(stream::send);
        if (stream.sent == sentBefore && stream.holeEnd() > stream.sent) {
            if (mayTurnUp(stream, finding.outlook())) {
                due.remove(stream);
                stalled.add(stream);
                return;
            }
            stream.giveUpTo(Math.min(finding.missingTo(), stream.holeEnd()));
            // Asking again could find them expired too, and so on forever.
            finding.chunks().forEach(stream::send);
        }
        served(stream);
    }

    private boolean mayTurnUp(MergedStream stream, StoreSearch.Outlook outlook) {
        if (outlook != StoreSearch.Outlook.IN_FLIGHT) {
            stream.inFlightSinceNanos = OptionalLong.empty();
            return outlook == StoreSearch.Outlook.UNREACHABLE;
        }
        long since = stream.inFlightSinceNanos.orElse(context.host.nanos());
        stream.inFlightSinceNanos = OptionalLong.of(since);
        return !context.host.hasElapsed(IN_FLIGHT_MAX, since);
    }

    /** Stops looking for further streams. */
    void drain() {
        lists = false;
        listing.cancel();
        endFirstPass();
        advance();
    }

    boolean isIdle() {
        return stalled.containsAll(due);
    }

    /** Hands over what is buffered and in order. A durable name gets it the next time instead. */
    void flush() {
        if (output.acknowledges) {
            for (MergedStream stream : streams.values()) {
                while (stream.isBehind() && stream.sendBuffered()) {
                    stalled.remove(stream);
                }
            }
        }
    }

    void cancel() {
        cancelled = true;
        listing.cancel();
    }
}
