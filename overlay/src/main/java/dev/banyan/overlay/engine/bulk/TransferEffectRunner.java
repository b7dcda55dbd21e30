package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import dev.banyan.overlay.engine.bulk.disk.Fingerprints;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.frame.Frame;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Executes the effects of a {@link TransferCore}. Used on the transfer's event loop only. */
final class TransferEffectRunner {
    private static final int NO_PAGE = -1;

    private final TransferRun run;
    private final TransferActor.Wiring wiring;
    private final BulkLinkPorts links;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final ChunkIntake intake;
    private final Checkpoint checkpoint;
    private @Nullable LoopLoad loopLoad;

    /** The page of piped input or of a download that the core waits for. */
    private int awaitedPage = NO_PAGE;

    TransferEffectRunner(TransferRun run) {
        this.run = run;
        this.wiring = run.actor.wiring;
        this.links = run.links;
        this.file = run.actor.file;
        this.disk = run.actor.disk;
        this.pages = run.actor.pages;
        this.intake = run.intake;
        this.checkpoint = run.actor.checkpoint;
    }

    void execute(TransferEffect effect) {
        // Cases are tested in order, so the most frequent come first.
        switch (effect) {
            case TransferEffect.SendChunk(var link, var index) ->
                links.ifOpen(link, port -> run.sender.send(port, index));
            case TransferEffect.Verify verify -> intake.verify(verify.index(), verify.handle(), verify.store());
            case TransferEffect.SendFrame(var link, var frame) -> links.ifOpen(link, port -> sendFrame(port, frame));
            case TransferEffect.Forget forget -> run.memory.release(forget.index());
            case TransferEffect.Progressed progressed -> run.actor.progress.stateChanged(progressed.state());
            case TransferEffect.Drop drop -> intake.drop(drop.handle());
            case TransferEffect.SendPage(var link, var page) ->
                links.ifOpen(link, port -> send(port, new Frame(BulkCodec.PAGE, pages.payload(page))));
            case TransferEffect.KeepPage keep -> {
                intake.keepPage(keep.page(), keep.handle());
                run.pageArrived(keep.page());
            }
            case TransferEffect.MakePage make -> makePage(make);
            case TransferEffect.CheckPath check -> links.ifOpen(check.link(), this::checkPath);
            case TransferEffect.ForGroup forGroup -> wiring.listener().forward(forGroup);
            case TransferEffect.LinkDone done ->
                links.ifOpen(done.link(), port -> wiring.listener().linkNoLongerNeeded(port.peer()));
            case TransferEffect.CloseLink close -> links.close(close);
            case TransferEffect.StreamEnds ends -> streamEnds(ends);
            case TransferEffect.Finish _ -> finish();
            case TransferEffect.AbandonFile _ -> abandonFile();
        }
    }

    private void sendFrame(BulkLinkPort port, BulkFrame frame) {
        send(port, BulkCodec.encode(frame, port.compression().localSupport(), wiring.allocator()));
    }

    private static void send(BulkLinkPort port, Frame frame) {
        try {
            port.link().send(frame.type(), frame.payload());
        } finally {
            frame.release();
        }
    }

    private void makePage(TransferEffect.MakePage effect) {
        int page = effect.page();
        if (file.isGrowingSource()) {
            awaitedPage = page;
            notifyIfPageProduced();
        } else if (pages.has(page)) {
            // Peers may have this page from an earlier run, so it must not change.
            onPageHashed(page);
        } else {
            Consumer<Fingerprints> hold = chunks -> {
                pages.hold(page, pages.encodeFromFingerprints(page, chunks));
                onPageHashed(page);
            };
            new PageHasher(run.header(), file, page).start(disk, hold, this::sourceFailed);
        }
    }

    /** Whether the core waits for piped input or a download. */
    boolean awaitsInput() {
        return awaitedPage != NO_PAGE;
    }

