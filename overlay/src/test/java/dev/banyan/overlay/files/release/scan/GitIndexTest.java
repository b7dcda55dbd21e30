package dev.banyan.overlay.files.release.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GitIndexTest {
    @TempDir
    private Path checkout;

    private int run(String script) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(checkout.toFile());
        shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        return shell.start().waitFor();
    }

    @Test
    void readsThePathsThatGitHasWrittenAndNoneFromOtherFormats() throws Exception {
        assumeTrue(run("git init -q") == 0, "there is no git");
        Path index = checkout.resolve(".git/index");
        assertThat(GitIndex.paths(index)).isEmpty();
        // Every length of padding.
        List<String> paths = List.of("a", "bb", "c/c", ".env", "c/eee", "c/.env", "ggggggg", "hhhhhhhh");
        assertThat(run("mkdir c; touch " + String.join(" ", paths) + "; git add .; touch untracked"))
                .isZero();
        assertThat(GitIndex.paths(index)).hasSameElementsAs(paths);

        assertThat(run("git update-index --skip-worktree bb")).isZero();
        assertThat(GitIndex.paths(index)).as("version 3").hasSameElementsAs(paths);
        Path truncated = Files.write(checkout.resolve(".git/part"), Arrays.copyOf(Files.readAllBytes(index), 100));
        assertThat(GitIndex.paths(truncated)).isEmpty();

        assertThat(run("git update-index --index-version 4")).isZero();
        assertThat(GitIndex.paths(index)).isEmpty();
    }
}
