package dev.banyan.overlay.engine.live.core;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Announces streams to neighbours, and sends them updates of each stream's position (the range of bytes in the log) and
 * low watermark. Only the latest values are sent, so the pending state is bounded.
 */
final class Announcer {
    private static final int ENTRIES_PER_FRAME = 64;

    private final LiveState state;

    Announcer(LiveState state) {
        this.state = state;
    }

    /**
     * Announces a stream on a link, unless it is already announced there, or was refused and the retry is not due
     * ({@link Channel#reannounceNanos}).
     */
    void announce(StreamState stream, PeerLink link) {
        Channel channel = link.channel(stream);
        boolean isRefused = channel.ignored && channel.reannounced;
        if (channel.ownAlias != 0 || (isRefused && state.nowNanos < channel.reannounceNanos())) {
            return;
        }
        channel.ignored = false;
        sendHistory(stream, link);
        link.assignOwnAlias(channel);
        channel.advertisedHave = advertisedEnd(stream);
        state.send(
                link,
                new LiveFrame.StreamAnnounced(
                        channel.ownAlias,
                        stream.id,
                        stream.low,
                        stream.last,
                        channel.advertisedHave,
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
            link.floorNews.add(channel);
            if (stream.forgetting) {
                // The root has already ordered this stream to be archived, with a Forget frame that this child missed.
                // Repeat the order, because the child could otherwise wait forever for bytes that no member has.
                forget(stream, link);
            }
        }
    }

    void announceToNeighbours(StreamState stream) {
        for (PeerLink link : state.links.values()) {
            Channel known = link.channels.get(stream.id);
            boolean announcedByPeer = known != null && known.peerAlias > 0;
            if (link == state.parent || announcedByPeer || stream.topic.isWantedThrough(link.number)) {
                announce(stream, link);
            }
        }
    }

    void sendHistory(StreamState stream, PeerLink link) {
        state.send(link, stream.history(state.elapsedNanos()));
    }

    void sendAcknowledged(StreamState stream, PeerLink link) {
        if (stream.acknowledged != null) {
            state.send(link, stream.acknowledged);
        }
    }

    /** Offers an archived stream to a neighbour, unless the stream is empty. */
    void offer(StreamState stream, PeerLink link) {
        if (stream.end > 0) {
            sendAcknowledged(stream, link);
            state.send(
                    link,
                    new RecoveryMessage.Retained(
                            stream.history(state.elapsedNanos()),
                            stream.finalPosition,
                            stream.endCause,
                            state.age(stream.firstArchivedNanos)));
        }
    }

    /** Offers the stream to the parent, and to the children that want its topic. */
    void offerToNeighbours(StreamState stream, @Nullable PeerLink except) {
        state.linksFor(state.patterns.covering(stream.id.topic()), except).forEach(link -> offer(stream, link));
    }

    private static long advertisedEnd(StreamState stream) {
        return stream.held ? stream.have : Channel.NO_LOG;
    }

    /**
     * Schedules position updates after the log has changed. The first rule that matches a neighbour applies:
     *
     * <ol>
     *   <li>If the log now ends before the end that was last sent to the neighbour, the neighbour is updated
     *       immediately.
     *   <li>If this node is sending the stream to the neighbour, the neighbour gets no update.
     *   <li>If the neighbour has all the bytes of the last position sent to it, and is not this node's upstream, the
     *       neighbour is updated immediately, because it may be waiting for more bytes.
     *   <li>Otherwise, the update waits for {@code LiveSettings.positionInterval}.
     * </ol>
     *
     * <p>Also announces the stream again to neighbours that have refused it, if that retry is due.
     */
    void changed(StreamState stream) {
        long have = advertisedEnd(stream);
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (state.nowNanos >= channel.reannounceNanos()) {
                announce(stream, channel.link);
            }
            if (channel.ownAlias == 0
                    || channel.advertisedHave == have
                    || (channel.out.open && have >= channel.advertisedHave)) {
                continue;
            }
            boolean caughtUp = channel != stream.upstream
                    && (channel.advertisedHave == Channel.NO_LOG || channel.peerHave >= channel.advertisedHave);
            if (caughtUp || have < channel.advertisedHave) {
                channel.link.urgent.add(channel);
            } else {
                channel.link.stale.add(channel);
            }
        }
    }

