package dev.banyan.overlay.engine.live.core;

/**
 * Decides which bytes a log keeps, and how much credit the stream's source (the local publisher or the upstream) gets.
 *
 * <p>A byte is needed until every reader and subscribing member has it or is demoted. Up to
 * {@code banyan.live.replay} older bytes are kept for late subscribers while memory allows. The window grows with its
 * usage ({@link StreamState#windowUsage}), up to the stream's share of the {@link MemoryBudget}.
 */
record Retention(LiveState state, SlowReaderDetector slowReaderDetector) {
    private static final int STEPS_PER_WINDOW = 16;
    private static final int BOUNDARIES_PER_WINDOW = 128;

    /**
     * The maximum number of unneeded bytes that accumulate before a release. Small steps are cheap, because a release sends
     * no frame.
     */
    private static final long RELEASE_STEP_BYTES_MAX = 262_144;

    /** A stream's initial window, as a multiple of the minimum window. */
    private static final int INITIAL_WINDOW_FACTOR = 4;
    /** The window grows to this multiple of its usage, so that the source gets more credit before it runs out. */
    private static final int WINDOW_USAGE_FACTOR = 4;
    /**
     * The interval over which the recently added bytes are counted as usage. The resulting window is large enough not
     * to limit throughput if the round-trip time is at most {@link #WINDOW_USAGE_FACTOR} times this interval.
     */
    private static final long USAGE_INTERVAL_NANOS = 100_000_000;

    /** Returns the minimum distance between the message boundaries that a log remembers, which bounds their number. */
    long boundarySpacingBytes() {
        return Math.max(
                1, Math.min(state.settings.windowBytes(), state.memory.bytesPerStreamMax()) / BOUNDARIES_PER_WINDOW);
    }

    /** Releases the bytes that are no longer needed, then extends the credit. Also updates demotions and stalls. */
    void update(StreamState stream) {
        if (!stream.hasLog) {
            return;
        }
        endDemotions(stream);
        release(stream);
        extendCredit(stream);
        beginOrEndStall(stream);
    }

