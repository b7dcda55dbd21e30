package dev.banyan.overlay.files.release.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentModesTest {
    @TempDir
    Path directory;

    @Test
    void aSystemWithoutModesSendsReadableFilesAndExecutableScripts() throws IOException {
        SentModes modes = new SentModes(List.of("*.jar"));
        assertThat(modes.ofDirectory(FileModes.NONE)).isEqualTo(0755);
        assertThat(modes.ofFile(write("a", "text\r\n"), "a", FileModes.NONE)).isEqualTo(0644);
        assertThat(modes.ofFile(write("b", "#!/bin/sh\n"), "b", FileModes.NONE)).isEqualTo(0755);
        assertThat(modes.ofFile(write("c", "\177ELF"), "c", FileModes.NONE)).isEqualTo(0755);
        assertThat(modes.ofFile(write("d.jar", "PK"), "d.jar", FileModes.NONE)).isEqualTo(0755);
        assertThat(modes.finish(directory)).isEmpty();
    }

    @Test
    void aScriptWithCrlfGetsAWarning() throws IOException {
        SentModes modes = new SentModes(List.of());
        modes.ofFile(write("start", "#!/bin/sh\r\n"), "start", FileModes.NONE);
        assertThat(modes.finish(directory)).singleElement().asString().contains("CRLF", "start");
    }

    @Test
    void onlyNamedFilesChangeWhereThereAreModes() throws IOException {
        write("bin/tools/run", "x");
        write("other", "#!/bin/sh\n");
        FileModes.set(write("private.sh", "x"), 0640);
        assertThat(scan("bin/", "*.sh"))
                .containsAllEntriesOf(Map.of("bin/tools/run", 0755, "other", 0644, "private.sh", 0750));
        assertThat(FileModes.of(directory.resolve("app/private.sh"))).isEqualTo(0640);
    }

    @Test
    void aPatternThatMatchesNothingIsAnError() throws IOException {
        write("bin/run", "x");
        assertThatThrownBy(() -> scan("bin/run", "Bin/*")).hasMessageContaining("--executable 'Bin/*' matches no file");
        assertThatThrownBy(() -> scan("bin\\run")).hasMessageContaining("separate directories with '/'");
        assertThatThrownBy(() -> scan("!bin/run")).hasMessageContaining("matches no file");
    }

    @Test
    void aHardLinkCannotBeExecutableAlone() throws IOException {
        Files.createLink(directory.resolve("app/b"), write("a", "x"));
        assertThatThrownBy(() -> scan("b")).hasMessageContaining("a hard link to a");
        assertThat(scan("a", "b")).containsEntry("a", 0755).containsEntry("b", 0755);
    }

    @Test
    void aSingleFileCanBeNamed() throws IOException {
        Path file = write("run", "x");
        SentFile sent = SentFile.open(file, List.of("*"));
        sent.content().close();
        assertThat(sent.content().metadata().mode()).isEqualTo(0755);
        assertThatThrownBy(() -> SentFile.open(file, List.of("*.sh"))).hasMessageContaining("matches no file");
    }

    @Test
    void theOptionsKeepBothKindsOfPatternsApart() {
        DirectoryOptions options = DirectoryOptions.defaults()
                .withExecutable(List.of("old"))
                .withExecutable(List.of("bin"))
                .withInclude(List.of("a.log"));
        assertThat(options.executable()).containsExactly("bin");
        assertThat(options.reincluded()).containsExactly("a.log");
    }

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve("app").resolve(name);
        Files.createDirectories(file.getParent());
        FileModes.set(Files.writeString(file, content), 0644);
        return file;
    }

    private Map<String, Integer> scan(String... executable) throws IOException {
        try (FileChannel manifest = Scratch.open(directory, "manifest", "")) {
            ManifestReader entries = SentDirectory.open(
                            directory.resolve("app"), List.of(), List.of(), List.of(executable), false, 1, manifest)
                    .entries();
            Map<String, Integer> modes = new HashMap<>();
            while (entries.hasNext()) {
                ManifestEntry entry = entries.next();
                modes.put(entry.path(), entry.mode());
            }
            return modes;
        }
    }
}
