package dev.banyan.overlay.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.bulk.disk.CommitListener;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.IncomingFile;
import dev.banyan.overlay.bulk.transfer.UntrustedText;
import dev.banyan.overlay.release.SampleTree;
import dev.banyan.overlay.release.store.ContentId;
import dev.banyan.overlay.release.store.StoredVersion;
import dev.banyan.overlay.release.store.Versions;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contents that arrive before the table, as those of an update do. */
class IncomingDirectoryTest {
    private static final int FILE_BYTES = 500_000;
    private static final int FILES = 10;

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
        store.finish(passage.header.metadata(), CommitListener.UNHEARD);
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
                .satisfies(failure -> assertThat(UntrustedText.reason(failure.getMessage()))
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
