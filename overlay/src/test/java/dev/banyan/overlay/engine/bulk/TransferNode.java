package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Records;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.DiskPoolSettings;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.NoDirectories;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.disk.ScratchFile;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.actor.RestartPolicy;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.LinkSettings;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** One node of a test: real links on loopback, real files, one transfer. */
final class TransferNode implements TransferListener {
    /** Little memory, and much patience: what is late on a busy machine is neither given up nor asked for again. */
    static final Config CONFIG = ConfigFactory.parseString("""
            banyan {
              bulk { window = 1 MiB, hot-bytes = 1 MiB, upstream-idle = 1m }
              link.liveness { suspect-after = 1m, dead-after = 2m }
            }
            """).withFallback(ConfigFactory.load());

    private static final NodeActors ACTORS = new NodeActors(ActorSystem.create(
            Behaviors.empty(),
            "transfers",
            ConfigFactory.parseString("pekko { daemonic = on, log-dead-letters = off, actor.provider = local }")));

    private static final String GROUP = "g";
    private static final TransferStats NO_STATS = new TransferStats(0, 0, 0, 0, 0, 0, 0, 0, 0);

    final NodeId id;
    final Path directory;
    final HotBudget hot;
    final LinkService links;
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    final List<MemberState> states = new CopyOnWriteArrayList<>();
    final List<String> ends = new CopyOnWriteArrayList<>();
    final List<TransferEffect> forwarded = new CopyOnWriteArrayList<>();
    final AtomicInteger commitCount = new AtomicInteger();
    final AtomicInteger digestCount = new AtomicInteger();
    volatile boolean throwsOnLinks;
    volatile Runnable duringCommit = () -> {};
    RestartPolicy restarts = new RestartPolicy(Duration.ofMillis(1), Duration.ofMillis(1), 3, Duration.ofHours(1));
    private final Config config;
    private final EventLoop loop;
    private final DiskPool disk;
    private final PartialCopyCleaner cleaner;
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private volatile @Nullable TransferSnapshot snapshot;
    private volatile @Nullable TransferSnapshot snapshotAtEnd;
    private volatile @Nullable TransferActor actor;

    TransferNode(String name, Config config, Path root, EmulatedNetwork emulation) throws IOException {
        this.id = new NodeId(name, 1, "127.0.0.1:1");
        this.config = config;
        this.directory = Files.createDirectories(root.resolve(name));
        Section bulk = Section.at(config, "banyan.bulk");
        this.hot = new HotBudget(BulkSettings.from(bulk).hotBytes());
        this.cleaner = new PartialCopyCleaner(BulkSettings.from(bulk).resumeKeep(), InstantSource.system());
        this.disk = new DiskPool(DiskPoolSettings.from(bulk.section("disk"), false), name);
        this.links = LinkService.start(new LinkService.Wiring(
                LinkSettings.from(Section.at(config, "banyan.link")),
                new Identity("c", id),
                Optional.empty(),
                offered ->
                        offered.accept(actor().linkListener(offered.hello().from(), LinkRole.CHILD, Optional.empty())),
                emulation,
                System::nanoTime));
        this.loop = links.nextFileLoop();
    }

    TransferHeader send(Path path, int chunkBytes) throws IOException {
        return send(path, chunkBytes, 1);
    }

