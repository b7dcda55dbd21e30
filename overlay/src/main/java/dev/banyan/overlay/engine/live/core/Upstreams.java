package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/** Selects each stream's upstream, the neighbour from which this node receives it. Initially, this is the first one to offer data. */
final class Upstreams {
    private final LiveState state;
    private final Retention retention;
    private final Subscribers subscribers;

    Upstreams(LiveState state, Retention retention, Subscribers subscribers) {
        this.state = state;
        this.retention = retention;
        this.subscribers = subscribers;
    }

    /** Keeps, replaces or drops the stream's upstream. */
    void reconsider(StreamState stream) {
        if (stream.local) {
            return;
        }
        choose(stream);
        resolveGrantAhead(stream);
    }

    private void choose(StreamState stream) {
        if (stream.isComplete()) {
            dropUpstream(stream);
            return;
        }
        Channel current = stream.upstream;
        if (current != null && qualifies(current) && !isIdle(current) && current.peerLow.offset() <= stream.have) {
            return;
        }
        Channel best = best(stream);
        if (best == null) {
            if (current != null && !qualifies(current)) {
                dropUpstream(stream);
            }
            grantAhead(stream);
        } else if (current == null || !qualifies(current)) {
            follow(best);
        } else if (best != current && best.peerHave > stream.have && isIdle(current)) {
            follow(best);
        } else if (current.peerLow.offset() > stream.have) {
            follow(best);
        }
    }

    /**
     * Repeats the grant if a position update shows that the upstream has more data than this node. A neighbour sends no
     * position updates while it is sending data, so the update suggests that the upstream has rejected the last grant.
     * The upstream rejects a grant that starts at bytes that the upstream has already sent and released. Those bytes have arrived
     * here by now, so a new grant starts after them and can succeed.
     */
    void positionReceived(Channel channel) {
        StreamState stream = channel.stream;
        if (!stream.archived
                && channel == stream.upstream
                && channel.peerHave > stream.have
                && channel.peerLow.offset() <= stream.have) {
            retention.grant(channel);
        }
    }

    /** Discards a log with forged messages. The stream is then received again, preferably from another neighbour. */
    void rewind(StreamState stream) {
        // If several subscriptions report the same forgery, the log is already empty after the first report.
        if (stream.local || !stream.held || stream.appending || stream.low.offset() >= stream.have) {
            return;
        }
        stream.rewound = true;
        if (stream.upstream != null) {
            stream.upstream.forgeries++;
        }
        jump(stream, stream.low);
        retention.rewindSubscribers(stream);
        dropUpstream(stream);
        state.touch(stream);
    }

    /**
     * Returns when the idle upstream may be replaced by a neighbour with more data; {@link Long#MAX_VALUE} if there is no
     * such neighbour.
     */
    long nextWakeNanos(StreamState stream) {
        Channel current = stream.upstream;
        if (current == null || current.peerHave > stream.have) {
            return Long.MAX_VALUE;
        }
        for (Channel other : stream.channels) {
            if (other != current && other.peerHave > stream.have && qualifies(other)) {
                return current.activeNanos + state.settings.upstreamIdle().toNanos();
            }
        }
        return Long.MAX_VALUE;
    }

    private boolean isIdle(Channel upstream) {
        if (upstream.peerHave > upstream.stream.have) {
            return false;
        }
        return !upstream.proven
                || state.nowNanos - upstream.activeNanos
                        >= state.settings.upstreamIdle().toNanos();
    }

    private boolean qualifies(Channel channel) {
        StreamState stream = channel.stream;
        return channel.peerAlias > 0
                && channel.peerHave != Channel.NO_LOG
                && !channel.link.suspected
                && (!stream.held || Math.max(channel.peerHave, channel.peerLow.offset()) >= stream.have)
                && stream.topic.isWantedBesides(channel.link.number);
    }

    /**
     * Returns the best candidate for the upstream, or null if no neighbour qualifies. The criteria are, in order:
     *
     * <ol>
     *   <li>The neighbour has the lowest {@link #suspicion}.
     *   <li>It has more data than this node, preferably including the next byte that this node needs.
     *   <li>Its log ends at the highest offset.
     *   <li>It is a parent rather than a child.
     *   <li>Its channel is older.
     * </ol>
     */
    private @Nullable Channel best(StreamState stream) {
        Channel best = null;
        for (Channel channel : stream.channels) {
            if (qualifies(channel) && (best == null || isBetter(channel, best))) {
                best = channel;
            }
        }
        return best;
    }

