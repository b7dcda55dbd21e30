package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the stored and the live messages of all streams of one subscription, and decides their order of delivery. Each range of messages
 * gets a turn in a {@link TurnQueue}. While the subscription has a backlog, the {@link LogReader} assigns the turns, and live chunks wait in
 * their buffers. Once the subscription has caught up, live chunks are delivered as they arrive.
 */
final class StreamMerger implements StoreListing.Owner, LogReader.Owner, ChunkFeed.Receiver {

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** If more streams than this wait for a turn, new live streams are ignored until a listing finds them, and the listing pauses. */
    private static final int BACKLOG_MAX = 4096;

    /** With more turns than this, a subscription counts as having a backlog. */
    private static final int TURNS_MAX = 65_536;

    /** On restricted topics, this many closed streams keep their bookmarks, because their ends are not signed. */
    private static final int CLOSED_KEPT = 1024;

    /** The end of a stream as a relay has stated it. */
    private record ClaimedEnd(long last, long sinceNanos) {}

    private final StoreContext context;
    private final ReadPosition position;
    private final ReplayRequest request;
    private final MergedStream.Output output;
    private final StoreListing listing;
    private final TurnQueue turns;
    private final LogReader log;
    private final LossNotices notices;
    private final CursorIssuer cursors;
    private final Runnable advanced;

    /** Each stream has a bookmark, so the limit on bookmarks bounds this table and the sets below. */
    private final Map<PublisherId, MergedStream> streams = new LinkedHashMap<>();

    /** The streams with messages that have no turn. */
    private final Set<MergedStream> waiting = new LinkedHashSet<>();

    /** The streams with listed messages that have not been delivered. */
    private final Set<MergedStream> behindListing = new LinkedHashSet<>();

    /** The claimed ends that no store has listed yet; at most {@link #BACKLOG_MAX}. */
    private final Map<StreamKey, ClaimedEnd> claimedEnds = new LinkedHashMap<>();

    private final StartAt start;
    private final long openedNanos;
    private final long oldestMicros;
    private long grantedBytes;
    private long retriedNanos;
    private boolean listingEnabled;
    private boolean liveReady;
    private boolean firstPass = true;
    private boolean replaying = true;
    private boolean allListed;
    private boolean draining;
    private boolean cancelled;

    /** @param start where to start in the streams that exist already and have no bookmark */
    StreamMerger(StoreContext context, ReadPosition position, ReplayRequest request, StartAt start, Runnable advanced) {
        this.context = context;
        this.position = position;
        this.request = request;
        this.start = start;
        position.isRestricted = context.host::restricts;
        this.advanced = advanced;
        this.output = new MergedStream.Output(
                request.listener(), position, request.options().durableName().isEmpty());
        this.listing = new StoreListing(context, position, true, this);
        this.turns = new TurnQueue(context, output, this::placed, this::advance);
        this.log = new LogReader(context, position, turns, this);
        this.notices = new LossNotices(context, output);
        this.cursors = new CursorIssuer(context, position, request);
        this.openedNanos = context.host.nanos();
        this.oldestMicros = TimeUnit.MILLISECONDS.toMicros(
                context.host.millis() - context.host.permissions().clockSkew().toMillis());
        this.retriedNanos = openedNanos;
        if (position.owesNotice) {
            notices.send();
        }
        position.bookmarks().stream()
                .filter(bookmark -> bookmark.done < bookmark.known)
                .forEach(bookmark -> expectListed(stream(bookmark, false), bookmark.known));
    }

    private MergedStream stream(Bookmark bookmark, boolean isNew) {
        PublisherId publisher = bookmark.stream.publisher();
        return streams.computeIfAbsent(publisher, any -> {
            MergedStream stream = new MergedStream(bookmark, output);
            findStores(stream);
            if (isNew && position.floorStamp > 0 && !position.hasStart(publisher)) {
                if (stream.stored) {
                    log.locate(stream);
                } else {
                    bookmark.early = position.unstoredSinceMicros != StoreMessage.ANY_TIME;
                }
            }
            return stream;
        });
    }

    private void findStores(MergedStream stream) {
        List<KnownStore> stores = context.catalog.of(stream.bookmark.stream.topic());
        stream.stored = !stores.isEmpty();
        stream.storeOnline = stores.stream().anyMatch(KnownStore::online);
    }

    private void expectListed(MergedStream stream, long last) {
        stream.listed = Math.max(stream.listed, last);
        if (stream.listed > stream.sent) {
            behindListing.add(stream);
        }
        if (stream.listed >= stream.firstUnqueued()) {
            waiting.add(stream);
            log.seek(stream);
            catchUp();
        } else {
            placed(stream);
        }
    }

