package dev.banyan.server.cli.download;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Runs a task for each entry of a download list, several at a time, and combines their progress in one bar. */
final class ListRunner {
    private final Console console;
    private final List<DownloadList.Entry> entries;
    private final Progress bar;
    private final AtomicInteger nextIndex = new AtomicInteger();
    private final AtomicInteger succeededCount = new AtomicInteger();
    private final AtomicBoolean isDenialShown = new AtomicBoolean();

    // These three fields and the bar are guarded by this.
    private long doneBytes;
    private long knownSizeBytes;
    private int knownSizeCount;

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
            // Treat this as an error, because the command that generated the list may have failed.
            throw CommandFailedException.usage("the list (-i) has no entries; write one URL per line");
        }
        List<Callable<Object>> tasks = Collections.nCopies(parallel, Executors.callable(() -> runEntries(work)));
        ExecutorService workers = Executors.newFixedThreadPool(
                parallel, Thread.ofPlatform().name("banyan-list").daemon().factory());
        try {
            for (Future<?> task : workers.invokeAll(tasks)) {
                task.get();
            }
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(e.getCause());
        } finally {
            nextIndex.set(entries.size());
            workers.shutdownNow();
        }
        int failed = entries.size() - succeededCount.get();
        if (failed > 0) {
            throw new CommandFailedException(failed + " of " + entries.size()
                    + " entries failed; correct the errors above, and repeat the command");
        }
    }

    /** Runs entries until none is left, and then throws the first unexpected failure, if there was one. */
    private void runEntries(BiConsumer<DownloadList.Entry, Progress> work) {
        RuntimeException unexpected = null;
        for (int index = nextIndex.getAndIncrement(); index < entries.size(); index = nextIndex.getAndIncrement()) {
            try {
                work.accept(entries.get(index), new EntryProgress());
                succeededCount.incrementAndGet();
                draw();
            } catch (CommandFailedException | IllegalArgumentException e) {
                if (!HubClient.isDenial(e) || !isDenialShown.getAndSet(true)) {
                    console.notice(entries.get(index).label() + ": " + e.getMessage());
                }
            } catch (RuntimeException e) {
                unexpected = unexpected == null ? e : unexpected;
            }
            // Clear any interrupt that this entry has left, so that it does not abort the next entry.
            Thread.interrupted();
        }
        if (unexpected != null) {
            throw unexpected;
        }
    }

    /** Updates the bar. Entries whose size is not known yet are assumed to have the average size. */
    private synchronized void draw() {
        long unknownBytes = knownSizeBytes / Math.max(1, knownSizeCount) * (entries.size() - knownSizeCount);
        bar.setTotal(Math.max(doneBytes, knownSizeBytes + unknownBytes));
        bar.setRemark(succeededCount.get() + " of " + entries.size() + " files");
        bar.advanceTo(doneBytes);
    }

    /** One entry's contribution to the bar. It does not decrease when the entry's download restarts. */
    private final class EntryProgress implements Progress {
        private boolean isSizeKnown;
        private long totalBytes;
        private long reachedBytes;

        @Override
        public void setTotal(long bytes) {
            synchronized (ListRunner.this) {
                knownSizeCount += isSizeKnown ? 0 : 1;
                isSizeKnown = true;
                knownSizeBytes += bytes - totalBytes;
                totalBytes = bytes;
            }
        }

        @Override
        public void advanceTo(long bytes) {
            synchronized (ListRunner.this) {
                doneBytes += Math.max(0, bytes - reachedBytes);
                reachedBytes = Math.max(reachedBytes, bytes);
                setTotal(Math.max(totalBytes, reachedBytes));
                draw();
            }
        }
    }
}
