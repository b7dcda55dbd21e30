package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IncomingContentHasherTest {
    private static final int CHUNK_BYTES = 2 << 20;
    private static final int CHUNKS = 24;

    private final ByteBuf chunk = Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]);
    private final CompletableFuture<Boolean> readable = new CompletableFuture<>();
    private final AtomicLong readBytes = new AtomicLong();

    @Test
    void writersDoNotOutrunTheContentIdWhileItReadsAChunkBack() throws Exception {
        TransferHeader header = Passage.header("app", (long) CHUNKS * CHUNK_BYTES, new TransferKind.File(1))
                .withChunkBytes(CHUNK_BYTES);
        IncomingContentHasher id = new IncomingContentHasher(header, (position, length, into) -> {
            readable.join();
            readBytes.addAndGet(length);
            into.writeZero(length);
        });

        // Eight chunks fill the memory, so the ninth is read back.
        FutureTask<?> first = writeUntilBlocked(id, IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 10));
        FutureTask<?> second = writeUntilBlocked(id, IntStream.range(11, CHUNKS));
        readable.complete(true);
        first.get();
        second.get();
        id.finish();
        id.close();

        assertThat(readBytes).hasValue(CHUNK_BYTES);
    }

    private FutureTask<?> writeUntilBlocked(IncomingContentHasher id, IntStream chunks) {
        FutureTask<?> writes = new FutureTask<>(() -> {
            for (int index : chunks.toArray()) {
                id.add((long) index * CHUNK_BYTES, chunk);
            }
            return true;
        });
        Thread thread = new Thread(writes);
        thread.start();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> writes.isDone() || thread.getState() == Thread.State.WAITING);
        return writes;
    }
}
