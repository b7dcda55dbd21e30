package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.BulkSettings;
import dev.banyan.overlay.engine.bulk.HotBudget;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.TransferListener;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.actor.RestartPolicy;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.pacing.Pacer;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates transfer actors from the resources that all groups of a node share, and tracks them until they have closed. Any thread. */
public final class TransferFactory {
    private static final Logger LOG = LoggerFactory.getLogger(TransferFactory.class);

    /** The back-offs total about three seconds, so an error that recurs does not keep the source waiting for long. */
    private static final RestartPolicy RESTARTS =
            new RestartPolicy(Duration.ofMillis(100), Duration.ofSeconds(2), 5, Duration.ofMinutes(1));

    /** A transfer that has not released all its resources. */
    private record Running(TransferActor actor, CompletableFuture<Void> closed) {}

    private final LinkService links;
    private final DiskPool disk;
    private final HotBudget hotBudget;
    private final BulkSettings settings;
    private final Pacer sourceLimit;
    private final Pacer crossSiteLimit;
    private final PartialCopyCleaner cleaner;
    private final DiskBudget budget;
    private final LongSupplier nanoClock;
    private final SmallFilePolicy smallFiles;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    /**
     * @param links assigns an event loop to each transfer
     * @param sourceLimit limits the total rate of the transfers whose source is this node
     * @param crossSiteLimit limits the total rate to other sites
     */
    public TransferFactory(
            LinkService links,
            DiskPool disk,
            BulkSettings settings,
            Pacer sourceLimit,
            Pacer crossSiteLimit,
            LongSupplier nanoClock,
            DiskBudget budget) {
        this.budget = budget;
        this.links = links;
        this.disk = disk;
        this.hotBudget = new HotBudget(settings.hotBytes());
        this.settings = settings;
        this.sourceLimit = sourceLimit;
        this.crossSiteLimit = crossSiteLimit;
        this.cleaner = new PartialCopyCleaner(settings.resumeKeep(), InstantSource.system());
        this.nanoClock = nanoClock;
        this.smallFiles = new SmallFilePolicy(nanoClock);
    }

    /**
     * Starts a transfer on the next link event loop.
     *
     * @param closed a future that the listener completes in {@link TransferListener#ended}
     */
    TransferActor start(
            NodeActors actors,
            TransferListener listener,
            DirectoryStore directories,
            CompletableFuture<Void> closed,
            Function<TransferActor.Wiring, TransferActor> create) {
        EventLoop loop = links.nextFileLoop();
        TransferActor actor = create.apply(new TransferActor.Wiring(
                actors,
                RESTARTS,
                loop,
                disk,
                hotBudget,
                settings,
                nanoClock,
                links.newPacer(loop, 0),
                sourceLimit,
                crossSiteLimit,
                BufferPools.FILES,
                FileOpener.SYSTEM,
                cleaner,
                budget,
                directories,
                listener));
        Running entry = new Running(actor, closed);
        running.add(entry);
        var _ = closed.thenRun(() -> running.remove(entry));
        return actor;
    }

    /** The current {@code banyan.bulk.source-limit}; 0 for no limit. */
    public long sourceLimitBitsPerSecond() {
        return sourceLimit.rate();
    }

    /** Whether this node has no limit on its sending, and its uplink is not known to be slow. */
    boolean isSendingUnrestricted() {
        return sourceLimit.rate() == 0 && links.upLimitBitsPerSecond() == 0 && smallFiles.isNotKnownToBeSlow();
    }

    SmallFilePolicy smallFiles() {
        return smallFiles;
    }

    DiskBudget budget() {
        return budget;
    }

    /**
     * Completes when each transfer of the same file that is ending has closed its partial copy, so that a new transfer
     * can resume that copy.
     */
    public CompletableFuture<Void> predecessorsClosed(TransferHeader header) {
        return CompletableFuture.allOf(running.stream()
                .filter(entry ->
                        entry.actor().isEnding() && entry.actor().header().isOfSameFile(header))
                .map(Running::closed)
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Stops all transfers after a simulated crash of the node, once its sockets are closed. Partial copies stay on disk.
     *
     * @return completes when all transfers have released their resources
     */
    public CompletableFuture<Void> abandonAll() {
        List<Running> all = List.copyOf(running);
        all.forEach(entry -> entry.actor().cancel("the node has crashed", true));
        return CompletableFuture.allOf(all.stream().map(Running::closed).toArray(CompletableFuture<?>[]::new));
    }

    /** Closes, on the disk pool, a file that will not be sent. */
    public void closeUnsent(ChunkFile file) {
        boolean accepted = disk.offer(() -> {
            try {
                file.close();
            } catch (StoreException e) {
                LOG.warn("cannot close a file that was not sent: {}", e.getMessage());
            }
        });
        if (!accepted) {
            LOG.warn(
                    "cannot close a file that was not sent: the disk queue is full; it stays open until the node stops");
        }
    }
}
