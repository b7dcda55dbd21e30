package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.live.core.LiveInspection;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.group.core.GroupCore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Simulates publish/subscribe on one node: the real {@code LiveCore}, with simulated applications and logs that store no content. */
public final class SimLive {
    /** A scenario's command to a node's applications; see the methods of {@link WorkloadGroup}. */
    sealed interface Command {
        record Open(StreamId stream) implements Command {}

        record Publish(StreamId stream, int messages, int bytes, boolean receipts) implements Command {}

        record Close(StreamId stream) implements Command {}

        record Subscribe(long number, String topic, StartAt start, SlowPolicy policy) implements Command {}

        record Pace(long number, long bytesPerSecond) implements Command {}

        record Unsubscribe(long number) implements Command {}
    }

    private static final long SECOND_NANOS = 1_000_000_000L;
    /** The durations of successive iterations of the simulated event loop, used cyclically. */
    private static final long[] ITERATION_NANOS = {0, 300_000, 0, 4_000_000};

    private final SimShell shell;
    private final GroupCore group;
    private final SimTree tree;
    private final SimLinks links;
    private final MessageBoundaries boundaries;
    private final ReceiptLedger receipts;
    private final SimLogs logs = new SimLogs();
    private final TreeMap<StreamId, SimPublisher> publishers = new TreeMap<>();
    private final TreeMap<Long, SubscribingApp> apps = new TreeMap<>();
    private final TreeMap<Long, SimWire.LiveData> dataByHandle = new TreeMap<>();
    private final List<LiveEffect> events = new ArrayList<>();
    private final EffectRunner runner = new EffectRunner();
    private long iterations;
    private long lastHandle;
    private long receivedBytes;
    private boolean batchScheduled;
    private boolean drainingForLeave;

    private static final class SubscribingApp {
        final SimSubscriber subscriber;
        long bytesPerSecond = Long.MAX_VALUE;
        long consumedBytes;
        long unconsumedBytes;
        boolean consuming;

        SubscribingApp(SimSubscriber subscriber) {
            this.subscriber = subscriber;
        }
    }

    SimLive(
            SimShell shell,
            GroupCore group,
            SimTree tree,
            SimLinks links,
            MessageBoundaries boundaries,
            ReceiptLedger receipts) {
        this.shell = shell;
        this.group = group;
        this.tree = tree;
        this.links = links;
        this.boundaries = boundaries;
        this.receipts = receipts;
    }

    StreamHost host() {
        return runner;
    }

    private LiveFeed liveFeed() {
        return group.streams(shell.now());
    }

    /** Exposes the core's internal state to the simulator's invariant checks. */
    LiveInspection inspection() {
        return new LiveInspection(liveFeed().core());
    }

    /** Returns the subscriber with this subscription number, if any. */
    public Optional<SimSubscriber> subscriber(long number) {
        return Optional.ofNullable(apps.get(number)).map(app -> app.subscriber);
    }

    /** Returns all subscribers, ordered by subscription number. */
    public List<SimSubscriber> subscribers() {
        return apps.values().stream().map(app -> app.subscriber).toList();
    }

    /** Whether some subscription of this node to the topic is ready and has neither failed nor been terminated. */
    boolean isReadyFor(String topic) {
        for (SubscribingApp app : apps.values()) {
            if (app.subscriber.covers(topic)
                    && app.subscriber.readySinceNanos() >= 0
                    && !app.subscriber.wasTerminated()) {
                return true;
            }
        }
        return false;
    }

    /** The stream data received from other nodes, in bytes. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the stream's publisher, if it is on this node. */
    public Optional<SimPublisher> publisher(StreamId stream) {
        return Optional.ofNullable(publishers.get(stream));
    }

    /** Returns, in order, the effects that have reported a slow reader, a failed subscription or an exceeded limit. */
    public List<LiveEffect> events() {
        return List.copyOf(events);
    }

