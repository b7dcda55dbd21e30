package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.node.time.NodeTimer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.NoLogging$;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

class TicklessSchedulerTest {
    private static final Duration NEVER = Duration.ofDays(290 * 365);
    private static final FiniteDuration SHORT = FiniteDuration.create(1, TimeUnit.MILLISECONDS);

    private final ExecutionContext direct = ExecutionContext.fromExecutor(Runnable::run);
    private final List<String> ran = new CopyOnWriteArrayList<>();

    private static TicklessScheduler scheduler(boolean light) {
        return new TicklessScheduler(
                ConfigFactory.parseMap(Map.of("pekko.scheduler.tick-duration", "2ms", "banyan.light", light)),
                NoLogging$.MODULE$,
                Executors.defaultThreadFactory());
    }

    /** Returns the scheduler's thread, after the tasks that are due within 10 ms have run. */
    private Thread runDueTasks(TicklessScheduler scheduler) throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        scheduler.scheduleOnce(Duration.ofMillis(20), () -> thread.complete(Thread.currentThread()), direct);
        return thread.get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskRunsOnceAndNotEarly(boolean light) throws Exception {
        try (TicklessScheduler scheduler = scheduler(light)) {
            CompletableFuture<Long> at = new CompletableFuture<>();
            long begin = System.nanoTime();

            Cancellable task =
                    scheduler.scheduleOnce(Duration.ofMillis(15), () -> at.complete(System.nanoTime()), direct);

            assertThat(at.get(SOON.toSeconds(), TimeUnit.SECONDS) - begin).isGreaterThanOrEqualTo(15_000_000);
            assertThat(task.cancel()).isFalse();
            assertThat(task.isCancelled()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closingRunsOnlyTheMarkedTasksThatWereNotCancelled(boolean light) {
        TicklessScheduler scheduler = scheduler(light);
        scheduler.scheduleOnce(NEVER, () -> ran.add("plain"), direct);
        scheduler.scheduleOnce(NEVER, (Scheduler.TaskRunOnClose) () -> ran.add("marked"), direct);
        Cancellable cancelled =
                scheduler.scheduleOnce(NEVER, (Scheduler.TaskRunOnClose) () -> ran.add("cancelled"), direct);
        assertThat(cancelled.cancel()).isTrue();
        assertThat(cancelled.cancel()).isFalse();

        scheduler.close();

        assertThat(ran).containsExactly("marked");
        assertThatIllegalStateException()
                .isThrownBy(() -> scheduler.scheduleOnce(Duration.ZERO, () -> ran.add("late"), direct))
                .withCauseInstanceOf(SchedulerException.class);
    }

    @Test
    void aPeriodicTaskEndsWhenItsReceiverHasTerminated() throws Exception {
        try (TicklessScheduler scheduler = scheduler(false)) {
            CountDownLatch third = new CountDownLatch(3);
            AtomicInteger runs = new AtomicInteger();
            Runnable send = () -> {
                third.countDown();
                if (runs.incrementAndGet() >= 3) {
                    throw new SchedulerException("terminated");
                }
            };

            scheduler.schedule(SHORT, SHORT, send, direct);

            assertThat(third.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            runDueTasks(scheduler);
            assertThat(runs).hasValue(3);
        }
    }

    @Test
    void lightSchedulersShareOneThreadThatOutlivesEachOfThem() throws Exception {
        try (TicklessScheduler second = scheduler(true)) {
            Thread shared;
            try (TicklessScheduler first = scheduler(true)) {
                shared = runDueTasks(first);
            }

            assertThat(runDueTasks(second)).isSameAs(shared);
        }
    }

    @Test
    void deadlinesAreRoundedUpToTheGrid() {
        assertThat(NodeTimer.alignedDelay(130, 20, 100)).isEqualTo(70);
        assertThat(NodeTimer.alignedDelay(-130, 20, 100)).isEqualTo(30);
        assertThat(NodeTimer.alignedDelay(130, 70, 100)).isEqualTo(70);
    }
}