    private boolean isBetter(Channel one, Channel other) {
        if (suspicion(one) != suspicion(other)) {
            return suspicion(one) < suspicion(other);
        }
        if (rank(one) != rank(other)) {
            return rank(one) > rank(other);
        }
        if (one.peerHave != other.peerHave) {
            return one.peerHave > other.peerHave;
        }
        return !one.link.isChild() && other.link.isChild();
    }

    /**
     * Returns how much a neighbour is distrusted after forged bytes were found in the stream; lower is better. A child
     * whose subtree does not contain the publisher is distrusted most, because it has either forged the bytes or
     * received them from this node. For any other neighbour, the result is the number of times that forged bytes were
     * found while it was the upstream. Once the stream has ended, the result is 0 for all neighbours.
     */
    private static int suspicion(Channel channel) {
        if (!channel.stream.rewound || channel.stream.isEnded()) {
            return 0;
        }
        return channel.link.isChild() && !channel.publisherBelow ? Integer.MAX_VALUE : channel.forgeries;
    }

    private static int rank(Channel channel) {
        StreamState stream = channel.stream;
        if (stream.held && channel.peerHave <= stream.have) {
            return 0;
        }
        return !stream.held || channel.peerLow.offset() <= stream.have ? 2 : 1;
    }

    private void follow(Channel next) {
        StreamState stream = next.stream;
        Channel before = stream.upstream;
        if (!stream.held) {
            begin(stream, next);
        } else if (next.peerLow.offset() > stream.have) {
            jump(stream, next.peerLow);
        }
        stream.upstream = next;
        next.proven = false;
        next.activeNanos = state.nowNanos;
        if (before == next) {
            revoke(before);
        } else {
            state.counters.upstreamChanges++;
        }
        retention.grant(next);
        if (before != null && before != next) {
            revoke(before);
        }
    }

    private void begin(StreamState stream, Channel first) {
        stream.heardOf(stream.last);
        StreamPosition at = first.peerLow;
        stream.restart(at);
        // Credit that was granted before the log was restarted no longer applies.
        stream.limit = stream.have;
        state.memory.began();
        state.memory.update(stream);
        state.emit(new LiveEffect.Restart(stream.id, at));
        subscribers.streamBegan(stream);
    }

    private void jump(StreamState stream, StreamPosition to) {
        GapReason reason = stream.demotedHere ? GapReason.SLOW : GapReason.RELEASED;
        stream.restart(to);
        state.memory.update(stream);
        state.emit(new LiveEffect.Restart(stream.id, to));
        retention.leaveBehind(stream, reason);
    }

    /** Grants a new parent credit for a stream that has no upstream, without waiting for the parent's announcement. */
    private void grantAhead(StreamState stream) {
        PeerLink parent = state.parent;
        if (parent == null || parent.suspected || stream.upstream != null || stream.ahead != null || !stream.held) {
            return;
        }
        Channel channel = parent.channels.get(stream.id);
        if (channel != null
                && channel.ownAlias > 0
                && channel.peerAlias == 0
                && !channel.ignored
                && !channel.grantedAhead
                && stream.topic.isWantedBesides(parent.number)) {
            channel.grantedAhead = true;
            stream.ahead = channel;
            retention.grantAhead(channel);
        }
    }

    /**
     * Revokes the credit from {@link #grantAhead} once the parent has announced the stream, unless the parent is now the
     * upstream.
     */
    private void resolveGrantAhead(StreamState stream) {
        Channel ahead = stream.ahead;
        if (ahead == null || ahead.peerAlias == 0) {
            return;
        }
        stream.ahead = null;
        if (ahead != stream.upstream) {
            revoke(ahead);
            giveBackUnused(stream);
            state.touch(stream);
        }
    }

    /** Cancels the credit from {@link #grantAhead}, because the parent refused the stream or its link has closed. */
    void cancelGrantAhead(Channel channel) {
        StreamState stream = channel.stream;
        if (stream.ahead == channel) {
            stream.ahead = null;
            giveBackUnused(stream);
        }
    }

    private void giveBackUnused(StreamState stream) {
        if (stream.upstream == null) {
            state.memory.giveBack(stream);
        }
    }

    private void dropUpstream(StreamState stream) {
        Channel before = stream.upstream;
        stream.upstream = null;
        state.memory.giveBack(stream);
        if (before != null && state.links.containsKey(before.link.number)) {
            revoke(before);
        }
    }

    private void revoke(Channel channel) {
        if (channel.peerAlias > 0) {
            state.send(channel.link, new LiveFrame.Revoke(channel.peerAlias));
        }
    }
}