    /** Describes a violation in the deliveries, the receipts or the logs; empty if there is none. */
    Optional<String> violation() {
        for (SubscribingApp app : apps.values()) {
            if (app.subscriber.violation().isPresent()) {
                return app.subscriber.violation();
            }
        }
        return receipts.violation().or(() -> logs.violation(inspection()));
    }

    void drained(long link, long unsentBytes) {
        int linkNumber = tree.linkNumber(link);
        if (linkNumber != 0) {
            runInput((core, now) -> core.linkDrained(now, linkNumber, unsentBytes));
        }
    }

    void received(int linkNumber, SimWire message) {
        if (message instanceof SimWire.Live live) {
            runInput((core, now) -> core.frameReceived(now, linkNumber, live.frame()));
        } else if (message instanceof SimWire.LiveData data) {
            receivedBytes += data.bytes();
            long handle = ++lastHandle;
            dataByHandle.put(handle, data);
            liveFeed()
                    .add((core, now) ->
                            core.dataReceived(now, linkNumber, data.alias(), data.from(), data.bytes(), handle));
            scheduleBatch();
        }
    }

    /** Processes received data in a batch after a varying delay, because a real event loop first reads all its sockets. */
    private void scheduleBatch() {
        if (!batchScheduled) {
            batchScheduled = true;
            shell.after(ITERATION_NANOS[(int) (iterations++ % ITERATION_NANOS.length)], () -> {
                batchScheduled = false;
                liveFeed().run(shell.now());
            });
        }
    }

    /** Rejects further messages because the node is leaving. Accepted messages are still written to the logs. */
    void leave() {
        drainingForLeave = true;
        closePublishersIfDrained();
    }

    private void closePublishersIfDrained() {
        if (drainingForLeave && publishers.values().stream().noneMatch(SimPublisher::isWaiting)) {
            drainingForLeave = false;
            publishers.values().forEach(publisher -> publisher.recordFailure("the node is leaving"));
            shell.after(0, () -> group.publishersClosed(shell.now()));
        }
    }

    /** Fails all publishers, because the node's graceful leave has timed out. */
    void failPublishers() {
        publishers.values().forEach(publisher -> publisher.recordFailure("the node is leaving"));
    }

    void handleCommand(Command command) {
        switch (command) {
            case Command.Open open -> {
                publishers.put(open.stream(), new SimPublisher(open.stream()));
                logs.begin(open.stream(), 0);
                runInput((core, now) -> core.publisherOpened(now, open.stream()));
            }
            case Command.Publish publish -> publish(publish);
            case Command.Close close -> {
                SimPublisher publisher = publishers.get(close.stream());
                if (publisher != null) {
                    publisher.closeRequested = true;
                    writeToLog(publisher);
                }
            }
            case Command.Subscribe subscribe -> {
                apps.put(
                        subscribe.number(),
                        new SubscribingApp(new SimSubscriber(subscribe.number(), subscribe.topic(), boundaries)));
                runInput((core, now) -> core.subscribed(
                        now, subscribe.number(), subscribe.topic(), subscribe.start(), subscribe.policy(), _ -> false));
                runInput((core, now) -> core.creditGranted(now, subscribe.number(), SimSubscriber.AHEAD_BYTES));
            }
            case Command.Unsubscribe unsubscribe -> {
                apps.remove(unsubscribe.number());
                runInput((core, now) -> core.unsubscribed(now, unsubscribe.number()));
            }
            case Command.Pace pace -> {
                SubscribingApp app = apps.get(pace.number());
                if (app != null) {
                    app.bytesPerSecond = pace.bytesPerSecond();
                    consume(app);
                }
            }
        }
    }

    private void publish(Command.Publish publish) {
        SimPublisher publisher = publishers.get(publish.stream());
        if (publisher == null || drainingForLeave || publisher.failure().isPresent()) {
            return;
        }
        for (int i = 0; i < publish.messages(); i++) {
            var end = boundaries.add(publish.stream(), publish.bytes());
            publisher.enqueue(end);
            if (publish.receipts()) {
                publisher.countReceiptRequest();
                receipts.published(publish.stream(), end.number(), end.offset());
                runInput((core, now) -> core.receiptRequested(now, publish.stream(), end.number(), end.offset()));
            }
        }
        writeToLog(publisher);
    }