    /** Records that the publisher awaits the acknowledgement of offset {@code until}, and schedules {@code Awaited} frames. */
    void awaited(StreamState stream, long until) {
        if (until <= stream.awaited) {
            return;
        }
        stream.awaited = until;
        for (int i = 0; i < stream.channels.size(); i++) {
            scheduleAwaited(stream.channels.get(i));
        }
        state.touch(stream);
    }

    private static void scheduleAwaited(Channel channel) {
        StreamState stream = channel.stream;
        if (channel.ownAlias != 0 && stream.awaited > Math.max(channel.awaited, stream.rootFloor)) {
            channel.link.awaitedNews.add(channel);
        }
    }

    void forget(StreamState stream) {
        stream.forEachAnnouncedChild(child -> forget(stream, child));
    }

    /**
     * Sends {@code Forget} to a child, preceded by the pending low watermarks. The order matters: the publisher may be
     * waiting for a watermark, and the publisher's node ignores watermarks once it has archived the stream.
     */
    private void forget(StreamState stream, PeerLink child) {
        while (!child.floorNews.isEmpty()) {
            sendFloors(child);
        }
        sendAcknowledged(stream, child);
        state.send(child, new LiveFrame.Forget(stream.id, stream.endCause));
    }

    void floorChanged(StreamState stream) {
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (channel.isAnnouncedToChild()) {
                channel.link.floorNews.add(channel);
            }
        }
    }

    /** Schedules all low watermarks to be sent again, because they carry the {@link RootTerm}, which has changed. */
    void allFloorsChanged() {
        state.streams.values().forEach(this::floorChanged);
    }

    /** Sends the pending updates that are due. */
    void flush() {
        for (PeerLink link : state.links.values()) {
            boolean intervalPassed = state.nowNanos >= link.positionsDueNanos;
            if (intervalPassed && !link.stale.isEmpty()) {
                link.urgent.addAll(link.stale);
                link.stale.clear();
                link.positionsDueNanos =
                        state.nowNanos + state.settings.positionInterval().toNanos();
            }
            sendAwaited(link);
            while (!link.urgent.isEmpty()) {
                sendPositions(link);
            }
            while (!link.floorNews.isEmpty()) {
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
            if (!link.stale.isEmpty()) {
                next = Math.min(next, link.positionsDueNanos);
            }
        }
        return next;
    }

    private void sendAwaited(PeerLink link) {
        for (Channel channel : link.awaitedNews) {
            if (channel.ownAlias != 0) {
                channel.awaited = channel.stream.awaited;
                state.send(link, new LiveFrame.Awaited(channel.ownAlias, channel.awaited));
            }
        }
        link.awaitedNews.clear();
    }

    private void sendPositions(PeerLink link) {
        List<HeldRange> held = new ArrayList<>();
        Iterator<Channel> due = link.urgent.iterator();
        while (due.hasNext() && held.size() < ENTRIES_PER_FRAME) {
            Channel channel = due.next();
            due.remove();
            link.stale.remove(channel);
            if (channel.ownAlias != 0) {
                channel.advertisedHave = advertisedEnd(channel.stream);
                held.add(new HeldRange(channel.ownAlias, channel.stream.low, channel.advertisedHave));
            }
        }
        if (!held.isEmpty()) {
            state.send(link, new LiveFrame.Positions(held));
        }
    }

    private void sendFloors(PeerLink link) {
        if (state.term == null) {
            link.floorNews.clear();
            return;
        }
        List<Floor> floors = new ArrayList<>();
        Iterator<Channel> news = link.floorNews.iterator();
        while (news.hasNext() && floors.size() < ENTRIES_PER_FRAME) {
            Channel channel = news.next();
            news.remove();
            if (channel.ownAlias != 0) {
                StreamState stream = channel.stream;
                floors.add(new Floor(channel.ownAlias, stream.rootFloor, stream.frozen, stream.members));
            }
        }
        if (!floors.isEmpty()) {
            state.send(link, new LiveFrame.Floors(state.term, floors));
        }
    }
}
