package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;

/**
 * Tracks this node's copy of the file, from the check for a partial copy (<em>recovery</em>) until the copy is committed or
 * abandoned, or the transfer is cancelled.
 */
final class LocalCopy {
    private static final int NO_LINK = -1;

    private final TransferState state;
    private final Intake intake;
    private final Pusher pusher;
    private final EndGame endGame;
    private final HoldBack holdBack;
    private final PureRelay relay;
    private final PageScheduler pageScheduler;
    private final ProgressNotifier notifier;
    private MemberState memberState;
    private boolean committing;

    LocalCopy(
            TransferState state,
            Intake intake,
            Pusher pusher,
            EndGame endGame,
            HoldBack holdBack,
            PureRelay relay,
            PageScheduler pageScheduler,
            ProgressNotifier notifier) {
        this.state = state;
        this.intake = intake;
        this.pusher = pusher;
        this.endGame = endGame;
        this.holdBack = holdBack;
        this.relay = relay;
        this.pageScheduler = pageScheduler;
        this.notifier = notifier;
        this.memberState = state.isSource ? new MemberState.Verified() : new MemberState.Receiving(0);
    }

    MemberState memberState() {
        return memberState instanceof MemberState.Receiving
                ? new MemberState.Receiving(state.chunks.verifiedBytes())
                : memberState;
    }

    // ---- existing data

    /** Ends recovery with the chunks and digest pages that an earlier run of the node left on disk. */
    void recovered(Bitmap storedChunks, Bitmap pages) {
        if (state.over || !state.recovering) {
            return;
        }
        resume(storedChunks, pages);
        holdBack.restartTimeout();
        state.chunks.verified().stream().forEach(index -> pusher.queueVerified(index, NO_LINK));
        endRecovery();
    }

    private void resume(Bitmap storedChunks, Bitmap pages) {
        TransferHeader header = state.header;
        if (!header.allowsBitmapSizes(storedChunks, pages)) {
            throw new IllegalArgumentException("resume of " + header.id() + " with bitmaps of the wrong size");
        }
        BitSet stored = storedChunks.toBitSet();
        if (stored.stream().anyMatch(index -> !pages.get(header.pageOf(index)))) {
            throw new IllegalArgumentException("resume of " + header.id() + " with chunks whose pages are missing");
        }
        state.chunks.addStored(stored);
        state.pages.or(pages.toBitSet());
    }

    /** Ends recovery, and sends the have-map on the links that opened during recovery. */
    private void endRecovery() {
        state.recovering = false;
        state.links.values().forEach(state::sendHaveMap);
    }

    /** Keeps peers from sending these chunks, which may already be on disk; see {@link HoldBack}. */
    void holdBackChunks(Bitmap chunks) {
        if (!state.over && !state.pureRelay) {
            holdBack.setHeldBack(chunks.toBitSet());
        }
    }

    /** Adds chunks that were found locally, verified and stored. */
    void onChunksFound(Bitmap chunks) {
        if (state.over || state.pureRelay) {
            return;
        }
        holdBack.restartTimeout();
        BitSet found = chunks.toBitSet();
        found.and(state.chunks.lacking());
        if (found.stream().anyMatch(index -> !state.pages.get(state.header.pageOf(index)))) {
            throw new IllegalStateException("chunks of " + state.header.id() + " found without their pages");
        }
        state.chunks.addStored(found);
        found.stream().forEach(index -> {
            intake.onVerified(index);
            state.chunks.cancelRequest(index);
            pusher.queueVerified(index, NO_LINK);
        });
        state.puller.recomputeWanted();
        ProgressNotifier.flushToUpstreams(state);
    }

    // ---- incoming chunks

    void onChunkVerified(int index) {
        if (!state.over) {
            intake.onVerified(index);
            int from = state.chunks.markVerified(index);
            pusher.queueVerified(index, from);
            endGame.onChunkVerified(index);
        }
    }

    void onChunkRejected(int index) {
        if (!state.over) {
            intake.onVerificationFailed(index).ifPresent(this::abandon);
        }
    }

    void onChunkStored(int index) {
        // A write that was in progress when the file was abandoned may still complete.
        if (state.over || state.pureRelay) {
            return;
        }
        if (!state.chunks.awaitsStoring(index)) {
            throw new IllegalStateException("chunk " + index + " was stored unexpectedly");
        }
        state.chunks.markStored(index);
    }

    /** Source only: records a computed digest page, and makes its chunks available to the peers. */
    void pageComputed(int page) {
        if (state.over) {
            return;
        }
        if (!pageScheduler.recordComputed(page)) {
            throw new IllegalStateException("page " + page + " of " + state.header.id() + " was not requested");
        }
        state.pages.set(page);
        int first = state.header.firstChunkOfPage(page);
        BitSet chunks = new BitSet();
        chunks.set(first, first + state.header.chunkCountOfPage(page));
        state.chunks.addStored(chunks);
        chunks.stream().forEach(index -> pusher.queueVerified(index, NO_LINK));
    }

    // ---- completion and failure

    void commitIfComplete() {
        if (!state.isSource && !committing && state.header.kind().sendsChunks() && state.isComplete()) {
            committing = true;
            state.emit(new TransferEffect.Finish());
        }
    }

    /** Records the result of the commit, unless this node's result is already final. */
    void recordResult(MemberState result) {
        if (!memberState.isFinal()) {
            setMemberState(result);
        }
    }

    private void setMemberState(MemberState next) {
        memberState = next;
        notifier.discardPendingProgress();
        state.emit(new TransferEffect.Progressed(next));
    }

    /**
     * Handles a file that cannot be read, with the same effect as {@link #abandon}: a recipient becomes a {@link
     * PureRelay}, and a source ends the transfer.
     */
    void onFileUnusable(String reason) {
        if (state.isSource) {
            failSource(reason);
        } else {
            abandon(reason);
        }
    }

    /**
     * Abandons the local copy, makes this node a pure relay, and reports a failure unless its result is already final.
     * On the source, which has nothing to relay without the file, the transfer fails instead.
     */
    void abandon(String reason) {
        if (state.isSource) {
            failSource(reason);
        }
        if (state.over || state.pureRelay) {
            return;
        }
        boolean hadFinalResult = memberState.isFinal();
        holdBack.setHeldBack(new BitSet());
        relay.begin();
        if (state.recovering) {
            endRecovery();
        }
        if (!hadFinalResult) {
            setMemberState(new MemberState.Failed(reason));
        }
    }

    void failSource(String reason) {
        if (!state.over) {
            setMemberState(new MemberState.Failed(reason));
            cancel("the source failed: " + reason);
        }
    }

    /** Closes all links and ends the transfer on this node. */
    void cancel(String reason) {
        if (state.over) {
            return;
        }
        for (BulkPeer link : state.links.values()) {
            state.closeLink(link, TransferEffect.CloseCause.TRANSFER_OVER, reason);
        }
        state.over = true;
        holdBack.setHeldBack(new BitSet());
    }
}
