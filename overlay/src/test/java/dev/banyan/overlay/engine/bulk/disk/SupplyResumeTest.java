package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which partial copies a supply resumes. */
class SupplyResumeTest {
    @TempDir
    Path directory;

    private static TransferHeader header(String source, TransferKind kind) {
        return Fixtures.header(Fixtures.node(source), 1000).withNameAndKind("app@0", kind);
    }

    private static DirectoryHeader version(String digit) {
        return DirectoryHeader.of(digit.repeat(64), 5, 1, false);
    }

    /** Opens the copy, leaves it behind, and returns whether it was resumed. */
    private boolean resumes(TransferHeader header) throws IOException {
        PartialCopyPaths name = PartialCopyPaths.all(directory, header).get(0);
        Files.write(name.part(), new byte[1]);
        ResumeAttempt attempt = ResumeAttempt.of(name.state(), header, FileOpener.SYSTEM, name.partExisted() ? 1 : -1);
        attempt.close();
        return attempt.partialCopy().isPresent();
    }

    @Test
    void anotherHolderResumesOnlyTheSameVersion() throws IOException {
        assertThat(resumes(header("a", new TransferKind.Supply(version("0"))))).isFalse();
        assertThat(resumes(header("b", new TransferKind.Supply(version("0"))))).isTrue();
        assertThat(resumes(header("b", new TransferKind.Supply(version("1"))))).isFalse();
    }

    @Test
    void aCopyOfAnEarlierReleaseResumes() throws IOException {
        // Up to 0.2.0, a supply had the key of a release.
        assertThat(resumes(header("a", new TransferKind.Release(version("0"), 0))))
                .isFalse();
        assertThat(resumes(header("a", new TransferKind.Supply(version("0"))))).isTrue();
    }
}
