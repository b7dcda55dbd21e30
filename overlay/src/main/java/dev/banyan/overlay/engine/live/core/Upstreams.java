package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/** Selects each stream's upstream, the neighbour from which this node receives it. Initially, this is the first one to offer data. */
record Upstreams(LiveState state, Retention retention, Subscribers subscribers) {
    /** Keeps, replaces or drops the stream's upstream. */
    void reconsider(StreamState stream) {
        if (stream.local) {
            return;
        }
        updateUpstream(stream);
        resolveGrantAhead(stream);
    }

    private void updateUpstream(StreamState stream) {
        if (stream.isComplete()) {
            dropUpstream(stream);
            return;
        }
        Channel current = stream.upstream;
        if (current != null && canBeUpstream(current) && !isIdle(current) && current.peerLogStart <= stream.logEnd) {
            return;
        }
        Channel best = bestCandidate(stream);
        if (best == null) {
            if (current != null && !canBeUpstream(current)) {
                dropUpstream(stream);
            }
            grantAhead(stream);
        } else if (current == null || !canBeUpstream(current)) {
            setUpstream(best);
        } else if (best != current && best.peerLogEnd > stream.logEnd && isIdle(current)) {
            setUpstream(best);
        } else if (current.peerLogStart > stream.logEnd) {
            setUpstream(best);
        }
    }

    /**
     * Repeats the grant if a position update shows that the upstream has more data than this node. A neighbour sends no
     * position updates while it is sending data, so the update suggests that the upstream has rejected the last grant.
     * That happens if the grant starts at bytes that the upstream has already sent and released. Those bytes have
     * arrived here by now, so a new grant starts after them and can succeed.
     */
    void positionReceived(Channel channel) {
        StreamState stream = channel.stream;
        if (!stream.archived
                && channel == stream.upstream
                && channel.peerLogEnd > stream.logEnd
                && channel.peerLogStart <= stream.logEnd) {
            retention.grant(channel);
        }
    }

    /** Discards a log with forged messages. The stream is then received again, preferably from another neighbour. */
    void rewind(StreamState stream) {
        // If several subscriptions report the same forgery, the log is already empty after the first report.
        if (stream.local || !stream.hasLog || stream.appending || stream.firstBoundary.offset() >= stream.logEnd) {
            return;
        }
        stream.rewound = true;
        if (stream.upstream != null) {
            stream.upstream.forgeryCount++;
        }
        restartLogAt(stream, stream.firstBoundary.offset(), stream.firstBoundary);
        retention.rewindSubscribers(stream);
        dropUpstream(stream);
        state.touch(stream);
    }

