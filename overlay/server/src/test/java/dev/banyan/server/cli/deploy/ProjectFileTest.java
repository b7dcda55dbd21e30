package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectFileTest {
    @TempDir
    Path root;

    @Test
    void parentDirectoriesAreSearchedOnlyWithinARepository() throws IOException {
        Path file = Files.createFile(root.resolve(ProjectFile.FILE_NAME));
        Path below = Files.createDirectories(root.resolve("src/web"));
        Files.createFile(root.resolve("src/.git"));
        assertThat(ProjectFile.search(below)).isEmpty();

        Files.move(root.resolve("src/.git"), root.resolve(".git"));
        assertThat(ProjectFile.search(below)).contains(file);
    }

    @Test
    @Tag("long")
    void anotherNameDoesNotDropTheHooksOfTheSameContent() throws IOException, InterruptedException {
        Files.writeString(
                root.resolve(ProjectFile.FILE_NAME), "name = shop, path = dist, hooks.health-check = \"exit 1\"");
        assertThat(deploy("dist")).contains("the hooks of", "--project", "--no-hooks");
        assertThat(deploy("dist", "--no-hooks")).contains("ignoring ").doesNotContain("the hooks of");
        assertThat(deploy("docs")).contains("ignoring ").doesNotContain("the hooks of");
    }

    /** Returns the errors of a deployment under another name. No node runs, so it always fails. */
    private String deploy(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = CommandProcess.of("deploy", "--name=staging", "--node=absent.conf");
        builder.command().addAll(List.of(arguments));
        try (CommandProcess command = CommandProcess.start(builder.directory(root.toFile()))) {
            assertThat(command.exitCode()).isNotZero();
            return command.err();
        }
    }

    @Test
    void aByteOrderMarkAndWindowsLineEndingsAreAccepted() throws IOException {
        Path file = Files.writeString(
                root.resolve(ProjectFile.FILE_NAME), "\uFEFFname = shop\r\npath = dist\r\nby-site = on\r\n");

        assertThat(ProjectFile.read(file).path()).contains(root.resolve("dist"));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE"})
    void aBareCarriageReturnEndsAComment(Charset charset) throws IOException {
        Path file =
                Files.write(root.resolve(ProjectFile.FILE_NAME), "name = shop\r# a\rpath = dist\r".getBytes(charset));

        assertThat(ProjectFile.read(file).path()).contains(root.resolve("dist"));
    }

    @Test
    void aFileThatWouldBeSkippedByMistakeIsRefused() throws IOException {
        Path file = Files.writeString(root.resolve(ProjectFile.FILE_NAME + ".txt"), "name = “shop”");

        assertThatThrownBy(() -> ProjectFile.search(root))
                .hasMessageContaining("rename it to " + ProjectFile.FILE_NAME);
        assertThatThrownBy(() -> ProjectFile.read(file)).hasMessageContaining("typographic quotes");
    }

    @Test
    void anEightBitEncodingIsRefused() throws IOException {
        Path file = Files.write(
                root.resolve(ProjectFile.FILE_NAME),
                "name = shop\r\npath = Bäume\r\n".getBytes(Charset.forName("windows-1252")));

        assertThatThrownBy(() -> ProjectFile.read(file)).hasMessageContainingAll(ProjectFile.FILE_NAME, "as UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "environments.live.cannary = 1, unknown option",
        "interval = soon, soon",
        "hooks.activte = restart, unknown hook",
        "hooks.activate = [], must begin with a program",
        "hooks = restart, hooks",
        "environments.live.hooks.activate = restart, top level",
        "images = [Shop], Shop",
        "environments = [live], environments"
    })
    void aMistakeIsReportedWithItsLine(String line, String message) throws IOException {
        Path file = Files.writeString(root.resolve(ProjectFile.FILE_NAME), "name = shop\n" + line);

        assertThatThrownBy(() -> ProjectFile.read(file))
                .hasMessageContainingAll(ProjectFile.FILE_NAME + ": 2", message);
    }
}
