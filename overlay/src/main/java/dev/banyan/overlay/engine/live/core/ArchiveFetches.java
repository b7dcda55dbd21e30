package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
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
final class ArchiveFetches {
    private static final long MEMORY_WAIT_NANOS = 10_000_000_000L;
    private static final long RETRY_NANOS = 100_000_000;
    private static final long NO_MESSAGE = Long.MAX_VALUE;

    private final LiveState state;
    private final Subscribers subscribers;
    private final Retention retention;
    private final LiveRoster roster;

    /** The archived streams for which a search is in progress, or whose messages are being sent or received. */
    private final LinkedHashSet<StreamState> activeStreams = new LinkedHashSet<>();

    private long nextRetryNanos = Long.MAX_VALUE;

    ArchiveFetches(LiveState state, Subscribers subscribers, Retention retention, LiveRoster roster) {
        this.roster = roster;
        this.state = state;
        this.subscribers = subscribers;
        this.retention = retention;
    }

    void fetchReceived(PeerLink link, RecoveryMessage.Fetch fetch) {
        StreamState stream = state.stream(fetch.stream());
        if (stream == null) {
            state.send(link, new RecoveryMessage.Unavailable(fetch.stream()));
            return;
        }
        ArchiveSearch search = stream.search();
        // If this node has not archived the stream yet, the request waits until the stream is archived.
        search.requests.keySet().removeIf(other -> !state.isOpen(other));
        search.requests.put(link, fetch.fromNumber());
        state.touch(stream);
    }

    void supplyReceived(PeerLink link, RecoveryMessage.Supply supply) {
        StreamState stream = state.archive.get(supply.stream());
        if (stream == null || !awaitsAnswer(stream, link)) {
            link.skipNextPeerAlias();
            state.send(link, new LiveFrame.Revoke(supply.alias()));
            return;
        }
        Channel channel = new Channel(link, stream);
        link.bindPeerAlias(channel);
        channel.peerFirstBoundary = supply.first();
        channel.peerLogEnd = Math.min(supply.until(), stream.finalOffset);
        stream.channels.add(channel);
        stream.upstream = channel;
        stream.search().memoryDeadlineNanos = state.nowNanos + MEMORY_WAIT_NANOS;
        state.touch(stream);
    }

    void unavailableReceived(PeerLink link, StreamId id) {
        StreamState stream = state.archive.get(id);
        if (stream != null && awaitsAnswer(stream, link)) {
            stream.search().awaitedLink = null;
            state.touch(stream);
        }
    }

    private static boolean awaitsAnswer(StreamState stream, PeerLink link) {
        return stream.search != null && stream.search.awaitedLink == link && stream.upstream == null;
    }

    /** Restarts all searches after a change of the tree, because neighbours may now answer differently. */
    void retryAll() {
        for (StreamState stream : activeStreams) {
            if (stream.search != null) {
                stream.search.triedLinks.clear();
            }
            state.touch(stream);
        }
    }

    void tick() {
        if (state.nowNanos >= nextRetryNanos) {
            nextRetryNanos = Long.MAX_VALUE;
            activeStreams.forEach(state::touch);
        }
    }

    long nextWakeNanos() {
        return nextRetryNanos;
    }

    /** Whether this node is sending a neighbour an archived stream that was published on this node. */
    boolean isSupplyingLocalStream() {
        return activeStreams.stream().anyMatch(stream -> stream.local && !stream.channels.isEmpty());
    }

    /** Advances an archived stream's search, and passes its available bytes to neighbours and subscriptions. */
    void settle(StreamState stream) {
        if (stream.appending) {
            return;
        }
        for (Channel channel : List.copyOf(stream.channels)) {
            if (!state.isOpen(channel.link)) {
                close(channel);
            }
        }
        if (stream.search != null || (!stream.localCursors.isEmpty() && !stream.isComplete())) {
            advance(stream, stream.search());
        }
        stream.offerToReaders(state);
        subscribers.endFinishedReaders(stream);
        state.archive.updateCharge(stream);
        if (stream.search == null && stream.channels.isEmpty()) {
            activeStreams.remove(stream);
        } else {
            activeStreams.add(stream);
        }
    }

