package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A tree link to a neighbour, the peer, with one {@link Channel} for the state of each stream on the link. */
final class PeerLink extends Outlet {
    final int number;
    final NodeId peer;
    final LinkRole role;

    final LinkedHashMap<StreamId, Channel> channels = new LinkedHashMap<>();
    /** The topics that this node has asked this child to send up, for itself or for another neighbour. */
    final LinkedHashSet<String> requestedTopics = new LinkedHashSet<>();
    /** The topics and patterns whose request on this link is confirmed; towards a parent, also refused patterns. */
    final LinkedHashSet<String> confirmedTopics = new LinkedHashSet<>();
    /**
     * The channels that need a position update at once. Those in {@link #batchedPositions} wait for {@link #positionsDueNanos}.
     */
    final LinkedHashSet<Channel> urgentPositions = new LinkedHashSet<>();

    final LinkedHashSet<Channel> batchedPositions = new LinkedHashSet<>();
    /** The channels whose low watermark must be sent to the child. */
    final LinkedHashSet<Channel> pendingFloors = new LinkedHashSet<>();

    /** The channels on which to send {@code Awaited}, which says that a publisher waits for an acknowledgement. */
    final LinkedHashSet<Channel> pendingAwaited = new LinkedHashSet<>();

    private final LinkedHashMap<Integer, Channel> byPeerAlias = new LinkedHashMap<>();
    private final LinkedHashMap<Integer, Channel> byOwnAlias = new LinkedHashMap<>();
    private final int unsentLimitBytes;
    long positionsDueNanos;
    /** An estimate: the number last passed to {@link LiveCore#linkDrained}, plus the stream bytes sent since. */
    long unsentBytes;
    /** Whether the link has been silent for too long. */
    boolean suspected;
    /** The height of the child's subtree, from its reports. */
    int height;
    /** Whether the child is leaving the group permanently. */
    boolean leaving;

    private long refusingSinceNanos = LiveState.NEVER;

    /** The previous frame, if it was a {@link LiveFrame.LogStart}. */
    LiveFrame.@Nullable LogStart pendingLogStart;

    /** Whether the peer has sent a {@link RecoveryMessage}, which shows that its version supports these messages. */
    boolean supportsRecovery;

    /** The peer's last {@code Acknowledged} for a stream unknown here, kept until the peer offers that stream. */
    RecoveryMessage.@Nullable Acknowledged pendingAcknowledged;

    /**
     * Whether the child has sent a report on this link. Only such children are sent {@link RecoveryMessage.Coverage}.
     */
    boolean hasReported;

    /** Whether the child has confirmed that it knows that this node, the root, is leaving. */
    boolean confirmedRootLeaving;

    /** The peer's last {@code History} for a stream unknown here, kept until the peer announces that stream. */
    RecoveryMessage.@Nullable History pendingHistory;

    /** The topics that the peer has requested and for which this node has no room yet. */
    final LinkedHashMap<String, SubscriberCount> refusedTopics = new LinkedHashMap<>();

    /** Whether {@link #refusedTopics} has overflowed, so that any topic of the child may be unserved. */
    boolean hasForgottenRefusals;

    /** The refused subscriptions that the child end of this link has reported; {@link Refusals} bounds their number. */
    final LinkedHashSet<Refusals.Refusal> reportedRefusals = new LinkedHashSet<>();

    /** The child's streams for which this node had no room; at most {@code banyan.live.stream-limit}. */
    final LinkedHashSet<StreamId> refusedStreams = new LinkedHashSet<>();

    /** The arrival time of the last control frame, in {@link LiveState#elapsedNanos}. */
    long lastFrameNanos;

    private int lastOwnAlias;
    private int lastPeerAlias;

    PeerLink(int number, NodeId peer, LinkRole role, int unsentLimitBytes) {
        this.number = number;
        this.peer = peer;
        this.role = role;
        this.unsentLimitBytes = unsentLimitBytes;
    }

    boolean isChild() {
        return role == LinkRole.CHILD;
    }

    boolean hasRefusedTopics() {
        return hasForgottenRefusals || !refusedTopics.isEmpty();
    }

    /** Records the refusal of a stream. Returns true once per retry interval while such refusals continue. */
    boolean recordRefusal(long nowNanos) {
        boolean isNewSeries = refusingSinceNanos < nowNanos - 2 * Channel.REANNOUNCE_DELAY_NANOS;
        boolean hasLasted = !isNewSeries && nowNanos - refusingSinceNanos >= Channel.REANNOUNCE_DELAY_NANOS;
        if (isNewSeries || hasLasted) {
            refusingSinceNanos = nowNanos;
        }
        return hasLasted;
    }

    Channel getOrCreateChannel(StreamState stream) {
        Channel known = channels.get(stream.id);
        if (known == null) {
            known = new Channel(this, stream);
            channels.put(stream.id, known);
            stream.channels.add(known);
        }
        return known;
    }

    void assignOwnAlias(Channel channel) {
        lastOwnAlias++;
        byOwnAlias.put(lastOwnAlias, channel);
        channel.ownAlias = lastOwnAlias;
    }

    /** Removes this node's alias for a stream that the peer no longer knows. */
    void removeOwnAlias(Channel channel) {
        byOwnAlias.remove(channel.ownAlias);
        channel.ownAlias = 0;
    }

    /** Whether {@code alias} is the one that the peer must assign next. Aliases are consecutive. */
    boolean isNextPeerAlias(int alias) {
        return alias == lastPeerAlias + 1;
    }

    boolean wasAssignedByPeer(int alias) {
        return alias > 0 && alias <= lastPeerAlias;
    }

    boolean wasAssignedHere(int alias) {
        return alias > 0 && alias <= lastOwnAlias;
    }

    /** Skips the peer's next alias, whose stream this node has refused. */
    void skipNextPeerAlias() {
        lastPeerAlias++;
    }

    void bindPeerAlias(Channel channel) {
        lastPeerAlias++;
        byPeerAlias.remove(channel.peerAlias);
        byPeerAlias.put(lastPeerAlias, channel);
        channel.peerAlias = lastPeerAlias;
    }

    /** Returns the channel with the peer's alias; null if this node has refused the stream or removed its channel. */
    @Nullable
    Channel byPeerAlias(int alias) {
        return byPeerAlias.get(alias);
    }

    @Nullable
    Channel byOwnAlias(int alias) {
        return byOwnAlias.get(alias);
    }

    void dropChannel(Channel channel) {
        channels.remove(channel.stream.id, channel);
        channel.stream.removeChannel(channel);
        urgentPositions.remove(channel);
        batchedPositions.remove(channel);
        pendingFloors.remove(channel);
        pendingAwaited.remove(channel);
        channel.sendCursor.close();
        byPeerAlias.remove(channel.peerAlias);
        byOwnAlias.remove(channel.ownAlias);
    }

    @Override
    long roomBytes() {
        return unsentLimitBytes - unsentBytes;
    }

    @Override
    boolean mayExceedRoom() {
        return true;
    }

    @Override
    void transfer(LiveState state, Cursor cursor, int bytes) {
        Channel channel = Objects.requireNonNull(cursor.channel);
        unsentBytes += bytes;
        state.emit(new LiveEffect.SendData(number, channel.ownAlias, cursor.stream.id, cursor.offset, bytes));
        channel.ownAdvertisedLogEnd = Math.max(channel.ownAdvertisedLogEnd, cursor.offset + bytes);
    }
}
