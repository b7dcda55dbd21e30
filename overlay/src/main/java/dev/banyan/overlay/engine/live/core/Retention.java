package dev.banyan.overlay.engine.live.core;

/**
 * Decides which bytes a stream's log (its buffer at this node) keeps, and how much flow-control credit the stream's
 * source gets. The source is the local publisher or the <em>upstream</em>, the neighbour from which the stream is
 * received. The log's <em>readers</em> are the local subscribers and the neighbours to which this node sends the
 * stream.
 *
 * <p>Bytes are <em>needed</em> until all readers and all subscribing members of the group have them. A reader or member
 * that is too slow is <em>demoted</em>, which means that the log no longer waits for it. Bytes that are not needed may
 * be <em>released</em> (freed), but up to {@code banyan.live.replay} of them are kept for late subscribers while memory
 * allows.
 *
 * <p>The <em>window</em> is the number of bytes that a log may hold beyond the lowest needed offset. The window's
 * <em>usage</em> ({@link StreamState#use}) is the number of bytes still needed or the number recently added, whichever
 * is greater. All streams of a node use one memory budget. Each stream is guaranteed a <em>minimum window</em>. Its
 * <em>memory share</em> is that minimum plus an equal part of the remaining budget.
 */
final class Retention {
    private static final int STEPS = 16;
    private static final int MARKS = 128;

    /**
     * The maximum number of releasable bytes that accumulate before they are released. Small steps are cheap, because
     * releasing bytes, unlike granting credit, sends no frame.
     */
    private static final long RELEASE_STEP_BYTES_MAX = 262_144;

    /** A stream's initial window, as a multiple of the minimum window. */
    private static final int FIRST_WINDOW = 4;
    /**
     * The window grows to this multiple of its measured usage, so that the source receives more credit before it has
     * exhausted its current credit.
     */
    private static final int WINDOW_TO_USE = 4;
    /**
     * The interval over which the recently added bytes are counted as usage. The resulting window is large enough not
     * to limit throughput if the round-trip time is at most {@link #WINDOW_TO_USE} times this interval.
     */
    private static final long MOMENT_NANOS = 100_000_000;

    private final LiveState state;
    private final SlowWatch slowWatch;

    Retention(LiveState state, SlowWatch slowWatch) {
        this.state = state;
        this.slowWatch = slowWatch;
    }

    /**
     * Returns the minimum distance, in bytes, between the message boundaries that a log remembers. This bounds their
     * number.
     */
    long markStepBytes() {
        return Math.max(1, Math.min(state.settings.windowBytes(), state.memory.shareBytes()) / MARKS);
    }

    /**
     * Releases the bytes that are no longer needed, then extends the credit. Does nothing if this node has no log of
     * the stream.
     */
    void update(StreamState stream) {
        if (!stream.held) {
            return;
        }
        forgive(stream);
        release(stream);
        extend(stream);
        watch(stream);
    }