    private void advance(StreamState stream, ArchiveSearch search) {
        search.requests.keySet().removeIf(link -> !state.isOpen(link));
        search.subscriptions.removeIf(subscription -> !state.subscriptions.containsKey(subscription.number));
        if (stream.upstream != null) {
            advanceDownload(stream.upstream, search);
        }
        if (search.awaitedLink != null && !state.isOpen(search.awaitedLink)) {
            search.awaitedLink = null;
        }
        long firstMissing = firstMissingNumber(stream, search);
        if (firstMissing < search.fromNumber) {
            search.fromNumber = firstMissing;
            search.triedLinks.clear();
        }
        preferNewChild(stream, search);
        if (search.awaitedLink == null && firstMissing != NO_MESSAGE) {
            askNext(stream, search, firstMissing);
        }
        answerRequests(stream, search);
        boolean exhausted = search.awaitedLink == null;
        boolean isLinkSuspected = exhausted && firstMissing != NO_MESSAGE && isLinkToPublisherSuspected(stream);
        if (isLinkSuspected) {
            nextRetryNanos = Math.min(nextRetryNanos, state.nowNanos + RETRY_NANOS);
        }
        boolean isSearchOver = exhausted
                && !isLinkSuspected
                && (firstMissing == NO_MESSAGE || !state.treeIncomplete || !stream.timeline.dated);
        for (SubscriptionState subscription : List.copyOf(search.subscriptions)) {
            long first = subscription.firstWantedNumber(stream);
            // Only a subscription that is owed messages of this stream waits for members that are cut off.
            boolean startsReading =
                    isSearchOver || hasAllFrom(stream, first) || (exhausted && !subscription.isOwedMessagesOf(stream));
            if (startsReading) {
                search.subscriptions.remove(subscription);
                subscribers.startReadingArchived(subscription, stream);
            }
            if (startsReading || exhausted) {
                subscription.searchEnded(state, stream);
            }
        }
        if (isSearchOver) {
            finishSearch(stream);
        } else if (exhausted) {
            suspendReaders(stream, search);
        }
    }

    /**
     * Stops waiting for the parent's answer if the parent is asking this node for the same stream, and there is a child
     * that has not been asked yet. The search then asks that child, instead of answering the parent with {@code
     * Unavailable}.
     */
    private void preferNewChild(StreamState stream, ArchiveSearch search) {
        PeerLink asked = search.awaitedLink;
        if (asked == null || asked.isChild() || stream.upstream != null || !search.requests.containsKey(asked)) {
            return;
        }
        if (nextUntriedLink(stream, search, asked) != null) {
            search.triedLinks.remove(asked);
            search.awaitedLink = null;
        }
    }

    /**
     * Whether the link towards the publisher is suspect: the publisher may be cut off, but not yet reported missing.
     */
    private boolean isLinkToPublisherSuspected(StreamState stream) {
        NodeId via = roster.via(stream.id.publisher());
        return state.links.values().stream().anyMatch(link -> link.suspected && link.peer.equals(via));
    }

    /**
     * Reports the stream as lost to the subscriptions that have read all available bytes. These subscriptions resume once the
     * remaining messages have been found, or once it is certain that no member has those messages.
     */
    private void suspendReaders(StreamState stream, ArchiveSearch search) {
        for (Cursor cursor : List.copyOf(stream.localCursors)) {
            if (cursor.offset < stream.finalOffset && cursor.availableBytes() <= 0) {
                SubscriptionState subscription = (SubscriptionState) cursor.outlet;
                subscription.endReading(state, cursor, stream.lastBoundary, EndCause.LOST);
                search.subscriptions.add(subscription);
            }
        }
    }

    private void finishSearch(StreamState stream) {
        for (Cursor cursor : List.copyOf(stream.localCursors)) {
            if (cursor.offset < stream.finalOffset && cursor.availableBytes() <= 0) {
                ((SubscriptionState) cursor.outlet).abandon(state, cursor, GapReason.RELEASED);
            }
        }
        if (stream.localCursors.isEmpty() || stream.isComplete()) {
            stream.search = null;
        }
    }

    private static boolean hasAllFrom(StreamState stream, long fromNumber) {
        return fromNumber > stream.finalPosition.number()
                || (stream.isComplete() && stream.firstBoundary.number() < fromNumber);
    }

    private static long firstMissingNumber(StreamState stream, ArchiveSearch search) {
        long first = stream.localCursors.isEmpty() ? NO_MESSAGE : stream.lastBoundary.number() + 1;
        for (long number : search.requests.values()) {
            first = Math.min(first, number);
        }
        for (SubscriptionState subscription : search.subscriptions) {
            first = Math.min(first, subscription.firstWantedNumber(stream));
        }
        return hasAllFrom(stream, first) ? NO_MESSAGE : first;
    }

    private void askNext(StreamState stream, ArchiveSearch search, long fromNumber) {
        boolean wantedHere = !search.subscriptions.isEmpty() || !stream.localCursors.isEmpty();
        PeerLink onlyRequester = !wantedHere && search.requests.size() == 1
                ? search.requests.keySet().iterator().next()
                : null;
        PeerLink next = nextUntriedLink(stream, search, onlyRequester);
        if (next != null) {
            search.awaitedLink = next;
            search.triedLinks.add(next);
            state.send(next, new RecoveryMessage.Fetch(stream.id, fromNumber));
        }
    }

