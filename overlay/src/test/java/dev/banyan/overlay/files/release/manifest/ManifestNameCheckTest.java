package dev.banyan.overlay.files.release.manifest;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestNameCheckTest {
    @TempDir
    Path directory;

    private static final NameRules MACOS = new NameRules(OperatingSystem.MACOS, StandardCharsets.UTF_8);

    @Test
    void namesThatAreOneFileAreRefused() {
        assertThatThrownBy(() -> check(MACOS, true, "Notes", "a/", "a/b", "notes"))
                .hasMessageContaining("'notes'")
                .hasMessageContaining("treats it as 'Notes'");
        assertThatThrownBy(() -> check(MACOS, true, RawNames.ofText("a\u0308"), RawNames.ofText("\u00e4")))
                .hasMessageContaining("treats it as");
    }

    @Test
    void similarNamesPassInOtherDirectoriesOrOnACaseSensitiveVolume() throws IOException {
        check(MACOS, true, "Notes", "a/", "a/notes");
        check(MACOS, false, "Notes", "notes");
    }

    @Test
    void aNameThatCannotBeStoredIsRefusedWithItsRule() throws IOException {
        assertThatThrownBy(() -> check(
                        new NameRules(OperatingSystem.WINDOWS, StandardCharsets.UTF_8),
                        true,
                        "logs/",
                        "logs/12:00.log"))
                .hasMessageContaining("'logs/12:00.log': Windows reserves ':'");
        assertThatThrownBy(() -> check(MACOS, true, "\u00e4")).hasMessageContaining("valid UTF-8");
        check(new NameRules(OperatingSystem.LINUX, StandardCharsets.US_ASCII), true, "12:00.log", "\u00e4");
    }

    /** A path that ends with a slash is a directory. */
    private void check(NameRules rules, boolean confuses, String... paths) throws IOException {
        try (FileChannel file = Scratch.open(directory, "manifest", "")) {
            ManifestWriter writer = new ManifestWriter(file);
            writer.add(entry("/"));
            for (String path : paths) {
                writer.add(entry(path));
            }
            writer.finish();
            ManifestNameCheck.requireStorable(
                    ManifestIndex.of(
                                    (at, length, into) -> PositionalIo.readFully(file, at, length, into),
                                    file.size(),
                                    0)
                            .newReader(),
                    rules,
                    (one, other) -> confuses);
        }
    }

    private static ManifestEntry entry(String path) {
        return new ManifestEntry(
                path.endsWith("/") ? ManifestEntry.Kind.DIRECTORY : ManifestEntry.Kind.FILE,
                path.replaceFirst("/$", ""),
                0755,
                Instant.EPOCH,
                0,
                "",
                "",
                "");
    }
}
