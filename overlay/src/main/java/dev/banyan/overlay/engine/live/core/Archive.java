package dev.banyan.overlay.engine.live.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds ended streams, so that members that missed them can fetch them. A stream is offered to neighbours for {@code
 * banyan.live.retain}, and keeps its log during that time unless active streams need the memory. Afterwards only a tombstone
 * remains: the state of the stream without its log. Tombstones are dropped, oldest first, when their age exceeds
 * {@code LiveSettings.TOMBSTONE_KEEP} or the archive has more than {@code banyan.live.tombstone-limit} entries.
 *
 * <p>A log is pinned, which protects it from eviction, while it is transferred to or from a neighbour, or read by a
 * local subscription that is not demoted.
 */
final class Archive {
    /** The minimum and maximum size of each of the buffers that make up a log. */
    private static final long BUFFER_BYTES_MIN = 1024;

    private static final long BUFFER_BYTES_MAX = 65_536;

    /** Offers expire in batches, so that an idle node rarely wakes. */
    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000;

    private static final int CLOSED_BLOCKS_MAX = 4096;

    /** A block of 64 consecutive stream numbers ({@link StreamId#number}) of one publishing node. */
    private record Block(NodeId publisher, int index) {
        static Block of(StreamId id) {
            return new Block(id.publisher(), id.number() / Long.SIZE);
        }

        static long bit(StreamId id) {
            return 1L << (id.number() % Long.SIZE);
        }
    }

    private final LiveState state;

    /** All archived streams, oldest first. */
    private final LinkedHashMap<StreamId, StreamState> streams = new LinkedHashMap<>();

    private final LinkedHashSet<StreamState> offered = new LinkedHashSet<>();
    private final LinkedHashMap<String, LinkedHashSet<StreamState>> offeredByTopic = new LinkedHashMap<>();
    private final LinkedHashSet<StreamState> evictable = new LinkedHashSet<>();

    /** For each publishing node, the highest {@link StreamId#number} of a stream whose tombstone was dropped. */
    private final LinkedHashMap<NodeId, Integer> highestDroppedNumbers = new LinkedHashMap<>();

    /** One bit for each stream that its publisher had closed and whose tombstone was dropped; oldest block first. */
    private final Map<Block, Long> droppedClosedBits = new BoundedMap<>(CLOSED_BLOCKS_MAX);

    private long chargedBytes;
    private int pinnedCount;
    private long nextSweepNanos = Long.MAX_VALUE;

    /**
     * The latest time ({@link LiveState#elapsedNanos}) at which a stream that is no longer offered was archived.
     * Streams without any bytes are ignored.
     */
    long newestWithdrawnArchivedNanos = LiveState.NEVER;

    Archive(LiveState state) {
        this.state = state;
    }

    @Nullable
    StreamState get(StreamId id) {
        return streams.get(id);
    }

    Collection<StreamState> offered() {
        return offered;
    }

    /** Returns the offered streams that a topic or pattern covers, oldest first. */
    Collection<StreamState> offered(TopicState wanted) {
        if (wanted.isPattern()) {
            return offered.stream()
                    .filter(stream -> wanted.matches(stream.id.topic()))
                    .toList();
        }
        return Objects.requireNonNullElse(offeredByTopic.get(wanted.name), List.of());
    }

    private boolean removeOffer(StreamState stream) {
        offeredByTopic.computeIfPresent(
                stream.id.topic(), (_, ofTopic) -> ofTopic.remove(stream) && ofTopic.isEmpty() ? null : ofTopic);
        return offered.remove(stream);
    }

    /**
     * Whether this node may have had the stream earlier and dropped its tombstone. That is assumed if this node has dropped a
     * tombstone with the same publishing node and the same or a higher stream number.
     */
    boolean mayHaveDropped(StreamId id) {
        return id.number() <= highestDroppedNumbers.getOrDefault(id.publisher(), 0);
    }

    /**
     * Whether this node remembers that the publisher closed the stream and that the stream's tombstone was then
     * dropped. Existing subscriptions must not receive such a stream again.
     */
    boolean wasClosedAndDropped(StreamId id) {
        return (droppedClosedBits.getOrDefault(Block.of(id), 0L) & Block.bit(id)) != 0;
    }

    private void rememberClosed(StreamId id) {
        droppedClosedBits.merge(Block.of(id), Block.bit(id), (known, bit) -> known | bit);
    }

    /** Archives and offers a stream. {@code ageNanos} is the time since any node first archived it. */
    void add(StreamState stream, long ageNanos) {
        stream.archived = true;
        stream.firstArchivedNanos = state.elapsedNanos() - ageNanos;
        stream.archivedNanos = state.elapsedNanos();
        long retainNanos = state.retainNanos;
        // A root offers a stream for at least half of the retention time, however old the stream is. A new root does
        // not know whether disconnected members have the stream. If the stream expired before those members returned,
        // the root would have to notify their subscriptions that they may have missed messages.
        long minOfferNanos = state.isRoot ? retainNanos / 2 : Math.min(retainNanos, SWEEP_INTERVAL_NANOS);
        stream.offeredUntilNanos = stream.archivedNanos + Math.max(retainNanos - ageNanos, minOfferNanos);
        streams.put(stream.id, stream);
        offered.add(stream);
        offeredByTopic
                .computeIfAbsent(stream.id.topic(), _ -> new LinkedHashSet<>(2))
                .add(stream);
        nextSweepNanos = Math.min(nextSweepNanos, expiryNanos(stream));
        updateCharge(stream);
        state.touch(stream);
    }

