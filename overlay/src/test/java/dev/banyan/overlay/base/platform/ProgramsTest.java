package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramsTest {
    @TempDir
    Path directory;

    @Test
    void windowsGetsAnAbsolutePathAndNoSearchOfTheWorkingDirectory() throws IOException {
        Path program = program();

        ProcessBuilder builder = Programs.builder(List.of("tool", "a"), true, Map.of("Path", directory.toString()));

        assertThat(builder.command()).containsExactly(program.toString(), "a");
        assertThat(builder.environment()).containsKey("NoDefaultCurrentDirectoryInExePath");
    }

    @Test
    void windowsIgnoresRelativeEntriesOfTheSearchPath() throws IOException {
        program();
        Path relative = Path.of("").toRealPath().relativize(directory.toRealPath());
        assertThat(Programs.find("tool", List.of(relative))).isPresent();

        assertThatThrownBy(() -> Programs.builder(List.of("tool"), true, Map.of("PATH", relative.toString())))
                .hasMessage("tool is not on the PATH");
    }

    @Test
    void aPathAndTheCommandsOfOtherSystemsStayAsTheyAre() throws IOException {
        assertThat(Programs.builder(List.of("./tool"), true, Map.of()).command())
                .containsExactly("./tool");
        assertThat(Programs.builder(List.of("tool"), false, Map.of()).command()).containsExactly("tool");
    }

    private Path program() throws IOException {
        Path program = Files.createFile(directory.resolve("tool"));
        Permissions.set(program, "rwx------");
        return program;
    }
}
