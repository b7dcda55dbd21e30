package dev.banyan.overlay.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdentifiedCopyTest {
    private static final int CHUNK_BYTES = 2 << 20;
    private static final int CHUNKS = 24;

    private final ByteBuf chunk = Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]);
    private final SlowDisk disk = new SlowDisk();

    @Test
    void writersDoNotOutrunTheContentIdWhileItReadsAChunkBack() throws Exception {
        TransferHeader header = Passage.header("app", (long) CHUNKS * CHUNK_BYTES, new TransferKind.File(1))
                .withChunkBytes(CHUNK_BYTES);
        IdentifiedCopy copy = new IdentifiedCopy(header, landing -> disk, (holder, index, withOwners, content) -> {
            throw new AssertionError("this disk commits nothing");
        });

        // Eight chunks fill the memory, so the ninth is read back.
        FutureTask<?> first = writeUntilBlocked(copy, IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 10));
        FutureTask<?> second = writeUntilBlocked(copy, IntStream.range(11, CHUNKS));
        disk.readable.complete(true);
        first.get();
        second.get();
        copy.appear(top -> {});
        copy.close();

        assertThat(disk.readBytes).hasValue(CHUNK_BYTES);
    }

    private FutureTask<?> writeUntilBlocked(IdentifiedCopy copy, IntStream chunks) {
        FutureTask<?> writes = new FutureTask<>(() -> {
            for (int index : chunks.toArray()) {
                copy.write((long) index * CHUNK_BYTES, chunk);
            }
            return true;
        });
        Thread thread = new Thread(writes);
        thread.start();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> writes.isDone() || thread.getState() == Thread.State.WAITING);
        return writes;
    }

    /** Stores nothing, and reads zeros once it is allowed to. */
    private static final class SlowDisk implements DirectoryCopy {
        final CompletableFuture<Boolean> readable = new CompletableFuture<>();
        final AtomicLong readBytes = new AtomicLong();

        @Override
        public void read(long position, int length, ByteBuf into) {
            readable.join();
            readBytes.addAndGet(length);
            into.writeZero(length);
        }

        @Override
        public void write(long position, ByteBuf bytes) {}

        @Override
        public void complete() {}

        @Override
        public void appear(BeforeName beforeName) {}

        @Override
        public void remove() {}

        @Override
        public void close() {}
    }
}