    private boolean isLive() {
        return !firstPass && log.isCaughtUp();
    }

    /** Returns to the stored order for all undelivered messages, because live delivery has missed something. */
    private void catchUp() {
        if (log.isCaughtUp()) {
            for (MergedStream stream : turns.withdrawLive()) {
                waiting.add(stream);
                log.seek(stream);
            }
        }
        log.restart();
    }

    void noticeAcknowledged() {
        notices.acknowledged();
    }

    /** Live delivery covers all new messages from now on, so a listing finds the rest. */
    @Override
    public void ready() {
        output.listener.ready();
        liveReady = true;
        listing.relist();
        listing.hurry();
        listingEnabled = true;
        advance();
    }

    /** See {@link ReadPosition#excludes}. Reports the loss of a restricted stream. */
    private boolean excludes(StreamKey key) {
        if (position.noteDisplaced(key)) {
            notices.send();
        }
        return position.excludes(key);
    }

    private @Nullable MergedStream find(StreamKey key) {
        return excludes(key) ? null : streams.get(key.publisher());
    }

    @Override
    public void started(StreamKey key, long fromNumber) {
        if (excludes(key)) {
            return;
        }
        boolean stored = !context.catalog.of(key.topic()).isEmpty();
        Bookmark known = position.find(key.publisher());
        boolean isNew = known == null;
        if (isNew && stored && !output.acknowledges && waiting.size() > BACKLOG_MAX) {
            listing.hurry();
            return;
        }
        long before = fromNumber == LiveEffect.StreamStarted.GO_ON ? 0 : fromNumber - 1;
        boolean byNumber = !start.isLatest() && start.number() > 1;
        MergedStream stream =
                stream(known != null ? known : position.bookmark(key, byNumber || !stored ? before : 0), isNew);
        stream.live = true;
        stream.lost = false;
        if (isNew && !cursors.isResumed()) {
            stream.optionalUpTo = before;
        }
    }

    @Override
    public void jumped(StreamKey key, long number, GapReason reason) {
        update(key, stream -> {
            stream.bookmark.known = Math.max(stream.bookmark.known, number);
            stream.gapReason = reason;
            awaitTurn(stream);
        });
    }

    @Override
    public void received(StreamKey key, Chunk chunk) {
        update(key, stream -> {
            stream.bookmark.closed &= chunk.last() <= stream.bookmark.known;
            stream.add(
                    chunk,
                    request.policy() == SlowPolicy.BLOCK
                            || !stream.stored
                            || (!stream.storeOnline && stream.holeEnd() <= stream.sent));
            if (!firstPass && start.isLatest() && chunk.first() == 1) {
                log.forgoLocating(stream);
            }
            boolean isNext = chunk.first() <= stream.firstUnqueued() && !log.isLocating(stream);
            if (stream.stored && isLive() && isNext && turns.size() < TURNS_MAX) {
                turns.add(stream, chunk.last(), true);
            } else {
                awaitTurn(stream);
            }
            if (stream.stored) {
                renewPosition(stream);
            }
        });
        MergedStream stream = find(key);
        if (stream != null && stream.shrinkTo(request.bufferBytes()) && isLive()) {
            catchUp();
            advance();
        }
    }

    /** Requests a listing after live messages, because only a listing advances the position's revisions and the cursor. */
    private void renewPosition(MergedStream stream) {
        listing.later();
        if (cursors.needsRenewalAfter(stream)) {
            listing.hurry();
        }
    }

    private void awaitTurn(MergedStream stream) {
        if (!stream.needsTurn()) {
            placed(stream);
        } else if (!stream.stored && turns.size() < TURNS_MAX) {
            turns.add(stream, stream.bookmark.known, false);
        } else {
            waiting.add(stream);
            if (isLive()) {
                catchUp();
            }
        }
    }

    @Override
    public void ended(StreamKey key, long last, EndCause cause) {
        update(key, stream -> {
            stream.live = false;
            stream.lost = cause == EndCause.LOST;
            stream.bookmark.closed |= cause == EndCause.CLOSED;
            if (!stream.stored && stream.bookmark.early) {
                turns.repeat(stream);
            }
            if (stream.stored && stream.lost) {
                // A store may have received more of the stream.
                listing.hurry();
            }
            placed(stream);
        });
    }

    private void update(StreamKey key, Consumer<MergedStream> change) {
        if (!streams.containsKey(key.publisher())) {
            // The stream may have been ignored because of BACKLOG_MAX.
            started(key, 1);
        }
        MergedStream stream = find(key);
        if (stream != null) {
            change.accept(stream);
            position.dirty = true;
            advance();
        }
    }

