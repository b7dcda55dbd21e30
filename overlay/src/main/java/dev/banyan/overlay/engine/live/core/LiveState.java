package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state that the components of one {@link LiveCore} share, with the effects of the current input. */
final class LiveState {
    /** The time of an event that has not happened. Unlike {@code TreeProtocol.NEVER}, it precedes all other times. */
    static final long NEVER = Long.MIN_VALUE;

    static final class Counters {
        long duplicateBytes;
        long strayBytes;
        long protocolErrors;
        long refused;
        long demotions;
        long upstreamChanges;
    }

    /** The total stream bytes that this node has received or published. */
    long trafficBytes;

    final NodeId self;
    final LiveSettings settings;
    final MemoryBudget memory;
    final LinkedHashMap<Integer, PeerLink> links = new LinkedHashMap<>();

    /** Topics by name, and patterns by {@link TopicFilter#key}. */
    final LinkedHashMap<String, TopicState> topics = new LinkedHashMap<>();

    final TopicBudget topicBudget = new TopicBudget(this);
    final StreamSlots slots = new StreamSlots(this);

    /** The name of a member that runs Banyan 0.3.0, if there is any. */
    Optional<String> olderMember = Optional.empty();

    final Patterns patterns = new Patterns(this);
    /** The stream table. Maps of streams on the data path are not sorted, because comparing stream IDs is slow. */
    final LinkedHashMap<StreamId, StreamState> streams = new LinkedHashMap<>();
    /** The streams with a pending timer, such as the timer that detects a slow subscriber. */
    final LinkedHashSet<StreamState> streamsWithTimer = new LinkedHashSet<>();
    /** The links and subscriptions for which there are bytes to send or deliver. */
    final ArrayDeque<Outlet> readyOutlets = new ArrayDeque<>();
    /** A lower bound of the earliest timer in {@link #streamsWithTimer}. */
    long earliestTimerNanos = Long.MAX_VALUE;

    final TreeMap<Long, SubscriptionState> subscriptions = new TreeMap<>();
    private final ArrayDeque<StreamState> touchedStreams = new ArrayDeque<>();
    final LinkedHashSet<String> touchedTopics = new LinkedHashSet<>();

    final Counters counters = new Counters();
    /** The link to the current parent; null if there is none. */
    @Nullable
    PeerLink parent;

    boolean isRoot;

    /** Whether this node is cut off from the root, or the root expects a disconnected member to return. */
    boolean treeIncomplete;

    /** When {@link #treeIncomplete} last became true. */
    long incompleteSinceNanos;

    /** Whether this node has, at any time, known the tree to contain all members. */
    boolean wasEverComplete;

    /**
     * Whether this node, while not the root, has no parent or awaits a new parent's {@link RecoveryMessage.Coverage}.
     */
    boolean detached;

    /** Until this time, logs keep more old bytes for members that catch up after a partition. */
    long catchUpUntilNanos = NEVER;

    /**
     * Whether this node has sent a progress report to a former parent, or has recorded itself as absent in {@link
     * Absences}. If so, this node reports to every new parent, even while it has no streams or subscriptions, because
     * other members may be waiting for its reports.
     */
    boolean mustReport;

    /** The serial number of the latest subscription. */
    long subscriptionSerial;

    final Archive archive = new Archive(this);
    final EarlyDrops earlyDrops = new EarlyDrops(this);

    /** The subscriptions that may now be able to start reading an archived or deferred stream. */
    final LinkedHashSet<SubscriptionState> catchingUp = new LinkedHashSet<>();

    /** Whether a parent has ever confirmed a topic. If not, this node as root cannot tell which streams predate it. */
    boolean anyTopicEverConfirmed;
    /** The term (one node's period as root) in which the current low watermarks were computed; initially null. */
    @Nullable
    RootTerm term;
    /** The root according to the tree protocol; null before this node has been in a tree. */
    @Nullable
    NodeId treeRoot;

    /** The number of {@link RootTerm}s that this node has started as the root. */
    private long ownTerms;

    /** The current time on the node's clock, which stands still while the process is paused. Use it for timeouts. */
    long nowNanos;

    /** The total duration of this process's pauses, which {@link #nowNanos} omits. */
    long pausedNanos;

    /**
     * The time for which neighbours can request an archived stream from this node. It is never less than the root's
     * {@code banyan.live.retain}: the root assumes that a returning member can still obtain every stream that is
     * available in the root's own archive.
     */
    long retainNanos;

    private final Effects<LiveEffect> effects = new Effects<>();

    LiveState(NodeId self, LiveSettings settings) {
        this.self = self;
        this.settings = settings;
        this.retainNanos = settings.retain().toNanos();
        this.memory = new MemoryBudget(settings);
    }

    void emit(LiveEffect effect) {
        effects.add(effect);
    }

    void send(PeerLink link, LiveFrame frame) {
        effects.add(new LiveEffect.SendFrame(link.number, frame));
    }

    void send(PeerLink link, RecoveryMessage message) {
        send(link, new LiveFrame.Recovery(message));
    }