    private @Nullable PeerLink nextUntriedLink(StreamState stream, ArchiveSearch search, @Nullable PeerLink except) {
        for (int number : stream.supplierLinks) {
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

    private static boolean isUntried(PeerLink link, ArchiveSearch search, @Nullable PeerLink except) {
        return link != except && link.supportsRecovery && !search.triedLinks.contains(link);
    }

    private void answerRequests(StreamState stream, ArchiveSearch search) {
        for (PeerLink link : List.copyOf(search.requests.keySet())) {
            long fromNumber = search.requests.getOrDefault(link, NO_MESSAGE);
            boolean mayFindMore = (state.detached && link.isChild()) || isLinkToPublisherSuspected(stream);
            // If a parent and its child ask each other, the child answers without waiting, which avoids a deadlock.
            boolean stopsWaiting =
                    (search.awaitedLink == null && !mayFindMore) || (search.awaitedLink == link && !link.isChild());
            if (stopsWaiting || hasAllFrom(stream, fromNumber)) {
                search.requests.remove(link);
                answer(stream, link, fromNumber);
            }
        }
    }

    private void answer(StreamState stream, PeerLink link, long fromNumber) {
        if (!stream.hasLog
                || stream.lastBoundary.number() < fromNumber
                || stream.firstBoundary.offset() >= stream.lastBoundary.offset()) {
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
        StreamPosition start = stream.boundaryBefore(fromNumber);
        state.send(link, new RecoveryMessage.Supply(stream.id, channel.ownAlias, start, stream.lastBoundary.offset()));
    }

    /** Grants credit for the supplied range once memory allows; closes the channel when done or unable to proceed. */
    private void advanceDownload(Channel source, ArchiveSearch search) {
        StreamState stream = source.stream;
        if (source.grantedUntil > 0) {
            if (stream.logEnd >= source.peerLogEnd) {
                close(source);
            }
            return;
        }
        long startOffset = source.peerFirstBoundary.offset();
        boolean hasOlderMessages =
                startOffset < stream.firstBoundary.offset() && source.peerLogEnd >= stream.lastBoundary.offset();
        boolean restartsLog = !stream.hasLog || startOffset > stream.logEnd || hasOlderMessages;
        if (source.peerLogEnd <= (restartsLog ? startOffset : stream.logEnd)) {
            close(source);
        } else if (state.archive.hasRoomFor(
                stream, source.peerLogEnd - (restartsLog ? startOffset : stream.logStart))) {
            if (restartsLog) {
                restartLog(stream, source);
            }
            stream.creditEnd = source.peerLogEnd;
            retention.grant(source);
        } else if (state.nowNanos < search.memoryDeadlineNanos) {
            nextRetryNanos = Math.min(nextRetryNanos, state.nowNanos + RETRY_NANOS);
        } else {
            state.reportLimitReached("retained stream " + stream.id, "memory");
            close(source);
        }
    }

    private void restartLog(StreamState stream, Channel source) {
        stream.restartLog(source.peerFirstBoundary);
        for (Channel channel : List.copyOf(stream.channels)) {
            if (channel != source) {
                close(channel);
            }
        }
        state.emit(new LiveEffect.RestartLog(stream.id, stream.logStart, stream.firstBoundary));
        state.emit(new LiveEffect.RetireLog(stream.id));
        retention.handleOverrunReaders(stream, GapReason.RELEASED);
    }

    private void close(Channel channel) {
        StreamState stream = channel.stream;
        boolean receiving = channel == stream.upstream;
        if (receiving) {
            stream.upstream = null;
            stream.creditEnd = stream.logEnd;
            stream.search().awaitedLink = null;
        }
        if (state.isOpen(channel.link)) {
            state.send(
                    channel.link,
                    receiving ? new LiveFrame.Revoke(channel.peerAlias) : HeldRange.noLogFrame(channel.ownAlias));
        }
        channel.link.dropChannel(channel);
    }

    /**
     * Cancels the search for a stream that is removed from the archive, and stops sending and receiving its messages.
     * Returns the subscriptions that were still waiting for the stream.
     */
    List<SubscriptionState> cancel(StreamState stream) {
        List.copyOf(stream.channels).forEach(this::close);
        ArchiveSearch search = stream.search();
        search.requests.keySet().forEach(link -> state.send(link, new RecoveryMessage.Unavailable(stream.id)));
        stream.search = null;
        activeStreams.remove(stream);
        List<SubscriptionState> waiting = new ArrayList<>();
        for (SubscriptionState subscription : state.subscriptionsCovering(Optional.of(stream.id.topic()))) {
            if (subscription.queuedArchived.remove(stream) || search.subscriptions.contains(subscription)) {
                subscription.searchEnded(state, stream);
                waiting.add(subscription);
            }
        }
        return waiting;
    }
}
