package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageSettings;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.SparseSample;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.overlay.files.release.store.ReceivedArea;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.Versions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Contents that arrive before the table, as those of an update do. */
class IncomingDirectoryTest {
    private static final int FILE_BYTES = 500_000;
    private static final int FILES = 10;
    private static final int SMALL_FILES = 500;
    private static final Pruning PRUNING = new Pruning(InstantSource.system(), _ -> {}, Pins.NONE, List.of());

    @TempDir
    private Path temp;

    private Path original;
    private Path in;

    @BeforeEach
    void makeRelease() throws IOException {
        original = Files.createDirectory(temp.resolve("app"));
        in = Files.createDirectory(temp.resolve("in"));
        byte[] content = new byte[FILE_BYTES];
        for (int file = 0; file < FILES; file++) {
            new Random(file).nextBytes(content);
            Files.write(original.resolve("data" + file), content);
        }
    }

    private static void bringAllButTheTable(Passage passage, IncomingFile store) throws IOException {
        for (int index = 1; index < passage.header.chunkCount(); index++) {
            passage.bring(index, store);
        }
    }

    private long bytesOnDisk() throws IOException {
        try (Stream<Path> files = Files.walk(in)) {
            return files.map(Path::toFile).mapToLong(File::length).sum();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void smallFilesFitALimitJustAboveTheirBlocks(boolean isUpdate) throws IOException {
        Passage passage = smallFiles();
        DiskBudget budget = budgetOf(SMALL_FILES * 4096 * 3 / 2);
        IncomingFile store = open(passage, budget);

        if (isUpdate) {
            bringAllButTheTable(passage, store);
        }
        passage.bring(0, store);
        if (!isUpdate) {
            bringAllButTheTable(passage, store);
        }

        // The files are on disk now, so they are no longer claimed.
        assertThat(budget.claimIfFree(in.resolve("other"), SMALL_FILES * 4096 * 2 / 5))
                .isPresent();
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(in.resolve("app/0")).hasSize(1500);
    }

    @Test
    void smallFilesWhoseBlocksExceedTheLimitAreRefusedBeforeTheyAreCreated() throws IOException {
        Passage passage = smallFiles();
        IncomingFile store = open(passage, budgetOf(SMALL_FILES * 3000));

        assertThatThrownBy(() -> passage.bring(0, store)).hasMessageContaining("banyan.storage.limit");
        assertThat(bytesOnDisk()).isLessThan(2 * Passage.CHUNK_BYTES);
        store.close();
    }

    @Test
    void aSparseFileThatIsReusedFromAnotherNameKeepsItsHoles() throws IOException {
        Path image =
                SparseSample.write(Files.createDirectory(temp.resolve("vm")).resolve("disk.img"));
        Passage.of(temp.resolve("vm"), "first", 1).complete(in);
        Passage passage = Passage.of(temp.resolve("vm"), "second", 1);
        IncomingFile store = open(passage, budgetOf(0));

        passage.bring(0, store);
        assertThat(store.directory().orElseThrow().reuseStoredFiles(_ -> {}).cardinality())
                .isEqualTo(passage.header.chunkCount() - 1);
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        SparseSample.assertSparseCopy(image, in.resolve("second/disk.img"));
    }

    private Passage smallFiles() throws IOException {
        Path small = Files.createDirectory(temp.resolve("small"));
        for (int file = 0; file < SMALL_FILES; file++) {
            Files.writeString(small.resolve(Integer.toString(file)), "x".repeat(1500));
        }
        return Passage.of(small);
    }

    private DiskBudget budgetOf(long limitBytes) {
        DiskBudget budget = new DiskBudget(new StorageSettings(OptionalLong.of(0), limitBytes, List.of()));
        budget.addArea(new ReceivedArea(() -> List.of(in), PRUNING));
        return budget;
    }

    private IncomingFile open(Passage passage, DiskBudget budget) throws IOException {
        ReceivedDirectories directories = new ReceivedDirectories(false, FileOpener.SYSTEM, PRUNING, budget);
        return Destination.of(in, passage.header, directories, FileOpener.SYSTEM)
                .withBudget(budget)
                .open(true);
    }

    @Test
    void aReleaseNeedsItsSizeOnlyOnce() throws IOException {
        AtomicLong peak = new AtomicLong();
        FileOpener measuring = (path, options, attributes) -> {
            peak.accumulateAndGet(bytesOnDisk(), Math::max);
            return FileOpener.SYSTEM.open(path, options, attributes);
        };
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, measuring);
        bringAllButTheTable(passage, store);
        passage.bring(0, store);
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        assertThat(peak.get()).isBetween((long) FILES * FILE_BYTES, FILES * FILE_BYTES + 2_000_000L);
        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(original));
    }