    /** @param number of the transfer; its id has it */
    TransferHeader send(Path path, int chunkBytes, int number) throws IOException {
        SourceFile source = SourceFile.open(path, FileOpener.SYSTEM);
        TransferHeader header = new TransferHeader(
                new TransferId(id.name(), 1, number),
                id,
                path.getFileName().toString(),
                source.sizeBytes(),
                source.metadata(),
                chunkBytes,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        actor = TransferActors.send(wiring(FileOpener.SYSTEM), TransferCore.source(header, coreSettings()), source);
        return header;
    }

    /**
     * Begins to send a stream.
     *
     * @param number of the transfer; its id has it
     * @return what to append to, and the header under which it leaves
     */
    Streamed stream(String fileName, int chunkBytes, long mostBytes, int number) throws IOException {
        Path path = directory.resolve("spool");
        StreamedFile file = new StreamedFile(path, ScratchFile.create(directory, ".spool", mostBytes), chunkBytes);
        TransferHeader header = new TransferHeader(
                new TransferId(id.name(), 1, number),
                id,
                fileName,
                mostBytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                1,
                RecipientSet.ALL,
                new TransferKind.Piped(mostBytes, 0));
        actor = TransferActors.stream(wiring(FileOpener.SYSTEM), TransferCore.source(header, coreSettings()), file);
        return new Streamed(file, header);
    }

    record Streamed(StreamedFile file, TransferHeader header) {}

    void receive(TransferHeader header, Path into, NodeId learntFrom, FileOpener opener) {
        receive(header, into, learntFrom, Optional.empty(), opener);
    }

    void receive(
            TransferHeader header, Path into, NodeId learntFrom, Optional<InlineContent> content, FileOpener opener) {
        actor = TransferActors.receive(
                wiring(opener),
                TransferCore.recovering(header, coreSettings(), Optional.of(learntFrom), 1),
                into,
                content,
                CompletableFuture.completedFuture(null));
    }

    void receive(TransferHeader header, TransferNode parent) {
        receive(header, parent, FileOpener.SYSTEM);
    }

    void receive(TransferHeader header, TransferNode parent, FileOpener opener) {
        receive(header, directory, parent.id, opener);
        dial(parent);
    }

    /** Starts any kind of recipient. */
    void start(
            TransferHeader header,
            TransferNode parent,
            BiFunction<TransferActor.Wiring, TransferCore, TransferActor> spawn) {
        actor = spawn.apply(
                wiring(FileOpener.SYSTEM), TransferCore.recovering(header, coreSettings(), Optional.of(parent.id), 1));
        dial(parent);
    }

    /** Starts any kind of source. */
    void start(TransferHeader header, BiFunction<TransferActor.Wiring, TransferCore, TransferActor> spawn) {
        actor = spawn.apply(wiring(FileOpener.SYSTEM), TransferCore.source(header, coreSettings()));
    }

    /** Throws an exception in the actor, and returns the run that has ended as a result. */
    TransferRun fail() {
        TransferRun failed = actor().run();
        actor().tell(new TransferEvent.TaskDue(() -> {
            throw new IllegalStateException("a fault made by this test");
        }));
        await().until(() -> onLoop(failed::isOver));
        return failed;
    }

    void awaitRunAfter(TransferRun failed) {
        await().until(() -> !actor().run().equals(failed));
    }

    void restart() {
        awaitRunAfter(fail());
    }

    <T> T onLoop(Callable<T> query) throws Exception {
        return loop.submit(query).get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    /** Opens the bulk link to a parent in the tree. */
    void dial(TransferNode parent) {
        dial(parent, Optional.empty());
    }

    void dial(TransferNode parent, Optional<Site> remoteSite) {
        links.dial(
                parent.links.boundAddress(),
                parent.id,
                GROUP,
                new LinkKind.Bulk(actor().header().id().toString()),
                actor().linkListener(parent.id, LinkRole.PARENT, remoteSite));
    }

    /** Dials a parent as the coordinator does: only once the earlier link to it has closed. */
    void redial(TransferNode parent) {
        await().until(() -> onLoop(() ->
                actor().run().links.all().stream().noneMatch(port -> port.peer().equals(parent.id))));
        dial(parent);
    }

    /** Opens a link without a transfer behind it, does something on it and waits for its end. */
    LinkEnd dialRaw(TransferNode peer, TransferHeader header, Consumer<Link> whenOpen) throws Exception {
        CompletableFuture<LinkEnd> end = new CompletableFuture<>();
        LinkListener listener = new LinkListener() {
            @Override
            public void opened(Link link) {
                whenOpen.accept(link);
            }

            @Override
            public void received(Link link, Frame frame) {
                frame.release();
            }

            @Override
            public void closed(LinkEnd how) {
                end.complete(how);
            }
        };
        links.dial(
                peer.links.boundAddress(),
                peer.id,
                GROUP,
                new LinkKind.Bulk(header.id().toString()),
                listener);
        return end.get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    TransferActor actor() {
        TransferActor present = actor;
        if (present == null) {
            throw new IllegalStateException(id + " has no transfer yet");
        }
        return present;
    }

    TransferSnapshot snapshot() {
        TransferSnapshot latest = snapshot;
        return latest == null ? new TransferMeter().snapshot(0, 0, false, NO_STATS, 0) : latest;
    }

    /** The statistics with all bytes sent so far, as a transfer's result has them. {@link #snapshot} is periodic, and can lack the last chunks. */
    TransferSnapshot recount() {
        return actor().snapshotWithCurrentCounts();
    }

    /** What was known when the file was whole, or could not become so. */
    TransferSnapshot snapshotAtEnd() {
        return Objects.requireNonNull(snapshotAtEnd, "not told before the end");
    }

    MemberState state() {
        return states.isEmpty() ? new MemberState.Waiting() : states.getLast();
    }

    boolean isVerified() {
        return states.stream().anyMatch(MemberState.Verified.class::isInstance);
    }

    Path file() {
        return directory.resolve(actor().header().fileName());
    }

    /** Memory in which chunks read from the file lie now. */
    long fileBufferBytes() {
        return allocator.metric().usedDirectMemory();
    }

    /** Dies as by a crash: its sockets are reset and it gets no new ones. */
    void crash() {
        links.resetSockets();
    }

    /** Ends everything and checks that all is given back. */
    void stop() throws Exception {
        TransferActor present = actor;
        if (present != null) {
            present.cancel("the test is over", false);
            ended.get(SOON.toSeconds(), TimeUnit.SECONDS);
            assertThat(hot.usedBytes()).as("hot bytes of %s", id).isZero();
        }
        links.close();
        // After a crash there is nothing to close, but the event loops still run.
        links.abort();
        disk.close();
        assertThat(disk.awaitTermination(SOON)).isTrue();
        assertThat(allocator.metric().usedDirectMemory())
                .as("buffers of %s", id)
                .isZero();
        assertThat(allocator.metric().usedHeapMemory())
                .as("heap buffers of %s", id)
                .isZero();
    }

    private TransferSettings coreSettings() {
        return Records.with(
                TransferSettings.from(Section.at(config, "banyan.bulk")), "requestTimeout", Duration.ofMinutes(1));
    }

    private TransferActor.Wiring wiring(FileOpener opener) {
        Section bulk = Section.at(config, "banyan.bulk");
        return new TransferActor.Wiring(
                ACTORS,
                restarts,
                loop,
                disk,
                hot,
                BulkSettings.from(bulk),
                System::nanoTime,
                links.newPacer(links.nextFileLoop(), 0),
                links.newPacer(links.nextFileLoop(), 0),
                links.newPacer(links.nextFileLoop(), 0),
                allocator,
                opener,
                cleaner,
                DiskBudget.withoutLimits(),
                new NoDirectories(),
                this);
    }

    @Override
    public void forward(TransferEffect.ForGroup effect) {
        forwarded.add(effect);
    }

    @Override
    public void stateChanged(MemberState state) {
        if (state.isFinal()) {
            snapshotAtEnd = snapshot;
        }
        states.add(state);
    }

    @Override
    public void snapshot(TransferSnapshot latest) {
        assertThat(loop.inEventLoop()).isTrue();
        snapshot = latest;
    }

    @Override
    public void linkNoLongerNeeded(NodeId peer) {
        // Nobody here dials again.
    }

    @Override
    public void linkOpened(NodeId peer) {
        if (throwsOnLinks) {
            throw new IllegalStateException("a fault made by this test");
        }
    }

    @Override
    public void linkClosed(NodeId peer, LinkEnd end, boolean wasOpen) {
        ends.add(peer.name() + ": " + end.reason() + ": " + end.cause());
    }

    @Override
    public void beforeCommit(Path target, Path currentPath, boolean alreadyStored) {
        commitCount.incrementAndGet();
        duringCommit.run();
    }

    @Override
    public void contentDigestKnown(TransferHeader finalHeader, byte[] digest) {
        digestCount.incrementAndGet();
    }

    @Override
    public void ended() {
        ended.complete(null);
    }
}
