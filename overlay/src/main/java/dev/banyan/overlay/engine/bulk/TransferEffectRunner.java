package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import dev.banyan.overlay.engine.bulk.disk.Fingerprints;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.frame.Frame;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Executes the effects of a {@link TransferCore}. Used on the transfer's event loop only. */
final class TransferEffectRunner {
    private final TransferRunner runner;
    private final TransferRunner.Wiring wiring;
    private final CoreDriver driver;
    private final BulkLinkPorts links;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final ChunkMemory memory;
    private final ChunkIntake intake;
    private final ChunkWrites writes;
    private final LocalRecovery recovery;
    private final ChunkSender sender;
    private final GrowingContent growingContent;
    private final ProgressPublisher progress;
    private @Nullable LoopLoad loopLoad;

    TransferEffectRunner(
            TransferRunner runner,
            TransferParts parts,
            BulkLinkPorts links,
            ChunkIntake intake,
            ChunkWrites writes,
            LocalRecovery recovery,
            ChunkSender sender,
            GrowingContent growingContent,
            ProgressPublisher progress) {
        this.runner = runner;
        this.wiring = parts.wiring();
        this.driver = parts.driver();
        this.links = links;
        this.file = parts.file();
        this.disk = parts.disk();
        this.pages = parts.pages();
        this.memory = parts.memory();
        this.intake = intake;
        this.writes = writes;
        this.recovery = recovery;
        this.sender = sender;
        this.growingContent = growingContent;
        this.progress = progress;
    }

    void execute(TransferEffect effect) {
        // Cases are tested in order, so the most frequent come first.
        switch (effect) {
            case TransferEffect.SendChunk send -> sendChunk(send);
            case TransferEffect.Verify verify -> intake.verify(verify.index(), verify.handle(), verify.store());
            case TransferEffect.SendFrame send -> sendFrame(send);
            case TransferEffect.Forget forget -> memory.release(forget.index());
            case TransferEffect.Progressed progressed -> progress.stateChanged(progressed.state());
            case TransferEffect.Drop drop -> intake.drop(drop.handle());
            case TransferEffect.SendPage send -> sendPage(send);
            case TransferEffect.KeepPage keep -> {
                intake.keepPage(keep.page(), keep.handle());
                runner.pageArrived(keep.page());
            }
            case TransferEffect.MakePage make -> makePage(make);
            case TransferEffect.CheckPath check -> checkPath(check);
            case TransferEffect.Measured measured -> wiring.listener().accessRateMeasured(measured.rate());
            case TransferEffect.SlotWanted wanted -> wiring.listener().slotWanted(wanted.request());
            case TransferEffect.LinksWanted _ -> wiring.listener().supplierLinksWanted();
            case TransferEffect.PullPeersWanted _ -> wiring.listener().pullPeersWanted();
            case TransferEffect.ParallelLinksWanted wanted -> wiring.listener().parallelLinksWanted(wanted.peer());
            case TransferEffect.LinkDone done -> linkDone(done);
            case TransferEffect.CloseLink close -> links.close(close);
            case TransferEffect.StreamEnds ends -> streamEnds(ends);
            case TransferEffect.Finish _ -> finish();
            case TransferEffect.AbandonFile _ -> abandonFile();
        }
    }

    private void sendFrame(TransferEffect.SendFrame effect) {
        BulkLinkPort port = links.get(effect.link());
        Link link = linkOf(effect.link());
        if (port != null && link != null) {
            send(link, BulkCodec.encode(effect.frame(), port.compression().localSupport(), wiring.allocator()));
        }
    }

    private void sendPage(TransferEffect.SendPage effect) {
        Link link = linkOf(effect.link());
        if (link != null) {
            send(link, new Frame(BulkCodec.PAGE, pages.payload(effect.page())));
        }
    }

    private @Nullable Link linkOf(int number) {
        BulkLinkPort port = links.get(number);
        return port == null ? null : port.link();
    }

