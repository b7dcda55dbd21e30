package dev.banyan.overlay.files.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookLauncherTest {
    @Test
    void aStoppedLauncherStartsNoProgram(@TempDir Path directory) throws IOException {
        // The program is missing, so every attempt to start it shows as a failed run.
        Invocation invocation = new Invocation("source", directory, "v1", Map.of())
                .withProgram(new Invocation.Program(
                        List.of(directory.resolve("missing").toString()), Optional.empty()));
        HookLauncher launcher = new HookLauncher(Duration.ofMinutes(1));
        assertThat(launcher.run(HookProcess.Role.HOOK, invocation, "before")).isPresent();

        launcher.stop();

        assertThat(launcher.run(HookProcess.Role.HOOK, invocation, "after")).isEmpty();
    }
}
