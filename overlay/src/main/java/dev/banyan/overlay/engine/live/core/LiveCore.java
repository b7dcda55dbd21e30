package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
    private final Publishers publishers;
    final StreamEndings endings;
    private final RootTasks rootTasks;
    private final SlowReaderDetector slowReaderDetector;
    private final Neighbours neighbours;
    private final FrameDispatcher frames;
    private final ArchiveFetches fetches;
    private final Absences absences;

    /**
     * The time before which this node must not leave the group, or {@link Long#MAX_VALUE} if there is no such
     * restriction. The time is set when a former root attaches to a parent, if the node archived locally published streams
     * while it was the root. The members of its new tree then have time to request those streams.
     */
    private long earliestLeaveNanos = Long.MAX_VALUE;

    private boolean archivedOwnStreamAsRoot;
    /** Whether an input has arrived since the last {@link #settleAll}. */
    private boolean unsettled;

    /** Creates a core without neighbours. */
    public LiveCore(NodeId self, LiveSettings settings) {
        this.state = new LiveState(self, settings);
        this.announcer = new Announcer(state);
        this.roster = new LiveRoster(state);
        this.reports = new LiveReports(state, roster, announcer);
        this.slowReaderDetector = new SlowReaderDetector(state, reports);
        this.retention = new Retention(state, slowReaderDetector);
        this.subscribers = new Subscribers(state, reports);
        this.fetches = new ArchiveFetches(state, subscribers, retention, roster);
        this.absences = new Absences(state, roster, fetches);
        this.upstreams = new Upstreams(state, retention, subscribers);
        this.interests = new Interests(state, announcer, subscribers);
        this.receipts = new Receipts(state);
        this.publishers = new Publishers(state, subscribers, announcer, receipts);
        this.endings = new StreamEndings(state, reports, receipts, subscribers, announcer, fetches);
        this.rootTasks = new RootTasks(state, roster, reports, announcer, endings, receipts, absences);
        this.neighbours = new Neighbours(state, interests, upstreams, roster, reports, rootTasks);
        this.frames = new FrameDispatcher(
                state,
                new FrameDispatcher.Components(
                        neighbours,
                        interests,
                        reports,
                        rootTasks,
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
        beginInput(nowNanos);
        neighbours.opened(link, peer, role);
        if (role == LinkRole.PARENT && archivedOwnStreamAsRoot) {
            archivedOwnStreamAsRoot = false;
            earliestLeaveNanos = nowNanos + LiveSettings.END_SETTLE.toNanos();
        }
        return finishInput();
    }

    /**
     * Handles a closed link, from which no more input arrives.
     *
     * @param processGone whether the peer's process is known to have ended
     */
    public List<LiveEffect> linkClosed(long nowNanos, int link, boolean processGone) {
        beginInput(nowNanos);
        PeerLink closing = state.links.get(link);
        if (closing != null) {
            absences.linkClosing(closing, processGone);
        }
        neighbours.closed(link, processGone);
        fetches.retryAll();
        return finishInput();
    }

    /** Marks a link as suspect because it has been silent for too long, or clears the mark. */
    public List<LiveEffect> linkSuspected(long nowNanos, int link, boolean suspected) {
        beginInput(nowNanos);
        neighbours.setSuspected(link, suspected);
        return finishInput();
    }

    /** Resumes sending on a link whose send buffer has shrunk to {@code unsentBytes}. */
    public List<LiveEffect> linkDrained(long nowNanos, int link, long unsentBytes) {
        beginInput(nowNanos);
        PeerLink drained = state.links.get(link);
        if (drained != null) {
            drained.unsentBytes = unsentBytes;
            drained.transferQueued(state);
        }
        return finishInput();
    }

    public List<LiveEffect> frameReceived(long nowNanos, int link, LiveFrame frame) {
        beginInput(nowNanos);
        PeerLink from = state.links.get(link);
        if (from != null) {
            frames.frameReceived(from, frame);
        }
        return finishInput();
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
            stream.appended(last, nextEnd, retention.boundarySpacingBytes());
            state.touch(stream);
        }
        unsettled = true;
        return state.takeEffects();
    }

    // ---- the tree

    /** Records whether this node itself is the root. {@link #treeRootChanged} records which node is the root. */
    public List<LiveEffect> rootChanged(long nowNanos, boolean isRoot) {
        beginInput(nowNanos);
        if (isRoot != state.isRoot) {
            state.isRoot = isRoot;
            absences.rootChanged();
            if (isRoot) {
                interests.becameRoot();
                rootTasks.becameRoot();
            }
        }
        return finishInput();
    }

    public List<LiveEffect> treeRootChanged(long nowNanos, NodeId root) {
        beginInput(nowNanos);
        state.treeRoot = root;
        return finishInput();
    }

    /** Sets the name of a member that runs Banyan 0.3.0. While there is one, local applications have that release's limits. */
    public List<LiveEffect> olderMemberChanged(long nowNanos, Optional<String> name) {
        beginInput(nowNanos);
        state.olderMember = name;
        return finishInput();
    }

    /** Closes the local publishers, and starts leaving the group. */
    public List<LiveEffect> leave(long nowNanos) {
        beginInput(nowNanos);
        for (StreamState stream : List.copyOf(state.streams.values())) {
            endings.endLocalStream(stream);
        }
        publishers.leave();
        absences.leave();
        if (state.parent != null) {
            state.send(state.parent, new LiveFrame.Leaving(state.self));
        }
        return finishInput();
    }

    /**
     * Records the tree protocol's notice that a child is leaving permanently. The notice can arrive before the child's
     * {@link LiveFrame.Leaving} frame.
     */
    public List<LiveEffect> childLeaving(long nowNanos, NodeId child) {
        beginInput(nowNanos);
        for (PeerLink link : state.links.values()) {
            link.leaving |= link.isChild() && link.peer.equals(child);
        }
        return finishInput();
    }

    // ---- publishers

    /** Opens a local publisher. Answered, possibly later, by {@link LiveEffect.RaisePublishLimit} or {@link LiveEffect.PublisherFailed}. */
    public List<LiveEffect> publisherOpened(long nowNanos, StreamId id) {
        beginInput(nowNanos);
        publishers.open(id);
        return finishInput();
    }

    /**
     * Records that a local publisher has appended bytes to its log, within the limit of {@link
     * LiveEffect.RaisePublishLimit}. Further work is deferred until {@link #settle}.
     *
     * @param last the last message boundary in the log
     * @param nextEnd the end offset of the next message, or {@link StreamPosition#UNKNOWN} while its header is
     *     incomplete
     */
    public List<LiveEffect> published(long nowNanos, StreamId id, long bytes, StreamPosition last, long nextEnd) {
        state.nowNanos = nowNanos;
        StreamState stream = state.streams.get(id);
        if (stream == null || !stream.local || stream.isEnded() || stream.logEnd + bytes > stream.creditEnd) {
            throw new IllegalStateException("published " + bytes + " bytes for which " + id + " has no room");
        }
        stream.logEnd += bytes;
        state.trafficBytes += bytes;

        stream.appended(last, nextEnd, retention.boundarySpacingBytes());
        state.touch(stream);
        unsettled = true;
        return state.takeEffects();
    }

    /** Closes a local publisher. The stream ends after its last complete message. */
    public List<LiveEffect> publisherClosed(long nowNanos, StreamId id) {
        beginInput(nowNanos);
        publishers.cancel(id);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            endings.endLocalStream(stream);
        }
        return finishInput();
    }

    /** Requests a {@link LiveEffect.ReceiptReady} for message {@code number}, which ends at the offset {@code end}. */
    public List<LiveEffect> receiptRequested(long nowNanos, StreamId id, long number, long end) {
        beginInput(nowNanos);
        publishers.requestReceipt(id, number, end);
        return finishInput();
    }

    // ---- subscriptions

    /**
     * Subscribes to a topic, or to a wildcard pattern given by its {@link TopicFilter#key}. The application will reject
     * the messages of the streams that {@code rejectsStream} selects; their acknowledgements list this member as demoted.
     */
    public List<LiveEffect> subscribed(
            long nowNanos,
            long subscription,
            String topic,
            StartAt start,
            SlowPolicy policy,
            Predicate<StreamId> rejectsStream) {
        beginInput(nowNanos);
        subscribers.subscribe(subscription, topic, start, policy, rejectsStream);
        return finishInput();
    }

    /**
     * Discards a stream's log and receives the stream again, because a subscription has found forged messages in the log.
     * Messages may then be delivered twice, so use this only for topics whose subscriptions all ignore duplicates.
     */
    public List<LiveEffect> forgeryFound(long nowNanos, StreamId id) {
        beginInput(nowNanos);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            upstreams.rewind(stream);
        }
        return finishInput();
    }

    public List<LiveEffect> unsubscribed(long nowNanos, long subscription) {
        beginInput(nowNanos);
        subscribers.unsubscribe(subscription);
        return finishInput();
    }

    /** Raises a subscription's credit to {@code bytes}, a total since the subscription began. Never lowers it. */
    public List<LiveEffect> creditGranted(long nowNanos, long subscription, long bytes) {
        beginInput(nowNanos);
        subscribers.raiseCreditTo(subscription, bytes);
        return finishInput();
    }

    // ---- time

    /** Sets the total time for which this process has been paused ({@link StreamHost#pausedNanos}). */
    void setPausedNanos(long nowNanos, long totalNanos) {
        long pauseNanos = totalNanos - state.pausedNanos;
        state.nowNanos = nowNanos;
        state.pausedNanos = totalNanos;
        absences.onProcessPaused(pauseNanos);
    }

    /**
     * Handles a jump of the wall clock ahead of the monotonic clock, as after a system suspend. Interrupts the
     * subscriptions in this node's subtree.
     */
    public List<LiveEffect> clockJumped(long nowNanos) {
        beginInput(nowNanos);
        absences.interruptSubtree();
        return finishInput();
    }

    /** Runs the timers that are due. It is safe to call this before {@link #nextWakeNanos}. */
    public List<LiveEffect> tick(long nowNanos) {
        beginInput(nowNanos);
        return finishInput();
    }

    /** Completes the deferred work. The shell calls this when no further input is waiting. */
    public List<LiveEffect> settle(long nowNanos) {
        state.nowNanos = nowNanos;
        settleAll();
        return state.takeEffects();
    }

    private void beginInput(long nowNanos) {
        state.nowNanos = nowNanos;
        settleAll();
    }

    private List<LiveEffect> finishInput() {
        unsettled = true;
        settleAll();
        return state.takeEffects();
    }

    /** Returns the latest time for the next {@link #tick}, or {@link Long#MAX_VALUE} if no timer is pending. */
    public long nextWakeNanos() {
        long next = Math.min(announcer.nextWakeNanos(), Math.min(reports.nextWakeNanos(), rootTasks.nextWakeNanos()));
        next = Math.min(next, Math.min(state.archive.nextWakeNanos(), fetches.nextWakeNanos()));
        next = Math.min(
                next,
                Math.min(absences.nextWakeNanos(), Math.min(roster.staleCounts.nextWakeNanos(), earliestLeaveNanos)));
        next = Math.min(next, Math.min(interests.nextWakeNanos(), subscribers.lingeringCounts.nextWakeNanos()));
        next = Math.min(next, publishers.nextWakeNanos());
        return Math.min(Math.min(next, state.earliestTimerNanos), state.memory.nextWakeNanos());
    }

    private long nextWakeNanos(StreamState stream) {
        long next = Math.min(slowReaderDetector.nextWakeNanos(stream), upstreams.nextWakeNanos(stream));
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

    /** Returns the name from the last {@link #olderMemberChanged}. */
    public Optional<String> olderMember() {
        return state.olderMember;
    }

    /** Returns the current resource usage and the counters. */
    public LiveUsage resourceUsage() {
        return new LiveUsage(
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
    public long trafficBytes() {
        return state.trafficBytes;
    }

    /** Returns the known topics, sorted by name. */
    public List<TopicStatistics> topics() {
        return state.topics.values().stream()
                .filter(topic -> !topic.isPattern())
                .map(TopicStatistics::of)
                .sorted(Comparator.comparing(TopicStatistics::topic))
                .toList();
    }

    /**
     * Whether this node can leave the group without losing messages. Three conditions must hold:
     *
     * <ul>
     *   <li>The messages of local publishers have reached every member whose acknowledgement the root waits for.
     *   <li>No neighbour is downloading such messages from this node's archive. A former root that has archived such
     *       messages also waits for a while after it has attached to a parent, in case a member requests those
     *       messages.
     *   <li>If this node is the root, it no longer waits for its children to confirm that it is leaving.
     * </ul>
     */
    public boolean canLeaveWithoutLoss() {
        for (StreamState stream : state.streams.values()) {
            if (stream.local && stream.floor < stream.lastBoundary.offset()) {
                return false;
            }
        }
        return earliestLeaveNanos == Long.MAX_VALUE
                && !fetches.isSupplyingLocalStream()
                && !absences.awaitsLeaveConfirmation();
    }

    /** Runs the due timers, and settles every stream and topic that inputs have touched. */
    private void settleAll() {
        if (!unsettled) {
            return;
        }
        unsettled = false;
        if (state.nowNanos >= earliestLeaveNanos) {
            earliestLeaveNanos = Long.MAX_VALUE;
        }
        subscribers.lingeringCounts.tick();
        roster.staleCounts.tick(reports::recordDemotion);
        fetches.tick();
        absences.tick();
        interests.tick();
        runDueTimers();
        redistributeMemoryIfDue();
        settleTopics();
        settleStreams();
        settleTopics();
        rootTasks.tick();
        absences.tick();
        reports.tick();
        settleStreams();
        // Each step can create work for the others: archiving a topic's last stream, for example, may leave the topic
        // unused. Repeat until nothing changes, because there may be no further input that would complete the work.
        do {
            settleTopics();
            settleStreams();
            endings.tick();
            publishers.tick();
            subscribers.lingeringCounts.tick();
            interests.tick();
        } while (state.hasTouchedStreamsOrCatchUp() || !state.touchedTopics.isEmpty());
        announcer.flush();
    }

    /**
     * Settles the touched streams. Sending or delivering bytes touches a stream again, because its log may then release those
     * bytes.
     */
    private void settleStreams() {
        while (state.hasTouchedStreamsOrCatchUp()) {
            for (StreamState stream = state.pollTouched(); stream != null; stream = state.pollTouched()) {
                settle(stream);
            }
            pumpOutlets();
            subscribers.catchUp();
        }
    }

    private void settleTopics() {
        if (!state.touchedTopics.isEmpty()) {
            state.touchedTopics.forEach(reports::changed);
        }
        interests.settle();
    }

    private void runDueTimers() {
        if (state.nowNanos < state.earliestTimerNanos) {
            return;
        }
        state.earliestTimerNanos = Long.MAX_VALUE;
        for (StreamState stream : List.copyOf(state.streamsWithTimer)) {
            if (state.nowNanos >= nextWakeNanos(stream)) {
                slowReaderDetector.tick(stream);
                state.touch(stream);
            } else {
                state.earliestTimerNanos = Math.min(state.earliestTimerNanos, nextWakeNanos(stream));
            }
        }
    }

    private void redistributeMemoryIfDue() {
        if (state.memory.isRedistributionDue(state.nowNanos)) {
            state.memory.redistributed(state.nowNanos);
            state.streams.values().forEach(retention::reclaimMemory);
        }
    }

    private void settle(StreamState stream) {
        if (stream.archived) {
            fetches.settle(stream);
            return;
        }
        stream.timeline.recordPublishedUpTo(stream.lastBoundary.number(), state.elapsedNanos());
        dropIfUnwanted(stream);
        upstreams.reconsider(stream);
        retention.update(stream);
        stream.offerToReaders(state);
        announcer.logChanged(stream);
        subscribers.endFinishedReaders(stream);
        endings.forgetIfStranded(stream);
        if (endings.prepareToArchive(stream)) {
            archivedOwnStreamAsRoot |= stream.local && state.isRoot;
            endings.archive(stream);
            publishers.slotFreed();
            state.streamsWithTimer.remove(stream);
            return;
        }
        reports.changed(stream);
        rootTasks.markChanged(stream);
        long wake = nextWakeNanos(stream);
        if (wake == Long.MAX_VALUE) {
            state.streamsWithTimer.remove(stream);
        } else {
            state.streamsWithTimer.add(stream);
            state.earliestTimerNanos = Math.min(state.earliestTimerNanos, wake);
        }
    }

    /** Discards a log that nobody wants, unless a parent can still send bytes for it under irrevocable credit. */
    private void dropIfUnwanted(StreamState stream) {
        if (stream.hasLog && !stream.local && stream.grantAheadChannel == null && !stream.topic.isWanted()) {
            stream.hasLog = false;
            stream.resetStallTimer();
            state.memory.logClosed(stream);
            state.emit(new LiveEffect.DiscardLog(stream.id));
            for (Channel channel : stream.channels) {
                channel.sendCursor.close();
            }
        }
    }

    private void pumpOutlets() {
        for (Outlet outlet = state.readyOutlets.poll(); outlet != null; outlet = state.readyOutlets.poll()) {
            outlet.transferQueued(state);
        }
    }
}