    @Override
    public void interrupted() {
        listing.hurry();
        catchUp();
        if (notices.liveInterrupted()) {
            allListed = false;
            listing.relist();
        }
    }

    /** The stores may have the messages that live delivery has dropped. */
    @Override
    public void dropped() {
        listing.hurry();
    }

    /** Reports an interruption only if the stores do not list the messages either. With a durable name, every interruption is deferred like this. */
    @Override
    public void mayHaveMissed(StreamKey key, long last) {
        boolean isStored = !context.catalog.of(key.topic()).isEmpty();
        if (isStored && output.acknowledges && !draining && claimedEnds.size() < BACKLOG_MAX) {
            claimedEnds.merge(
                    key,
                    new ClaimedEnd(last, context.host.nanos()),
                    (earlier, later) -> new ClaimedEnd(Math.max(earlier.last(), last), earlier.sinceNanos()));
            checkClaimedEnds();
        } else {
            interrupted();
        }
    }

    private void checkClaimedEnds() {
        claimedEnds.entrySet().removeIf(claim -> {
            Bookmark bookmark = position.find(claim.getKey().publisher());
            return excludes(claim.getKey())
                    || (bookmark != null && bookmark.known >= claim.getValue().last());
        });
        if (claimedEnds.values().stream()
                .anyMatch(end -> draining || context.host.hasElapsed(TurnQueue.IN_FLIGHT_MAX, end.sinceNanos()))) {
            claimedEnds.clear();
            interrupted();
        } else if (!claimedEnds.isEmpty()) {
            listing.hurry();
        }
    }

    @Override
    public long heldBytes() {
        return output.pinnedBytes;
    }

    /** Rejects old live messages of stored topics, because only the stores can tell whether they are replayed. Any thread. */
    @Override
    public OptionalLong oldestMicros(String topic) {
        return context.catalog.of(topic).isEmpty() ? OptionalLong.empty() : OptionalLong.of(oldestMicros);
    }

    @Override
    public void listed(List<StreamSummary> summaries, boolean forgotten) {
        if (forgotten && !isEarliest()) {
            notices.send();
        }
        for (StreamSummary summary : summaries) {
            MergedStream stream = streamOf(summary);
            if (stream != null) {
                summary.content().forEach(chunk -> stream.add(chunk, false));
                expectListed(stream, summary.last());
            }
        }
    }

    private boolean isEarliest() {
        return firstPass && start.equals(StartAt.EARLIEST);
    }

    private @Nullable MergedStream streamOf(StreamSummary summary) {
        boolean isNew = position.find(summary.stream().publisher()) == null;
        Bookmark bookmark = excludes(summary.stream()) ? null : position.listed(summary, unwanted(summary));
        if (bookmark == null) {
            return null;
        }
        MergedStream stream = stream(bookmark, isNew);
        Removed removed = summary.removed();
        if (removed != null) {
            // A subscription that follows a topic live gets every message, however few the stores keep.
            stream.remove(firstPass && !start.isLatest() ? removed : new Removed(removed.purged(), 0));
        }
        if (isNew && isEarliest()) {
            stream.optionalUpTo = summary.last();
        } else if (removed != null && isEarliest() && stream.sent == 0) {
            stream.optionalUpTo = Math.max(stream.optionalUpTo, removed.upTo());
        }
        return stream;
    }

    @Override
    public @Nullable MergedStream discovered(StreamSummary summary) {
        MergedStream stream = draining ? find(summary.stream()) : streamOf(summary);
        if (stream != null && stream.needsTurn()) {
            waiting.add(stream);
        }
        return stream;
    }

    @Override
    public void placed(MergedStream stream) {
        if (!stream.needsTurn()) {
            waiting.remove(stream);
        }
        if (stream.sent >= stream.listed || !stream.stored) {
            behindListing.remove(stream);
        }
        if (!stream.isBehind()) {
            stream.endIfOver();
        }
    }

    /** Queues the messages without marks, which are on stores that keep no order, or have not reached a store yet. */
    @Override
    public void caughtUp() {
        record Arrival(MergedStream stream, MergedStream.Buffered buffered) {}
        waiting.forEach(stream -> turns.add(stream, stream.listed, false));
        if (!firstPass) {
            List<Arrival> arrivals = waiting.stream()
                    .flatMap(stream -> stream.buffered().stream().map(buffered -> new Arrival(stream, buffered)))
                    .sorted(Comparator.comparingLong(
                            arrival -> arrival.buffered().arrival()))
                    .toList();
            for (Arrival arrival : arrivals) {
                MergedStream stream = arrival.stream();
                Chunk chunk = arrival.buffered().chunk();
                turns.add(stream, chunk.last(), stream.stored && chunk.first() <= stream.firstUnqueued());
            }
            waiting.forEach(stream -> turns.add(stream, stream.bookmark.known, false));
        }
        waiting.removeIf(stream -> !stream.needsTurn());
    }

