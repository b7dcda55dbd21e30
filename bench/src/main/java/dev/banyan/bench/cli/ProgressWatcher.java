package dev.banyan.bench.cli;

import dev.banyan.bench.harness.Watcher;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Shows a benchmark's progress on stderr: as a progress line on a terminal, and otherwise as periodic log lines. */
final class ProgressWatcher implements Watcher, AutoCloseable {
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(15);

    private final Console console;
    private final String task;
    private final @Nullable ScheduledExecutorService logTimer;
    private @Nullable Progress progress;
    private volatile @Nullable String status;

    ProgressWatcher(Console console, String task) {
        this(console, task, LOG_INTERVAL);
    }

    /** @param logInterval the time between two lines if stderr is not a terminal */
    @SuppressWarnings("FutureReturnValueIgnored") // the periodic task ends with its executor
    ProgressWatcher(Console console, String task, Duration logInterval) {
        this.console = console;
        this.task = task;
        if (console.errIsTerminal()) {
            logTimer = null;
        } else {
            logTimer = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("bench-progress", true));
            logTimer.scheduleAtFixedRate(
                    this::logStatus, logInterval.toNanos(), logInterval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void logStatus() {
        String line = status;
        if (line != null) {
            console.note(line);
        }
    }

    @Override
    public void progress(int done, int total, String activity) {
        boolean first = status == null;
        status = task + ": " + done + " of " + total + " done; " + activity;
        if (logTimer == null) {
            show(done, total, activity);
        } else if (first) {
            logStatus();
        }
    }

    private void show(int done, int total, String activity) {
        Progress shown = progress;
        if (shown == null) {
            shown = console.runCountProgress(task, total);
            progress = shown;
        }
        shown.setRemark(activity);
        shown.advanceTo(done);
    }

    @Override
    public void note(String line) {
        console.notice(line);
    }

    @Override
    public void close() {
        if (logTimer != null) {
            logTimer.shutdownNow();
        }
        if (progress != null) {
            progress.close();
        }
    }
}
