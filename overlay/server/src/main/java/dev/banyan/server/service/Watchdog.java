package dev.banyan.server.service;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends systemd's keep-alive notifications as long as no event loop of the node is blocked, so that systemd replaces a
 * frozen or deadlocked process. Container runtimes would otherwise wait indefinitely for that node's registry mirror.
 * Thread-safe.
 */
public final class Watchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final int NOTIFICATIONS_PER_TIMEOUT = 4;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("banyan-watchdog", true));

    private final Runnable keepAlive;

    /** The thread that ran the latest probe of each loop, by the loop's index. */
    private final Map<Integer, Thread> threads = new ConcurrentHashMap<>();

    private volatile Supplier<List<Executor>> loops = List::of;

    /** The probes of the previous check. Only the checking thread uses it. */
    private List<CompletableFuture<Void>> probes = List.of();

    /** Starts the periodic checks if the systemd unit sets {@code WatchdogSec}. */
    public Watchdog(Map<String, String> environment) {
        this(() -> Systemd.notifyState(List.of("WATCHDOG=1")));
        String timeoutMicros = environment.getOrDefault("WATCHDOG_USEC", "");
        if (timeoutMicros.matches("[1-9]\\d{3,17}")) {
            long periodMicros = Long.parseLong(timeoutMicros) / NOTIFICATIONS_PER_TIMEOUT;
            Runnable task = () -> {
                var unusedNotification = check();
            };
            var _ = timer.scheduleWithFixedDelay(task, periodMicros, periodMicros, TimeUnit.MICROSECONDS);
        }
    }

    /** Checks only when {@link #check} is called. */
    Watchdog(Runnable keepAlive) {
        this.keepAlive = keepAlive;
    }

    /** Sets the loops to probe, once the node has started. The supplier must not block. */
    public void watch(Supplier<List<Executor>> current) {
        loops = current;
    }

    /**
     * Gives each loop a probe task, and notifies systemd when all have run it, however late. A blocked loop accumulates
     * at most {@value #NOTIFICATIONS_PER_TIMEOUT} tasks before systemd ends the process.
     *
     * @return completes after the notification
     */
    CompletableFuture<Void> check() {
        for (int i = 0; i < probes.size(); i++) {
            if (!probes.get(i).isDone()) {
                LOG.error(
                        "an event loop is blocked, so systemd will restart the node unless it recovers{}", stackOf(i));
            }
        }
        List<Executor> current = loops.get();
        probes = IntStream.range(0, current.size())
                .mapToObj(index -> probe(current.get(index), index))
                .toList();
        // Sending the notification spawns a child process, which must not happen on an event loop.
        return CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(keepAlive, timer);
    }

    private CompletableFuture<Void> probe(Executor loop, int index) {
        try {
            return CompletableFuture.runAsync(() -> threads.put(index, Thread.currentThread()), loop);
        } catch (RejectedExecutionException stopping) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Returns the stack trace of a loop's thread for the log. No other evidence remains, because systemd uses SIGKILL. */
    private String stackOf(int index) {
        Thread thread = threads.get(index);
        return thread == null
                ? ""
                : Arrays.stream(thread.getStackTrace())
                        .map(frame -> "\n\tat " + frame)
                        .collect(Collectors.joining("", ": " + thread.getName(), ""));
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
