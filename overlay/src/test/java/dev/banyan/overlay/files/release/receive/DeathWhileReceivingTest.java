package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.Versions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A receiver that dies at any step has the old version or the new one, and its next life completes the new one. */
@Tag("long")
class DeathWhileReceivingTest {
    @TempDir
    private Path temp;

    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Once it counts, opens so many files, and then nothing any more. */
    private static final class DyingOpener implements FileOpener {
        private final int most;
        private int opened = -1;

        DyingOpener(int most) {
            this.most = most;
        }

        void count() {
            opened = 0;
        }

        @Override
        public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            if (opened >= 0 && opened++ >= most) {
                throw new Killed();
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        }
    }

    @Test
    void leavesTheOldVersionOrTheNewOne() throws IOException {
        Path old = SampleTree.make(temp.resolve("old"), 2, 1);
        Path next = SampleTree.make(temp.resolve("next"), 8, 2);
        Map<String, String> oldListing = SampleTree.listing(old);
        Map<String, String> nextListing = SampleTree.listing(next);
        boolean survived = false;
        int deaths = 0;
        for (int step = 0; !survived; step++) {
            Path in = Files.createDirectory(temp.resolve("in" + step));
            Passage.of(old).complete(in);

            survived = livesThrough(Passage.of(next), in, new DyingOpener(step), step);
            deaths += survived ? 0 : 1;

            assertThat(SampleTree.listing(in.resolve("app")))
                    .as("after step " + step)
                    .isIn(oldListing, nextListing);
            Passage.of(next).complete(in);
            assertThat(SampleTree.listing(in.resolve("app")))
                    .as("after step " + step)
                    .isEqualTo(nextListing);
            new Versions(in.resolve("app"), FileOpener.SYSTEM)
                    .prune(Instant.now().plus(Duration.ofHours(1)), Pins.NONE, List.of());
            try (Stream<Path> left = Files.list(in)) {
                assertThat(left)
                        .as("after step " + step)
                        .containsExactlyInAnyOrder(in.resolve("app"), in.resolve("app.versions"));
            }
        }
        assertThat(deaths).isGreaterThan(20);
    }

    private static boolean livesThrough(Passage passage, Path in, DyingOpener opener, int seed) throws IOException {
        IncomingFile store = passage.open(in, opener);
        opener.count();
        try {
            for (int index : passage.chunks(seed)) {
                passage.bring(index, store);
                store.recordChunk(index, () -> new byte[passage.header.pageBytes(passage.header.pageOf(index))]);
            }
            store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
            return true;
        } catch (Killed e) {
            return false;
        } finally {
            store.close();
        }
    }

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // Yielding only makes a switch between the two reads more likely.
    void aProgramThatResolvesTheNameOnceSeesOneVersion() throws Exception {
        Path in = Files.createDirectory(temp.resolve("in"));
        Path app = Files.createDirectory(temp.resolve("app"));
        int versions = 50;
        version(app, 0).complete(in);
        CompletableFuture<Integer> rounds = new CompletableFuture<>();
        AtomicBoolean over = new AtomicBoolean();
        Thread reader = new Thread(() -> {
            try {
                int count = 0;
                while (!over.get()) {
                    Path once = in.resolve("app").toRealPath();
                    String first = Files.readString(once.resolve("first"));
                    Thread.yield();
                    assertThat(Files.readString(once.resolve("sub").resolve("second")))
                            .isEqualTo(first);
                    count++;
                }
                rounds.complete(count);
            } catch (IOException | AssertionError e) {
                rounds.completeExceptionally(e);
            }
        });
        reader.start();
        try {
            for (int number = 1; number <= versions; number++) {
                version(app, number).complete(in);
            }
        } finally {
            over.set(true);
        }
        assertThat(rounds.get()).isPositive();
        assertThat(in.resolve("app").resolve("first")).hasContent("version " + versions);
    }

    private static Passage version(Path app, int number) throws IOException {
        Files.writeString(app.resolve("first"), "version " + number);
        Files.writeString(Files.createDirectories(app.resolve("sub")).resolve("second"), "version " + number);
        return Passage.of(app);
    }

    @Test
    void losesNothingThatCameIfItDiesBeforeTheNameIsGiven() throws IOException {
        Path in = Files.createDirectory(temp.resolve("in"));
        Path original = SampleTree.make(temp.resolve("app"), 8, 1);
        Passage passage = Passage.of(original);
        DyingOpener opener = new DyingOpener(0);
        IncomingFile store = passage.open(in, opener);
        for (int index : passage.chunks(1)) {
            passage.bring(index, store);
            store.recordChunk(index, () -> new byte[passage.header.pageBytes(passage.header.pageOf(index))]);
        }
        opener.count();
        assertThatThrownBy(() -> store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS))
                .isInstanceOf(Killed.class);
        store.close();

        IncomingFile next = passage.open(in, FileOpener.SYSTEM);
        assertThat(next.earlierCopy().orElseThrow().claimed().cardinality()).isEqualTo(passage.header.chunkCount());
        for (int index : passage.chunks(1)) {
            ByteBuf chunk = Unpooled.buffer(Passage.CHUNK_BYTES);
            next.read(passage.header.chunkOffset(index), passage.header.chunkLength(index), chunk);
            assertThat(chunk).isEqualTo(passage.chunk(index));
        }
        next.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        next.close();

        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(original));
    }
}
