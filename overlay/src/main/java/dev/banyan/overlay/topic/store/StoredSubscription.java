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
    private static final Duration HANDOVER = Duration.ofSeconds(2);

    private final StoreContext context;
    private final DurableNames names;
    private final ReplayRequest request;
    private final long openedNanos;
    private final Events events = new Events();
    private final AtomicBoolean releasing = new AtomicBoolean();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Void> aborted = new CompletableFuture<>();
    private volatile @Nullable String initialCursor;
    private @Nullable ReadPosition position;
    private @Nullable StartBaseline baseline;
    private @Nullable StreamMerger merger;
    private @Nullable ChunkFeed feed;
    private long grantedBytes;
    private boolean draining;
    private boolean liveDrained;
    private boolean closed;

    StoredSubscription(StoreContext context, DurableNames names, ReplayRequest request) {
        this.context = context;
        this.names = names;
        this.request = request;
        this.openedNanos = context.host.nanos();
        context.start(events);
    }

    private void later(Runnable task) {
        context.host.loop().execute(task);
    }

    private void tryToOpen() {
        List<KnownStore> stores = context.catalog.of(request.key());
        if (request.needsStore() && stores.isEmpty()) {
            if (context.hasDiscovered(openedNanos)) {
                close(
                        "no node stores it, which a durable name and the start 'last' require; add it to "
                                + context.settingsOf(request.key()) + " on some node"
                                + context.unlistedStoresOf(request.key()),
                        true);
            }
            return;
        }
        if (!hasDeadLetterStore()) {
            return;
        }
        Optional<String> name = request.options().durableName();
        if (name.filter(names::isInUse).isPresent() && !context.host.hasElapsed(HANDOVER, openedNanos)) {
            return;
        }
        Optional<ReadPosition> saved;
        Optional<ReplayCursor> cursor;
        try {
            cursor = request.cursor().filter(any -> name.isEmpty());
            saved = name.flatMap(claimed -> names.claim(claimed, request.key()));
        } catch (OverlayException e) {
            close(String.valueOf(e.getMessage()), true);
            return;
        }
        ReadPosition opened = saved.orElseGet(request::newPosition);
        position = opened;
        if (saved.isPresent()) {
            run(opened, new StartAt(1));
        } else if (cursor.isPresent()) {
            // If a store has all the topics, live delivery can start at the latest message, which saves a lookup for
            // each retained stream.
            boolean covered = context.catalog.isFullyStored(request.key());
            ReplayCursor.now(
                    context,
                    request.key(),
                    now -> runFrom(
                            opened,
                            now.map(cursor.get()::atMost).orElse(cursor.get()),
                            covered ? StartAt.LATEST : request.start()));
        } else if (request.needsInitialCursor()) {
            ReplayCursor.now(
                    context,
                    request.key(),
                    found -> found.ifPresentOrElse(
                            now -> runFrom(opened, now, StartAt.LATEST),
                            () -> close("no store of the topic responds", true)));
        } else if (request.start().isLatest()) {
            baseline = new StartBaseline(context, opened, request.options().startsWithLast(), () -> create(opened));
        } else {
            create(opened);
        }
    }

    /** Returns whether opening may proceed. Closes the subscription if its dead letters would be lost, or delivered to it again. */
    private boolean hasDeadLetterStore() {
        String topic = request.options()
                .deliveryLimit()
                .map(DeliveryLimit::deadLetterTopic)
                .orElse(null);
        if (topic == null) {
            return true;
        }
        try {
            StreamId.checkedTopic(topic);
        } catch (IllegalArgumentException e) {
            close("its dead-letter topic is invalid: " + e.getMessage() + "; choose another name", true);
            return false;
        }
        if (TopicFilter.selects(request.key(), topic)) {
            close("it includes its dead-letter topic " + topic + "; choose a topic outside the subscription", true);
        } else if (!context.catalog.of(topic).isEmpty()) {
            return true;
        } else if (context.hasDiscovered(openedNanos)) {
            close(
                    "no node stores its dead-letter topic " + topic + "; add it to banyan.topic.durable on some node",
                    true);
        }
        return false;
    }

    /** Returns the delivery attempts of the durable name. Any thread, once the subscription has delivered something. */
    public DeliveryAttempts attempts() {
        return names.attempts(request.options().durableName().orElseThrow());
    }

    /** Completes when the subscription ends for another reason than {@link #drain}. Dependent stages must not block. */
    public CompletionStage<Void> aborted() {
        return aborted;
    }

    private void runFrom(ReadPosition opened, ReplayCursor cursor, StartAt start) {
        ReadPosition from = opened.after(cursor);
        position = from;
        initialCursor = cursor.text();
        run(from, start);
    }

    /** Returns the cursor at which the subscription has started, once it is ready. Any thread. */
    public Optional<String> initialCursor() {
        return Optional.ofNullable(initialCursor);
    }

    /** Starts from a new position. With a durable name, the position is saved first, so that a crash cannot move the start. */
    private void create(ReadPosition created) {
        baseline = null;
        request.options()
                .durableName()
                .ifPresentOrElse(
                        name -> names.create(
                                name, created, () -> run(created, request.start()), cause -> close(cause, true)),
                        () -> run(created, request.start()));
    }

    private void run(ReadPosition from, StartAt start) {
        if (closed) {
            return;
        }
        StreamMerger running = new StreamMerger(context, from, request, start, this::advanced);
        merger = running;
        feed = new ChunkFeed(
                context.host,
                listener -> context.host.streams().subscribe(request.key(), start, request.policy(), listener),
                request.bufferBytes(),
                running,
                this::liveClosed);
        running.grant(grantedBytes);
    }

    private void liveClosed(String reason, boolean failure) {
        if (draining && !failure) {
            liveDrained = true;
            Objects.requireNonNull(merger).drain();
        } else {
            close(reason, failure);
        }
    }

    private void advanced() {
        if (merger == null || feed == null) {
            return;
        }
        feed.grant();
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
        context.remove(events);
        Optional.ofNullable(baseline).ifPresent(StartBaseline::cancel);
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
        later(() -> {
            grantedBytes = Math.max(grantedBytes, bytes);
            if (merger != null) {
                merger.grant(bytes);
            }
        });
    }

    @Override
    public void cancel() {
        CompletableFuture<Void> unused = release();
    }

    /**
     * Cancels the subscription and releases its durable name. The result completes when the position is on disk, and fails if
     * the position cannot be saved. Any thread.
     */
    public CompletableFuture<Void> release() {
        if (releasing.compareAndSet(false, true)) {
            later(() -> {
                close("it was cancelled", false);
                request.options()
                        .durableName()
                        .filter(name -> position != null)
                        .ifPresentOrElse(name -> names.release(name, released), () -> released.complete(null));
            });
        }
        return released;
    }

    @Override
    public void drain() {
        later(() -> {
            draining = true;
            if (feed == null) {
                close("it was drained", false);
            } else {
                feed.drain();
            }
        });
    }

    /** Records that a delivery, and the earlier ones of its publisher, have been processed. Any thread. */
    public void acknowledge(Delivery<?> delivery) {
        if (delivery.marksInterruption()) {
            change(changed -> Optional.ofNullable(merger).ifPresent(StreamMerger::noticeAcknowledged));
        } else if (delivery instanceof Delivery.Message<?> message) {
            mark(message.publisher(), bookmark -> bookmark.acknowledge(message.number()));
        } else if (delivery instanceof Delivery.Gap<?> gap) {
            mark(gap.publisher(), bookmark -> bookmark.acknowledge(gap.to()));
        }
    }

    /** Records that a message was addressed to other members. Any thread. */
    public void skipped(PublisherId publisher, long number) {
        mark(publisher, bookmark -> bookmark.skip(number, number));
    }

    private void mark(PublisherId publisher, Consumer<Bookmark> change) {
        change(changed -> Optional.ofNullable(changed.find(publisher)).ifPresent(change));
    }

    private void change(Consumer<ReadPosition> change) {
        if (request.options().durableName().isPresent()) {
            later(() -> {
                if (position != null) {
                    change.accept(position);
                    position.dirty = true;
                }
            });
        }
    }

    private final class Events implements StoreContext.Activity {
        @Override
        public void tick() {
            if (position == null && !closed) {
                tryToOpen();
            }
            Optional.ofNullable(baseline).ifPresent(StartBaseline::advance);
            Optional.ofNullable(merger).ifPresent(StreamMerger::tick);
        }

        @Override
        public void storesChanged() {
            Optional.ofNullable(baseline).ifPresent(StartBaseline::storesChanged);
            Optional.ofNullable(merger).ifPresent(StreamMerger::storesChanged);
            tick();
        }

        @Override
        public void stop() {
            close("this node has left the group", false);
        }
    }
}
