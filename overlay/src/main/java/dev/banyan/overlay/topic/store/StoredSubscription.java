package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A subscription to stored topics. It finds the stores, claims its durable name, determines its start, and runs a {@link StreamMerger}. */
public final class StoredSubscription implements IncomingStreams {
    /** How long to wait for a durable name that is in use, because a cancelled subscription releases the name only when its listener returns. */
    private static final Duration NAME_RELEASE_WAIT = Duration.ofSeconds(2);

    private final StoreContext context;
    private final DurableNames durableNames;
    private final ReplayRequest request;
    private final long openedNanos;
    private final Lifecycle lifecycle = new Lifecycle();
    private final AtomicBoolean releasing = new AtomicBoolean();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Void> aborted = new CompletableFuture<>();
    private volatile @Nullable String initialCursor;
    private @Nullable ReadPosition position;
    private @Nullable BacklogSkipper skipper;
    private @Nullable StreamMerger merger;
    private @Nullable ChunkFeed feed;
    private long grantedBytes;
    private boolean draining;
    private boolean liveDrained;
    private boolean closed;

    StoredSubscription(StoreContext context, DurableNames durableNames, ReplayRequest request) {
        this.context = context;
        this.durableNames = durableNames;
        this.request = request;
        this.openedNanos = context.host.nanos();
        context.start(lifecycle);
    }

    private void onLoop(Runnable task) {
        context.host.loop().execute(task);
    }

    private void tryToOpen() {
        List<KnownStore> stores = context.catalog.storesOf(request.key());
        if (request.needsStore() && stores.isEmpty()) {
            if (context.isDiscoveryOver(openedNanos)) {
                close(
                        "no node stores it, which a durable name and the start 'last' require; add it to "
                                + context.settingNamesFor(request.key()) + " on some node"
                                + context.unlistedStoresHint(request.key()),
                        true);
            }
            return;
        }
        if (!checkDeadLetterTopic()) {
            return;
        }
        Optional<String> name = request.options().durableName();
        if (name.filter(durableNames::isInUse).isPresent()
                && !context.host.hasElapsed(NAME_RELEASE_WAIT, openedNanos)) {
            return;
        }
        Optional<ReadPosition> saved;
        Optional<ReplayCursor> cursor;
        try {
            cursor = request.cursor().filter(_ -> name.isEmpty());
            saved = name.flatMap(claimed -> durableNames.claim(claimed, request.key()));
        } catch (OverlayException e) {
            close(String.valueOf(e.getMessage()), true);
            return;
        }
        ReadPosition initialPosition = saved.orElseGet(request::newPosition);
        position = initialPosition;
        if (saved.isPresent()) {
            run(initialPosition, new StartAt(1));
        } else if (cursor.isPresent()) {
            // If a store has all the topics, live delivery can start at the latest message, which saves a lookup for
            // each retained stream.
            boolean isFullyStored = context.catalog.isFullyStored(request.key());
            ReplayCursor.fetchCurrent(
                    context,
                    request.key(),
                    currentCursor -> runFrom(
                            initialPosition,
                            currentCursor.map(cursor.get()::resetIfAfter).orElse(cursor.get()),
                            isFullyStored ? StartAt.LATEST : request.start()));
        } else if (request.needsInitialCursor()) {
            ReplayCursor.fetchCurrent(
                    context,
                    request.key(),
                    found -> found.ifPresentOrElse(
                            currentCursor -> runFrom(initialPosition, currentCursor, StartAt.LATEST),
                            () -> close("no store of the topic responds", true)));
        } else if (request.start().isLatest()) {
            skipper = new BacklogSkipper(
                    context, initialPosition, request.options().startsWithLast(), () -> saveAndRun(initialPosition));
        } else {
            saveAndRun(initialPosition);
        }
    }

    /** Whether opening may proceed now. Closes the subscription if dead letters would be lost or would return to it. */
    private boolean checkDeadLetterTopic() {
        String topic = request.options()
                .deliveryLimit()
                .map(DeliveryLimit::deadLetterTopic)
                .orElse(null);
        if (topic == null) {
            return true;
        }
        try {
            StreamId.requireValidTopic(topic);
        } catch (IllegalArgumentException e) {
            close("its dead-letter topic is invalid: " + e.getMessage() + "; choose another name", true);
            return false;
        }
        if (TopicFilter.selects(request.key(), topic)) {
            close("it includes its dead-letter topic " + topic + "; choose a topic outside the subscription", true);
        } else if (!context.catalog.storesOf(topic).isEmpty()) {
            return true;
        } else if (context.isDiscoveryOver(openedNanos)) {
            close(
                    "no node stores its dead-letter topic " + topic + "; add it to banyan.topic.durable on some node",
                    true);
        }
        return false;
    }

    /** Returns the delivery attempts of the durable name. Any thread, once the subscription has delivered something. */
    public DeliveryAttempts attempts() {
        return durableNames.attempts(request.options().durableName().orElseThrow());
    }

    /**
     * Completes when the subscription fails, or ends before {@link #drain} has drained its live feed. After any other
     * end, it never completes. Dependent stages must not block.
     */
    public CompletionStage<Void> aborted() {
        return aborted;
    }

