package dev.banyan.overlay.engine.live.core;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Announces streams to neighbours, and sends them updates of each stream's position (the range of bytes in the log) and
 * low watermark (floor). Only the latest values are sent, so the pending state is bounded.
 */
record Announcer(LiveState state) {
    private static final int ENTRIES_PER_FRAME = 64;

    /**
     * Announces a stream on a link, unless it is already announced there, or was refused repeatedly and the retry is
     * not due ({@link Channel#reannounceNanos}).
     */
    void announce(StreamState stream, PeerLink link) {
        Channel channel = link.getOrCreateChannel(stream);
        boolean wasRefusedAgain = channel.refusedByPeer && channel.immediateRetryUsed;
        if (channel.ownAlias != 0 || (wasRefusedAgain && state.nowNanos < channel.reannounceNanos())) {
            return;
        }
        channel.refusedByPeer = false;
        sendHistory(stream, link);
        sendLogStart(stream, link);
        link.assignOwnAlias(channel);
        channel.ownAdvertisedLogEnd = advertisedEnd(stream);
        state.send(
                link,
                new LiveFrame.StreamAnnounced(
                        channel.ownAlias,
                        stream.id,
                        stream.firstBoundary,
                        stream.lastBoundary,
                        channel.ownAdvertisedLogEnd,
                        stream.floor,
                        stream.isPublishedBelow()));
        scheduleAwaited(channel);
        if (stream.isEnded()) {
            state.send(link, new LiveFrame.Ended(stream.id, stream.finalPosition, stream.endCause));
        }
        if (link == state.parent) {
            // Have the stream re-evaluated, because this node may now receive it from the parent.
            state.touch(stream);
        }
        if (link.isChild()) {
            link.pendingFloors.add(channel);
            if (stream.markedForArchiving) {
                // The root has already ordered this stream to be archived, with a Forget frame that this child missed.
                // Repeat the order, because the child could otherwise wait forever for bytes that no member has.
                sendForget(stream, link);
            }
        }
    }

    void announceToNeighbours(StreamState stream) {
        for (PeerLink link : state.links.values()) {
            Channel channel = link.channels.get(stream.id);
            boolean announcedByPeer = channel != null && channel.peerAlias > 0;
            if (link == state.parent || announcedByPeer || stream.topic.isWantedThrough(link.number)) {
                announce(stream, link);
            }
        }
    }

    void sendHistory(StreamState stream, PeerLink link) {
        state.send(link, stream.history(state.elapsedNanos()));
    }

    /** Sends the start of the log if it is not at a known message boundary, and returns whether it did. */
    private boolean sendLogStart(StreamState stream, PeerLink link) {
        boolean isWithinMessage = stream.hasLog && stream.logStart < stream.firstBoundary.offset();
        if (isWithinMessage) {
            state.send(link, new LiveFrame.LogStart(stream.id, stream.logStart));
        }
        return isWithinMessage;
    }

    void sendFinalWatermark(StreamState stream, PeerLink link) {
        if (stream.finalWatermark != null) {
            state.send(link, stream.finalWatermark);
        }
    }

    /** Offers an archived stream to a neighbour, unless the stream is empty. */
    void offer(StreamState stream, PeerLink link) {
        if (stream.finalOffset > 0) {
            sendFinalWatermark(stream, link);
            state.send(
                    link,
                    new RecoveryMessage.Retained(
                            stream.history(state.elapsedNanos()),
                            stream.finalPosition,
                            stream.endCause,
                            state.ageNanos(stream.firstArchivedNanos)));
        }
    }

    /** Offers the stream to the parent, and to the children that want its topic. */
    void offerToNeighbours(StreamState stream, @Nullable PeerLink except) {
        state.linksFor(state.patterns.covering(stream.id.topic()), except).forEach(link -> offer(stream, link));
    }

    private static long advertisedEnd(StreamState stream) {
        return stream.hasLog ? stream.logEnd : Channel.NO_LOG;
    }

