package dev.banyan.server.cli.download;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Progress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Runs the entries of a list concurrently, and combines their progress in one bar. */
final class ListRunner {
    private final Console console;
    private final List<DownloadList.Entry> entries;
    private final Progress bar;
    private final AtomicInteger next = new AtomicInteger();

    // Guarded by this, as is the bar.
    private long doneBytes;
    private long knownBytes;
    private int knownCount;
    private int succeededCount;

    ListRunner(Console console, List<DownloadList.Entry> list, Progress bar) {
        this.console = console;
        this.entries = list;
        this.bar = bar;
    }

    /**
     * Runs every entry, even if some fail.
     *
     * @throws CommandFailedException if the list is empty, or at the end if any entry failed
     */
    void run(int parallel, BiConsumer<DownloadList.Entry, Progress> work) {
        if (entries.isEmpty()) {
            // The command that generates the list may have failed.
            throw new CommandFailedException("the list (-i) has no entries; write one URL per line", ExitCode.USAGE);
        }
        List<Callable<Integer>> tasks = Collections.nCopies(parallel, () -> drain(work));
        ExecutorService workers = Executors.newFixedThreadPool(parallel, task -> {
            Thread thread = new Thread(task, "banyan-list");
            thread.setDaemon(true);
            return thread;
        });
        int failed = 0;
        try {
            for (Future<Integer> failures : workers.invokeAll(tasks)) {
                failed += failures.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } finally {
            next.set(entries.size());
            workers.shutdownNow();
        }
        if (failed > 0) {
            throw new CommandFailedException(
                    failed + " of " + entries.size() + " entries failed; repeat the command to retry");
        }
    }

    /** Runs entries until none is left, and returns how many failed. The first unexpected failure is thrown only then. */
    private int drain(BiConsumer<DownloadList.Entry, Progress> work) {
        int failed = 0;
        RuntimeException unexpected = null;
        for (int index = next.getAndIncrement(); index < entries.size(); index = next.getAndIncrement()) {
            try {
                failed += attempt(entries.get(index), work) ? 0 : 1;
            } catch (RuntimeException e) {
                unexpected = unexpected == null ? e : unexpected;
            }
            // An entry's timeout must not interrupt the next entry.
            Thread.interrupted();
        }
        if (unexpected != null) {
            throw unexpected;
        }
        return failed;
    }

    private boolean attempt(DownloadList.Entry entry, BiConsumer<DownloadList.Entry, Progress> work) {
        EntryProgress progress = new EntryProgress();
        try {
            work.accept(entry, progress);
        } catch (CommandFailedException | IllegalArgumentException e) {
            console.error(entry.label() + ": " + e.getMessage());
            return false;
        }
        synchronized (this) {
            succeededCount++;
            draw();
        }
        return true;
    }

    /** Entries that have not started are assumed to have the average size. */
    private synchronized void draw() {
        long unknownBytes = knownBytes / Math.max(1, knownCount) * (entries.size() - knownCount);
        bar.total(Math.max(doneBytes, knownBytes + unknownBytes));
        bar.remark(succeededCount + " of " + entries.size() + " files");
        bar.reached(doneBytes);
    }

    /** One entry's part of the bar, which does not move backwards when the download restarts. */
    private final class EntryProgress implements Progress {
        private boolean known;
        private long totalBytes;
        private long reachedBytes;

        @Override
        public void total(long bytes) {
            synchronized (ListRunner.this) {
                knownCount += known ? 0 : 1;
                known = true;
                knownBytes += bytes - totalBytes;
                totalBytes = bytes;
            }
        }

        @Override
        public void reached(long bytes) {
            synchronized (ListRunner.this) {
                doneBytes += Math.max(0, bytes - reachedBytes);
                reachedBytes = Math.max(reachedBytes, bytes);
                total(Math.max(totalBytes, reachedBytes));
                draw();
            }
        }
    }
}