    private void writeToLog(SimPublisher publisher) {
        long bytes = publisher.takeWritable();
        if (bytes > 0) {
            logs.append(publisher.stream, bytes);
            long endOffset = logs.endOffset(publisher.stream);
            StreamPosition last = boundaries.boundary(publisher.stream, endOffset);
            long nextEnd = boundaries.partialMessageEnd(publisher.stream, endOffset);
            liveFeed().addAppendInput((core, now) -> core.published(now, publisher.stream, bytes, last, nextEnd));
            liveFeed().run(shell.now());
        }
        if (publisher.closeRequested && publisher.waitingBytes() == 0) {
            publisher.closeRequested = false;
            runInput((core, now) -> core.publisherClosed(now, publisher.stream));
        }
        closePublishersIfDrained();
    }

    /** Consumes an application's delivered bytes at its configured rate, and grants credit for more. */
    private void consume(SubscribingApp app) {
        if (app.consuming || app.bytesPerSecond == 0 || app.unconsumedBytes == 0) {
            return;
        }
        if (app.bytesPerSecond == Long.MAX_VALUE) {
            recordConsumedAndGrantCredit(app, app.unconsumedBytes);
            return;
        }
        long bytes = Math.min(app.unconsumedBytes, Math.max(1, app.bytesPerSecond / 10));
        app.consuming = true;
        shell.after(bytes * SECOND_NANOS / app.bytesPerSecond, () -> {
            app.consuming = false;
            recordConsumedAndGrantCredit(app, bytes);
            consume(app);
        });
    }

    private void recordConsumedAndGrantCredit(SubscribingApp app, long bytes) {
        app.unconsumedBytes -= bytes;
        app.consumedBytes += bytes;
        long creditLimit = app.consumedBytes + SimSubscriber.AHEAD_BYTES;
        shell.after(0, () -> runInput((core, now) -> core.creditGranted(now, app.subscriber.number, creditLimit)));
    }

    private void runInput(LiveFeed.Call input) {
        liveFeed().addAndRun(shell.now(), input);
    }

    private final class EffectRunner implements StreamHost {
        /**
         * Returns a constant, because simulated processes never pause their clocks. On a real node, this is the offset
         * between the node's clock, which omits pauses, and the monotonic clock, which includes them. The constant is
         * not zero, so that tests expose code that confuses the two clocks.
         */
        @Override
        public long pausedNanos(long nowNanos) {
            return TimeUnit.HOURS.toNanos(1);
        }

        @Override
        public void settled() {
            // Simulated links need no flush.
        }