    /**
     * Schedules position updates after the log has changed, for the neighbours that have not been sent its current end.
     * The first rule that matches a neighbour applies:
     *
     * <ol>
     *   <li>If the log now ends before the end that was last sent to the neighbour, the neighbour is updated
     *       immediately.
     *   <li>If this node is sending the stream to the neighbour, the neighbour gets no update.
     *   <li>If the neighbour has all the bytes of the last position sent to it, and is not this node's upstream, the
     *       neighbour is updated immediately, because it may be waiting for more bytes.
     *   <li>Otherwise, the update waits for {@code LiveSettings.POSITION_INTERVAL}.
     * </ol>
     *
     * <p>Also announces the stream again to neighbours that have refused it, if that retry is due.
     */
    void logChanged(StreamState stream) {
        long logEnd = advertisedEnd(stream);
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (state.nowNanos >= channel.reannounceNanos()) {
                announce(stream, channel.link);
            }
            if (channel.ownAlias == 0
                    || channel.ownAdvertisedLogEnd == logEnd
                    || (channel.sendCursor.open && logEnd >= channel.ownAdvertisedLogEnd)) {
                continue;
            }
            boolean caughtUp = channel != stream.upstream
                    && (channel.ownAdvertisedLogEnd == Channel.NO_LOG
                            || channel.peerLogEnd >= channel.ownAdvertisedLogEnd);
            if (caughtUp || logEnd < channel.ownAdvertisedLogEnd) {
                channel.link.urgentPositions.add(channel);
            } else {
                channel.link.batchedPositions.add(channel);
            }
        }
    }

    /** Records that the publisher awaits acknowledgements up to {@code until}, and schedules {@code Awaited} frames. */
    void acknowledgementAwaited(StreamState stream, long until) {
        if (until <= stream.awaitedOffset) {
            return;
        }
        stream.awaitedOffset = until;
        for (int i = 0; i < stream.channels.size(); i++) {
            scheduleAwaited(stream.channels.get(i));
        }
        state.touch(stream);
    }

    private static void scheduleAwaited(Channel channel) {
        StreamState stream = channel.stream;
        if (channel.ownAlias != 0 && stream.awaitedOffset > Math.max(channel.awaitedOffset, stream.rootFloor)) {
            channel.link.pendingAwaited.add(channel);
        }
    }

    void sendForget(StreamState stream) {
        stream.forEachAnnouncedChild(child -> sendForget(stream, child));
    }

    /**
     * Sends {@code Forget} to a child, preceded by the pending low watermarks. The order matters: the publisher may be
     * waiting for a watermark, and the publisher's node ignores watermarks once it has archived the stream.
     */
    private void sendForget(StreamState stream, PeerLink child) {
        while (!child.pendingFloors.isEmpty()) {
            sendFloors(child);
        }
        sendFinalWatermark(stream, child);
        state.send(child, new LiveFrame.Forget(stream.id, stream.endCause));
    }

    void floorChanged(StreamState stream) {
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (channel.isAnnouncedToChild()) {
                channel.link.pendingFloors.add(channel);
            }
        }
    }

    /** Schedules all low watermarks to be sent again, because they carry the {@link RootTerm}, which has changed. */
    void resendAllFloors() {
        state.streams.values().forEach(this::floorChanged);
    }

    /** Sends the pending updates that are due. */
    void flush() {
        for (PeerLink link : state.links.values()) {
            boolean intervalPassed = state.nowNanos >= link.positionsDueNanos;
            if (intervalPassed && !link.batchedPositions.isEmpty()) {
                link.urgentPositions.addAll(link.batchedPositions);
                link.batchedPositions.clear();
                link.positionsDueNanos = state.nowNanos + LiveSettings.POSITION_INTERVAL.toNanos();
            }
            sendAwaited(link);
            while (!link.urgentPositions.isEmpty()) {
                sendPositions(link);
            }
            while (!link.pendingFloors.isEmpty()) {
                sendFloors(link);
            }
        }
    }

    /** Returns the earliest time at which to announce the stream again to a neighbour that has refused it. */
    long nextWakeNanos(StreamState stream) {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < stream.channels.size(); i++) {
            next = Math.min(next, stream.channels.get(i).reannounceNanos());
        }
        return next;
    }

    long nextWakeNanos() {
        long next = Long.MAX_VALUE;
        for (PeerLink link : state.links.values()) {
            if (!link.batchedPositions.isEmpty()) {
                next = Math.min(next, link.positionsDueNanos);
            }
        }
        return next;
    }

    private void sendAwaited(PeerLink link) {
        for (Channel channel : link.pendingAwaited) {
            if (channel.ownAlias != 0) {
                channel.awaitedOffset = channel.stream.awaitedOffset;
                state.send(link, new LiveFrame.Awaited(channel.ownAlias, channel.awaitedOffset));
            }
        }
        link.pendingAwaited.clear();
    }

    private void sendPositions(PeerLink link) {
        List<HeldRange> held = new ArrayList<>();
        Iterator<Channel> due = link.urgentPositions.iterator();
        while (due.hasNext() && held.size() < ENTRIES_PER_FRAME) {
            Channel channel = due.next();
            due.remove();
            link.batchedPositions.remove(channel);
            if (channel.ownAlias != 0) {
                channel.ownAdvertisedLogEnd = advertisedEnd(channel.stream);
                held.add(new HeldRange(channel.ownAlias, channel.stream.firstBoundary, channel.ownAdvertisedLogEnd));
                if (sendLogStart(channel.stream, link)) {
                    break;
                }
            }
        }
        if (!held.isEmpty()) {
            state.send(link, new LiveFrame.Positions(held));
        }
    }

    private void sendFloors(PeerLink link) {
        if (state.term == null) {
            link.pendingFloors.clear();
            return;
        }
        List<Floor> floors = new ArrayList<>();
        Iterator<Channel> pending = link.pendingFloors.iterator();
        while (pending.hasNext() && floors.size() < ENTRIES_PER_FRAME) {
            Channel channel = pending.next();
            pending.remove();
            if (channel.ownAlias != 0) {
                StreamState stream = channel.stream;
                floors.add(new Floor(channel.ownAlias, stream.rootFloor, stream.frozen, stream.subscriberCount));
            }
        }
        if (!floors.isEmpty()) {
            state.send(link, new LiveFrame.Floors(state.term, floors));
        }
    }
}
