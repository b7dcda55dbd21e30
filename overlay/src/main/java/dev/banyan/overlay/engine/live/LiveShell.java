package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.engine.live.core.LiveCore;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.engine.live.core.LiveUsage;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The I/O shell of one group's live streams at one node. It passes events from tree links and applications to the
 * {@link LiveCore}, executes the core's effects, and stores the logs. All work runs in the group's actor; the methods of
 * {@link LiveStreams} may be called from any thread.
 */
public final class LiveShell implements LiveStreams {
    /**
     * The dependencies of a shell.
     *
     * @param controlFrameLimit the maximum payload of a control frame on a link, in bytes
     * @param publisherNumbers returns a new number for each publisher of this node; called from any thread
     * @param nanoClock monotonic time
     * @param events receives the effects that matter to operators, such as a slow subscriber or an exceeded limit;
     *     called on the event loop
     */
    public record Wiring(
            NodeId self,
            EventLoop loop,
            LiveSettings settings,
            int controlFrameLimit,
            ByteBufAllocator allocator,
            IntSupplier publisherNumbers,
            LongSupplier nanoClock,
            Consumer<LiveEffect> events,
            StreamsOwner owner) {}

    private static final Logger LOG = LoggerFactory.getLogger(LiveShell.class);
    /** The maximum send-and-flush rounds in one {@link #runCore}, so that the event loop can poll its sockets. */
    private static final int ROUNDS_MAX = 8;

    /**
     * The machine is assumed to have been suspended if the wall clock has advanced this much more than the monotonic
     * clock. The clocks are compared whenever a link opens.
     */
    private static final long CLOCK_JUMP_MILLIS = 2000;

    /** For each configured limit, throttles the warnings that the limit was reached. */
    private final Map<String, WarningBackoff> warningsByLimit = new HashMap<>();

    private long clockOffsetMillis;
    private final Wiring wiring;
    private final LinkPorts ports;
    private final LiveLogs logs;
    private final LocalEndpoints endpoints = new LocalEndpoints();
    private final AtomicLong subscriptionNumbers = new AtomicLong();
    private final EffectRunner runner;
    private boolean isCoreRunning;
    private boolean hasFullLink;
    private boolean flushScheduled;
    private boolean runScheduled;
    private boolean leaving;
    private boolean closed;
    private volatile Optional<String> olderMember = Optional.empty();
    private String closeReason = "this node has left the group or is leaving it";

    /** Creates a shell without links, publishers or subscriptions. */
    public LiveShell(Wiring wiring) {
        this.wiring = wiring;
        this.clockOffsetMillis = clockOffsetMillis();
        this.ports = new LinkPorts(
                new LiveCodec(wiring.allocator(), wiring.controlFrameLimit()),
                wiring.allocator(),
                wiring.settings().unsentLimitBytes());
        this.logs = new LiveLogs(wiring.allocator());
        this.runner = new EffectRunner(this, ports, logs, endpoints, wiring.events());
    }

    /** Returns the object that executes the core's effects. */
    public StreamHost host() {
        return runner;
    }

    private LiveFeed feed() {
        return wiring.owner().liveFeed();
    }

    // ---- applications

    @Override
    public OutgoingStream publish(String topic, PublisherListener listener) {
        StreamId stream =
                new StreamId(topic, wiring.self(), wiring.publisherNumbers().getAsInt());
        LocalPublisher publisher = new LocalPublisher(this, stream, listener);
        Runnable open = () -> {
            if (closed || leaving) {
                publisher.fail(closeReason);
                return;
            }
            endpoints.add(stream, publisher);
            logs.begin(stream, 0, StreamPosition.START);
            feedAndRun((core, now) -> core.publisherOpened(now, stream));
        };
        if (!tryExecute(open)) {
            publisher.fail("this node has stopped");
        }
        return publisher;
    }

    @Override
    public IncomingStreams subscribe(String topic, StartAt start, SlowPolicy policy, SubscriberListener listener) {
        if (TopicFilter.ofKey(topic) == null) {
            StreamId.requireValidTopic(topic);
        }
        long number = subscriptionNumbers.incrementAndGet();
        LocalSubscription subscription = new LocalSubscription(this, number, listener);
        Runnable open = () -> {
            if (closed) {
                listener.closed(closeReason, true);
                return;
            }
            endpoints.add(number, subscription);
            feedAndRun((core, now) -> core.subscribed(now, number, topic, start, policy, listener::refuses));
        };
        if (!tryExecute(open)) {
            listener.closed("this node has stopped", true);
        }
        return subscription;
    }

    @Override
    public Optional<String> olderMember() {
        return olderMember;
    }

    @Override
    public CompletionStage<LiveUsage> resourceUsage() {
        return query(LiveCore::resourceUsage, LiveUsage.none(wiring.settings()));
    }

    @Override
    public CompletionStage<List<TopicStatistics>> topics() {
        return query(LiveCore::topics, List.of());
    }