    private void runFrom(ReadPosition initialPosition, ReplayCursor cursor, StartAt start) {
        ReadPosition from = initialPosition.after(cursor);
        position = from;
        initialCursor = cursor.encode();
        run(from, start);
    }

    /** Returns the cursor at which the subscription started; empty until then, or if it used none. Any thread. */
    public Optional<String> initialCursor() {
        return Optional.ofNullable(initialCursor);
    }

    /** Starts from a new position. With a durable name, the position is saved first, so that a crash cannot move the start. */
    private void saveAndRun(ReadPosition created) {
        skipper = null;
        request.options()
                .durableName()
                .ifPresentOrElse(
                        name -> durableNames.create(
                                name, created, () -> run(created, request.start()), cause -> close(cause, true)),
                        () -> run(created, request.start()));
    }

    private void run(ReadPosition from, StartAt start) {
        if (closed) {
            return;
        }
        StreamMerger newMerger = new StreamMerger(context, from, request, start, this::mergerAdvanced);
        merger = newMerger;
        feed = new ChunkFeed(
                context.host,
                listener -> context.host.streams().subscribe(request.key(), start, request.policy(), listener),
                request.bufferBytes(),
                newMerger,
                this::liveClosed);
        newMerger.grant(grantedBytes);
    }

    private void liveClosed(String reason, boolean failure) {
        if (draining && !failure) {
            liveDrained = true;
            Objects.requireNonNull(merger).drain();
        } else {
            close(reason, failure);
        }
    }

    private void mergerAdvanced() {
        if (merger == null || feed == null) {
            return;
        }
        feed.grantIfDue();
        if (!merger.makeRoom()) {
            close(
                    "more than " + ReadPosition.BOOKMARKS_MAX
                            + " publishers have unprocessed messages; a durable source must call Subscription.acknowledge",
                    true);
        } else if (liveDrained && merger.isIdle()) {
            close("it was drained", false);
        }
    }

    private void close(String reason, boolean failure) {
        if (closed) {
            return;
        }
        closed = true;
        context.remove(lifecycle);
        Optional.ofNullable(skipper).ifPresent(BacklogSkipper::cancel);
        Optional.ofNullable(feed).ifPresent(ChunkFeed::cancel);
        if (merger != null) {
            merger.cancel();
            merger.flush();
        }
        request.listener().closed(reason, failure);
        if (failure || !liveDrained) {
            aborted.complete(null);
        }
    }

    @Override
    public void grant(long bytes) {
        onLoop(() -> {
            grantedBytes = Math.max(grantedBytes, bytes);
            if (merger != null) {
                merger.grant(bytes);
            }
        });
    }

    @Override
    public void cancel() {
        var _ = release();
    }

    /**
     * Cancels the subscription and releases its durable name. The result completes when the position is on disk, and fails if
     * the position cannot be saved. Any thread.
     */
    public CompletableFuture<Void> release() {
        if (releasing.compareAndSet(false, true)) {
            onLoop(() -> {
                close("it was cancelled", false);
                request.options()
                        .durableName()
                        .filter(_ -> position != null)
                        .ifPresentOrElse(name -> durableNames.release(name, released), () -> released.complete(null));
            });
        }
        return released;
    }

    @Override
    public void drain() {
        onLoop(() -> {
            draining = true;
            if (feed == null) {
                close("it was drained", false);
            } else {
                feed.drain();
            }
        });
    }

    /** With a durable name, marks a delivery and its publisher's earlier ones as processed. Any thread. */
    public void acknowledge(Delivery<?> delivery) {
        if (delivery.marksInterruption() && delivery.publisher().equals(PublisherId.NONE)) {
            updatePosition(_ -> Optional.ofNullable(merger).ifPresent(StreamMerger::noticeAcknowledged));
        } else if (delivery instanceof Delivery.Message<?> message) {
            updateBookmark(message.publisher(), bookmark -> bookmark.acknowledge(message.number()));
        } else if (delivery instanceof Delivery.Gap<?> gap) {
            updateBookmark(gap.publisher(), bookmark -> bookmark.acknowledge(gap.to()));
        }
    }

    /** Records that a message was addressed to other members. Any thread. */
    public void recordSkipped(PublisherId publisher, long number) {
        updateBookmark(publisher, bookmark -> bookmark.skip(number, number));
    }

    private void updateBookmark(PublisherId publisher, Consumer<Bookmark> change) {
        updatePosition(currentPosition ->
                Optional.ofNullable(currentPosition.find(publisher)).ifPresent(change));
    }

    private void updatePosition(Consumer<ReadPosition> change) {
        if (request.options().durableName().isPresent()) {
            onLoop(() -> {
                if (position != null) {
                    change.accept(position);
                    position.dirty = true;
                }
            });
        }
    }

    private final class Lifecycle implements StoreContext.Activity {
        @Override
        public void tick() {
            if (position == null && !closed) {
                tryToOpen();
            }
            Optional.ofNullable(skipper).ifPresent(BacklogSkipper::advance);
            Optional.ofNullable(merger).ifPresent(StreamMerger::tick);
        }

        @Override
        public void storesChanged() {
            Optional.ofNullable(skipper).ifPresent(BacklogSkipper::storesChanged);
            Optional.ofNullable(merger).ifPresent(StreamMerger::storesChanged);
            tick();
        }

        @Override
        public void stop() {
            close("this node has left the group", false);
        }
    }
}