    @Override
    public void deliveredUpTo(long stamp) {
        if (!draining) {
            cursors.deliveredUpTo(stamp);
        }
    }

    @Override
    public void passEnded(boolean complete) {
        endFirstPass();
        if (!cursors.passEnded()) {
            notices.send();
        }
        List<KnownStore> unlisted = listing.unlisted();
        allListed = replaying && liveReady && unlisted.stream().noneMatch(context::isAwaited);
        notices.passEnded(complete, allListed, replaying, unlisted);
        if (notices.isDeferred() || (replaying && !allListed)) {
            listing.later();
        }
    }

    /** Returns the number that precedes the requested start; 0 for an open stream that has not reached it, as in live delivery. */
    private long unwanted(StreamSummary summary) {
        long before = firstPass && !start.isLatest() ? Math.max(0, start.number() - 1) : 0;
        return summary.closed() || summary.last() >= before ? before : 0;
    }

    private void endFirstPass() {
        if (firstPass) {
            firstPass = false;
            catchUp();
        }
    }

    private boolean isInUse(Bookmark bookmark) {
        return streams.containsKey(bookmark.stream.publisher());
    }

    boolean makeRoom() {
        return position.makeRoom(this::isInUse);
    }

    void grant(long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        advance();
    }

    void storesChanged() {
        streams.values().forEach(this::findStores);
        allListed &= listing.unlisted().stream().noneMatch(context::isAwaited);
        listing.hurry();
    }

    void tick() {
        if (context.host.hasElapsed(RETRY, retriedNanos)) {
            retriedNanos = context.host.nanos();
            // A node that is cut off can still read its own store.
            listingEnabled |= !liveReady && !context.catalog.of(position.key).isEmpty();
            checkClaimedEnds();
            turns.retry();
            log.retry();
            streams.values()
                    .removeIf(
                            stream -> stream.isDispensable() && !turns.stalled().contains(stream));
            position.compact(
                    context.host.permissions().publishers().restricts(position.key) ? CLOSED_KEPT : 0, this::isInUse);
        }
        advance();
    }

    @Override
    public void advance() {
        if (cancelled) {
            return;
        }
        turns.serve(grantedBytes);
        if (listingEnabled && mayList()) {
            listing.next();
        }
        while (mayReadLog() && log.next()) {
            turns.serve(grantedBytes);
        }
        if (draining && waiting.isEmpty()) {
            log.cancel();
        }
        if (listingEnabled && !firstPass && behindListing.isEmpty()) {
            deliveredUpTo(position.listedStamp);
            if (replaying && allListed) {
                endReplay();
            }
        }
        advanced.run();
    }

    /**
     * Whether the next page of the listing may be requested. A pass runs ahead of delivery, so that loss notices precede the backlog and
     * reading of the {@link StoreLog} can start at the right stamp. If no log can be read, the pages define the order.
     */
    private boolean mayList() {
        Set<MergedStream> stalled = turns.stalled();
        return stalled.size() < BACKLOG_MAX
                && (stalled.containsAll(behindListing)
                        || ((firstPass || listing.isInPass())
                                && behindListing.size() < BACKLOG_MAX
                                && !context.responsiveStores(position.key).isEmpty()));
    }

    private boolean mayReadLog() {
        return !log.isCaughtUp()
                && (!firstPass || (listingEnabled && !listing.isAsking()))
                && !context.mayHaveUndiscoveredStores(position.key, openedNanos);
    }

    private void endReplay() {
        replaying = false;
        if (!listing.unlisted().isEmpty()) {
            notices.send();
        }
        output.listener.replayEnded();
    }

    /** Stops looking for further streams. */
    void drain() {
        listingEnabled = false;
        draining = true;
        checkClaimedEnds();
        listing.cancel();
        endFirstPass();
        advance();
    }

    boolean isIdle() {
        return waiting.isEmpty() && turns.isIdle();
    }

    /** Delivers the buffered messages that are in order, unless the subscription has a durable name and so gets them next time. */
    void flush() {
        if (output.acknowledges) {
            caughtUp();
            turns.flush();
        }
    }

    void cancel() {
        cancelled = true;
        listing.cancel();
        log.cancel();
        turns.cancel();
    }
}