    /** Queries the core on the event loop, or answers {@code defaultAnswer} if no topic has been used yet. */
    private <T> CompletionStage<T> query(Function<LiveCore, T> question, T defaultAnswer) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable query = () -> {
            LiveFeed liveFeed = wiring.owner().liveFeedIfCreated();
            answer.complete(liveFeed == null ? defaultAnswer : question.apply(liveFeed.core()));
        };
        if (!tryExecute(query)) {
            answer.completeExceptionally(new IllegalStateException("this node has stopped"));
        }
        return answer;
    }

    void unsubscribe(long number) {
        LocalSubscription removed = endpoints.removeSubscription(number);
        if (removed != null) {
            removed.onRemoved();
            feedAndRun((core, now) -> core.unsubscribed(now, number));
        }
    }

    void logLimitReached(LiveEffect.LimitReached refusal) {
        WarningBackoff warnings = warningsByLimit.computeIfAbsent(refusal.setting(), _ -> new WarningBackoff());
        if (warnings.shouldLog(wiring.nanoClock().getAsLong())) {
            LOG.warn("no room for {}; raise banyan.live.{}", refusal.what(), refusal.setting());
        }
    }

    void failSubscription(long number, String reason) {
        endpoints.withSubscriberListener(number, subscriber -> {
            unsubscribe(number);
            subscriber.closed(reason, true);
        });
    }

    // ---- links

    /** Registers an open tree link under the core's number for it. Also checks whether the machine was suspended. */
    public void linkOpened(int number, Link link) {
        ports.open(number, link);
        long before = clockOffsetMillis;
        clockOffsetMillis = clockOffsetMillis();
        if (clockOffsetMillis - before > CLOCK_JUMP_MILLIS && wiring.owner().liveFeedIfCreated() != null) {
            tryExecute(() -> feedAndRun(LiveCore::clockJumped));
        }
    }

    /**
     * Returns the wall clock's offset from {@link System#nanoTime}. {@link Wiring#nanoClock} is not used, because it
     * stands still while the process is paused, and a pause would then be mistaken for a suspended machine.
     */
    private static long clockOffsetMillis() {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Removes a closed tree link. */
    public void linkClosed(int number) {
        ports.close(number);
    }

    /** Whether the core is flushing its links now, and so learns of a link's room without {@link #linkDrained}. */
    public boolean isFlushing(int number) {
        LinkPorts.Port port = ports.of(number);
        return isCoreRunning && (port == null || !port.hasBacklog());
    }

    /** Resumes sending on a link that can accept more data. */
    public void linkDrained(int number) {
        LinkPorts.Port port = ports.of(number);
        if (port != null && wiring.owner().liveFeedIfCreated() != null) {
            port.sendBacklog();
            feedAndRun(linkDrainedInput(port));
        }
    }

    /**
     * Handles a frame from a tree link. Stream data waits for {@link #processReceived}.
     *
     * @return whether the frame belongs to live streams; if so, the shell takes ownership of the frame, and otherwise
     *     the caller still owns it
     */
    public boolean received(int number, Frame frame) {
        if (frame.type() != LiveCodec.LIVE_CONTROL && frame.type() != LiveCodec.LIVE_DATA) {
            return false;
        }
        LinkPorts.Port port = ports.of(number);
        if (port == null || closed) {
            frame.release();
            return true;
        }
        try {
            if (frame.type() == LiveCodec.LIVE_DATA) {
                handleDataFrame(port, frame.payload());
            } else {
                handleControlFrame(port, frame.payload());
            }
        } catch (LiveFormatException e) {
            port.link.closeWithError(
                    LinkReason.MALFORMED_FRAME, "invalid topic frame from " + port.peer() + ": " + e.getMessage());
        }
        return true;
    }

    private void handleControlFrame(LinkPorts.Port port, ByteBuf payload) throws LiveFormatException {
        LiveFrame frame;
        try {
            if (!LiveDecoder.hasKnownKind(payload)) {
                port.link.countIgnoredMessage();
            }
            frame = port.decoder.decode(payload);
        } finally {
            payload.release();
        }
        if (frame != null) {
            feedAndRun((core, now) -> core.frameReceived(now, port.number, frame));
        }
    }

    private void handleDataFrame(LinkPorts.Port port, ByteBuf payload) throws LiveFormatException {
        LiveCodec.DataHeader header;
        try {
            header = LiveCodec.readDataHeader(payload);
        } catch (LiveFormatException e) {
            payload.release();
            throw e;
        }
        int bytes = payload.readableBytes();
        long handle = logs.holdReceived(payload);
        feed().add((core, now) -> core.dataReceived(now, port.number, header.alias(), header.offset(), bytes, handle));
    }

    /** Forwards and delivers the data of a batch of {@link #received} frames. */
    public void processReceived() {
        LiveFeed liveFeed = wiring.owner().liveFeedIfCreated();
        if (liveFeed != null && liveFeed.hasQueuedInput()) {
            runCore();
        }
    }

    // ---- shutdown

    /**
     * Closes the publishers because the node is leaving. Calls {@link StreamsOwner#publishersClosed} once all their
     * pending messages are in the logs.
     */
    public void closePublishers() {
        leaving = true;
        endpoints.publishers().forEach(publisher -> publisher.closeOnLeave("this node is leaving the group"));
        tryExecute(this::checkPublishersClosed);
    }

    private void checkPublishersClosed() {
        if (leaving && !closed && endpoints.publishers().stream().noneMatch(LocalPublisher::hasPendingWork)) {
            wiring.owner().publishersClosed();
        }
    }

    /** Fails publishers whose messages are not yet in the logs. Called after {@code banyan.live.leave-timeout}. */
    public void failWaitingPublishers() {
        endpoints.publishers().stream()
                .filter(LocalPublisher::hasPendingWork)
                .forEach(publisher -> publisher.fail("this node has left the group"));
    }

    /** Closes the shell, and notifies publishers and subscribers. {@code failure} indicates an internal error. */
    public void close(String reason, boolean failure) {
        if (closed) {
            return;
        }
        closed = true;
        closeReason = reason;
        LiveFeed liveFeed = wiring.owner().liveFeedIfCreated();
        if (liveFeed != null) {
            liveFeed.close();
        }
        logs.discardAll();
        ports.dropBacklogs();
        endpoints.endAll(reason, failure);
    }

    // ---- running the core

    /** Submits a task to the group's actor. Returns false if the node has stopped. */
    boolean tryExecute(Runnable task) {
        return wiring.owner().runOnLoop(task);
    }

    void runAfter(Duration delay, Runnable task) {
        wiring.owner().runOnLoop(delay, task);
    }

    /** Appends a local publisher's bytes to the log. The caller then calls {@link #publishedBytesAppended}. */
    void append(StreamId stream, ByteBuf bytes) {
        logs.append(stream, bytes);
    }

    /** Notifies the core of the bytes that a local publisher has appended, so that they can be sent. */
    void publishedBytesAppended(StreamId stream, long bytes) {
        if (!closed) {
            MessageScanner scan = logs.scanner(stream);
            StreamPosition last = scan.lastBoundary();
            long nextEnd = scan.nextEnd();
            feed().addAppendInput((core, now) -> core.published(now, stream, bytes, last, nextEnd));
            scheduleRunCore();
        }
    }

    /** Runs the core at the end of this turn of the loop, so that all that is published in the turn forms one batch. */
    private void scheduleRunCore() {
        if (!runScheduled) {
            runScheduled = true;
            wiring.owner().atEndOfTurn(() -> {
                runScheduled = false;
                runCore();
            });
        }
    }

    /** Notifies the core of the message boundaries after received bytes were appended to the log. */
    void receivedBytesAppended(StreamId stream) {
        MessageScanner scan = logs.scanner(stream);
        StreamPosition last = scan.lastBoundary();
        long nextEnd = scan.nextEnd();
        feed().addAppendInput((core, now) -> core.appended(now, stream, last, nextEnd));
    }

    /** Passes an input to the core, and executes the effects. If the core is already running, only queues the input. */
    void feedAndRun(LiveFeed.Call input) {
        if (!closed) {
            feed().add(input);
            runCore();
        }
    }

    private void runCore() {
        if (isCoreRunning || closed) {
            return;
        }
        isCoreRunning = true;
        try {
            int rounds = 0;
            do {
                feed().run(wiring.nanoClock().getAsLong());
            } while (++rounds < ROUNDS_MAX && flushFullLinks());
        } finally {
            isCoreRunning = false;
        }
        settled();
    }

    /** Called when the core has processed all queued inputs, including those from the {@link StreamsOwner}. */
    void settled() {
        if (isCoreRunning || closed) {
            return;
        }
        if (!olderMember.equals(feed().core().olderMember())) {
            olderMember = feed().core().olderMember();
        }
        wiring.owner().settled();
        if (leaving) {
            checkPublishersClosed();
        }
        if (hasFullLink) {
            flushInNextIteration();
        }
    }

    /** Flushes the full links, and returns whether the core has new input, typically because a link has room again. */
    private boolean flushFullLinks() {
        if (!hasFullLink || closed) {
            return false;
        }
        hasFullLink = false;
        LiveFeed liveFeed = feed();
        ports.flushFullLinks(port -> liveFeed.add(linkDrainedInput(port)));
        return liveFeed.hasQueuedInput();
    }

    private static LiveFeed.Call linkDrainedInput(LinkPorts.Port port) {
        long unsentBytes = LinkPorts.measureUnsentBytes(port);
        return (core, now) -> core.linkDrained(now, port.number, unsentBytes);
    }

    /**
     * Records that a link is estimated to be full, so that {@link #flushFullLinks} flushes it. The core's estimate of
     * the unsent bytes only grows until the core is told the actual number.
     */
    void linkFilled() {
        hasFullLink = true;
    }

    private void flushInNextIteration() {
        if (!flushScheduled) {
            flushScheduled = true;
            // Bypass the mailbox, which the actor would otherwise keep busy without letting the loop poll its sockets.
            wiring.loop()
                    .execute(() -> tryExecute(() -> {
                        flushScheduled = false;
                        if (flushFullLinks()) {
                            runCore();
                        }
                    }));
        }
    }
}
