package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.function.Predicate;

/**
 * All live streams of one group at one node. A pure state machine: one thread, time and input in, effects out.
 *
 * <p>The tree says who the neighbours are and who the root is; what flows between neighbours is decided by positions alone, so a tree
 * that is wrong for a while costs time and some bytes sent twice, never order and never a repeat.
 *
 * <p>Methods that take the time are inputs. Time is monotonic and never decreases. Each returns what the shell must do, in order, before
 * the next call. Links and subscriptions are numbered by the shell, never twice the same number. What only brings bytes is not taken to
 * its end: it goes on with what comes right after it when {@link #settle} is called. Every other input is, and finds all before it in
 * order.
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

    /** Until then, subscribers may still ask for what this node published while it was the root of another tree. */
    private long handOverNanos = Long.MAX_VALUE;

    private boolean publishedAsRoot;
    /** An input has come since everything was put in order. */
    private boolean unsettled;

    /**
     * A node without neighbours.
     *
     * @param self this life of this node
     */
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

    /**
     * A tree link to a neighbour is open.
     *
     * @param role what the peer is to this node
     */
    public List<LiveEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role) {
        return linkOpened(nowNanos, link, peer, role, false);
    }

    /** As {@link #linkOpened(long, int, NodeId, LinkRole)}. An {@code older} peer is never sent a pattern. */
    public List<LiveEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role, boolean older) {
        begin(nowNanos);
        neighbours.opened(link, peer, role, older);
        if (role == LinkRole.PARENT && publishedAsRoot) {
            publishedAsRoot = false;
            handOverNanos = nowNanos + state.settings.endSettle().toNanos();
        }
        return finish();
    }

    /**
     * A link is gone; nothing more comes from it.
     *
     * @param processGone the peer's process is known to be dead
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

    /** Nothing has come over the link for longer than a healthy link is ever silent; or bytes come again. */
    public List<LiveEffect> linkSuspected(long nowNanos, int link, boolean suspected) {
        begin(nowNanos);
        neighbours.suspect(link, suspected);
        return finish();
    }

    /** The link has sent most of what it was given; so many bytes are unsent now. */
    public List<LiveEffect> linkDrained(long nowNanos, int link, long unsentBytes) {
        begin(nowNanos);
        PeerLink drained = state.links.get(link);
        if (drained != null) {
            drained.unsentBytes = unsentBytes;
            drained.pump(state);
        }
        return finish();
    }

    /** A frame came over a link. */
    public List<LiveEffect> frameReceived(long nowNanos, int link, LiveFrame frame) {
        begin(nowNanos);
        PeerLink from = state.links.get(link);
        if (from != null) {
            frames.received(from, frame);
        }
        return finish();
    }

    /**
     * Bytes of a stream came over a link; answered by {@link LiveEffect.Append} or {@link LiveEffect.Drop}. Goes on with
     * {@link #settle}.
     *
     * @param alias as the peer told the stream
     * @param offset of the first byte in the stream
     * @param handle names the bytes in the answer
     */
    public List<LiveEffect> dataReceived(long nowNanos, int link, int alias, long offset, int bytes, long handle) {
        state.nowNanos = nowNanos;
        frames.dataReceived(link, alias, offset, bytes, handle);
        unsettled = true;
        return state.takeEffects();
    }

    /**
     * What the last {@link LiveEffect.Append} of this stream brought. Goes on with {@link #settle}.
     *
     * @param last last message boundary in the log
     * @param nextEnd where the message after it ends, or {@link StreamPosition#UNKNOWN} while its header is incomplete
     */
    public List<LiveEffect> appended(long nowNanos, StreamId id, StreamPosition last, long nextEnd) {
        state.nowNanos = nowNanos;
        StreamState stream = state.stream(id);
        // What came before the log began anew says nothing about it.
        if (stream != null && stream.appending) {
            stream.appended(last, nextEnd, retention.markStepBytes());
            state.touch(stream);
        }
        unsettled = true;
        return state.takeEffects();
    }

    // ---- the tree

    /** This node has become the root of the tree, or is the root no more. */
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

    /** This node leaves the group: its publishers are closed. */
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

    /** The tree reports that a child leaves for good, which may overtake the child's own frame. */
    public List<LiveEffect> childLeaving(long nowNanos, NodeId child) {
        begin(nowNanos);
        for (PeerLink link : state.links.values()) {
            link.leaving |= link.isChild() && link.peer.equals(child);
        }
        return finish();
    }

    // ---- publishers

    /** The application opens a publisher; answered by {@link LiveEffect.PublisherMay} or {@link LiveEffect.PublisherFailed}. */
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
            announcer.introduceToNeighbours(stream);
            state.touch(stream);
        }
        return finish();
    }

    /**
     * The publisher has appended bytes to the log, within what {@link LiveEffect.PublisherMay} allows. Goes on with {@link #settle}.
     *
     * @param last last message boundary in the log
     * @param nextEnd where the message after it ends, or {@link StreamPosition#UNKNOWN} while its header is incomplete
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

    /** The application closes a publisher: its stream ends after its last complete message. */
    public List<LiveEffect> publisherClosed(long nowNanos, StreamId id) {
        begin(nowNanos);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            endings.closed(stream);
        }
        return finish();
    }

    /**
     * The application wants to know when every member has the stream up to {@code end}; answered by {@link LiveEffect.ReceiptReady}.
     *
     * @param number of the message that ends there
     */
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

    /** The application subscribes to a topic, or to the pattern with that {@link TopicFilter#key}. */
    public List<LiveEffect> subscribed(
            long nowNanos, long subscription, String topic, StartAt start, SlowPolicy policy) {
        return subscribed(nowNanos, subscription, topic, start, policy, stream -> false);
    }

    /** The same for an application that refuses some streams. Their acknowledgements name this member as demoted. */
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

    /** A subscription has found forged messages in a stream, whose log is therefore received again. Only for topics whose subscriptions all ignore duplicates. */
    public List<LiveEffect> forgeryFound(long nowNanos, StreamId id) {
        begin(nowNanos);
        StreamState stream = state.streams.get(id);
        if (stream != null) {
            upstreams.rewind(stream);
        }
        return finish();
    }

    /** The application subscribes no more. */
    public List<LiveEffect> unsubscribed(long nowNanos, long subscription) {
        begin(nowNanos);
        subscribers.unsubscribed(subscription);
        return finish();
    }

    /** The subscriber takes so many bytes in all, counted from its begin; never decreases. */
    public List<LiveEffect> granted(long nowNanos, long subscription, long bytes) {
        begin(nowNanos);
        subscribers.granted(subscription, bytes);
        return finish();
    }

    // ---- time

    /** Sets the total of {@link StreamHost#pausedNanos} for the following inputs. */
    void paused(long nowNanos, long totalNanos) {
        long pauseNanos = totalNanos - state.pausedNanos;
        state.nowNanos = nowNanos;
        state.pausedNanos = totalNanos;
        absences.paused(pauseNanos);
    }

    /** The monotonic clock has stood still, as in a suspended machine, so the ages of messages are unreliable. */
    public List<LiveEffect> clockJumped(long nowNanos) {
        begin(nowNanos);
        absences.interruptSubtree();
        return finish();
    }

    /** The moment of {@link #nextWakeNanos} has come, or an earlier one. */
    public List<LiveEffect> tick(long nowNanos) {
        begin(nowNanos);
        return finish();
    }

    /** Takes to their end the bytes that have come so far. Due when the shell has no more input at hand. */
    public List<LiveEffect> settle(long nowNanos) {
        state.nowNanos = nowNanos;
        putInOrder();
        return state.takeEffects();
    }

    private void begin(long nowNanos) {
        state.nowNanos = nowNanos;
        putInOrder();
    }

    private List<LiveEffect> finish() {
        unsettled = true;
        putInOrder();
        return state.takeEffects();
    }

    /** When the core wants a {@link #tick} at the latest; {@link Long#MAX_VALUE}: only with the next input. */
    public long nextWakeNanos() {
        long next = Math.min(announcer.nextWakeNanos(), Math.min(reports.nextWakeNanos(), rootDuty.nextWakeNanos()));
        next = Math.min(next, Math.min(state.archive.nextWakeNanos(), fetches.nextWakeNanos()));
        next = Math.min(
                next, Math.min(absences.nextWakeNanos(), Math.min(roster.staleCounts.nextWakeNanos(), handOverNanos)));
        next = Math.min(next, interests.nextWakeNanos());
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

    /** What it has to do now. */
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

    /** The bytes of streams that this node has published or received so far. */
    public long flowBytes() {
        return state.flowBytes;
    }

    /** The topics that it knows, by name. */
    public List<TopicUse> topics() {
        return state.topics.values().stream()
                .filter(topic -> !topic.isPattern())
                .map(TopicUse::of)
                .toList();
    }

    /** Whether all that local publishers have said has reached every member that counts. */
    public boolean isDrained() {
        for (StreamState stream : state.streams.values()) {
            if (stream.local && stream.floor < stream.last.offset()) {
                return false;
            }
        }
        return handOverNanos == Long.MAX_VALUE && !fetches.isSupplyingOwn() && !absences.awaitsFarewell();
    }

    /** Brings everything in order that the inputs have touched. */
    private void putInOrder() {
        if (!unsettled) {
            return;
        }
        unsettled = false;
        if (state.nowNanos >= handOverNanos) {
            handOverNanos = Long.MAX_VALUE;
        }
        roster.staleCounts.tick(reports::demoted);
        fetches.tick();
        absences.tick();
        interests.tick();
        timers();
        shareMemory();
        tellOfTopics();
        settleTouched();
        tellOfTopics();
        rootDuty.tick();
        absences.tick();
        reports.tick();
        settleTouched();
        // The root may just have forgotten a topic's last stream, and no further input may come.
        do {
            tellOfTopics();
            settleTouched();
            endings.tick();
            interests.tick();
        } while (state.isAnythingTouched() || !state.touchedTopics.isEmpty());
        announcer.flush();
    }

    /** What flows out touches its stream again: the log may release more then. */
    private void settleTouched() {
        while (state.isAnythingTouched()) {
            for (StreamState stream = state.pollTouched(); stream != null; stream = state.pollTouched()) {
                settle(stream);
            }
            pump();
            subscribers.catchUp();
        }
    }

    private void tellOfTopics() {
        if (!state.touchedTopics.isEmpty()) {
            interests.refusePatternsIfParentIsOlder();
            state.touchedTopics.forEach(reports::changed);
            interests.settle();
        }
    }

    private void timers() {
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
            state.memory.sharesAnew(state.nowNanos);
            state.streams.values().forEach(retention::share);
        }
    }

    private void settle(StreamState stream) {
        if (stream.retired) {
            fetches.settle(stream);
            return;
        }
        stream.timeline.reached(stream.last.number(), state.elapsedNanos());
        dropIfUnwanted(stream);
        upstreams.reconsider(stream);
        retention.update(stream);
        stream.offerToReaders(state);
        announcer.changed(stream);
        subscribers.endWhoIsDone(stream);
        endings.forgetIfStranded(stream);
        if (endings.isOver(stream)) {
            publishedAsRoot |= stream.local && state.root;
            endings.bury(stream);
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

    /** Nobody here or at another neighbour takes it any more. */
    private void dropIfUnwanted(StreamState stream) {
        if (stream.held && !stream.local && stream.ahead == null && !stream.topic.isWanted()) {
            stream.held = false;
            stream.moves();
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