    /** Returns the parent's link, and the link of each child that wants one of these topics or patterns. */
    List<PeerLink> linksFor(Collection<TopicState> wanted, @Nullable PeerLink except) {
        return links.values().stream()
                .filter(link -> link != except
                        && (link == parent
                                || wanted.stream().anyMatch(topic -> topic.countsByChild.containsKey(link.number))))
                .toList();
    }

    /** Returns the named topic and the patterns that match it, or all topics and patterns if no name is given. */
    Collection<TopicState> topicsCovering(Optional<String> topic) {
        return topic.isPresent() ? patterns.covering(topic.get()) : topics.values();
    }

    /** Returns the local subscriptions that cover the named topic, or all of them if no name is given. */
    Collection<SubscriptionState> subscriptionsCovering(Optional<String> name) {
        if (name.isEmpty()) {
            return subscriptions.values();
        }
        return patterns.covering(name.get()).stream()
                .flatMap(topic -> topic.subscriptions.values().stream().filter(own -> own.topic == topic))
                .toList();
    }

    boolean isOpen(PeerLink link) {
        return links.containsKey(link.number);
    }

    /**
     * Returns monotonic time including process pauses. Use it for every time that is sent to a peer as an age, or
     * compared with such a time.
     */
    long elapsedNanos() {
        return nowNanos + pausedNanos;
    }

    long ageNanos(long thenNanos) {
        return ageNanos(thenNanos, elapsedNanos());
    }

    static long ageNanos(long thenNanos, long nowNanos) {
        long maxAgeNanos = RecoveryMessage.AGE_NANOS_MAX;
        return thenNanos == NEVER ? maxAgeNanos : Math.max(0, Math.min(maxAgeNanos, nowNanos - thenNanos));
    }

    /** Returns the stream from the stream table or the archive; null if it is in neither. */
    @Nullable
    StreamState stream(StreamId id) {
        StreamState stream = streams.get(id);
        return stream == null ? archive.get(id) : stream;
    }

    List<LiveEffect> takeEffects() {
        return effects.take();
    }

    void touch(StreamState stream) {
        if (!stream.touched) {
            stream.touched = true;
            touchedStreams.add(stream);
        }
    }

    RootTerm newTerm() {
        term = new RootTerm(self, ++ownTerms);
        return term;
    }

    boolean hasTouchedStreamsOrCatchUp() {
        return !touchedStreams.isEmpty() || !catchingUp.isEmpty();
    }

    /** Removes and returns the next touched stream that is still known; null if there is none. */
    @Nullable
    StreamState pollTouched() {
        while (!touchedStreams.isEmpty()) {
            StreamState stream = touchedStreams.poll();
            stream.touched = false;
            if (stream.archived || streams.get(stream.id) == stream) {
                return stream;
            }
        }
        return null;
    }

    void touch(TopicState topic) {
        touchedTopics.add(topic.name);
    }

    /** Counts and reports an item that was refused because the limit named by {@code setting} was reached. */
    void reportLimitReached(String refusedItem, String setting) {
        counters.refused++;
        emit(new LiveEffect.LimitReached(refusedItem, setting));
    }

    /**
     * Checks that there is room for a neighbour's stream, which the caller then passes to {@link #add}.
     *
     * @return the stream's topic, created if necessary; null, after reporting the limit, if there is no room
     */
    @Nullable
    TopicState admitStream(StreamId id, boolean fromChild) {
        if (!slots.hasSlot(id, fromChild)) {
            reportLimitReached("stream " + id, "stream-limit");
            return null;
        }
        return getOrCreateTopic(id.topic());
    }

    void add(StreamState stream) {
        if (stream.topic.streams.isEmpty()) {
            patterns.firstStreamAdded(stream.topic);
            touch(stream.topic);
        }
        streams.put(stream.id, stream);
        stream.topic.streams.put(stream.id, stream);
        slots.count(stream, 1);
    }

    /**
     * Returns the topic with that name or the pattern with that key, creating it if necessary; null if there is no
     * room.
     */
    @Nullable
    TopicState getOrCreateTopic(String name) {
        return topicBudget.refuseTopic(name) == null ? topic(name) : null;
    }

    /** Like {@link #getOrCreateTopic}, for a caller that has consulted the {@link TopicBudget}. */
    TopicState topic(String name) {
        TopicState known = topics.get(name);
        if (known == null) {
            known = new TopicState(name);
            known.knowsAllStreams = isRoot;
            topics.put(name, known);
            topicBudget.count(known, 1);
            if (known.isPattern()) {
                patterns.add(known);
            }
        }
        return known;
    }

    /**
     * Whether the tree is incomplete, and either has been so for {@code banyan.live.orphan-grace} or was never
     * complete. Acknowledgements then no longer wait for the members that are cut off.
     */
    boolean isPartitioned() {
        return treeIncomplete
                && (!wasEverComplete
                        || nowNanos - incompleteSinceNanos
                                >= settings.orphanGrace().toNanos());
    }
}