    private static void send(Link link, Frame frame) {
        try {
            link.send(frame.type(), frame.payload());
        } finally {
            frame.release();
        }
    }

    private void sendChunk(TransferEffect.SendChunk effect) {
        BulkLinkPort port = links.get(effect.link());
        if (port != null) {
            sender.send(port, effect.index());
        }
    }

    private void makePage(TransferEffect.MakePage effect) {
        int page = effect.page();
        if (file.isGrowingSource()) {
            growingContent.notifyWhenPageReady(page);
            return;
        }
        new PageHasher(driver.header(), file, page)
                .start(disk, chunks -> onPageHashed(page, chunks), this::sourceFailed);
    }

    private void onPageHashed(int page, Fingerprints chunks) {
        pages.hold(page, pages.encodeFromFingerprints(page, chunks));
        if (page < driver.header().pageCount() - 1) {
            driver.handleInput((core, now) -> core.pageReady(now, page));
            return;
        }
        // No recipient commits without the last page, so send that page only if the source's file is unchanged.
        // A later change is harmless, because changed chunks fail verification against the digests.
        disk.runAction(
                () -> file.requireOriginalUnchanged(pages),
                () -> {
                    wiring.listener().contentDigestKnown(driver.header(), pages.claimedFileDigest());
                    driver.handleInput((core, now) -> core.pageReady(now, page));
                },
                this::sourceFailed);
    }

    private void sourceFailed(StoreException e) {
        driver.handleInput((core, now) -> core.sourceFailed(now, String.valueOf(e.getMessage())));
    }

    private void finish() {
        AuthenticityCheck authenticity = wiring.listener().authenticityCheck();
        CompletableFuture<?> ready = authenticity.whenReady();
        Runnable commit = () -> recovery.finishSources(() -> writes.whenWritten(() -> commit(authenticity)));
        if (ready.isDone()) {
            commit.run();
        } else {
            var _ = ready.thenRun(() -> driver.execute(commit));
        }
    }

    private void commit(AuthenticityCheck authenticity) {
        if (driver.isOver()) {
            return;
        }
        TransferHeader finalHeader = driver.header();
        disk.runAction(
                () -> {
                    file.verifyCopy(pages);
                    authenticity.commitIfAuthentic(finalHeader, pages.computeFileDigest(), () -> {
                        progress.publishComplete();
                        file.commit(wiring.listener()::beforeCommit);
                    });
                },
                () -> driver.handleInput(TransferCore::finished),
                e -> driver.handleInput((core, now) -> e.kind() == StoreException.Kind.COPY_DAMAGED
                        // Other members may depend on this one, so it continues as a pure relay.
                        ? core.storeFailed(now, String.valueOf(e.getMessage()))
                        : core.finishFailed(now, String.valueOf(e.getMessage()))));
    }

    private void abandonFile() {
        writes.abandon();
        recovery.cancel();
        runner.closeFile();
    }

    private void streamEnds(TransferEffect.StreamEnds effect) {
        TransferHeader finalHeader = driver.header();
        file.pipedInputEnded(finalHeader);
        pages.pipedInputEnded(finalHeader, effect.end());
        recovery.pipedInputEnded(finalHeader);
        if (file.isAtSource()) {
            wiring.listener().contentDigestKnown(finalHeader, pages.claimedFileDigest());
        }
        progress.publishSnapshot();
        wiring.listener().pipedInputEnded();
    }

    private void linkDone(TransferEffect.LinkDone effect) {
        BulkLinkPort port = links.get(effect.link());
        if (port != null) {
            wiring.listener().linkNoLongerNeeded(port.peer());
        }
    }

    private void checkPath(TransferEffect.CheckPath effect) {
        BulkLinkPort port = links.get(effect.link());
        Link link = linkOf(effect.link());
        if (!isCpuBound() && port != null && link != null && !port.isCpuBound() && link.isPathLimited()) {
            driver.handleInBatch((core, now) -> core.pathLimited(now, effect.link(), link.isLossLimited()));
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
