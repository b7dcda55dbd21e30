package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.files.release.SampleTree;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories from their files to those of a receiver. More names with {@code -Dbanyan.tree.names=20000}. */
@Tag("long")
class DirectoryPassageTest {
    private static final int NAMES = Integer.getInteger("banyan.tree.names", 300);

    @TempDir
    private Path temp;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void whatArrivesIsWhatWasSentWhateverTheOrderOfTheChunks(long seed) throws IOException {
        Path original = SampleTree.make(temp.resolve("app"), NAMES, seed);
        Path in = Files.createDirectory(temp.resolve("in"));
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);

        for (int index : passage.chunks(seed)) {
            passage.bring(index, store);
            assertThat(in.resolve("app")).doesNotExist();
        }
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);

        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(original));
        // Late members get it from here.
        for (int index : passage.chunks(seed)) {
            ByteBuf chunk = Unpooled.buffer(Passage.CHUNK_BYTES);
            store.read(passage.header.chunkOffset(index), passage.header.chunkLength(index), chunk);
            assertThat(chunk).isEqualTo(passage.chunk(index));
        }
        store.close();
    }

    @Test
    void aReceivedDirectoryLeavesNoPooledMemoryOnTheHeap() throws IOException {
        Passage passage = Passage.of(SampleTree.make(temp.resolve("original"), 5, 1));
        long before = pooledHeapAllocations();

        passage.complete(Files.createDirectory(temp.resolve("in")));

        assertThat(pooledHeapAllocations()).isEqualTo(before);
    }

    private static long pooledHeapAllocations() {
        return ((PooledByteBufAllocator) BufferPools.FILES)
                .metric().heapArenas().stream()
                        .mapToLong(PoolArenaMetric::numAllocations)
                        .sum();
    }

    @Test
    void aNewVersionTakesTheNameAndTheFormerOneStaysAsItWas() throws IOException {
        Path in = Files.createDirectory(temp.resolve("in"));
        Path first = SampleTree.make(temp.resolve("first"), 50, 1);
        Passage.of(first).complete(in);
        Path before = in.resolve("app").toRealPath();
        Path second = SampleTree.make(temp.resolve("second"), 50, 2);
        Passage.of(second).complete(in);

        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(second));
        assertThat(SampleTree.listing(before)).isEqualTo(SampleTree.listing(first));
    }
}
