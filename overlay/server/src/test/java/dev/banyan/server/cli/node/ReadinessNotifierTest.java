package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.daemon.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ReadinessNotifierTest {
    @TempDir
    Path runtime;

    private final List<List<String>> sent = new ArrayList<>();
    private final CompletableFuture<Done> ended = new CompletableFuture<>();

    private long nowNanos;

    /** Starts a node that is ready after these obstacles, each of which lasts six minutes. */
    private void start(String timeout, String... obstacles) {
        Queue<String> left = new ArrayDeque<>(List.of(obstacles));
        report(timeout)
                .awaitReady(
                        new RunningNode() {
                            @Override
                            public String summary() {
                                return "node a";
                            }

                            @Override
                            public List<Executor> eventLoops() {
                                return List.of();
                            }

                            @Override
                            public Optional<String> healthProblem() {
                                nowNanos += Duration.ofMinutes(6).toNanos();
                                return Optional.ofNullable(left.poll());
                            }

                            @Override
                            public CompletionStage<Done> ended() {
                                return ended;
                            }

                            @Override
                            public void stop() {}
                        },
                        ended);
    }

    private ReadinessNotifier report(String timeout) {
        return new ReadinessNotifier(
                Map.of(
                        "NOTIFY_SOCKET",
                        "any",
                        "RUNTIME_DIRECTORY",
                        runtime.toString(),
                        "BANYAN_READY_TIMEOUT",
                        timeout),
                sent::add,
                () -> nowNanos);
    }

    @Test
    void reportsReadinessOnceTheNodeHasJoined() {
        start("1h", "joining");
        assertThat(sent).containsExactly(List.of("READY=1", "STATUS=node a"));
    }

    @Test
    void aStartWithoutTheClusterFailsAndOnlyTheNextOneKeepsRunning() {
        assertThatThrownBy(() -> start("0s", "no seed")).hasMessageContaining("no seed");
        assertThat(sent).isEmpty();

        start("0s", "no seed");
        assertThat(sent).hasSize(2).endsWith(List.of("READY=1", "STATUS=node a"));
        assertThat(sent.get(0).toString())
                .contains("EXTEND_TIMEOUT_USEC=360000000", "not ready", "no seed")
                .doesNotContain("READY=1");

        assertThatThrownBy(() -> start("0s", "no seed")).hasMessageContaining("no seed");
    }

    @Test
    void aRepeatedStartWithoutTheClusterFailsToo() {
        assertThatThrownBy(() -> start("0s", "no seed")).hasMessageContaining("no seed");
        assertThatThrownBy(() -> start("0s", "no seed", "no seed")).hasMessageContaining("no seed");
        assertThat(sent.toString()).doesNotContain("READY=1");
    }

    @Test
    void aNodeThatHasEndedIsNotReady() {
        ended.complete(Done.getInstance());
        start("1h");
        assertThat(sent).isEmpty();
    }

    @Test
    void aCauseIsOneAssignment() {
        report("1h").reportFailure(new CommandFailedException("bad\nREADY=1"));
        assertThat(sent).containsExactly(List.of("STATUS=bad READY=1"));
    }

    @Test
    void namesAnInvalidTimeout() {
        assertThatThrownBy(() -> start("soon")).hasMessageContaining("BANYAN_READY_TIMEOUT");
    }
}
