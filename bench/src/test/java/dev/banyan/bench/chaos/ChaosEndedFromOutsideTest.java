package dev.banyan.bench.chaos;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.Main;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SIGTERM stands for Ctrl-C, because a process that was started in the background can ignore SIGINT. */
@Tag("benchmark")
class ChaosEndedFromOutsideTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noProcessFileOrNamespaceRemains(boolean killed) throws IOException {
        Process run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Main.class.getName(),
                        "bench",
                        "chaos",
                        "--nodes=4",
                        "--dir=" + directory)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            await().atMost(SOON).until(() -> !run.isAlive() || firstNodeHasStarted());
            List<ProcessHandle> processes = run.descendants().toList();
            assertThat(processes).as("the run's processes").isNotEmpty();

            assertThat(
                            killed
                                    ? run.toHandle().destroyForcibly()
                                    : run.toHandle().destroy())
                    .isTrue();

            await().atMost(SOON).untilAsserted(() -> {
                assertThat(processes).noneMatch(ProcessHandle::isAlive);
                assertThat(directory).isEmptyDirectory();
                assertThat(entries(new File("/var/run/netns")))
                        .noneMatch(namespace -> namespace.getName().contains("-" + run.pid() + "-"));
            });
        } finally {
            run.destroyForcibly();
        }
    }

    private boolean firstNodeHasStarted() {
        return entries(directory.toFile())
                .anyMatch(run -> Files.exists(run.toPath().resolve("logs/node-1.log")));
    }

    private static Stream<File> entries(File parent) {
        return Stream.of(Objects.requireNonNullElse(parent.listFiles(), new File[0]));
    }
}