        @Override
        public void execute(LiveEffect effect) {
            switch (effect) {
                case LiveEffect.SendData send -> sendData(send);
                case LiveEffect.Deliver deliver -> deliver(deliver);
                case LiveEffect.Append append -> append(append);
                case LiveEffect.SendFrame send -> {
                    SimWire.Live message = new SimWire.Live(send.frame());
                    send(send.link(), message, message.bytes());
                }
                case LiveEffect.Release release -> logs.release(release.stream(), release.below());
                case LiveEffect.RaisePublishLimit limit -> raisePublishLimit(limit);
                case LiveEffect.ReceiptReady receipt -> {
                    publisher(receipt.stream()).ifPresent(publisher -> publisher.receiptArrived(receipt));
                    receipts.checkReceipt(receipt);
                }
                case LiveEffect.Drop drop -> dataByHandle.remove(drop.handle());
                case LiveEffect.RestartLog restart -> logs.begin(restart.stream(), restart.offset());
                case LiveEffect.DiscardLog discard -> logs.discard(discard.stream());
                case LiveEffect.PublisherFailed failed ->
                    publisher(failed.stream()).ifPresent(publisher -> publisher.recordFailure(failed.reason()));
                case LiveEffect.SubscriberCountChanged count ->
                    publisher(count.stream()).ifPresent(publisher -> publisher.subscriberCount(count.members()));
                case LiveEffect.SubscriptionReady ready ->
                    subscriber(ready.subscription()).ifPresent(subscriber -> subscriber.onReady(shell.now()));
                case LiveEffect.SubscriptionInterrupted interrupted ->
                    subscriber(interrupted.subscription())
                            .ifPresent(subscriber -> subscriber.onInterrupted(shell.now()));
                case LiveEffect.SubscriptionFailed failed -> {
                    subscriber(failed.subscription()).ifPresent(SimSubscriber::onTerminated);
                    events.add(failed);
                }
                case LiveEffect.StreamStarted started ->
                    subscriber(started.subscription()).ifPresent(subscriber -> subscriber.onStarted(started));
                case LiveEffect.GapFound gap ->
                    subscriber(gap.subscription()).ifPresent(subscriber -> subscriber.onGapFound(gap));
                case LiveEffect.StreamEnded ended ->
                    subscriber(ended.subscription()).ifPresent(subscriber -> subscriber.ended(ended.stream()));
                case LiveEffect.DisconnectSubscription disconnect -> disconnectSubscription(disconnect);
                case LiveEffect.SubscriberDemoted demoted -> {
                    events.add(demoted);
                    subscriber(demoted.subscription()).ifPresent(SimSubscriber::onDemoted);
                }
                case LiveEffect.RetireLog _, LiveEffect.StreamResumed _ -> {}
                case LiveEffect.NeighbourDemoted _,
                        LiveEffect.BlockedByReceiver _,
                        LiveEffect.DemotedByNeighbour _,
                        LiveEffect.LimitReached _ -> events.add(effect);
                case LiveEffect.FailLink fail ->
                    throw new IllegalStateException("protocol violation reported: " + fail.detail());
            }
        }

        private void sendData(LiveEffect.SendData effect) {
            logs.checkRead(effect.stream(), effect.from(), effect.bytes());
            SimWire.LiveData data = new SimWire.LiveData(effect.alias(), effect.from(), effect.bytes());
            send(effect.link(), data, data.wireBytes());
        }

        private void send(int linkNumber, Object message, int bytes) {
            long link = tree.linkId(linkNumber);
            if (link != 0) {
                links.send(link, message, bytes);
            }
        }

        private void append(LiveEffect.Append effect) {
            SimWire.LiveData data = dataByHandle.remove(effect.handle());
            if (data == null || data.bytes() != effect.skip() + effect.bytes()) {
                throw new IllegalStateException("appends data that was not received: " + effect);
            }
            logs.appendAt(effect.stream(), data.from() + effect.skip(), effect.bytes());
            long endOffset = logs.endOffset(effect.stream());
            StreamPosition last = boundaries.boundary(effect.stream(), endOffset);
            long nextEnd = boundaries.partialMessageEnd(effect.stream(), endOffset);
            liveFeed().addAppendInput((core, now) -> core.appended(now, effect.stream(), last, nextEnd));
        }

        private void raisePublishLimit(LiveEffect.RaisePublishLimit effect) {
            SimPublisher publisher = publishers.get(effect.stream());
            if (publisher != null) {
                publisher.creditEndOffset = effect.until();
                shell.after(0, () -> writeToLog(publisher));
            }
        }

        private void deliver(LiveEffect.Deliver effect) {
            logs.checkRead(effect.stream(), effect.from(), effect.bytes());
            SubscribingApp app = apps.get(effect.subscription());
            if (app != null) {
                app.subscriber.onDelivered(effect);
                app.unconsumedBytes += effect.bytes();
                consume(app);
            }
        }

        private void disconnectSubscription(LiveEffect.DisconnectSubscription effect) {
            events.add(effect);
            subscriber(effect.subscription()).ifPresent(SimSubscriber::onTerminated);
            shell.after(0, () -> runInput((core, now) -> core.unsubscribed(now, effect.subscription())));
        }
    }
}
