package dev.banyan.bench.harness;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {
    private static final Duration POLL = Duration.ofMillis(5);

    @TempDir
    private Path directory;

    /** Starts a script, and waits for its first output. */
    private ChildProcess start(String script) throws IOException {
        Path log = directory.resolve("log");
        ChildProcess child = ChildProcess.start("script", ChildProcess.tethered(List.of("sh", "-c", script)), log);
        await().until(() -> Files.size(log) > 0);
        return child;
    }

    @Test
    void reportsAnEarlyExitWithTheLog() throws IOException {
        try (ChildProcess child = start("echo broken >&2; exit 3")) {
            assertThatThrownBy(() -> child.awaitReady(SOON, POLL, () -> false))
                    .hasMessage("script exited with status 3; end of its log: broken");
        }
    }

    @Test
    void reportsATimeoutWithTheLog() throws IOException {
        try (ChildProcess child = start("echo started; exec sleep 600")) {
            assertThatThrownBy(() -> child.awaitReady(Duration.ZERO, POLL, () -> false))
                    .hasMessage("script was not ready within 0 s; end of its log: started");
        }
    }

    @Test
    void terminatesGracefullyAfterAPause() throws IOException {
        try (ChildProcess child = start("trap 'exit 7' TERM; echo started; while :; do sleep 0.1; done")) {
            child.signal("STOP");
            child.signal("CONT");

            assertThat(child.terminate(SOON)).isTrue();
            assertThat(child.exitValue()).isEqualTo(7);
        }
    }

    @Test
    void endsWhenThePipeFromThisJvmCloses() throws IOException {
        try (ChildProcess child = start("echo started; exec sleep 600")) {
            child.stdin().close();

            assertThat(child.awaitExit(SOON)).isTrue();
        }
    }

    @Test
    void endsWithItsDescendantsWhenItsHarnessCloses() throws IOException {
        Harness harness = new Harness();
        ChildProcess child = harness.adopt(start("sleep 600 & echo started; wait"));
        List<ProcessHandle> descendants =
                ProcessHandle.of(child.pid()).orElseThrow().descendants().toList();

        harness.close();

        assertThat(child.isAlive()).isFalse();
        assertThat(harness.scratch()).doesNotExist();
        // A process that has exited but is not reaped yet has no command.
        await().until(() ->
                descendants.stream().allMatch(each -> each.info().command().isEmpty()));
    }
}