    @Test
    void chunksThatArriveOutOfOrderAreNotReadBackForTheContentId() throws IOException {
        AtomicLong reads = new AtomicLong();
        FileOpener counting = (path, options, attributes) -> {
            if (String.valueOf(path.getFileName()).startsWith("data") && !options.contains(StandardOpenOption.WRITE)) {
                reads.incrementAndGet();
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        };
        Passage passage = Passage.of(original);

        passage.complete(passage.open(in, counting));

        assertThat(reads).as("each file is opened once, to sync it").hasValue(FILES);
        StoredVersion version =
                new Versions(in.resolve("app"), FileOpener.SYSTEM).current().orElseThrow();
        assertThat(version.metadata().content()).isEqualTo(ContentId.of(version, FileOpener.SYSTEM));
    }

    @Test
    void aSmallUpdateOfManyFilesIsHashedWithoutOpeningThemAgain() throws IOException {
        AtomicLong reads = new AtomicLong();
        FileOpener counting = (path, options, attributes) -> {
            if (String.valueOf(path.getFileName()).endsWith("x") && !options.contains(StandardOpenOption.WRITE)) {
                reads.incrementAndGet();
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        };
        Path many = Files.createDirectory(temp.resolve("many"));
        for (int file = 0; file < SMALL_FILES; file++) {
            Files.writeString(many.resolve(file + "-" + "x".repeat(40)), "%3000d".formatted(file));
        }
        Passage passage = Passage.of(many);
        IncomingFile store = passage.open(in, counting);
        int changed = passage.header.chunkCount() / 2;

        for (int index = passage.header.chunkCount() - 1; index >= 0; index--) {
            if (index != changed) {
                passage.bring(index, store);
            }
        }
        passage.bring(changed, store);
        ByteBuf relayed = Unpooled.buffer();
        store.read(passage.header.chunkOffset(changed), Passage.CHUNK_BYTES, relayed);
        assertThat(relayed).isEqualTo(passage.chunk(changed));
        assertThat(reads).hasValue(0);
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(many));
        StoredVersion version =
                new Versions(in.resolve("app"), FileOpener.SYSTEM).current().orElseThrow();
        assertThat(version.metadata().content()).isEqualTo(ContentId.of(version, FileOpener.SYSTEM));
    }

    @Test
    void aLargeFileArrivesInRunsOfChunksThatAreNotAlignedWithIt() throws IOException {
        byte[] large = new byte[(int) DirectFile.CACHED_BYTES + 3_000_001];
        new Random(1).nextBytes(large);
        Files.write(original.resolve("data5-large"), large);
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);
        int runBytes = 20 * Passage.CHUNK_BYTES;
        int runs = (int) ((passage.header.fileBytes() - 1) / runBytes) + 1;

        // The manifest comes third, and the other runs in reverse.
        for (int run : IntStream.concat(IntStream.of(2, 1, 0), IntStream.iterate(runs - 1, n -> n > 2, n -> n - 1))
                .toArray()) {
            long position = (long) run * runBytes;
            int length = (int) Math.min(runBytes, passage.header.fileBytes() - position);
            ByteBuf bytes = Unpooled.buffer(length);
            passage.sent.content().read(position, length, bytes);
            store.write(position, bytes);
        }

        assertThat(store.isUntouched()).isTrue();
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(Files.mismatch(in.resolve("app/data5-large"), original.resolve("data5-large")))
                .isEqualTo(-1);
        StoredVersion version =
                new Versions(in.resolve("app"), FileOpener.SYSTEM).current().orElseThrow();
        assertThat(version.metadata().content()).isEqualTo(ContentId.of(version, FileOpener.SYSTEM));
    }