    /** Ends the demotion of neighbours that have caught up. */
    private void forgive(StreamState stream) {
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (channel.out.demoted && channel.out.offset >= stream.have) {
                channel.out.demoted = false;
                state.send(channel.link, new LiveFrame.Demoted(channel.ownAlias, false));
            }
        }
    }

    private void release(StreamState stream) {
        long needed = stream.needed();
        long top = Math.max(stream.have, stream.limit);
        boolean tight = state.memory.reach(stream) <= top;
        // If memory is short, release all bytes that are not needed, even in the middle of a large message. The minimum
        // window is counted from the first byte in the log, so old bytes would use it up.
        long must = tight ? needed : Math.min(needed, top - state.memory.shareBytes());
        long wish = tight ? needed : Math.max(needed - state.settings.replayBytes(), must);
        if (!tight && (state.partial || state.nowNanos < state.catchUpUntilNanos)) {
            // Keep more old bytes for members that are disconnected from the root or are catching up after their
            // return. Leave a quarter of the stream's memory share free. If the share were full, memory would count as
            // short, and all old bytes would be released at once.
            wish = Math.min(wish, top - state.memory.shareBytes() * 3 / 4);
        }
        long step = tight ? 1 : Math.min(RELEASE_STEP_BYTES_MAX, stepBytes(stream));
        if (Math.max(wish, must) - stream.stored < step && needed < stream.have) {
            return;
        }
        if (stream.release(wish, must)) {
            state.memory.update(stream);
            state.emit(new LiveEffect.Release(stream.id, stream.stored));
            leaveBehind(stream, GapReason.SLOW);
        }
    }

    /**
     * Handles readers whose next byte has been released. A neighbour is sent the log's new range, so that it can
     * request the stream again from there. A local subscriber skips ahead, and is notified of the gap.
     */
    void leaveBehind(StreamState stream, GapReason reason) {
        for (Channel channel : stream.channels) {
            if (channel.out.open && channel.out.offset < stream.stored) {
                channel.out.close();
                channel.link.urgent.add(channel);
            }
        }
        for (Cursor subscriber : stream.subscribers) {
            if (subscriber.open && subscriber.offset < stream.stored) {
                skip(subscriber, stream.low, reason);
            }
        }
    }

    /**
     * Handles a log that was emptied so that the stream can be received again. Local subscribers that are beyond the
     * log's end move back to its start, and are notified of a gap.
     */
    void rewindSubscribers(StreamState stream) {
        for (Cursor subscriber : stream.subscribers) {
            if (subscriber.open && subscriber.offset > stream.have) {
                skip(subscriber, stream.low, GapReason.RELEASED);
            }
        }
    }

    private void skip(Cursor subscriber, StreamPosition to, GapReason reason) {
        subscriber.offset = to.offset();
        SubscriptionState subscription = (SubscriptionState) subscriber.outlet;
        subscription.missed(state, new LiveEffect.GapFound(subscription.number, subscriber.stream.id, to, reason));
    }

    private void extend(StreamState stream) {
        boolean moreMayCome = stream.local ? !stream.isEnded() : stream.upstream != null;
        if (moreMayCome && widen(stream)) {
            tell(stream);
        }
    }

    /**
     * Raises the offset up to which the stream's source may send ({@link StreamState#limit}), as far as the window and
     * memory allow. A small increase is postponed while the source still has credit. Returns whether the offset was
     * raised.
     */
    private boolean widen(StreamState stream) {
        long needed = stream.needed();
        stream.windowBytes = Math.max(stream.windowBytes, windowFor(stream.use(needed, state.nowNanos, MOMENT_NANOS)));
        long reach = state.memory.reach(stream);
        long wish = needed + Math.min(stream.windowBytes, mostBytes(stream));
        state.memory.isShort |= reach < wish;
        long minimum = stream.stored + state.settings.minimumWindowBytes();
        long want = Math.max(minimum, Math.min(wish, reach));
        boolean worthIt = want - stream.limit >= stepBytes(stream) || stream.limit <= stream.have;
        if (want <= stream.limit || !worthIt) {
            return false;
        }
        stream.limit = want;
        state.memory.update(stream);
        return true;
    }

    /**
     * Returns the window for a stream with the given usage. The window grows only with usage, which leaves memory for
     * other streams.
     */
    private long windowFor(long use) {
        long window = FIRST_WINDOW * state.settings.minimumWindowBytes();
        while (window < WINDOW_TO_USE * use && window < state.settings.frozenWindowBytes()) {
            window *= 2;
        }
        return window;
    }

    /**
     * Reclaims memory from a stream while memory is short. Shrinks the window to fit its recent usage, revokes the
     * upstream's excess credit, and queues the stream for an {@link #update}. Bytes in flight beyond the reduced credit
     * are dropped on arrival and sent again later.
     *
     * <p>No credit is revoked if the stream has ended, if a neighbour has demoted this node, or while the parent holds
     * credit from {@link #grantAhead}.
     */
    void share(StreamState stream) {
        stream.windowBytes = Math.min(stream.windowBytes, windowFor(stream.usedMost));
        stream.usedMost = 0;
        Channel upstream = stream.upstream;
        long enough = Math.max(stream.have, stream.needed() + Math.min(stream.windowBytes, mostBytes(stream)));
        if (upstream != null
                && stream.ahead == null
                && !stream.isEnded()
                && !stream.demotedHere
                && stream.limit - enough >= stepBytes(stream)) {
            stream.limit = enough;
            state.memory.update(stream);
            state.send(upstream.link, new LiveFrame.Revoke(upstream.peerAlias));
            grant(upstream);
        }
        state.touch(stream);
    }

    private void tell(StreamState stream) {
        if (stream.local) {
            state.emit(new LiveEffect.PublisherMay(stream.id, stream.limit));
        } else if (stream.upstream != null) {
            grant(stream.upstream);
        }
    }

    /** Grants the upstream credit up to {@link StreamState#limit}. */
    void grant(Channel upstream) {
        StreamState stream = upstream.stream;
        upstream.grantedUntil = Math.max(upstream.grantedUntil, stream.limit);
        state.send(upstream.link, new LiveFrame.Grant(upstream.peerAlias, stream.have, stream.limit));
    }

    /**
     * Grants credit to this node's parent in the tree before the parent has announced the stream to this node. The
     * credit cannot be revoked until the parent announces or refuses the stream.
     */
    void grantAhead(Channel parent) {
        StreamState stream = parent.stream;
        widen(stream);
        parent.grantedUntil = Math.max(parent.grantedUntil, stream.limit);
        state.send(parent.link, new LiveFrame.GrantAhead(parent.ownAlias, stream.have, stream.limit));
    }

    private void watch(StreamState stream) {
        boolean standing =
                stream.have >= stream.limit && (!stream.isEnded() || (stream.upstream != null && !stream.isComplete()));
        if (standing && !stream.isStill()) {
            slowWatch.begin(stream);
        } else if (!standing && stream.limit - stream.have >= stepBytes(stream)) {
            stream.getsOn();
        }
    }

    /** Returns the stream's maximum window. */
    private long mostBytes(StreamState stream) {
        long window = stream.frozen ? state.settings.frozenWindowBytes() : state.settings.windowBytes();
        return Math.min(window, state.memory.shareBytes());
    }

    private long stepBytes(StreamState stream) {
        return Math.max(1, Math.min(stream.windowBytes, mostBytes(stream)) / STEPS);
    }
}
