package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.function.Predicate;

/**
 * The state machine for all live streams of one group at one node. It is pure and single-threaded.
 *
 * <p>The tree determines the neighbours and the root, but only stream offsets determine which bytes flow between
 * neighbours. A temporarily inconsistent tree can therefore cause delays and retransmissions, but never reordered or
 * duplicate delivery.
 *
 * <p>Every public method with a {@code nowNanos} parameter is an input, and that time must be monotonic. Each input
 * returns the effects that the shell must execute, in order, before the next call. The shell numbers links and
 * subscriptions, and never reuses a number. Inputs that only add bytes are batched: their remaining work is deferred
 * until {@link #settle}. Every other input first completes the deferred work, and is then processed in full.
 */
public final class LiveCore {
    final LiveState state;
    private final Retention retention;
    private final Subscribers subscribers;
    private final Upstreams upstreams;
    private final Announcer announcer;
    private final Interests interests;
    final LiveRoster roster;
    private final LiveReports reports;
    private final Receipts receipts;
    final Endings endings;
    private final LiveRootDuty rootDuty;
    private final SlowWatch slowWatch;
    private final Neighbours neighbours;
    private final LiveFrames frames;
    private final Fetches fetches;
    private final Absences absences;

    /**
     * The time before which this node must not leave the group, or {@link Long#MAX_VALUE} if there is no such
     * restriction. The time is set when a former root attaches to a parent, if the node archived locally published streams
     * while it was the root. The members of its new tree then have time to request those streams.
     */
    private long handOverNanos = Long.MAX_VALUE;

    private boolean publishedAsRoot;
    /** Whether an input has arrived since the last {@link #settleAll}. */
    private boolean unsettled;

    /** Creates a core without neighbours. */
    public LiveCore(NodeId self, LiveSettings settings) {
        this.state = new LiveState(self, settings);
        this.announcer = new Announcer(state);
        this.roster = new LiveRoster(state);
        this.reports = new LiveReports(state, roster, announcer);
        this.slowWatch = new SlowWatch(state, reports);
        this.retention = new Retention(state, slowWatch);
        this.subscribers = new Subscribers(state, reports);
        this.fetches = new Fetches(state, subscribers, retention, roster);
        this.absences = new Absences(state, roster, fetches);
        this.upstreams = new Upstreams(state, retention, subscribers);
        this.interests = new Interests(state, announcer, subscribers);
        this.receipts = new Receipts(state);
        this.endings = new Endings(state, reports, receipts, subscribers, announcer, fetches);
        this.rootDuty = new LiveRootDuty(state, roster, reports, announcer, endings, receipts, absences);
        this.neighbours = new Neighbours(state, interests, upstreams, roster, reports, rootDuty);
        this.frames = new LiveFrames(
                state,
                new LiveFrames.Parts(
                        neighbours,
                        interests,
                        reports,
                        rootDuty,
                        receipts,
                        endings,
                        announcer,
                        upstreams,
                        fetches,
                        absences));
    }

    // ---- links

