package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartialFileTest {
    private static final String URL = "http://host/model";
    private static final String VERSION = "ab".repeat(32);
    private static final String FORMAT_1 =
            "begin\nbanyan partial 1 94f57f110c85465914c7047ddda7c4fe49b738c2fd4f46b3e8cbaf4695f63f59 " + VERSION;

    @TempDir
    Path directory;

    private Path kept() {
        return directory.resolve(".banyan-9372c470eeadd5ec.partial");
    }

    private Optional<String> complete(String url, String expected) {
        Path file = directory.resolve("model");
        try (ContentTarget target = ContentTarget.file(file, Optional.of("sha256:" + Sha256.hex(expected)), false)) {
            Optional<String> version = target.resume(url, note -> {});
            target.write(new byte[] {'!'}, 1);
            target.commit();
            assertThat(file).hasContent(expected);
            return version;
        }
    }

    @Test
    void aFileOfFormat1IsContinued() throws IOException {
        Files.writeString(kept(), FORMAT_1);

        assertThat(complete(URL, "begin!")).contains(VERSION);
        assertThat(directory.toFile().list()).containsExactly("model");
    }

    @Test
    void anotherUrlAnotherFormatAndATruncatedFileAreDiscarded() throws IOException {
        Files.writeString(kept(), FORMAT_1);
        assertThat(complete(URL + "2", "!")).isEmpty();
        for (String content : List.of(FORMAT_1.replace("partial 1", "partial 2"), FORMAT_1.substring(0, 100), "")) {
            Files.writeString(kept(), content);
            assertThat(complete(URL, "!")).isEmpty();
        }
        assertThat(kept()).doesNotExist();
    }

    @Test
    void aLinkIsNotFollowed() throws IOException {
        Files.createSymbolicLink(kept(), Files.writeString(directory.resolve("other"), FORMAT_1));

        assertThat(complete(URL, "!")).isEmpty();
    }

    @Test
    void aCommandThatFailsAtOnceKeepsTheFile() throws IOException {
        Files.writeString(kept(), FORMAT_1);

        try (ContentTarget target = ContentTarget.file(directory.resolve("model"), Optional.empty(), false)) {
            assertThat(target.resume(URL, note -> {})).isPresent();
        }

        assertThat(kept()).hasContent(FORMAT_1);
    }
}