    /** Ends the demotion of neighbours that have caught up. */
    private void endDemotions(StreamState stream) {
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel channel = stream.channels.get(i);
            if (channel.sendCursor.demoted && channel.sendCursor.offset >= stream.logEnd) {
                channel.sendCursor.demoted = false;
                state.send(channel.link, new LiveFrame.Demoted(channel.ownAlias, false));
            }
        }
    }

    private void release(StreamState stream) {
        long neededOffset = stream.neededOffset();
        long committedEnd = Math.max(stream.logEnd, stream.creditEnd);
        boolean memoryIsShort = state.memory.maxLogEnd(stream) <= committedEnd;
        // If memory is short, release all bytes that are not needed, even in the middle of a large message. The minimum
        // window is counted from the log's first byte, so unneeded bytes would leave less of it for new ones.
        long requiredStart =
                memoryIsShort ? neededOffset : Math.min(neededOffset, committedEnd - state.memory.bytesPerStreamMax());
        long preferredStart =
                memoryIsShort ? neededOffset : Math.max(neededOffset - state.settings.replayBytes(), requiredStart);
        if (!memoryIsShort && (state.treeIncomplete || state.nowNanos < state.catchUpUntilNanos)) {
            // Keep more old bytes for members that are disconnected from the root or are catching up after their
            // return. Leave a quarter of the stream's memory share free. If the share were full, memory would count as
            // short, and all old bytes would be released at once.
            preferredStart = Math.min(preferredStart, committedEnd - state.memory.bytesPerStreamMax() * 3 / 4);
        }
        long step = memoryIsShort ? 1 : Math.min(RELEASE_STEP_BYTES_MAX, stepBytes(stream));
        if (Math.max(preferredStart, requiredStart) - stream.logStart < step && neededOffset < stream.logEnd) {
            return;
        }
        if (stream.release(preferredStart, requiredStart)) {
            state.memory.recomputeUsage(stream);
            state.emit(new LiveEffect.Release(stream.id, stream.logStart));
            handleOverrunReaders(stream, GapReason.SLOW);
        }
    }

    /**
     * Handles readers whose next byte has been released. A neighbour is sent the log's new range, so that it can
     * request the stream again from there. A local subscriber skips ahead, and is notified of the gap.
     */
    void handleOverrunReaders(StreamState stream, GapReason reason) {
        for (Channel channel : stream.channels) {
            if (channel.sendCursor.open && channel.sendCursor.offset < stream.logStart) {
                channel.sendCursor.close();
                channel.link.urgentPositions.add(channel);
            }
        }
        for (Cursor subscriber : stream.localCursors) {
            if (subscriber.open && subscriber.offset < stream.logStart) {
                moveAndReportGap(subscriber, stream.firstBoundary, reason);
            }
        }
    }

    /** Moves local subscribers that are past the end of an emptied log back to its start, and reports a gap to each. */
    void rewindSubscribers(StreamState stream) {
        for (Cursor subscriber : stream.localCursors) {
            if (subscriber.open && subscriber.offset > stream.logEnd) {
                moveAndReportGap(subscriber, stream.firstBoundary, GapReason.RELEASED);
            }
        }
    }

    private void moveAndReportGap(Cursor subscriber, StreamPosition to, GapReason reason) {
        subscriber.offset = to.offset();
        SubscriptionState subscription = (SubscriptionState) subscriber.outlet;
        subscription.reportGap(state, new LiveEffect.GapFound(subscription.number, subscriber.stream.id, to, reason));
    }

    private void extendCredit(StreamState stream) {
        boolean moreMayCome = stream.local ? !stream.isEnded() : stream.upstream != null;
        if (moreMayCome && raiseCreditLimit(stream)) {
            sendCredit(stream);
        }
    }

    /**
     * Raises the offset up to which the stream's source may send ({@link StreamState#creditEnd}), as far as the window and
     * memory allow. A small increase is postponed while the source still has credit. Returns whether the offset was
     * raised.
     */
    private boolean raiseCreditLimit(StreamState stream) {
        long neededOffset = stream.neededOffset();
        stream.windowBytes = Math.max(
                stream.windowBytes, windowFor(stream.windowUsage(neededOffset, state.nowNanos, USAGE_INTERVAL_NANOS)));
        long maxLogEnd = state.memory.maxLogEnd(stream);
        long preferredEnd = neededOffset + Math.min(stream.windowBytes, windowBytesMax(stream));
        state.memory.isShort |= maxLogEnd < preferredEnd;
        long minimumEnd = stream.logStart + state.settings.minimumWindowBytes();
        long newCreditEnd = Math.max(minimumEnd, Math.min(preferredEnd, maxLogEnd));
        boolean isRaiseDue = newCreditEnd - stream.creditEnd >= stepBytes(stream) || stream.creditEnd <= stream.logEnd;
        if (newCreditEnd <= stream.creditEnd || !isRaiseDue) {
            return false;
        }
        stream.creditEnd = newCreditEnd;
        state.memory.recomputeUsage(stream);
        return true;
    }

    /** Returns the window for the given usage. It grows only with usage, which leaves memory for other streams. */
    private long windowFor(long usageBytes) {
        long window = INITIAL_WINDOW_FACTOR * state.settings.minimumWindowBytes();
        while (window < WINDOW_USAGE_FACTOR * usageBytes && window < state.settings.frozenWindowBytes()) {
            window *= 2;
        }
        return window;
    }

    /**
     * Reclaims memory from a stream while memory is short. Shrinks the window to fit the recent usage, revokes the
     * upstream's excess credit, and queues the stream for an {@link #update}. Bytes in flight beyond the reduced credit
     * are dropped on arrival and sent again later.
     *
     * <p>No credit is revoked if the stream has ended, if a neighbour has demoted this node, or while the parent holds
     * credit from {@link #grantAhead}.
     */
    void reclaimMemory(StreamState stream) {
        stream.windowBytes = Math.min(stream.windowBytes, windowFor(stream.peakWindowUsage));
        stream.peakWindowUsage = 0;
        Channel upstream = stream.upstream;
        long reducedCreditEnd =
                Math.max(stream.logEnd, stream.neededOffset() + Math.min(stream.windowBytes, windowBytesMax(stream)));
        if (upstream != null
                && stream.grantAheadChannel == null
                && !stream.isEnded()
                && !stream.demotedByNeighbour
                && stream.creditEnd - reducedCreditEnd >= stepBytes(stream)) {
            stream.creditEnd = reducedCreditEnd;
            state.memory.recomputeUsage(stream);
            state.send(upstream.link, new LiveFrame.Revoke(upstream.peerAlias));
            grant(upstream);
        }
        state.touch(stream);
    }

    private void sendCredit(StreamState stream) {
        if (stream.local) {
            state.emit(new LiveEffect.RaisePublishLimit(stream.id, stream.creditEnd));
        } else if (stream.upstream != null) {
            grant(stream.upstream);
        }
    }

    void grant(Channel upstream) {
        StreamState stream = upstream.stream;
        upstream.grantedUntil = Math.max(upstream.grantedUntil, stream.creditEnd);
        state.send(upstream.link, new LiveFrame.Grant(upstream.peerAlias, stream.logEnd, stream.creditEnd));
    }

    /** Grants the parent credit that cannot be revoked until the parent announces or refuses the stream. */
    void grantAhead(Channel parent) {
        StreamState stream = parent.stream;
        raiseCreditLimit(stream);
        parent.grantedUntil = Math.max(parent.grantedUntil, stream.creditEnd);
        state.send(parent.link, new LiveFrame.GrantAhead(parent.ownAlias, stream.logEnd, stream.creditEnd));
    }

    private void beginOrEndStall(StreamState stream) {
        boolean stalled = stream.logEnd >= stream.creditEnd
                && (!stream.isEnded() || (stream.upstream != null && !stream.isComplete()));
        if (stalled && !stream.isStalled()) {
            slowReaderDetector.begin(stream);
        } else if (!stalled && stream.creditEnd - stream.logEnd >= stepBytes(stream)) {
            stream.endStall();
        }
    }

    private long windowBytesMax(StreamState stream) {
        long window = stream.frozen ? state.settings.frozenWindowBytes() : state.settings.windowBytes();
        return Math.min(window, state.memory.bytesPerStreamMax());
    }

    private long stepBytes(StreamState stream) {
        return Math.max(1, Math.min(stream.windowBytes, windowBytesMax(stream)) / STEPS_PER_WINDOW);
    }
}
