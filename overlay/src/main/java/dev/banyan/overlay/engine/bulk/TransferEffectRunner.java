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
final class TransferEffectRunner implements TransferEffect.Visitor {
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
    private final GrowingContent growing;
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
            GrowingContent growing,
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
        this.growing = growing;
        this.progress = progress;
    }

    @Override
    public void sendFrame(TransferEffect.SendFrame effect) {
        BulkLinkPort port = links.get(effect.link());
        Link link = linkOf(effect.link());
        if (port != null && link != null) {
            send(link, BulkCodec.encode(effect.frame(), port.compression().localSupport(), wiring.allocator()));
        }
    }

    @Override
    public void sendPage(TransferEffect.SendPage effect) {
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

    @Override
    public void sendChunk(TransferEffect.SendChunk effect) {
        BulkLinkPort port = links.get(effect.link());
        if (port != null) {
            sender.send(port, effect.index());
        }
    }

    @Override
    public void verify(TransferEffect.Verify effect) {
        intake.verify(effect.index(), effect.handle(), effect.store());
    }

    @Override
    public void forget(TransferEffect.Forget effect) {
        memory.release(effect.index());
    }

    @Override
    public void keepPage(TransferEffect.KeepPage effect) {
        intake.keepPage(effect.page(), effect.handle());
        runner.pageArrived(effect.page());
    }

    @Override
    public void drop(TransferEffect.Drop effect) {
        intake.drop(effect.handle());
    }

    @Override
    public void makePage(TransferEffect.MakePage effect) {
        int page = effect.page();
        if (file.isGrowingSource()) {
            growing.notifyWhenPageReady(page);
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
        // Check that the original is unchanged before releasing the last page, without which no recipient commits. A
        // later change is harmless, because changed chunks fail verification against the digests.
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

    @Override
    public void finish(TransferEffect.Finish effect) {
        AuthenticityCheck source = wiring.listener().authenticityCheck();
        CompletableFuture<?> ready = source.whenReady();
        Runnable commit = () -> recovery.finishSources(() -> writes.whenWritten(() -> commit(source)));
        if (ready.isDone()) {
            commit.run();
        } else {
            var _ = ready.thenRun(() -> driver.execute(commit));
        }
    }

    private void commit(AuthenticityCheck source) {
        if (driver.isOver()) {
            return;
        }
        TransferHeader exact = driver.header();
        disk.runAction(
                () -> {
                    file.check(pages);
                    source.commitIfAuthentic(exact, pages.computeFileDigest(), () -> {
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

    @Override
    public void abandonFile(TransferEffect.AbandonFile effect) {
        writes.abandon();
        recovery.cancel();
        runner.closeFile();
    }

    @Override
    public void streamEnds(TransferEffect.StreamEnds effect) {
        TransferHeader exact = driver.header();
        file.pipedInputEnded(exact);
        pages.pipedInputEnded(exact, effect.end());
        recovery.pipedInputEnded(exact);
        if (file.isOriginal()) {
            wiring.listener().contentDigestKnown(exact, pages.claimedFileDigest());
        }
        progress.publish();
        wiring.listener().pipedInputEnded();
    }

    @Override
    public void closeLink(TransferEffect.CloseLink effect) {
        links.close(effect);
    }

    @Override
    public void linkDone(TransferEffect.LinkDone effect) {
        BulkLinkPort port = links.get(effect.link());
        if (port != null) {
            wiring.listener().linkNoLongerNeeded(port.peer());
        }
    }

    @Override
    public void linksWanted(TransferEffect.LinksWanted effect) {
        wiring.listener().supplierLinksWanted();
    }

    @Override
    public void pullPeersWanted(TransferEffect.PullPeersWanted effect) {
        wiring.listener().pullPeersWanted();
    }

    @Override
    public void parallelLinksWanted(TransferEffect.ParallelLinksWanted effect) {
        wiring.listener().parallelLinksWanted(effect.peer());
    }

    @Override
    public void checkPath(TransferEffect.CheckPath effect) {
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

    @Override
    public void measured(TransferEffect.Measured effect) {
        wiring.listener().accessRateMeasured(effect.rate());
    }

    @Override
    public void slotWanted(TransferEffect.SlotWanted effect) {
        wiring.listener().slotWanted(effect.request());
    }

    @Override
    public void progressed(TransferEffect.Progressed effect) {
        progress.stateChanged(effect.state());
    }
}
