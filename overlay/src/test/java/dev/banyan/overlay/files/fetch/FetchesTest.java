package dev.banyan.overlay.files.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.TransferEndCause;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.fetch.cache.CacheSpace;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.transfers.FakeGroup;
import dev.banyan.overlay.files.transfers.NoOffers;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Orders the steps of a client and of a transfer explicitly; the test's thread is the group's event loop. */
@Timeout(60)
class FetchesTest {
    private static final String KEY = "http://origin/file 3 etag 1";
    private static final byte[] CONTENT = {1, 2, 3};
    private static final NodeId OTHER = new NodeId("b", 1, "127.0.0.1:3");
    private static final TransferHeader HEADER = new TransferHeader(
            new TransferId("b", 1, 1),
            OTHER,
            "file",
            CONTENT.length,
            FileMetadata.UNKNOWN,
            TransferHeader.CHUNK_BYTES_MIN,
            1,
            RecipientSet.ALL,
            new TransferKind.Fetched(new OriginFetch(KEY, 1)));

    private final FakeGroup group = new FakeGroup();
    private final CompletableFuture<Void> transferClosed = new CompletableFuture<>();
    private FetchResources resources;
    private Fetches fetches;

    @BeforeEach
    void start(@TempDir Path cache) {
        resources = new FetchResources(
                new OriginSettings(
                        Optional.of(cache),
                        1 << 20,
                        1 << 20,
                        Duration.ZERO,
                        OriginSettings.defaults().http(),
                        OriginSettings.defaults().tls()),
                "a",
                DiskBudget.withoutLimits());
        fetches = new Fetches(group.wiring(null), (send, content, limit) -> {}, resources, new NoOffers());
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    /** Receives all content, up to the moment before the rename. */
    private void receive() throws StoreException {
        ContentSink sink = fetches.started(HEADER, transferClosed);
        // The label is written in the background, and must not race with the removal of the directory.
        await().until(this::hasLabel);
        ChunkFile closedFile = new ChunkFile() {
            @Override
            public void read(long position, int length, ByteBuf into) throws StoreException {
                throw new StoreException(StoreException.Kind.IO, "the transfer has closed its file");
            }

            @Override
            public void close() {}
        };
        sink.onComplete(
                new VerifiedFile(
                        closedFile,
                        CONTENT.length,
                        HEADER.chunkBytes(),
                        index -> Sha256.create().digest(CONTENT)),
                true);
    }

    private boolean hasLabel() {
        return resources
                        .contentCache()
                        .orElseThrow()
                        .directory()
                        .toFile()
                        .list((directory, name) -> !name.endsWith(".new"))
                        .length
                > 0;
    }

    private void rename() throws IOException {
        Files.write(resources.contentCache().orElseThrow().path(KEY), CONTENT);
    }

    private void endOffer() {
        group.runTasks();
        fetches.ended(HEADER, new CoordinatorEffect.End(HEADER.id(), "expired", false));
    }

    private void closeTransfer() {
        transferClosed.complete(null);
        group.runTasks();
    }

    private static byte[] read(CompletionStage<FetchedContent> request) throws Exception {
        try (InputStream in = request.toCompletableFuture().get(10, TimeUnit.SECONDS).stream(0)) {
            return in.readAllBytes();
        }
    }

    @Test
    void aTransferThatEndsBeforeItsRoomIsReservedLeavesTheRoomFree() {
        CacheSpace space = resources.contentCache().orElseThrow().space();
        // The reservation waits for this monitor.
        synchronized (space) {
            fetches.started(HEADER, transferClosed);
            fetches.ended(
                    HEADER,
                    new CoordinatorEffect.End(
                            HEADER.id(), "wrong", false, Optional.of(TransferEndCause.WRONG_CONTENT)));
            closeTransfer();
        }
        await().until(this::hasLabel);

        await().until(() -> {
            group.runTasks();
            return space.reserve("all", "all", 1 << 20).isEmpty();
        });
    }

    @Test
    void aRequestBetweenTheEndOfTheOfferAndTheRenameGetsTheReceivedContent() throws Exception {
        receive();
        endOffer();

        CompletionStage<FetchedContent> request = fetches.requests().fetchCached(KEY);
        group.nextTask().run();
        rename();
        closeTransfer();

        assertThat(read(request)).isEqualTo(CONTENT);
    }

    @Test
    void aRequestThatMissedTheCacheJustBeforeTheRenameLooksAgain() throws Exception {
        CompletionStage<FetchedContent> request = fetches.requests().fetchCached(KEY);
        Runnable afterMiss = group.nextTask();

        receive();
        rename();
        fetches.stateChanged(HEADER, new MemberState.Verified());
        endOffer();
        closeTransfer();
        afterMiss.run();

        assertThat(read(request)).isEqualTo(CONTENT);
    }

    @Test
    void waitingForARenameEndsWhenTheTransferClosesWithoutIt() throws Exception {
        receive();
        group.runTasks();
        CompletableFuture<Optional<SharedCopy>> joined = new CompletableFuture<>();
        fetches.queryGroup(new CacheLookups().begin(KEY), null, joined);

        endOffer();
        closeTransfer();

        assertThatThrownBy(((IncomingCopy) joined.join().orElseThrow())::awaitCommit)
                .isInstanceOfSatisfying(
                        SharedCopy.Failure.class,
                        failure -> assertThat(failure.fallback()).isEqualTo(Fallback.REJOIN));
    }

    @Test
    void theReadersOfOneRequestNeverSeeTwoVersionsOfAnEntry() throws Exception {
        resources.contentCache().orElseThrow().put("response 1", CONTENT);
        CompletionStage<FetchedContent> request = fetches.requests().fetchCached("response 1");
        assertThat(read(request)).isEqualTo(CONTENT);

        resources.contentCache().orElseThrow().put("response 1", new byte[CONTENT.length]);

        assertThatThrownBy(() -> read(request)).hasMessageContaining("changed");
    }
}
