package dev.banyan.overlay.bulk.transfer;

import java.util.BitSet;

/** The state of this node's copy, from recovery through storing chunks until it is committed, lost or cancelled. */
final class LocalCopy {
    private static final int NO_LINK = -1;

    private final TransferState state;
    private final Intake intake;
    private final Pusher pusher;
    private final EndGame endGame;
    private final HoldBack holdBack;
    private final PureRelay relay;
    private final PageMaker pageMaker;
    private final ProgressNotifier news;
    private MemberState memberState;
    private boolean finishing;

    LocalCopy(
            TransferState state,
            Intake intake,
            Pusher pusher,
            EndGame endGame,
            HoldBack holdBack,
            PureRelay relay,
            PageMaker pageMaker,
            ProgressNotifier news) {
        this.state = state;
        this.intake = intake;
        this.pusher = pusher;
        this.endGame = endGame;
        this.holdBack = holdBack;
        this.relay = relay;
        this.pageMaker = pageMaker;
        this.news = news;
        this.memberState = state.isSource ? new MemberState.Verified() : new MemberState.Receiving(0);
    }

    /** How far this node is. */
    MemberState memberState() {
        return memberState instanceof MemberState.Receiving
                ? new MemberState.Receiving(state.chunks.verifiedBytes())
                : memberState;
    }

    // ---- what was there before

    /** It is known what an earlier life of the node left. */
    void recovered(Bitmap storedChunks, Bitmap pages) {
        if (state.over || !state.recovering) {
            return;
        }
        resume(storedChunks, pages);
        holdBack.progressed();
        state.chunks.verified().stream().forEach(index -> pusher.verified(index, NO_LINK));
        endRecovery();
    }

    private void resume(Bitmap storedChunks, Bitmap pages) {
        TransferHeader header = state.header;
        if (!header.allowsBitmaps(storedChunks, pages)) {
            throw new IllegalArgumentException("resume of " + header.id() + " with bitmaps of the wrong size");
        }
        BitSet stored = storedChunks.toBitSet();
        if (stored.stream().anyMatch(index -> !pages.get(header.pageOf(index)))) {
            throw new IllegalArgumentException("resume of " + header.id() + " with chunks whose pages are missing");
        }
        state.chunks.addStored(stored);
        state.pages.or(pages.toBitSet());
    }

    /** Links that opened meanwhile get the have-map they wait for. */
    private void endRecovery() {
        state.recovering = false;
        state.links.values().forEach(state::sendMap);
    }

    /** Chunks may be there; nobody sends them before that is known. */
    void mayHave(Bitmap chunks) {
        if (!state.over && !state.pureRelay) {
            holdBack.set(chunks.toBitSet());
        }
    }

    /** Chunks are there. */
    void found(Bitmap chunks) {
        if (state.over || state.pureRelay) {
            return;
        }
        holdBack.progressed();
        BitSet found = chunks.toBitSet();
        found.and(state.chunks.lacking());
        if (found.stream().anyMatch(index -> !state.pages.get(state.header.pageOf(index)))) {
            throw new IllegalStateException("chunks of " + state.header.id() + " found without their pages");
        }
        state.chunks.addStored(found);
        found.stream().forEach(index -> {
            intake.verified(index);
            state.chunks.unask(index);
            pusher.verified(index, NO_LINK);
        });
        state.puller.reconsider();
        ProgressNotifier.flushToUpstreams(state);
    }

    // ---- what comes

    void verified(int index) {
        if (!state.over) {
            intake.verified(index);
            int from = state.chunks.verified(index);
            pusher.verified(index, from);
            endGame.verified(index);
        }
    }

    void rejected(int index) {
        if (!state.over) {
            intake.rejected(index).ifPresent(this::lose);
        }
    }

    void stored(int index) {
        // A write that was under way when the file was given up may still be reported.
        if (state.over || state.pureRelay) {
            return;
        }
        if (!state.chunks.isUnstored(index)) {
            throw new IllegalStateException("chunk " + index + " was stored unexpectedly");
        }
        state.chunks.stored(index);
    }

    /** The source has made a page of digests: its chunks can be given. */
    void pageMade(int page) {
        if (state.over) {
            return;
        }
        if (!pageMaker.made(page)) {
            throw new IllegalStateException("page " + page + " of " + state.header.id() + " was not requested");
        }
        state.pages.set(page);
        int first = state.header.firstChunk(page);
        BitSet chunks = new BitSet();
        chunks.set(first, first + state.header.pageChunks(page));
        state.chunks.addStored(chunks);
        chunks.stream().forEach(index -> pusher.verified(index, NO_LINK));
    }

    // ---- how it ends

    void finishIfComplete() {
        if (!state.isSource && !finishing && state.header.kind().sendsChunks() && state.isComplete()) {
            finishing = true;
            state.emit(new TransferEffect.Finish());
        }
    }

    /** The whole file is right, or is not to be had; the first word counts. */
    void ended(MemberState last) {
        if (!memberState.isFinal()) {
            becomes(last);
        }
    }

    private void becomes(MemberState next) {
        memberState = next;
        news.progressEnded();
        state.emit(new TransferEffect.Progressed(next));
    }

    /** The file cannot be written or given: a receiver relays from now on, without a source the transfer is over. */
    void unusable(String reason) {
        if (state.isSource) {
            failSource(reason);
        } else {
            lose(reason);
        }
    }

    /** This node will not have the file, and relays it from now on. A source has nothing to relay, so it fails. */
    void lose(String reason) {
        if (state.isSource) {
            failSource(reason);
        }
        if (state.over || state.pureRelay) {
            return;
        }
        boolean hadFile = memberState.isFinal();
        holdBack.set(new BitSet());
        relay.begin();
        if (state.recovering) {
            endRecovery();
        }
        if (!hadFile) {
            becomes(new MemberState.Failed(reason));
        }
    }

    void failSource(String reason) {
        if (!state.over) {
            becomes(new MemberState.Failed(reason));
            cancel("the source failed: " + reason);
        }
    }

    /** Closes all links; nothing more is done. */
    void cancel(String reason) {
        if (state.over) {
            return;
        }
        for (BulkPeer link : state.links.values()) {
            state.close(link, TransferEffect.CloseCause.TRANSFER_OVER, reason);
        }
        state.over = true;
        holdBack.set(new BitSet());
    }
}
