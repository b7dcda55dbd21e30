package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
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

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /**
     * With a durable name, new live streams that have a store are left to a listing while more streams than this wait
     * for a turn. The listing pauses while this many streams are stalled or in {@link #behindListing}.
     */
    private static final int BACKLOG_MAX = 4096;

    /** Once this many turns are queued, a live chunk gets no turn on arrival, and waits as it does in a backlog. */
    private static final int TURNS_MAX = 65_536;

    /**
     * On restricted topics, closed streams keep up to this many bookmarks, as a stream's unsigned end may be forged.
     */
    private static final int CLOSED_BOOKMARKS_KEPT = 1024;

    /** A stream's last message number according to a relay, and when that claim first arrived. */
    private record ClaimedEnd(long last, long sinceNanos) {}

    private final StoreContext context;
    private final ReadPosition position;
    private final ReplayRequest request;
    private final MergedStream.Output output;
    private final StoreListing listing;
    private final TurnQueue turns;
    private final LogReader logReader;
    private final LossNotices notices;
    private final CursorIssuer cursors;
    private final Runnable onAdvanced;

    /** Each stream has a bookmark, so the limit on bookmarks bounds this table and the sets below. */
    private final Map<PublisherId, MergedStream> streams = new LinkedHashMap<>();

    /** The streams with messages that have no turn. */
    private final Set<MergedStream> unqueued = new LinkedHashSet<>();

    /** The streams with listed messages that have not been delivered. */
    private final Set<MergedStream> behindListing = new LinkedHashSet<>();

    /** The claimed ends that this subscription has not seen listed or received yet; at most {@link #BACKLOG_MAX}. */
    private final Map<StreamKey, ClaimedEnd> claimedEnds = new LinkedHashMap<>();

    private final StartAt start;
    private final long openedNanos;
    private final long oldestAcceptedMicros;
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
    StreamMerger(
            StoreContext context, ReadPosition position, ReplayRequest request, StartAt start, Runnable onAdvanced) {
        this.context = context;
        this.position = position;
        this.request = request;
        this.start = start;
        position.isRestricted = context.host::restricts;
        this.onAdvanced = onAdvanced;
        this.output = new MergedStream.Output(
                request.listener(), position, request.options().durableName().isEmpty());
        this.listing = new StoreListing(context, position, true, this);
        this.turns = new TurnQueue(context, output, this::queued, this::advance);
        this.logReader = new LogReader(context, position, turns, this);
        this.notices = new LossNotices(context, output);
        this.cursors = new CursorIssuer(context, position, request);
        this.openedNanos = context.host.nanos();
        this.oldestAcceptedMicros = TimeUnit.MILLISECONDS.toMicros(
                context.host.millis() - context.host.permissions().clockSkew().toMillis());
        this.retriedNanos = openedNanos;
        if (position.owesNotice) {
            notices.report();
        }
        position.bookmarks().stream()
                .filter(bookmark -> bookmark.processedUpTo < bookmark.highestKnown)
                .forEach(bookmark -> expectListed(getOrCreateStream(bookmark, false), bookmark.highestKnown));
    }

    private MergedStream getOrCreateStream(Bookmark bookmark, boolean isNew) {
        PublisherId publisher = bookmark.stream.publisher();
        return streams.computeIfAbsent(publisher, _ -> {
            MergedStream stream = new MergedStream(bookmark, output);
            refreshStoreFlags(stream);
            if (isNew && position.skipUpToStamp > 0 && !position.hasStart(publisher)) {
                if (stream.hasStore) {
                    logReader.requestSkip(stream);
                } else {
                    bookmark.beforeStartTime = position.unstoredSinceMicros != StoreMessage.ANY_TIME;
                }
            }
            return stream;
        });
    }

    private void refreshStoreFlags(MergedStream stream) {
        List<KnownStore> stores = context.catalog.storesOf(stream.bookmark.stream.topic());
        stream.hasStore = !stores.isEmpty();
        stream.storeOnline = stores.stream().anyMatch(KnownStore::online);
    }

    /** Records that stores have the stream up to {@code last}; rereads the log for messages without a turn. */
    private void expectListed(MergedStream stream, long last) {
        stream.listedUpTo = Math.max(stream.listedUpTo, last);
        if (stream.listedUpTo > stream.deliveredUpTo) {
            behindListing.add(stream);
        }
        if (stream.listedUpTo >= stream.firstUnqueued()) {
            unqueued.add(stream);
            logReader.requestRewind(stream);
            fallBackToLog();
        } else {
            queued(stream);
        }
    }

    private boolean isLive() {
        return !firstPass && logReader.isCaughtUp();
    }

    /** Returns to the stored order for all undelivered messages, because live delivery has missed something. */
    private void fallBackToLog() {
        if (logReader.isCaughtUp()) {
            for (MergedStream stream : turns.withdrawLive()) {
                unqueued.add(stream);
                logReader.requestRewind(stream);
            }
        }
        logReader.restart();
    }

    void noticeAcknowledged() {
        notices.noticeAcknowledged();
    }

    /** Live delivery covers all new messages from now on, so a listing that starts now finds all the others. */
    @Override
    public void ready() {
        output.listener.ready();
        liveReady = true;
        listing.invalidate();
        listing.requestPassNow();
        listingEnabled = true;
        advance();
    }

    /** As {@link ReadPosition#excludes}, but reports a loss if a bookmark conflict excludes a restricted stream. */
    private boolean excludes(StreamKey key) {
        if (position.noteConflict(key)) {
            notices.report();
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
        boolean stored = !context.catalog.storesOf(key.topic()).isEmpty();
        Bookmark known = position.find(key.publisher());
        boolean isNew = known == null;
        if (isNew && stored && !output.autoAcknowledges && unqueued.size() > BACKLOG_MAX) {
            listing.requestPassNow();
            return;
        }
        long lastBeforeStart = fromNumber == LiveEffect.StreamStarted.AFTER_LAST_DELIVERED ? 0 : fromNumber - 1;
        boolean startsAtNumber = !start.isLatest() && start.number() > 1;
        MergedStream stream = getOrCreateStream(
                known != null ? known : position.touchBookmark(key, startsAtNumber || !stored ? lastBeforeStart : 0),
                isNew);
        stream.live = true;
        stream.publisherLost = false;
        if (isNew && !cursors.isResumed()) {
            stream.optionalUpTo = lastBeforeStart;
        }
    }

    @Override
    public void jumped(StreamKey key, long number, GapReason reason) {
        updateStream(key, stream -> {
            stream.bookmark.highestKnown = Math.max(stream.bookmark.highestKnown, number);
            stream.gapReason = reason;
            queueOrDefer(stream);
        });
    }

    @Override
    public void received(StreamKey key, Chunk chunk) {
        updateStream(key, stream -> {
            stream.bookmark.closed &= chunk.last() <= stream.bookmark.highestKnown;
            stream.add(
                    chunk,
                    request.policy() == SlowPolicy.BLOCK
                            || !stream.hasStore
                            || (!stream.storeOnline && stream.holeEnd() <= stream.deliveredUpTo));
            if (!firstPass && start.isLatest() && chunk.first() == 1) {
                logReader.cancelSkip(stream);
            }
            boolean isNext = chunk.first() <= stream.firstUnqueued() && !logReader.isSkipPending(stream);
            if (stream.hasStore && isLive() && isNext && turns.size() < TURNS_MAX) {
                turns.add(stream, chunk.last(), true);
            } else {
                queueOrDefer(stream);
            }
            if (stream.hasStore) {
                requestListing(stream);
            }
        });
        MergedStream stream = find(key);
        if (stream != null && stream.shrinkTo(request.bufferBytes()) && isLive()) {
            fallBackToLog();
            advance();
        }
    }

    /** Requests a listing after live messages, because only a listing advances the position's revisions and the cursor. */
    private void requestListing(MergedStream stream) {
        listing.requestPassLater();
        if (cursors.noteLiveMessage(stream)) {
            listing.requestPassNow();
        }
    }

    private void queueOrDefer(MergedStream stream) {
        if (!stream.needsTurn()) {
            queued(stream);
        } else if (!stream.hasStore && turns.size() < TURNS_MAX) {
            turns.add(stream, stream.bookmark.highestKnown, false);
        } else {
            unqueued.add(stream);
            if (isLive()) {
                fallBackToLog();
            }
        }
    }

    @Override
    public void ended(StreamKey key, long last, EndCause cause) {
        updateStream(key, stream -> {
            stream.live = false;
            stream.publisherLost = cause == EndCause.LOST;
            stream.bookmark.closed |= cause == EndCause.CLOSED;
            if (!stream.hasStore && stream.bookmark.beforeStartTime) {
                turns.requeue(stream);
            }
            if (stream.hasStore && stream.publisherLost) {
                // A store may have received more of the stream.
                listing.requestPassNow();
            }
            queued(stream);
        });
    }

    private void updateStream(StreamKey key, Consumer<MergedStream> change) {
        if (!streams.containsKey(key.publisher())) {
            // Retry the start, which may have been ignored because of BACKLOG_MAX.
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
        listing.requestPassNow();
        fallBackToLog();
        if (notices.liveInterrupted()) {
            allListed = false;
            listing.invalidate();
        }
    }

    /** The stores may have the messages that live delivery has dropped. */
    @Override
    public void dropped() {
        listing.requestPassNow();
    }

    /**
     * Records the claimed end, so that an interruption is reported only if the stores do not list it in time. Calls
     * {@link #interrupted} at once if it cannot wait, or with a durable name, where {@link LossNotices} defers the
     * report.
     */
    @Override
    public void mayHaveMissed(StreamKey key, long last) {
        boolean isStored = !context.catalog.storesOf(key.topic()).isEmpty();
        if (isStored && output.autoAcknowledges && !draining && claimedEnds.size() < BACKLOG_MAX) {
            claimedEnds.merge(
                    key,
                    new ClaimedEnd(last, context.host.nanos()),
                    (earlier, _) -> new ClaimedEnd(Math.max(earlier.last(), last), earlier.sinceNanos()));
            checkClaimedEnds();
        } else {
            interrupted();
        }
    }

    private void checkClaimedEnds() {
        claimedEnds.entrySet().removeIf(claim -> {
            Bookmark bookmark = position.find(claim.getKey().publisher());
            return excludes(claim.getKey())
                    || (bookmark != null
                            && bookmark.highestKnown >= claim.getValue().last());
        });
        if (claimedEnds.values().stream()
                .anyMatch(end -> draining || context.host.hasElapsed(TurnQueue.IN_FLIGHT_TIMEOUT, end.sinceNanos()))) {
            claimedEnds.clear();
            interrupted();
        } else if (!claimedEnds.isEmpty()) {
            listing.requestPassNow();
        }
    }

    @Override
    public @Nullable ReassemblyBudget sharingBudget() {
        return request.listener().sharingBudget();
    }

    @Override
    public long heldBytes() {
        return output.pinnedBytes;
    }

    /**
     * On a stored topic, live messages that predate the subscription by more than the allowed clock skew are rejected,
     * because only the stores can detect their replay. Thread-safe.
     */
    @Override
    public OptionalLong oldestMicros(String topic) {
        return context.catalog.storesOf(topic).isEmpty() ? OptionalLong.empty() : OptionalLong.of(oldestAcceptedMicros);
    }

    @Override
    public void pageReceived(List<StreamSummary> summaries, boolean forgotten) {
        if (forgotten && !isFirstPassFromEarliest()) {
            notices.report();
        }
        for (StreamSummary summary : summaries) {
            MergedStream stream = recordSummary(summary);
            if (stream != null) {
                summary.content().forEach(chunk -> stream.add(chunk, false));
                expectListed(stream, summary.last());
            }
        }
    }

    private boolean isFirstPassFromEarliest() {
        return firstPass && start.equals(StartAt.EARLIEST);
    }

    private @Nullable MergedStream recordSummary(StreamSummary summary) {
        boolean isNew = position.find(summary.stream().publisher()) == null;
        Bookmark bookmark = excludes(summary.stream()) ? null : position.recordListed(summary, lastUnwanted(summary));
        if (bookmark == null) {
            return null;
        }
        MergedStream stream = getOrCreateStream(bookmark, isNew);
        Removed removed = summary.removed();
        if (removed != null) {
            // Surplus messages are skipped only in the first pass of a replay. Live subscribers get all but purged
            // ones.
            stream.applyRemoved(firstPass && !start.isLatest() ? removed : new Removed(removed.purged(), 0));
        }
        if (isNew && isFirstPassFromEarliest()) {
            stream.optionalUpTo = summary.last();
        } else if (removed != null && isFirstPassFromEarliest() && stream.deliveredUpTo == 0) {
            stream.optionalUpTo = Math.max(stream.optionalUpTo, removed.lastRemoved());
        }
        return stream;
    }

    @Override
    public @Nullable MergedStream discovered(StreamSummary summary) {
        MergedStream stream = draining ? find(summary.stream()) : recordSummary(summary);
        if (stream != null && stream.needsTurn()) {
            unqueued.add(stream);
        }
        return stream;
    }

    @Override
    public void queued(MergedStream stream) {
        if (!stream.needsTurn()) {
            unqueued.remove(stream);
        }
        if (stream.deliveredUpTo >= stream.listedUpTo || !stream.hasStore) {
            behindListing.remove(stream);
        }
        if (!stream.isBehind()) {
            stream.reportEndIfOver();
        }
    }

    /** Queues the messages without marks: those on stores that keep no order, and those not yet on any store. */
    @Override
    public void caughtUp() {
        record Arrival(MergedStream stream, MergedStream.Buffered buffered) {}
        unqueued.forEach(stream -> turns.add(stream, stream.listedUpTo, false));
        if (!firstPass) {
            List<Arrival> arrivals = unqueued.stream()
                    .flatMap(stream -> stream.buffered().stream().map(buffered -> new Arrival(stream, buffered)))
                    .sorted(Comparator.comparingLong(
                            arrival -> arrival.buffered().arrival()))
                    .toList();
            for (Arrival arrival : arrivals) {
                MergedStream stream = arrival.stream();
                Chunk chunk = arrival.buffered().chunk();
                turns.add(stream, chunk.last(), stream.hasStore && chunk.first() <= stream.firstUnqueued());
            }
            unqueued.forEach(stream -> turns.add(stream, stream.bookmark.highestKnown, false));
        }
        unqueued.removeIf(stream -> !stream.needsTurn());
    }

    @Override
    public void deliveredUpTo(long stamp) {
        if (!draining) {
            cursors.issueCursorUpTo(stamp);
        }
    }

    @Override
    public void passEnded(boolean complete) {
        endFirstPass();
        if (!cursors.finishPass()) {
            notices.report();
        }
        List<KnownStore> pendingStores = listing.pendingStores();
        allListed = replaying && liveReady && pendingStores.stream().noneMatch(context::isAwaited);
        notices.passEnded(complete, allListed, replaying, pendingStores);
        if (notices.isDeferred() || (replaying && !allListed)) {
            listing.requestPassLater();
        }
    }

    /**
     * Returns the number before the requested start in a replay's first pass, else 0. Also returns 0 if an open stream
     * has not reached that number, so that it is delivered from its beginning, as in live delivery.
     */
    private long lastUnwanted(StreamSummary summary) {
        long lastBeforeStart = firstPass && !start.isLatest() ? Math.max(0, start.number() - 1) : 0;
        return summary.closed() || summary.last() >= lastBeforeStart ? lastBeforeStart : 0;
    }

    private void endFirstPass() {
        if (firstPass) {
            firstPass = false;
            fallBackToLog();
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
        streams.values().forEach(this::refreshStoreFlags);
        allListed &= listing.pendingStores().stream().noneMatch(context::isAwaited);
        listing.requestPassNow();
    }

    void tick() {
        if (context.host.hasElapsed(RETRY_INTERVAL, retriedNanos)) {
            retriedNanos = context.host.nanos();
            // Start listing even if live delivery is not ready: a node that is cut off can still read its own store.
            listingEnabled |=
                    !liveReady && !context.catalog.storesOf(position.key).isEmpty();
            checkClaimedEnds();
            turns.retry();
            logReader.allowRetry();
            streams.values()
                    .removeIf(
                            stream -> stream.isDiscardable() && !turns.stalled().contains(stream));
            position.compact(
                    context.host.permissions().publishers().restricts(position.key) ? CLOSED_BOOKMARKS_KEPT : 0,
                    this::isInUse);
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
            listing.requestNextPage();
        }
        while (mayReadLog() && logReader.step()) {
            turns.serve(grantedBytes);
        }
        if (draining && unqueued.isEmpty()) {
            logReader.cancel();
        }
        if (listingEnabled && !firstPass && behindListing.isEmpty()) {
            deliveredUpTo(position.listedStamp);
            if (replaying && allListed) {
                endReplay();
            }
        }
        onAdvanced.run();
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
        return !logReader.isCaughtUp()
                && (!firstPass || (listingEnabled && !listing.hasOutstandingRequest()))
                && !context.mayHaveUndiscoveredStores(position.key, openedNanos);
    }

    private void endReplay() {
        replaying = false;
        if (!listing.pendingStores().isEmpty()) {
            notices.report();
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
        return unqueued.isEmpty() && turns.isIdle();
    }

    /** Delivers the buffered messages that are in order, unless the subscription has a durable name and so gets them next time. */
    void flush() {
        if (output.autoAcknowledges) {
            caughtUp();
            turns.flush();
        }
    }

    void cancel() {
        cancelled = true;
        listing.cancel();
        logReader.cancel();
        turns.cancel();
    }
}