    /** Removes the stream from the archive, without discarding its log. */
    void remove(StreamState stream) {
        charge(stream, 0, false);
        streams.remove(stream.id);
        removeOffer(stream);
        evictable.remove(stream);
        stream.archived = false;
    }

    /** Estimates the memory that a log of {@code logBytes} occupies, including the unused part of its last buffer. */
    static long memoryCost(StreamState stream, long logBytes) {
        long unused = stream.finalPosition.number() > 1 ? Math.min(logBytes, BUFFER_BYTES_MAX) : 0;
        return Math.max(BUFFER_BYTES_MIN, logBytes + unused);
    }

    /** Whether there is room to pin the stream's log. */
    boolean canPin(StreamState stream) {
        long cost = memoryCost(stream, stream.logEnd - stream.logStart);
        return pinnedCount < state.settings.tombstoneLimit() / 2
                && state.memory.pinnedBytes + cost <= state.memory.sharedBytes() / 2
                && cost <= state.memory.freeBytes() + stream.sharedBytesUsed;
    }

    boolean hasRoomFor(StreamState stream, long logBytes) {
        return memoryCost(stream, logBytes)
                <= state.memory.freeBytes() + (stream.pinned ? stream.archiveMemoryBytes : 0);
    }

    /** Updates the memory charged for the log, pins or unpins the log, and discards the log if it is no longer needed. */
    void updateCharge(StreamState stream) {
        boolean inUse =
                !stream.channels.isEmpty() || stream.localCursors.stream().anyMatch(Cursor::isWaitedFor);
        charge(
                stream,
                stream.hasLog ? memoryCost(stream, stream.creditEnd - stream.logStart) : 0,
                stream.hasLog && inUse);
        if (!stream.hasLog || inUse) {
            evictable.remove(stream);
        } else if (offered.contains(stream) || stream.search != null) {
            evictable.add(stream);
        } else {
            discardLog(stream);
        }
    }

    private void charge(StreamState stream, long cost, boolean pinned) {
        chargedBytes += cost - stream.archiveMemoryBytes;
        state.memory.pinnedBytes += (pinned ? cost : 0) - (stream.pinned ? stream.archiveMemoryBytes : 0);
        pinnedCount += (pinned ? 1 : 0) - (stream.pinned ? 1 : 0);
        stream.archiveMemoryBytes = cost;
        stream.pinned = pinned;
    }

    /** Discards the log. Subscriptions that are still reading it get a gap. */
    void discardLog(StreamState stream) {
        for (Cursor cursor : List.copyOf(stream.localCursors)) {
            ((SubscriptionState) cursor.outlet)
                    .abandon(state, cursor, cursor.demoted ? GapReason.SLOW : GapReason.RELEASED);
        }
        if (stream.hasLog) {
            stream.hasLog = false;
            state.emit(new LiveEffect.DiscardLog(stream.id));
        }
        charge(stream, 0, false);
        evictable.remove(stream);
    }

    /** Enforces the limits of age, memory and count. Calls {@code onDrop} with each tombstone before dropping it. */
    void trim(Consumer<StreamState> onDrop) {
        if (state.nowNanos >= nextSweepNanos) {
            expireOffers();
        }
        while (!evictable.isEmpty() && chargedBytes > state.memory.unreservedBytes() - state.memory.usedBytes()) {
            discardLog(evictable.iterator().next());
        }
        for (StreamState stream = nextToDrop(); stream != null; stream = nextToDrop()) {
            onDrop.accept(stream);
            if (offered.contains(stream) && stream.finalOffset > 0) {
                state.earlyDrops.recordDropped(stream);
            }
            withdrawOffer(stream);
            discardLog(stream);
            remove(stream);
            if (stream.endCause == EndCause.CLOSED) {
                rememberClosed(stream.id);
            }
            highestDroppedNumbers.merge(stream.id.publisher(), stream.id.number(), Math::max);
            if (highestDroppedNumbers.size() > state.settings.rosterLimit()) {
                highestDroppedNumbers.remove(
                        highestDroppedNumbers.keySet().iterator().next());
            }
        }
    }

    private @Nullable StreamState nextToDrop() {
        if (streams.isEmpty()) {
            return null;
        }
        boolean full = streams.size() > state.settings.tombstoneLimit();
        for (StreamState stream : streams.values()) {
            if (!full && state.elapsedNanos() - stream.archivedNanos < LiveSettings.TOMBSTONE_KEEP.toNanos()) {
                return null;
            }
            if (!stream.pinned) {
                return stream;
            }
        }
        return null;
    }

    private void expireOffers() {
        nextSweepNanos = Long.MAX_VALUE;
        for (StreamState stream : List.copyOf(offered)) {
            if (state.nowNanos >= expiryNanos(stream)) {
                withdrawOffer(stream);
                updateCharge(stream);
            } else {
                nextSweepNanos =
                        Math.min(nextSweepNanos, Math.max(expiryNanos(stream), state.nowNanos + SWEEP_INTERVAL_NANOS));
            }
        }
    }

    private void withdrawOffer(StreamState stream) {
        if (removeOffer(stream) && stream.finalOffset > 0) {
            newestWithdrawnArchivedNanos = Math.max(newestWithdrawnArchivedNanos, stream.archivedNanos);
        }
    }

    private long expiryNanos(StreamState stream) {
        return stream.offeredUntilNanos - state.pausedNanos;
    }

    long nextWakeNanos() {
        return nextSweepNanos;
    }
}