    void notifyIfPageProduced() {
        int page = awaitedPage;
        if (page != NO_PAGE && pages.has(page)) {
            awaitedPage = NO_PAGE;
            run.input((core, now) -> core.pageReady(now, page));
        }
    }

    private void onPageHashed(int page) {
        if (page < run.header().pageCount() - 1 || run.actor.progress.isDigestPublished()) {
            run.input((core, now) -> core.pageReady(now, page));
            return;
        }
        // No recipient commits without the last page, so send that page only if the source's file is unchanged.
        // A later change is harmless, because changed chunks fail verification against the digests.
        disk.runAction(
                () -> file.requireOriginalUnchanged(pages),
                () -> {
                    run.actor.progress.publishDigest(pages.claimedFileDigest());
                    run.input((core, now) -> core.pageReady(now, page));
                },
                this::sourceFailed);
    }

    private void sourceFailed(StoreException e) {
        run.input((core, now) -> core.sourceFailed(now, String.valueOf(e.getMessage())));
    }

    private void finish() {
        if (checkpoint.commitOutcome != null) {
            run.input(checkpoint.commitOutcome);
            return;
        }
        AuthenticityCheck authenticity = wiring.listener().authenticityCheck();
        CompletableFuture<?> ready = authenticity.whenReady();
        Runnable commit = () -> run.recovery.finishSources(() -> run.writes.whenWritten(() -> commit(authenticity)));
        if (ready.isDone()) {
            commit.run();
        } else {
            var _ = ready.thenRun(() -> run.later(commit));
        }
    }

    private void commit(AuthenticityCheck authenticity) {
        if (run.isOver()) {
            return;
        }
        TransferHeader finalHeader = run.header();
        disk.runAction(
                () -> {
                    file.verifyCopy(pages);
                    authenticity.commitIfAuthentic(finalHeader, pages.computeFileDigest(), () -> {
                        run.actor.progress.publishComplete();
                        file.commit(wiring.listener()::beforeCommit);
                    });
                },
                () -> commitEnded(TransferCore::finished),
                e -> commitEnded((core, now) -> e.kind() == StoreException.Kind.COPY_DAMAGED
                        // Other members may depend on this one, so it continues as a pure relay.
                        ? core.storeFailed(now, String.valueOf(e.getMessage()))
                        : core.finishFailed(now, String.valueOf(e.getMessage()))));
    }

    private void commitEnded(TransferCore.Call outcome) {
        checkpoint.commitOutcome = outcome;
        run.input(outcome);
    }

    private void abandonFile() {
        checkpoint.retain(new TransferEvent.CopyAbandoned(
                run.core.memberState() instanceof MemberState.Failed failed
                        ? failed.reason()
                        : "its copy is no longer readable"));
        run.writes.abandon();
        run.recovery.cancel();
        run.actor.closeFile();
    }

    private void streamEnds(TransferEffect.StreamEnds effect) {
        checkpoint.retain(new TransferEvent.PipedInputEnded(effect.end()));
        TransferHeader finalHeader = run.header();
        file.pipedInputEnded(finalHeader);
        pages.pipedInputEnded(finalHeader, effect.end());
        run.recovery.pipedInputEnded();
        if (file.isAtSource()) {
            run.actor.progress.publishDigest(pages.claimedFileDigest());
        }
        run.actor.progress.publishSnapshot();
        wiring.listener().pipedInputEnded();
    }

    private void checkPath(BulkLinkPort port) {
        Link link = port.link();
        if (!isCpuBound() && !port.isCpuBound() && link.isPathLimited()) {
            run.inputInBatch((core, now) -> core.pathLimited(now, port.number(), link.isLossLimited()));
        }
    }

    private boolean isCpuBound() {
        long nowNanos = System.nanoTime();
        if (loopLoad == null) {
            loopLoad = new LoopLoad(nowNanos, CpuDemand.ofCurrentThread()::nanos);
        }
        return loopLoad.isCpuBound(nowNanos);
    }
}