    /** The first file is complete after the 40th chunk, and the second one is not. */
    @ParameterizedTest
    @CsvSource({"data0, false", "data0, true", "data1, false"})
    void aFileThatAnotherProgramModifiesOrRemovesIsNoticed(String name, boolean removes) throws IOException {
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);
        for (int index = 0; index < passage.header.chunkCount(); index++) {
            passage.bring(index, store);
            if (index == 40) {
                try (Stream<Path> files = Files.walk(in)) {
                    tamper(files.filter(file -> file.endsWith(name)).findFirst().orElseThrow(), removes);
                }
            }
        }

        assertThat(store.isUntouched()).isFalse();
        store.discard();
    }

    @Test
    void aTruncationThatCoincidesWithAWriteIsNoticed() throws IOException {
        AtomicBoolean truncated = new AtomicBoolean();
        FileOpener losingOneWrite = (path, options, attributes) -> {
            if (path.endsWith("data3") && !truncated.getAndSet(true)) {
                Files.createFile(path);
                return FileOpener.SYSTEM.open(temp.resolve("lost"), options, attributes);
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        };
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, losingOneWrite);
        for (int index = 0; index < passage.header.chunkCount(); index++) {
            passage.bring(index, store);
        }

        assertThat(store.isUntouched()).isFalse();
        store.discard();
    }

    private static void tamper(Path file, boolean removes) throws IOException {
        Instant before = FileStatus.changeTime(file);
        do {
            Files.write(file, new byte[] {1, 2, 3}, StandardOpenOption.WRITE);
        } while (FileStatus.changeTime(file).equals(before)); // File times can be coarse.
        if (removes) {
            Files.delete(file);
        }
    }

    @Test
    void aFailureWhileContentsAreMovedIsNotForgottenWhenTheTableArrivesAgain() throws IOException {
        AtomicBoolean failed = new AtomicBoolean();
        FileOpener failingOnce = (path, options, attributes) -> {
            if (path.endsWith("data5") && !failed.getAndSet(true)) {
                throw new IOException("No space left on device");
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        };
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, failingOnce);
        bringAllButTheTable(passage, store);

        assertThatThrownBy(() -> passage.bring(0, store)).hasMessageContaining("disk full");
        assertThatThrownBy(() -> passage.bring(0, store)).hasMessageContaining("disk full");
        store.discard();
    }

    @Test
    void theCauseSurvivesAPathThatIsTooLongForTheRecipient() throws IOException {
        Files.createDirectories(original.resolve(("d".repeat(199) + "/").repeat(4)));
        Path deep = Files.createDirectories(in.resolve(("e".repeat(199) + "/").repeat(17)));

        assertThatThrownBy(() -> Passage.of(original).complete(deep))
                .satisfies(failure -> assertThat(UntrustedText.sanitiseReason(failure.getMessage()))
                        .startsWith("cannot write")
                        .endsWith("File name too long"));
    }

    @Test
    void aManifestThatIsCorruptedAfterItsVerificationWritesNothingOutsideTheCopy() throws IOException {
        Passage passage = Passage.of(original);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);
        passage.bring(0, store);
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(in, "*.part")) {
            for (Path part : parts) {
                String manifest = Files.readString(part, StandardCharsets.ISO_8859_1);
                Files.writeString(part, manifest.replace("data0", "../a0"), StandardCharsets.ISO_8859_1);
            }
        }

        assertThatThrownBy(() -> passage.bring(1, store)).hasMessageContaining("was corrupted");
        store.discard();
    }
}
