package dev.banyan.bench.live;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PartFleetTest {
    private static final List<String> SMALL = List.of("-Xmx32m", "-XX:TieredStopAtLevel=1");

    /** Gives back what it is told, and fails when told to. */
    public static final class Echo implements Part {
        public Echo() {}

        @Override
        public Object obey(String order, JsonNode details) {
            if (order.equals("die")) {
                System.err.println("the last words");
                Runtime.getRuntime().halt(3);
            }
            if (order.equals("hang")) {
                new CompletableFuture<>().join();
            }
            if (!order.equals("echo")) {
                throw new IllegalArgumentException("unknown order " + order);
            }
            System.out.println("this is no answer");
            return details;
        }

        @Override
        public void close() {}
    }

    @Test
    void asksProcessesAndEndsThem() {
        Path logs;
        PartProcess part;
        try (PartFleet fleet = new PartFleet()) {
            logs = fleet.logs();
            part = fleet.start("echo", Echo.class, SMALL);

            Reading first = part.await("echo", Wire.object().put("x", 7), SOON);
            Reading second = part.await("echo", Wire.object().put("x", 9), SOON);

            assertThat(second.grownSince(first, "x")).isEqualTo(2);
            assertThat(second.secondsSince(first)).isPositive();
            assertThat(second.cpuNanos()).isGreaterThanOrEqualTo(first.cpuNanos());
            assertThatThrownBy(() -> part.await("sing", Wire.object(), SOON))
                    .isInstanceOf(BenchException.class)
                    .hasMessageContaining("echo: unknown order sing");
        }
        await().until(() -> !part.alive());
        assertThat(logs).doesNotExist();
    }

    @Test
    void aProcessEndsWithItsInputEvenWhileAnOrderBlocks() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process part = new ProcessBuilder(
                        java,
                        PartFleet.COMPILE_QUICKLY,
                        "-cp",
                        System.getProperty("java.class.path"),
                        PartMain.class.getName(),
                        Echo.class.getName())
                .start();
        try {
            try (Writer orders = part.outputWriter()) {
                orders.write(Wire.line(new Wire.Order(1, "hang", Wire.object())) + "\n");
            }

            await().until(() -> !part.isAlive());
            assertThat(part.exitValue()).isZero();
        } finally {
            part.destroyForcibly();
        }
    }

    @Test
    void aWarningOfTheJvmIsNoAnswer() {
        try (PartFleet fleet = new PartFleet()) {
            PartProcess part = fleet.start("warned", Echo.class, List.of("-Xmx32m", "-Xmn64m"));

            assertThat(part.await("echo", Wire.object().put("x", 7), SOON).details())
                    .isEqualTo(Wire.object().put("x", 7));
        }
    }

    @Test
    void theOutputOfAProfilerIsNoAnswer(@TempDir Path directory) {
        try (PartFleet fleet = new PartFleet()) {
            // The flight recorder announces its recording on standard output, as native agents do.
            String record = "-XX:StartFlightRecording=filename=" + directory.resolve("part.jfr");
            PartProcess part = fleet.start("profiled", Echo.class, List.of("-Xmx64m", record));

            assertThat(part.await("echo", Wire.object().put("x", 7), SOON).details())
                    .isEqualTo(Wire.object().put("x", 7));
        }
    }

    @Test
    void tellsWhatAProcessSaidThatEnded() {
        try (PartFleet fleet = new PartFleet()) {
            PartProcess part = fleet.start("mortal", Echo.class, SMALL);

            assertThatThrownBy(() -> part.await("die", Wire.object(), SOON))
                    .isInstanceOf(BenchException.class)
                    .hasMessageContaining("mortal exited unexpectedly")
                    .hasMessageContaining("the last words");
        }
    }

    @Test
    void tellsTheFirstErrorRatherThanWhatFollowedFromIt() {
        List<String> log = List.of(
                "12:00:00.000 INFO  A - begins",
                "12:00:01.000 ERROR B - it is broken",
                "java.lang.IllegalStateException: why",
                "	at B.run(B.java:1)",
                "12:00:02.000 WARN  A - so I end");

        assertThat(LogExcerpt.of(log))
                .isEqualTo(
                        "; errors in its log: 12:00:01.000 ERROR B - it is broken | java.lang.IllegalStateException: why"
                                + " | 	at B.run(B.java:1)");
        assertThat(LogExcerpt.of(List.of("one", "two", "three", "four")))
                .isEqualTo("; end of its log: two | three | four");
        assertThat(LogExcerpt.of(List.of())).isEmpty();
    }
}
