package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Demotes the slow readers of a stalled stream. A reader is slow if it has unread bytes, and reads fewer than
 * {@code banyan.live.slow-progress} bytes within the timeout {@code banyan.live.slow-grace}.
 *
 * <p>The timeout for a child grows with the height of its subtree, so the slow member's parent acts before any higher
 * ancestor does. A subscription with the policy {@link SlowPolicy#BLOCK} is never demoted, nor is a child whose subtree
 * contains such a subscription. Instead, each ancestor reports to the operator which child it is waiting for.
 */
record SlowReaderDetector(LiveState state, LiveReports reports) {
    /** Starts or restarts a stalled stream's timeout, and records the offsets from which progress is measured. */
    void begin(StreamState stream) {
        stream.stalledSinceNanos = state.nowNanos;
        stream.slowCheckNanos = state.nowNanos + graceNanos(0);
        for (Channel channel : stream.channels) {
            channel.sendCursor.watchedOffset = channel.sendCursor.offset;
            channel.watchedLowestOffset = channel.hasExtent ? channel.lowestOffset : 0;
        }
        for (Cursor subscriber : stream.localCursors) {
            subscriber.watchedOffset = subscriber.offset;
        }
    }

    void tick(StreamState stream) {
        if (state.nowNanos >= nextWakeNanos(stream)) {
            stream.slowCheckNanos += graceNanos(0);
            checkReaders(stream);
        }
    }

    long nextWakeNanos(StreamState stream) {
        return stream.isStalled() ? stream.slowCheckNanos : Long.MAX_VALUE;
    }

    private long graceNanos(int height) {
        return state.settings.slowGrace().toNanos() * (1 + height);
    }

    private void checkReaders(StreamState stream) {
        long stalledNanos = state.nowNanos - stream.stalledSinceNanos;
        boolean hasDemoted = false;
        boolean isChildInGrace = false;
        for (Cursor subscriber : List.copyOf(stream.localCursors)) {
            if (subscriber.isWaitedFor() && isSlow(subscriber.offset, subscriber.watchedOffset, stream)) {
                hasDemoted |= handleSlowSubscriber(subscriber, stalledNanos);
            }
        }
        for (Channel channel : new ArrayList<>(stream.channels)) {
            if (channel == stream.upstream || !isSlowNeighbour(channel)) {
                continue;
            }
            if (stalledNanos < graceNanos(channel.link.height)) {
                isChildInGrace = true;
            } else if (stream.topic.hasBlockingSubscriberBelow(channel.link.number)) {
                reportBlocking(channel.link.peer, channel.sendCursor, stalledNanos);
            } else {
                demote(channel, stalledNanos);
                hasDemoted = true;
            }
        }
        if (hasDemoted) {
            stream.resetStallTimer();
            state.touch(stream);
        } else if (!isChildInGrace) {
            begin(stream);
        }
    }

    private boolean isSlow(long offset, long startOffset, StreamState stream) {
        return offset < stream.logEnd && offset - startOffset < state.settings.slowProgressBytes();
    }

    private boolean isSlowNeighbour(Channel channel) {
        boolean cursorIsSlow = channel.sendCursor.isWaitedFor()
                && isSlow(channel.sendCursor.offset, channel.sendCursor.watchedOffset, channel.stream);
        boolean wanted = channel.link.isChild() && channel.stream.topic.isWantedThrough(channel.link.number);
        long lowestOffset = channel.hasExtent ? channel.lowestOffset : 0;
        boolean subtreeIsSlow = wanted
                && !channel.excluded
                && lowestOffset != Extent.NOBODY
                && isSlow(lowestOffset, channel.watchedLowestOffset, channel.stream);
        return cursorIsSlow || subtreeIsSlow;
    }

    private void demote(Channel channel, long stalledNanos) {
        channel.sendCursor.demoted = channel.sendCursor.open;
        if (channel.ownAlias != 0) {
            state.send(channel.link, new LiveFrame.Demoted(channel.ownAlias, true));
        }
        if (channel.excluded) {
            // The child is already excluded, so do not count or report the demotion again.
            return;
        }
        state.counters.demotions++;
        state.emit(new LiveEffect.NeighbourDemoted(channel.link.peer, channel.stream.id, stalledNanos));
        if (channel.link.isChild()) {
            channel.excluded = true;
            reports.reportSubtreeDemoted(channel);
        }
    }

    /** Reports, once per stall, a slow reader that cannot be demoted because of {@link SlowPolicy#BLOCK}. */
    private void reportBlocking(NodeId receiver, Cursor reader, long stalledNanos) {
        if (reader.reportedStallNumber != reader.stream.stallNumber) {
            reader.reportedStallNumber = reader.stream.stallNumber;
            state.emit(new LiveEffect.BlockedByReceiver(receiver, reader.stream.id, stalledNanos));
        }
    }

    /**
     * Demotes or disconnects the subscriber, according to its policy, and returns true. Returns false if {@link
     * SubscriptionState#excuseWaitForTurn} excuses it or its policy is {@code BLOCK}.
     */
    private boolean handleSlowSubscriber(Cursor cursor, long stalledNanos) {
        SubscriptionState subscription = (SubscriptionState) cursor.outlet;
        if (subscription.excuseWaitForTurn(state, cursor)) {
            return false;
        }
        if (subscription.policy == SlowPolicy.BLOCK) {
            if (cursor.stream.localCursors.stream()
                    .noneMatch(o -> o.reportedStallNumber == cursor.stream.stallNumber)) {
                reportBlocking(state.self, cursor, stalledNanos);
            }
            return false;
        }
        subscription.reportTooSlow(state, cursor.stream, stalledNanos);
        cursor.demoted = true;
        reports.recordDemotion(state.self, cursor.stream);
        return true;
    }
}
