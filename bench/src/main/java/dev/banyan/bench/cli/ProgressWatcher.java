package dev.banyan.bench.cli;

import dev.banyan.bench.harness.Watcher;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows on stderr how far a benchmark is: by a line of progress in a terminal, elsewhere by a line of text now and then, so that a log shows that
 * it works.
 */
final class ProgressWatcher implements Watcher, AutoCloseable {
    private static final Duration TELL_EVERY = Duration.ofSeconds(15);

    private final Console console;
    private final String task;
    private final @Nullable ScheduledExecutorService telling;
    private @Nullable Progress progress;
    private volatile @Nullable String now;

    /** @param task what is going on, a few words */
    ProgressWatcher(Console console, String task) {
        this(console, task, TELL_EVERY);
    }

    /** @param tellEvery how often a line is written where stderr is no terminal */
    @SuppressWarnings("FutureReturnValueIgnored") // the periodic task ends with its executor
    ProgressWatcher(Console console, String task, Duration tellEvery) {
        this.console = console;
        this.task = task;
        if (console.errIsTerminal()) {
            telling = null;
        } else {
            telling = Executors.newSingleThreadScheduledExecutor(run -> {
                Thread thread = new Thread(run, "bench-progress");
                thread.setDaemon(true);
                return thread;
            });
            telling.scheduleAtFixedRate(this::tell, tellEvery.toNanos(), tellEvery.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void tell() {
        String line = now;
        if (line != null) {
            console.note(line);
        }
    }

    @Override
    public void doing(int done, int total, String what) {
        boolean first = now == null;
        now = task + ": " + done + " of " + total + " done; " + what;
        if (telling == null) {
            show(done, total, what);
        } else if (first) {
            tell();
        }
    }

    private void show(int done, int total, String what) {
        Progress shown = progress;
        if (shown == null) {
            shown = console.runProgress(task, total);
            progress = shown;
        }
        shown.remark(what);
        shown.reached(done);
    }

    @Override
    public void note(String line) {
        console.note("banyan: " + line);
    }

    @Override
    public void close() {
        if (telling != null) {
            telling.shutdownNow();
        }
        if (progress != null) {
            progress.close();
        }
    }
}