    /**
     * Returns when the idle upstream may be replaced by a neighbour with more data; {@link Long#MAX_VALUE} if there is
     * no such neighbour, no upstream, or the upstream still has more data than this node.
     */
    long nextWakeNanos(StreamState stream) {
        Channel current = stream.upstream;
        if (current == null || current.peerLogEnd > stream.logEnd) {
            return Long.MAX_VALUE;
        }
        for (Channel other : stream.channels) {
            if (other != current && other.peerLogEnd > stream.logEnd && canBeUpstream(other)) {
                return current.upstreamActiveNanos + LiveSettings.UPSTREAM_IDLE.toNanos();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Whether the upstream has no more data than this node, and has delivered nothing yet or nothing recently. */
    private boolean isIdle(Channel upstream) {
        if (upstream.peerLogEnd > upstream.stream.logEnd) {
            return false;
        }
        return !upstream.deliveredAsUpstream
                || state.nowNanos - upstream.upstreamActiveNanos >= LiveSettings.UPSTREAM_IDLE.toNanos();
    }

    private boolean canBeUpstream(Channel channel) {
        StreamState stream = channel.stream;
        return channel.peerAlias > 0
                && channel.peerLogEnd != Channel.NO_LOG
                && !channel.link.suspected
                && (!stream.hasLog || Math.max(channel.peerLogEnd, channel.peerLogStart) >= stream.logEnd)
                && stream.topic.isWantedBesides(channel.link.number);
    }

    /**
     * Returns the best candidate for the upstream, or null if no neighbour qualifies. The criteria are, in order:
     *
     * <ol>
     *   <li>The neighbour has the lowest {@link #distrust}.
     *   <li>It has more data than this node, preferably including the next byte that this node needs.
     *   <li>Its log ends at the highest offset.
     *   <li>It is a parent rather than a child.
     *   <li>Its channel is older.
     * </ol>
     */
    private @Nullable Channel bestCandidate(StreamState stream) {
        Channel best = null;
        for (Channel channel : stream.channels) {
            if (canBeUpstream(channel) && (best == null || isBetter(channel, best))) {
                best = channel;
            }
        }
        return best;
    }

    private boolean isBetter(Channel one, Channel other) {
        if (distrust(one) != distrust(other)) {
            return distrust(one) < distrust(other);
        }
        if (dataRank(one) != dataRank(other)) {
            return dataRank(one) > dataRank(other);
        }
        if (one.peerLogEnd != other.peerLogEnd) {
            return one.peerLogEnd > other.peerLogEnd;
        }
        return !one.link.isChild() && other.link.isChild();
    }

    /**
     * Returns how much a neighbour is distrusted after forged bytes were found in the stream; lower is better. A child
     * whose subtree does not contain the publisher is distrusted most, because it has either forged the bytes or
     * received them from this node. For any other neighbour, the result is the number of times that forged bytes were
     * found while it was the upstream. Once the stream has ended, the result is 0 for all neighbours.
     */
    private static int distrust(Channel channel) {
        if (!channel.stream.rewound || channel.stream.isEnded()) {
            return 0;
        }
        return channel.link.isChild() && !channel.publisherBelow ? Integer.MAX_VALUE : channel.forgeryCount;
    }

    /** Returns 2 if the neighbour has the next needed byte, 1 if it has only later bytes, and otherwise 0. */
    private static int dataRank(Channel channel) {
        StreamState stream = channel.stream;
        if (stream.hasLog && channel.peerLogEnd <= stream.logEnd) {
            return 0;
        }
        return !stream.hasLog || channel.peerLogStart <= stream.logEnd ? 2 : 1;
    }

    private void setUpstream(Channel next) {
        StreamState stream = next.stream;
        Channel before = stream.upstream;
        if (!stream.hasLog) {
            createLog(stream, next);
        } else if (next.peerLogStart > stream.logEnd) {
            // Skipping to the boundary would advertise an end that the publisher may not have reached yet.
            restartLogAt(stream, next.peerLogStart, next.peerFirstBoundary);
        }
        stream.upstream = next;
        next.deliveredAsUpstream = false;
        next.upstreamActiveNanos = state.nowNanos;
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

    private void createLog(StreamState stream, Channel first) {
        stream.recordKnownMessage(stream.lastBoundary);
        // Include the rest of a partly released message: a member behind this one may have received its start.
        stream.restartLog(first.peerLogStart, first.peerFirstBoundary);
        // Credit that was granted before the log was restarted no longer applies.
        stream.creditEnd = stream.logEnd;
        state.memory.logOpened();
        state.memory.recomputeUsage(stream);
        state.emit(new LiveEffect.RestartLog(stream.id, stream.logStart, stream.firstBoundary));
        subscribers.streamBegan(stream);
    }

    private void restartLogAt(StreamState stream, long offset, StreamPosition first) {
        GapReason reason = stream.demotedByNeighbour ? GapReason.SLOW : GapReason.RELEASED;
        stream.restartLog(offset, first);
        state.memory.recomputeUsage(stream);
        state.emit(new LiveEffect.RestartLog(stream.id, offset, first));
        retention.handleOverrunReaders(stream, reason);
    }

    /** Grants a new parent credit for a stream that has no upstream, without waiting for the parent's announcement. */
    private void grantAhead(StreamState stream) {
        PeerLink parent = state.parent;
        if (parent == null
                || parent.suspected
                || stream.upstream != null
                || stream.grantAheadChannel != null
                || !stream.hasLog) {
            return;
        }
        Channel channel = parent.channels.get(stream.id);
        if (channel != null
                && channel.ownAlias > 0
                && channel.peerAlias == 0
                && !channel.refusedByPeer
                && !channel.grantedAhead
                && stream.topic.isWantedBesides(parent.number)) {
            channel.grantedAhead = true;
            stream.grantAheadChannel = channel;
            retention.grantAhead(channel);
        }
    }

    /**
     * Revokes the credit from {@link #grantAhead} once the parent has announced the stream, unless the parent is now the
     * upstream.
     */
    private void resolveGrantAhead(StreamState stream) {
        Channel ahead = stream.grantAheadChannel;
        if (ahead == null || ahead.peerAlias == 0) {
            return;
        }
        stream.grantAheadChannel = null;
        if (ahead != stream.upstream) {
            revoke(ahead);
            releaseUnusedMemory(stream);
            state.touch(stream);
        }
    }

    /** Cancels the credit from {@link #grantAhead}, because the parent refused the stream or its link has closed. */
    void cancelGrantAhead(Channel channel) {
        StreamState stream = channel.stream;
        if (stream.grantAheadChannel == channel) {
            stream.grantAheadChannel = null;
            releaseUnusedMemory(stream);
        }
    }

    private void releaseUnusedMemory(StreamState stream) {
        if (stream.upstream == null) {
            state.memory.releaseReservation(stream);
        }
    }

    private void dropUpstream(StreamState stream) {
        Channel before = stream.upstream;
        stream.upstream = null;
        state.memory.releaseReservation(stream);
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
