package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.DiskPoolSettings;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.NoDirectories;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.DefaultEventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkWritesTest {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final long LONG = Duration.ofHours(1).toNanos();

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final DiskPool pool = new DiskPool(new DiskPoolSettings(1, false, 1), "n");
    private final List<Object> told = new CopyOnWriteArrayList<>();
    private final DiskQueue disk = new DiskQueue(pool, loop, TransferEvent.DiskTaskEnded::release);
    private final TransferHeader header = new TransferHeader(
            new TransferId("s", 1, 1),
            new NodeId("s", 1, "127.0.0.1:1"),
            "file",
            4 * CHUNK_BYTES,
            FileMetadata.UNKNOWN,
            CHUNK_BYTES,
            1,
            RecipientSet.ALL,
            TransferKind.File.UNORDERED);
    private final Pages pages = new Pages(header);

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        pool.close();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private ChunkWrites writes(long togetherBytes, long withinNanos) {
        pages.hold(0, pages.encode(0, new byte[header.pageBytes(0)]));
        return new ChunkWrites(
                header,
                TransferFile.copy(
                        header,
                        new TransferFile.Storage(
                                directory,
                                new PartialCopyCleaner(Duration.ZERO, () -> Instant.MIN),
                                new NoDirectories(),
                                FileOpener.SYSTEM,
                                DiskBudget.withoutLimits(),
                                CommitGuard.ALWAYS),
                        UnpooledByteBufAllocator.DEFAULT),
                disk,
                new ChunkMemory(new HotBudget(0), index -> false),
                pages,
                told::add,
                told::add,
                new ChunkWrites.BatchLimits(togetherBytes, withinNanos),
                action -> new Alarm(loop, System::nanoTime, action),
                System::nanoTime);
    }

    /** @return tasks of the disk pool that have not come back then */
    private int add(ChunkWrites writes, int index, boolean last) throws Exception {
        ByteBuf frame = Unpooled.buffer().writeInt(index).writeZero(CHUNK_BYTES);
        return loop.submit(() -> {
                    writes.add(index, frame, last);
                    return disk.pendingCount();
                })
                .get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private void awaitTold(Object... what) {
        await().untilAsserted(() -> assertThat(told).containsExactly(what));
    }

    @Test
    void chunksWaitUntilThereAreEnoughOfThemAndAreWrittenTogether() throws Exception {
        ChunkWrites writes = writes(2 * CHUNK_BYTES, LONG);
        assertThat(add(writes, 2, false)).isZero();
        assertThat(add(writes, 0, false)).isEqualTo(1);
        awaitTold(0, 2);
    }

    @Test
    void theLastChunkWaitsForNothing() throws Exception {
        ChunkWrites writes = writes(4 * CHUNK_BYTES, LONG);
        assertThat(add(writes, 0, false)).isZero();
        assertThat(add(writes, 1, true)).isEqualTo(1);
        awaitTold(0, 1);
    }

    @Test
    void theEndWaitsUntilAllIsWritten() throws Exception {
        ChunkWrites writes = writes(4 * CHUNK_BYTES, LONG);
        add(writes, 0, false);
        add(writes, 2, false);
        loop.execute(() -> {
            writes.close();
            writes.whenWritten(() -> told.add("end"));
        });
        awaitTold(0, 2, "end");
    }

    @Test
    void noChunkWaitsLongerThanItMay() throws Exception {
        add(writes(4 * CHUNK_BYTES, 1_000_000), 3, false);
        awaitTold(3);
    }
}