    /** Handles a newly opened tree link, whose peer has the given role relative to this node. */
    public List<LiveEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role) {
        begin(nowNanos);
        neighbours.opened(link, peer, role);
        if (role == LinkRole.PARENT && publishedAsRoot) {
            publishedAsRoot = false;
            handOverNanos = nowNanos + state.settings.endSettle().toNanos();
        }
        return finish();
    }

    /**
     * Handles a closed link, from which no more input arrives.
     *
     * @param processGone whether the peer's process is known to have ended
     */
    public List<LiveEffect> linkClosed(long nowNanos, int link, boolean processGone) {
        begin(nowNanos);
        PeerLink closing = state.links.get(link);
        if (closing != null) {
            absences.linkClosing(closing, processGone);
        }
        neighbours.closed(link, processGone);
        fetches.retryAll();
        return finish();
    }

    /** Marks a link as suspect because it has been silent for too long, or clears the mark. */
    public List<LiveEffect> linkSuspected(long nowNanos, int link, boolean suspected) {
        begin(nowNanos);
        neighbours.suspect(link, suspected);
        return finish();
    }

    /** Resumes sending on a link whose send buffer has shrunk to {@code unsentBytes}. */
    public List<LiveEffect> linkDrained(long nowNanos, int link, long unsentBytes) {
        begin(nowNanos);
        PeerLink drained = state.links.get(link);
        if (drained != null) {
            drained.unsentBytes = unsentBytes;
            drained.pump(state);
        }
        return finish();
    }

    public List<LiveEffect> frameReceived(long nowNanos, int link, LiveFrame frame) {
        begin(nowNanos);
        PeerLink from = state.links.get(link);
        if (from != null) {
            frames.received(from, frame);
        }
        return finish();
    }

    /**
     * Handles stream bytes from a link. The returned effects include {@link LiveEffect.Append} or
     * {@link LiveEffect.Drop} for these bytes. Further work is deferred until {@link #settle}.
     *
     * @param alias the peer's alias for the stream
     * @param offset the stream offset of the first byte
     * @param handle the shell's identifier for the bytes, which is passed back in the {@code Append} or {@code Drop}
     */
    public List<LiveEffect> dataReceived(long nowNanos, int link, int alias, long offset, int bytes, long handle) {
        state.nowNanos = nowNanos;
        frames.dataReceived(link, alias, offset, bytes, handle);
        unsettled = true;
        return state.takeEffects();
    }

    /**
     * Records the message boundaries found in the stream's last {@link LiveEffect.Append}. Further work is deferred
     * until {@link #settle}.
     *
     * @param last the last message boundary in the log
     * @param nextEnd the end offset of the next message, or {@link StreamPosition#UNKNOWN} while its header is
     *     incomplete
     */
    public List<LiveEffect> appended(long nowNanos, StreamId id, StreamPosition last, long nextEnd) {
        state.nowNanos = nowNanos;
        StreamState stream = state.stream(id);
        // stream.appending is false if the log was reset after the append. The reported boundaries are then obsolete.
        if (stream != null && stream.appending) {
            stream.appended(last, nextEnd, retention.markStepBytes());
            state.touch(stream);
        }
        unsettled = true;
        return state.takeEffects();
    }

    // ---- the tree

    /** Records whether this node is now the root of the tree; {@code self} is true if so. */
    public List<LiveEffect> rootChanged(long nowNanos, boolean self) {
        begin(nowNanos);
        if (self != state.root) {
            state.root = self;
            absences.rootChanged();
            if (self) {
                interests.becameRoot();
                rootDuty.began();
            }
        }
        return finish();
    }

    public List<LiveEffect> rootKnown(long nowNanos, NodeId root) {
        begin(nowNanos);
        state.treeRoot = root;
        return finish();
    }

    /** Starts leaving the group, which closes the local publishers. */
    public List<LiveEffect> leave(long nowNanos) {
        begin(nowNanos);
        for (StreamState stream : List.copyOf(state.streams.values())) {
            endings.closed(stream);
        }
        absences.leave();
        if (state.parent != null) {
            state.send(state.parent, new LiveFrame.Leaving(state.self));
        }
        return finish();
    }

    /**
     * Records the tree protocol's notice that a child is leaving permanently. The notice may overtake the child's
     * {@link LiveFrame.Leaving} frame.
     */
    public List<LiveEffect> childLeaving(long nowNanos, NodeId child) {
        begin(nowNanos);
        for (PeerLink link : state.links.values()) {
            link.leaving |= link.isChild() && link.peer.equals(child);
        }
        return finish();
    }

    // ---- publishers

    /** Opens a local publisher. Answered by {@link LiveEffect.PublisherMay} or {@link LiveEffect.PublisherFailed}. */
    public List<LiveEffect> publisherOpened(long nowNanos, StreamId id) {
        begin(nowNanos);
        TopicState topic = state.admit(id, true);
        if (topic == null) {
            state.emit(new LiveEffect.PublisherFailed(
                    id, "this node has reached its stream limit (banyan.live.stream-limit)"));
        } else {
            StreamState stream = new StreamState(id, topic, true);
            state.add(stream);
            stream.restart(StreamPosition.START);
            state.memory.began();
            subscribers.streamBegan(stream);
            announcer.announceToNeighbours(stream);
            state.touch(stream);
        }
        return finish();
    }

    /**
     * Records that a local publisher has appended bytes to its log, within the limit of {@link
     * LiveEffect.PublisherMay}. Further work is deferred until {@link #settle}.
     *
     * @param last the last message boundary in the log
     * @param nextEnd the end offset of the next message, or {@link StreamPosition#UNKNOWN} while its header is
     *     incomplete
     */
    public List<LiveEffect> published(long nowNanos, StreamId id, long bytes, StreamPosition last, long nextEnd) {
        state.nowNanos = nowNanos;
        StreamState stream = state.streams.get(id);
        if (stream == null || !stream.local || stream.isEnded() || stream.have + bytes > stream.limit) {
            throw new IllegalStateException("published " + bytes + " bytes for which " + id + " has no room");
        }
        stream.have += bytes;
        state.flowBytes += bytes;

        stream.appended(last, nextEnd, retention.markStepBytes());
        state.touch(stream);
        unsettled = true;
        return state.takeEffects();
    }

    /** Closes a local publisher. The stream ends after its last complete message. */
    public List<LiveEffect> publisherClosed(long nowNanos, StreamId id) {
        begin(nowNanos);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            endings.closed(stream);
        }
        return finish();
    }

    /** Requests a {@link LiveEffect.ReceiptReady} for message {@code number}, which ends at the offset {@code end}. */
    public List<LiveEffect> receiptAsked(long nowNanos, StreamId id, long number, long end) {
        begin(nowNanos);
        receipts.asked(id, number, end);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            announcer.awaited(stream, end);
        }
        return finish();
    }

    // ---- subscriptions

    /** Subscribes to a topic, or to a wildcard pattern given by its {@link TopicFilter#key}. */
    public List<LiveEffect> subscribed(
            long nowNanos, long subscription, String topic, StartAt start, SlowPolicy policy) {
        return subscribed(nowNanos, subscription, topic, start, policy, stream -> false);
    }

    /**
     * Subscribes an application that will reject the messages of the streams selected by {@code refuses}. The
     * acknowledgements of those streams list this member as demoted.
     */
    public List<LiveEffect> subscribed(
            long nowNanos,
            long subscription,
            String topic,
            StartAt start,
            SlowPolicy policy,
            Predicate<StreamId> refuses) {
        begin(nowNanos);
        subscribers.subscribed(subscription, topic, start, policy, refuses);
        return finish();
    }

    /**
     * Discards a stream's log and receives the stream again, because a subscription has found forged messages in the log.
     * Messages may then be delivered twice, so use this only for topics whose subscriptions all ignore duplicates.
     */
    public List<LiveEffect> forgeryFound(long nowNanos, StreamId id) {
        begin(nowNanos);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            upstreams.rewind(stream);
        }
        return finish();
    }

    public List<LiveEffect> unsubscribed(long nowNanos, long subscription) {
        begin(nowNanos);
        subscribers.unsubscribed(subscription);
        return finish();
    }

    /** Raises a subscription's credit, in bytes since its start. Credit never decreases. */
    public List<LiveEffect> granted(long nowNanos, long subscription, long bytes) {
        begin(nowNanos);
        subscribers.granted(subscription, bytes);
        return finish();
    }

    // ---- time

    /** Sets the total time for which this process has been paused ({@link StreamHost#pausedNanos}). */
    void paused(long nowNanos, long totalNanos) {
        long pauseNanos = totalNanos - state.pausedNanos;
        state.nowNanos = nowNanos;
        state.pausedNanos = totalNanos;
        absences.paused(pauseNanos);
    }

    /**
     * Interrupts the subscriptions in this subtree, because the monotonic clock stood still, as in a suspended machine.
     */
    public List<LiveEffect> clockJumped(long nowNanos) {
        begin(nowNanos);
        absences.interruptSubtree();
        return finish();
    }

    /** Runs the timers that are due. It is safe to call this before {@link #nextWakeNanos}. */
    public List<LiveEffect> tick(long nowNanos) {
        begin(nowNanos);
        return finish();
    }

    /** Completes the deferred work. The shell calls this when no further input is waiting. */
    public List<LiveEffect> settle(long nowNanos) {
        state.nowNanos = nowNanos;
        settleAll();
        return state.takeEffects();
    }

    private void begin(long nowNanos) {
        state.nowNanos = nowNanos;
        settleAll();
    }

    private List<LiveEffect> finish() {
        unsettled = true;
        settleAll();
        return state.takeEffects();
    }

    /** Returns the latest time for the next {@link #tick}, or {@link Long#MAX_VALUE} if no timer is pending. */
    public long nextWakeNanos() {
        long next = Math.min(announcer.nextWakeNanos(), Math.min(reports.nextWakeNanos(), rootDuty.nextWakeNanos()));
        next = Math.min(next, Math.min(state.archive.nextWakeNanos(), fetches.nextWakeNanos()));
        next = Math.min(
                next, Math.min(absences.nextWakeNanos(), Math.min(roster.staleCounts.nextWakeNanos(), handOverNanos)));
        next = Math.min(next, Math.min(interests.nextWakeNanos(), subscribers.pendingCounts.nextWakeNanos()));
        return Math.min(Math.min(next, state.timedNanos), state.memory.nextWakeNanos());
    }

    private long nextWakeNanos(StreamState stream) {
        long next = Math.min(slowWatch.nextWakeNanos(stream), upstreams.nextWakeNanos(stream));
        return Math.min(next, announcer.nextWakeNanos(stream));
    }

    private LiveStats stats() {
        LiveState.Counters counters = state.counters;
        return new LiveStats(
                counters.duplicateBytes,
                counters.strayBytes,
                counters.protocolErrors,
                counters.refused,
                counters.demotions,
                counters.upstreamChanges);
    }

    /** Whether this node has no path to the root, or the root still expects a disconnected member to return. */
    public boolean isPartitioned() {
        return state.partial;
    }

    /** Returns the current resource usage and the counters. */
    public LiveUse use() {
        return new LiveUse(
                state.topics.size(),
                state.streams.size(),
                (int) state.streams.values().stream()
                        .filter(stream -> stream.local)
                        .count(),
                state.subscriptions.size(),
                state.memory.usedBytes(),
                state.memory.sharedBytes(),
                stats());
    }

    /** Returns the number of stream bytes that this node has published or received so far. */
    public long flowBytes() {
        return state.flowBytes;
    }

    /** Returns the known topics, sorted by name. */
    public List<TopicUse> topics() {
        return state.topics.values().stream()
                .filter(topic -> !topic.isPattern())
                .map(TopicUse::of)
                .toList();
    }

    /**
     * Whether this node can leave the group without losing messages. Three conditions must hold:
     *
     * <ul>
     *   <li>The messages of local publishers have reached every member whose acknowledgement the root waits for.
     *   <li>No neighbour is downloading such messages from this node's archive. A former root that has archived such
     *       messages also waits for a while after it has attached to a parent, in case a member requests them.
     *   <li>If this node is the root, it no longer waits for its children to confirm that it is leaving.
     * </ul>
     */
    public boolean isDrained() {
        for (StreamState stream : state.streams.values()) {
            if (stream.local && stream.floor < stream.last.offset()) {
                return false;
            }
        }
        return handOverNanos == Long.MAX_VALUE && !fetches.isSupplyingOwn() && !absences.awaitsFarewell();
    }

    /** Runs the due timers, and settles every stream and topic that inputs have touched. */
    private void settleAll() {
        if (!unsettled) {
            return;
        }
        unsettled = false;
        if (state.nowNanos >= handOverNanos) {
            handOverNanos = Long.MAX_VALUE;
        }
        subscribers.pendingCounts.tick();
        roster.staleCounts.tick(reports::demoted);
        fetches.tick();
        absences.tick();
        interests.tick();
        runDueTimers();
        shareMemory();
        settleTopics();
        settleTouched();
        settleTopics();
        rootDuty.tick();
        absences.tick();
        reports.tick();
        settleTouched();
        // Each step can create work for the others: archiving a topic's last stream, for example, may leave the topic
        // unused. Repeat until nothing changes, because there may be no further input that would complete the work.
        do {
            settleTopics();
            settleTouched();
            endings.tick();
            subscribers.pendingCounts.tick();
            interests.tick();
        } while (state.isAnythingTouched() || !state.touchedTopics.isEmpty());
        announcer.flush();
    }

    /**
     * Settles the touched streams. Sending or delivering bytes touches a stream again, because its log may then release those
     * bytes.
     */
    private void settleTouched() {
        while (state.isAnythingTouched()) {
            for (StreamState stream = state.pollTouched(); stream != null; stream = state.pollTouched()) {
                settle(stream);
            }
            pump();
            subscribers.catchUp();
        }
    }

    private void settleTopics() {
        if (!state.touchedTopics.isEmpty()) {
            state.touchedTopics.forEach(reports::changed);
            interests.settle();
        }
    }

    private void runDueTimers() {
        if (state.nowNanos < state.timedNanos) {
            return;
        }
        state.timedNanos = Long.MAX_VALUE;
        for (StreamState stream : List.copyOf(state.timed)) {
            if (state.nowNanos >= nextWakeNanos(stream)) {
                slowWatch.tick(stream);
                state.touch(stream);
            } else {
                state.timedNanos = Math.min(state.timedNanos, nextWakeNanos(stream));
            }
        }
    }

    private void shareMemory() {
        if (state.memory.isDue(state.nowNanos)) {
            state.memory.redistributed(state.nowNanos);
            state.streams.values().forEach(retention::share);
        }
    }

    private void settle(StreamState stream) {
        if (stream.archived) {
            fetches.settle(stream);
            return;
        }
        stream.timeline.reached(stream.last.number(), state.elapsedNanos());
        dropIfUnwanted(stream);
        upstreams.reconsider(stream);
        retention.update(stream);
        stream.offerToReaders(state);
        announcer.changed(stream);
        subscribers.endFinishedReaders(stream);
        endings.forgetIfStranded(stream);
        if (endings.isOver(stream)) {
            publishedAsRoot |= stream.local && state.root;
            endings.archive(stream);
            state.timed.remove(stream);
            return;
        }
        reports.changed(stream);
        rootDuty.changed(stream);
        long wake = nextWakeNanos(stream);
        if (wake == Long.MAX_VALUE) {
            state.timed.remove(stream);
        } else {
            state.timed.add(stream);
            state.timedNanos = Math.min(state.timedNanos, wake);
        }
    }

    /** Discards a log that nobody wants, unless a parent holds irrevocable credit ({@link StreamState#ahead}). */
    private void dropIfUnwanted(StreamState stream) {
        if (stream.held && !stream.local && stream.ahead == null && !stream.topic.isWanted()) {
            stream.held = false;
            stream.resetStallTimer();
            state.memory.ended(stream);
            state.emit(new LiveEffect.Discard(stream.id));
            for (Channel channel : stream.channels) {
                channel.out.close();
            }
        }
    }

    private void pump() {
        for (Outlet outlet = state.offered.poll(); outlet != null; outlet = state.offered.poll()) {
            outlet.pump(state);
        }
    }
}
