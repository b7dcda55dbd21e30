package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A tree link to a neighbour, the peer, with the state of each stream on it ({@link Channel}). Each end announces a
 * stream under an <em>alias</em>, a number that identifies the stream in later frames on this link.
 */
final class PeerLink extends Outlet {
    final int number;
    final NodeId peer;
    final LinkRole role;

    final LinkedHashMap<StreamId, Channel> channels = new LinkedHashMap<>();
    /**
     * The topics whose streams this node has asked this child to send up, because this node or another of its
     * neighbours wants them.
     */
    final TreeSet<String> wishesTold = new TreeSet<>();
    /**
     * The topics and patterns whose request by the child end of this link has been confirmed by the parent end, with
     * {@code TopicSynced} or {@code PatternSynced}. The confirmation states that all matching streams that were opened
     * before the request have been announced to the child.
     */
    final TreeSet<String> synced = new TreeSet<>();
    /**
     * The streams for which the peer must be told immediately which range of bytes this node stores. The streams in
     * {@link #stale} need the same update, but their update can wait for {@code LiveSettings.positionInterval}.
     */
    final LinkedHashSet<Channel> urgent = new LinkedHashSet<>();

    final LinkedHashSet<Channel> stale = new LinkedHashSet<>();
    /**
     * The streams whose low watermark (the offset up to which all members have the stream) must be sent to the child.
     */
    final LinkedHashSet<Channel> floorNews = new LinkedHashSet<>();

    /**
     * The streams for which the peer must be notified, with {@code Awaited}, that the publisher is waiting for an
     * acknowledgement.
     */
    final LinkedHashSet<Channel> awaitedNews = new LinkedHashSet<>();

    private final LinkedHashMap<Integer, Channel> byPeerAlias = new LinkedHashMap<>();
    private final LinkedHashMap<Integer, Channel> byOwnAlias = new LinkedHashMap<>();
    private final int unsentLimitBytes;
    long positionsDueNanos;
    long unsentBytes;
    boolean suspected;
    /** The height of the child's subtree, from its reports. */
    int height;
    /** Whether the child is leaving the group permanently. */
    boolean leaving;

    /**
     * Whether the peer has sent a {@link RecoveryMessage} (a message that helps subscriptions catch up after an
     * outage), which shows that the peer's version supports these messages.
     */
    boolean recovers;

    /**
     * The peer's last {@code Acknowledged} message (the final acknowledged offset of a closed stream) for a stream that
     * this node does not know. It is kept for the {@code Retained} message that follows it and offers that stream.
     */
    RecoveryMessage.@Nullable Acknowledged acknowledged;

    /**
     * Whether the child has sent a progress report on this link. Only such children are sent {@link
     * RecoveryMessage.Coverage}, which states whether the tree contains all members of the group.
     */
    boolean covered;

    /** Whether the child has confirmed that it knows that this node, the root, is leaving. */
    boolean knowsRootEnded;

    /**
     * The peer's last {@code History} message (the publication times of a stream's messages) for a stream that this
     * node does not know. It is kept for the announcement of that stream, which follows it.
     */
    RecoveryMessage.@Nullable History history;

    /**
     * The topics that the peer has requested and for which this node has no room yet ({@code banyan.live.topic-limit}).
     */
    final LinkedHashMap<String, SubscriberCount> refusedTopics = new LinkedHashMap<>();

    /**
     * The subscriptions that an ancestor of the subscriber has refused because it had reached {@code
     * banyan.live.topic-limit}. If the peer is a child, it has reported them to this node. If the peer is a parent,
     * this node has reported them to it. {@link Refusals} bounds their number.
     */
    final LinkedHashSet<Refusals.Refusal> refusals = new LinkedHashSet<>();

    /**
     * The streams that the child has announced and for which this node had no room; at most {@code
     * banyan.live.stream-limit}.
     */
    final LinkedHashSet<StreamId> refusedStreams = new LinkedHashSet<>();

    /** The arrival time of the last control frame, in {@link LiveState#elapsedNanos}. */
    long lastFrameNanos;

    private int aliases;
    private int peerAliases;

    PeerLink(int number, NodeId peer, LinkRole role, int unsentLimitBytes) {
        this.number = number;
        this.peer = peer;
        this.role = role;
        this.unsentLimitBytes = unsentLimitBytes;
    }

    boolean isChild() {
        return role == LinkRole.CHILD;
    }

    Channel channel(StreamState stream) {
        Channel known = channels.get(stream.id);
        if (known == null) {
            known = new Channel(this, stream);
            channels.put(stream.id, known);
            stream.channels.add(known);
        }
        return known;
    }

    /** Assigns this node's next alias to the channel's stream. */
    void name(Channel channel) {
        aliases++;
        byOwnAlias.put(aliases, channel);
        channel.ownAlias = aliases;
    }

    /** Removes this node's alias for a stream that the peer no longer knows. */
    void unname(Channel channel) {
        byOwnAlias.remove(channel.ownAlias);
        channel.ownAlias = 0;
    }

    /** Whether {@code alias} is the one that the peer must assign next. Aliases are consecutive. */
    boolean isNextPeerAlias(int alias) {
        return alias == peerAliases + 1;
    }

    boolean hasGiven(int alias) {
        return alias > 0 && alias <= peerAliases;
    }

    boolean hasTold(int alias) {
        return alias > 0 && alias <= aliases;
    }

    /** Skips the peer's next alias, whose stream this node has refused. */
    void ignoreNextAlias() {
        peerAliases++;
    }

    /** Binds the peer's next alias to the stream. */
    void named(Channel channel) {
        peerAliases++;
        byPeerAlias.remove(channel.peerAlias);
        byPeerAlias.put(peerAliases, channel);
        channel.peerAlias = peerAliases;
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

    void forget(Channel gone) {
        channels.remove(gone.stream.id, gone);
        gone.stream.lose(gone);
        urgent.remove(gone);
        stale.remove(gone);
        floorNews.remove(gone);
        awaitedNews.remove(gone);
        gone.out.close();
        byPeerAlias.remove(gone.peerAlias);
        byOwnAlias.remove(gone.ownAlias);
    }

    @Override
    long roomBytes() {
        return unsentLimitBytes - unsentBytes;
    }

    @Override
    boolean mayOverrun() {
        return true;
    }

    @Override
    void take(LiveState state, Cursor cursor, int bytes) {
        Channel channel = Objects.requireNonNull(cursor.channel);
        unsentBytes += bytes;
        state.emit(new LiveEffect.SendData(number, channel.ownAlias, cursor.stream.id, cursor.offset, bytes));
        channel.toldHave = Math.max(channel.toldHave, cursor.offset + bytes);
    }
}
