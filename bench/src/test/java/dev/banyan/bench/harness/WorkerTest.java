package dev.banyan.bench.harness;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WorkerTest {
    private static final Jvm SMALL = Jvm.tuned("-Xmx32m", Jvm.C1_ONLY);

    private record Parcel(Path path, List<Integer> numbers) {}

    @Test
    void runsRequestsOnItsTargetAndEndsWithItsHarness() {
        Path logs;
        Worker<AtomicInteger> worker;
        try (Harness harness = new Harness()) {
            logs = harness.logs();
            worker = harness.startWorker("counter", SMALL, () -> new AtomicInteger(7));

            Reading<Integer> first = worker.measure(AtomicInteger::get, SOON);
            Reading<Integer> second = worker.measure(
                    counter -> {
                        System.out.println("this is no response");
                        return counter.addAndGet(2);
                    },
                    SOON);
            List<Parcel> parcels = List.of(new Parcel(harness.scratch().resolve("a b"), List.of(1, 2)));
            List<Parcel> echoed = worker.call(counter -> parcels);

            assertThat(second.value() - first.value()).isEqualTo(2);
            assertThat(second.secondsSince(first)).isPositive();
            assertThat(second.cpuNanos()).isGreaterThanOrEqualTo(first.cpuNanos());
            assertThat(echoed).isEqualTo(parcels);
            assertThatThrownBy(() -> worker.run(counter -> {
                        throw new IOException("cannot sing");
                    }))
                    .isInstanceOf(BenchException.class)
                    .hasMessageContaining("counter: cannot sing");
            assertThatThrownBy(() -> worker.call(counter -> harness.logs()))
                    .hasMessageContaining("captures a value that cannot be sent");
        }

        await().until(() -> !worker.process().isAlive());
        assertThat(logs).doesNotExist();
    }

    @Test
    void endsWithItsInputEvenWhileARequestBlocks() throws IOException {
        try (Harness harness = new Harness()) {
            Worker<Object> worker = harness.startWorker("blocked", SMALL, Object::new);
            CompletableFuture<?> blocked = worker.submit(target -> {
                System.err.println("blocking");
                return new CompletableFuture<>().join();
            });
            await().until(() -> worker.process().logExcerpt().contains("blocking"));

            worker.process().stdin().close();

            await().until(blocked::isCompletedExceptionally);
            assertThat(worker.process().awaitExit(SOON)).isTrue();
            assertThat(worker.process().exitValue()).isZero();
        }
    }

    @Test
    void aWarningOfTheJvmIsNoResponse() {
        assertResponds(Jvm.tuned("-Xmx32m", "-Xmn64m"));
    }

    @Test
    void theOutputOfAProfilerIsNoResponse(@TempDir Path directory) {
        // The flight recorder announces its recording on standard output, as native agents do.
        assertResponds(Jvm.tuned("-Xmx64m", "-XX:StartFlightRecording=filename=" + directory.resolve("worker.jfr")));
    }

    private static void assertResponds(Jvm jvm) {
        try (Harness harness = new Harness()) {
            assertThat(harness.startWorker("noisy", jvm, () -> 7)
                            .measure(target -> target, SOON)
                            .value())
                    .isEqualTo(7);
        }
    }

    @Test
    void reportsTheLogOfAWorkerWhoseFactoryFailed() {
        try (Harness harness = new Harness()) {
            Worker<Object> worker = harness.startWorker("mortal", SMALL, () -> {
                throw new IOException("the last words");
            });

            assertThatThrownBy(worker::reading)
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
