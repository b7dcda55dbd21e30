package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests the missing messages of ended streams from the archives of other nodes.
 *
 * <p>In a search, a node asks one neighbour at a time: first the children that have reported the stream or whose
 * subtree contains the publisher, then its parent. A neighbour that lacks the messages searches among its other
 * neighbours before it answers.
 *
 * <p>If no member has the messages, subscriptions get a gap. If the publication times are known ({@link Timeline#dated}), the
 * gap is postponed while a member is cut off, because that member may return with the messages.
 */
final class Fetches {
    private static final long ROOM_TIMEOUT_NANOS = 10_000_000_000L;
    private static final long RETRY_NANOS = 100_000_000;
    private static final long NO_MESSAGE = Long.MAX_VALUE;

    private final LiveState state;
    private final Subscribers subscribers;
    private final Retention retention;
    private final LiveRoster roster;

    /** The archived streams for which a search is in progress, or whose messages are being sent or received. */
    private final LinkedHashSet<StreamState> busy = new LinkedHashSet<>();

    private long retryNanos = Long.MAX_VALUE;

    Fetches(LiveState state, Subscribers subscribers, Retention retention, LiveRoster roster) {
        this.roster = roster;
        this.state = state;
        this.subscribers = subscribers;
        this.retention = retention;
    }

    void requested(PeerLink link, RecoveryMessage.Fetch fetch) {
        StreamState stream = state.stream(fetch.stream());
        if (stream == null) {
            state.send(link, new RecoveryMessage.Unavailable(fetch.stream()));
            return;
        }
        Search search = stream.search();
        // If this node has not archived the stream yet, the request waits until the stream is archived.
        search.requests.keySet().removeIf(other -> !state.isOpen(other));
        search.requests.put(link, fetch.fromNumber());
        state.touch(stream);
    }

    void supplied(PeerLink link, RecoveryMessage.Supply supply) {
        StreamState stream = state.archive.get(supply.stream());
        if (stream == null || !awaitsAnswer(stream, link)) {
            link.ignoreNextAlias();
            state.send(link, new LiveFrame.Revoke(supply.alias()));
            return;
        }
        Channel channel = new Channel(link, stream);
        link.bindPeerAlias(channel);
        channel.peerLow = supply.low();
        channel.peerHave = Math.min(supply.until(), stream.end);
        stream.channels.add(channel);
        stream.upstream = channel;
        stream.search().roomDeadlineNanos = state.nowNanos + ROOM_TIMEOUT_NANOS;
        state.touch(stream);
    }

    void unavailable(PeerLink link, StreamId id) {
        StreamState stream = state.archive.get(id);
        if (stream != null && awaitsAnswer(stream, link)) {
            stream.search().asked = null;
            state.touch(stream);
        }
    }

    private static boolean awaitsAnswer(StreamState stream, PeerLink link) {
        return stream.search != null && stream.search.asked == link && stream.upstream == null;
    }

    /** Restarts all searches after a change of the tree, because neighbours may now answer differently. */
    void retryAll() {
        for (StreamState stream : busy) {
            if (stream.search != null) {
                stream.search.tried.clear();
            }
            state.touch(stream);
        }
    }

    void tick() {
        if (state.nowNanos >= retryNanos) {
            retryNanos = Long.MAX_VALUE;
            busy.forEach(state::touch);
        }
    }

    long nextWakeNanos() {
        return retryNanos;
    }

    /** Whether this node is sending a neighbour an archived stream that was published on this node. */
    boolean isSupplyingOwn() {
        return busy.stream().anyMatch(stream -> stream.local && !stream.channels.isEmpty());
    }

    void settle(StreamState stream) {
        if (stream.appending) {
            return;
        }
        for (Channel channel : List.copyOf(stream.channels)) {
            if (!state.isOpen(channel.link)) {
                close(channel);
            }
        }
        if (stream.search != null || (!stream.subscribers.isEmpty() && !stream.isComplete())) {
            advance(stream, stream.search());
        }
        stream.offerToReaders(state);
        subscribers.endFinishedReaders(stream);
        state.archive.account(stream);
        if (stream.search == null && stream.channels.isEmpty()) {
            busy.remove(stream);
        } else {
            busy.add(stream);
        }
    }

    private void advance(StreamState stream, Search search) {
        search.requests.keySet().removeIf(link -> !state.isOpen(link));
        search.subscriptions.removeIf(subscription -> !state.subscriptions.containsKey(subscription.number));
        if (stream.upstream != null) {
            receive(stream.upstream, search);
        }
        if (search.asked != null && !state.isOpen(search.asked)) {
            search.asked = null;
        }
        long wanted = firstLacking(stream, search);
        if (wanted < search.fromNumber) {
            search.fromNumber = wanted;
            search.tried.clear();
        }
        preferNewChild(stream, search);
        if (search.asked == null && wanted != NO_MESSAGE) {
            askNext(stream, search, wanted);
        }
        answerRequests(stream, search);
        boolean exhausted = search.asked == null;
        boolean silent = exhausted && wanted != NO_MESSAGE && isSilentTowardsPublisher(stream);
        if (silent) {
            retryNanos = Math.min(retryNanos, state.nowNanos + RETRY_NANOS);
        }
        boolean isSearchOver =
                exhausted && !silent && (wanted == NO_MESSAGE || !state.partial || !stream.timeline.dated);
        for (SubscriptionState subscription : List.copyOf(search.subscriptions)) {
            long first = subscription.firstWanted(stream);
            // Only a subscription that is owed messages of this stream waits for members that are cut off.
            boolean starts = isSearchOver || has(stream, first) || (exhausted && !subscription.isPromised(stream));
            if (starts) {
                search.subscriptions.remove(subscription);
                subscribers.beginArchived(subscription, stream);
            }
            if (starts || exhausted) {
                subscription.fetched(state, stream);
            }
        }
        if (isSearchOver) {
            giveUp(stream);
        } else if (exhausted) {
            suspendReaders(stream, search);
        }
    }

    /**
     * Stops waiting for the parent's answer if the parent is asking this node for the same stream, and there is a child
     * that has not been asked yet. The search then asks that child, instead of answering the parent with {@code
     * Unavailable}.
     */
    private void preferNewChild(StreamState stream, Search search) {
        PeerLink asked = search.asked;
        if (asked == null || asked.isChild() || stream.upstream != null || !search.requests.containsKey(asked)) {
            return;
        }
        if (untried(stream, search, asked) != null) {
            search.tried.remove(asked);
            search.asked = null;
        }
    }

    /**
     * Whether the link towards the publisher is suspect: the publisher may be cut off, but not yet reported missing.
     */
    private boolean isSilentTowardsPublisher(StreamState stream) {
        NodeId via = roster.via(stream.id.publisher());
        return state.links.values().stream().anyMatch(link -> link.suspected && link.peer.equals(via));
    }

    /**
     * Reports the stream as lost to the subscriptions that have read all available bytes. These subscriptions resume once the
     * remaining messages have been found, or once it is certain that no member has those messages.
     */
    private void suspendReaders(StreamState stream, Search search) {
        for (Cursor cursor : List.copyOf(stream.subscribers)) {
            if (cursor.offset < stream.end && cursor.available() <= 0) {
                SubscriptionState subscription = (SubscriptionState) cursor.outlet;
                subscription.ended(state, cursor, stream.last, EndCause.LOST);
                search.subscriptions.add(subscription);
            }
        }
    }

    private void giveUp(StreamState stream) {
        for (Cursor cursor : List.copyOf(stream.subscribers)) {
            if (cursor.offset < stream.end && cursor.available() <= 0) {
                ((SubscriptionState) cursor.outlet).abandon(state, cursor, GapReason.RELEASED);
            }
        }
        if (stream.subscribers.isEmpty() || stream.isComplete()) {
            stream.search = null;
        }
    }

    private static boolean has(StreamState stream, long fromNumber) {
        return fromNumber > stream.finalPosition.number() || (stream.isComplete() && stream.low.number() < fromNumber);
    }

    private static long firstLacking(StreamState stream, Search search) {
        long first = stream.subscribers.isEmpty() ? NO_MESSAGE : stream.last.number() + 1;
        for (long number : search.requests.values()) {
            first = Math.min(first, number);
        }
        for (SubscriptionState subscription : search.subscriptions) {
            first = Math.min(first, subscription.firstWanted(stream));
        }
        return has(stream, first) ? NO_MESSAGE : first;
    }

    private void askNext(StreamState stream, Search search, long fromNumber) {
        boolean wantedHere = !search.subscriptions.isEmpty() || !stream.subscribers.isEmpty();
        PeerLink onlyRequester = !wantedHere && search.requests.size() == 1
                ? search.requests.keySet().iterator().next()
                : null;
        PeerLink next = untried(stream, search, onlyRequester);
        if (next != null) {
            search.asked = next;
            search.tried.add(next);
            state.send(next, new RecoveryMessage.Fetch(stream.id, fromNumber));
        }
    }

    private @Nullable PeerLink untried(StreamState stream, Search search, @Nullable PeerLink except) {
        for (int number : stream.sources) {
            PeerLink child = state.links.get(number);
            if (child != null && isUntried(child, search, except)) {
                return child;
            }
        }
        NodeId towardsPublisher = roster.via(stream.id.publisher());
        for (PeerLink link : state.links.values()) {
            if (link.isChild() && link.peer.equals(towardsPublisher) && isUntried(link, search, except)) {
                return link;
            }
        }
        PeerLink parent = state.parent;
        return parent != null && isUntried(parent, search, except) ? parent : null;
    }

    private static boolean isUntried(PeerLink link, Search search, @Nullable PeerLink except) {
        return link != except && link.recovers && !search.tried.contains(link);
    }

    private void answerRequests(StreamState stream, Search search) {
        for (PeerLink link : List.copyOf(search.requests.keySet())) {
            long fromNumber = search.requests.getOrDefault(link, NO_MESSAGE);
            boolean undecided = (state.detached && link.isChild()) || isSilentTowardsPublisher(stream);
            // If a parent and its child ask each other, the child answers without waiting, which avoids a deadlock.
            boolean exhausted = (search.asked == null && !undecided) || (search.asked == link && !link.isChild());
            if (exhausted || has(stream, fromNumber)) {
                search.requests.remove(link);
                answer(stream, link, fromNumber);
            }
        }
    }

    private void answer(StreamState stream, PeerLink link, long fromNumber) {
        if (!stream.held || stream.last.number() < fromNumber || stream.low.offset() >= stream.last.offset()) {
            state.send(link, new RecoveryMessage.Unavailable(stream.id));
            return;
        }
        for (Channel earlier : List.copyOf(stream.channels)) {
            if (earlier.link == link && earlier != stream.upstream) {
                close(earlier);
            }
        }
        Channel channel = new Channel(link, stream);
        link.assignOwnAlias(channel);
        stream.channels.add(channel);
        StreamPosition low = stream.boundaryBefore(fromNumber);
        state.send(link, new RecoveryMessage.Supply(stream.id, channel.ownAlias, low, stream.last.offset()));
    }

    private void receive(Channel source, Search search) {
        StreamState stream = source.stream;
        if (source.grantedUntil > 0) {
            if (stream.have >= source.peerHave) {
                close(source);
            }
            return;
        }
        long low = source.peerLow.offset();
        boolean reachesBack = low < stream.low.offset() && source.peerHave >= stream.last.offset();
        boolean restarts = !stream.held || low > stream.have || reachesBack;
        if (source.peerHave <= (restarts ? low : stream.have)) {
            close(source);
        } else if (state.archive.hasRoomFor(stream, source.peerHave - (restarts ? low : stream.stored))) {
            if (restarts) {
                restart(stream, source);
            }
            stream.limit = source.peerHave;
            retention.grant(source);
        } else if (state.nowNanos < search.roomDeadlineNanos) {
            retryNanos = Math.min(retryNanos, state.nowNanos + RETRY_NANOS);
        } else {
            state.refuse("retained stream " + stream.id, "memory");
            close(source);
        }
    }

    private void restart(StreamState stream, Channel source) {
        stream.restart(source.peerLow);
        for (Channel channel : List.copyOf(stream.channels)) {
            if (channel != source) {
                close(channel);
            }
        }
        state.emit(new LiveEffect.Restart(stream.id, source.peerLow));
        state.emit(new LiveEffect.Retire(stream.id));
        retention.leaveBehind(stream, GapReason.RELEASED);
    }

    private void close(Channel channel) {
        StreamState stream = channel.stream;
        boolean receiving = channel == stream.upstream;
        if (receiving) {
            stream.upstream = null;
            stream.limit = stream.have;
            stream.search().asked = null;
        }
        if (state.isOpen(channel.link)) {
            state.send(
                    channel.link,
                    receiving ? new LiveFrame.Revoke(channel.peerAlias) : HeldRange.none(channel.ownAlias));
        }
        channel.link.forget(channel);
    }

    /**
     * Cancels the search for a stream that is removed from the archive, and stops sending and receiving its messages.
     * Returns the subscriptions that were still waiting for the stream.
     */
    List<SubscriptionState> cancel(StreamState stream) {
        List.copyOf(stream.channels).forEach(this::close);
        Search search = stream.search();
        search.requests.keySet().forEach(link -> state.send(link, new RecoveryMessage.Unavailable(stream.id)));
        stream.search = null;
        busy.remove(stream);
        List<SubscriptionState> waiting = new ArrayList<>();
        for (SubscriptionState subscription : state.subscriptions.values()) {
            if (subscription.queuedArchived.remove(stream) || search.subscriptions.contains(subscription)) {
                subscription.fetched(state, stream);
                waiting.add(subscription);
            }
        }
        return waiting;
    }
}
