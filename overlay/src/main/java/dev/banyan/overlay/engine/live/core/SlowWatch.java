package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the slow readers (neighbours and local subscriptions) of a stalled stream, and <em>demotes</em> them: the
 * stream no longer waits for them. A stream is <em>stalled</em> while its flow-control window is full, so that this
 * node can accept no more of its bytes. A reader is <em>slow</em> if it has unread bytes, and reads fewer than {@code
 * banyan.live.slow-progress} bytes within the timeout {@code banyan.live.slow-grace}.
 *
 * <p>The timeout for a child grows with the height of its subtree, so the slow member's parent acts before any higher
 * ancestor does. A subscription with the policy {@link SlowPolicy#BLOCK} is never demoted, nor is a child whose subtree
 * contains such a subscription. Instead, each ancestor reports to the operator which child it is waiting for.
 */
final class SlowWatch {
    private final LiveState state;
    private final LiveReports reports;

    SlowWatch(LiveState state, LiveReports reports) {
        this.state = state;
        this.reports = reports;
    }

    /** Starts observing a stalled stream, by recording the offsets against which each reader's progress is measured. */
    void begin(StreamState stream) {
        stream.stillSinceNanos = state.nowNanos;
        stream.judgeNanos = state.nowNanos + graceNanos(0);
        for (Channel channel : stream.channels) {
            channel.out.watchedOffset = channel.out.offset;
            channel.watchedLeast = channel.reported ? channel.least : 0;
        }
        for (Cursor subscriber : stream.subscribers) {
            subscriber.watchedOffset = subscriber.offset;
        }
    }

    void tick(StreamState stream) {
        if (state.nowNanos >= nextWakeNanos(stream)) {
            stream.judgeNanos += graceNanos(0);
            judge(stream);
        }
    }

    long nextWakeNanos(StreamState stream) {
        return stream.isStill() ? stream.judgeNanos : Long.MAX_VALUE;
    }

    private long graceNanos(int height) {
        return state.settings.slowGrace().toNanos() * (1 + height);
    }

    private void judge(StreamState stream) {
        long still = state.nowNanos - stream.stillSinceNanos;
        boolean acted = false;
        boolean waiting = false;
        for (Cursor subscriber : List.copyOf(stream.subscribers)) {
            if (subscriber.gates() && stands(subscriber.offset, subscriber.watchedOffset, stream)) {
                acted |= slowSubscriber(subscriber, still);
            }
        }
        for (Channel channel : new ArrayList<>(stream.channels)) {
            if (channel == stream.upstream || !holdsUp(channel)) {
                continue;
            }
            if (still < graceNanos(channel.link.height)) {
                waiting = true;
            } else if (stream.topic.isBlockedThrough(channel.link.number)) {
                allWaitFor(channel.link.peer, channel.out, still);
            } else {
                demote(channel, still);
                acted = true;
            }
        }
        if (acted) {
            stream.moves();
            state.touch(stream);
        } else if (!waiting) {
            begin(stream);
        }
    }

    private boolean stands(long now, long watched, StreamState stream) {
        return now < stream.have && now - watched < state.settings.slowProgressBytes();
    }

    private boolean holdsUp(Channel channel) {
        boolean cursorStands =
                channel.out.gates() && stands(channel.out.offset, channel.out.watchedOffset, channel.stream);
        boolean wanted = channel.link.isChild() && channel.stream.topic.isWantedThrough(channel.link.number);
        long least = channel.reported ? channel.least : 0;
        boolean extentStands = wanted
                && !channel.excluded
                && least != Extent.NOBODY
                && stands(least, channel.watchedLeast, channel.stream);
        return cursorStands || extentStands;
    }

    private void demote(Channel channel, long stillNanos) {
        channel.out.demoted = channel.out.open;
        if (channel.ownAlias != 0) {
            state.send(channel.link, new LiveFrame.Demoted(channel.ownAlias, true));
        }
        if (channel.excluded) {
            // This child was already demoted, has restarted reading, and is still too slow. Do not count or report the
            // demotion again.
            return;
        }
        state.counters.demotions++;
        state.emit(new LiveEffect.NeighbourDemoted(channel.link.peer, channel.stream.id, stillNanos));
        if (channel.link.isChild()) {
            channel.excluded = true;
            reports.excluded(channel);
        }
    }

    /**
     * Reports a slow reader that {@link SlowPolicy#BLOCK} protects from demotion, so that operators can find out why
     * the stream does not advance. Each child is reported once per stall. Of the local subscriptions, only the first
     * slow one is reported.
     */
    private void allWaitFor(NodeId receiver, Cursor reader, long stillNanos) {
        if (reader.blockTold != reader.stream.standstill) {
            reader.blockTold = reader.stream.standstill;
            state.emit(new LiveEffect.ReceiverBlocks(receiver, reader.stream.id, stillNanos));
        }
    }

    private boolean slowSubscriber(Cursor cursor, long stillNanos) {
        SubscriptionState subscription = (SubscriptionState) cursor.outlet;
        if (subscription.excuse(state, cursor)) {
            return false;
        }
        if (subscription.policy == SlowPolicy.BLOCK) {
            if (cursor.stream.subscribers.stream().noneMatch(o -> o.blockTold == cursor.stream.standstill)) {
                allWaitFor(state.self, cursor, stillNanos);
            }
            return false;
        }
        subscription.tellTooSlow(state, cursor.stream, stillNanos);
        cursor.demoted = true;
        reports.demoted(state.self, cursor.stream);
        return true;
    }
}
