package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.transfers.SendSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;

/** The threads and directories that the patches of all of a node's groups share. Threads exist only while there is work. Any thread. */
public final class PatchResources {
    /** The subdirectory of the state directory that holds the {@link SentVersions}. */
    public static final String SENT_DIRECTORY = "sent";

    private static final int TASKS_MAX = 256;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);

    final PatchMode mode;
    /** Holds the unnamed files of patches and their intermediate data. */
    final Path scratchDirectory;

    final Optional<SentVersions> sentVersions;
    final DiskBudget budget;
    /**
     * Maps a content size to an executor. There is only one thread for small and one for large content, which bounds
     * heap use. These threads are never interrupted, because an interrupt would close a transfer's files.
     */
    final LongFunction<Executor> encoderForSize;

    final LongFunction<Executor> decoderForSize;
    final Executor baseSearchExecutor;

    /** Creates the resources, and starts to prune the {@link SentVersions} in the background. */
    public PatchResources(
            String node, PatchMode mode, SendSettings settings, Optional<Path> stateDirectory, DiskBudget budget) {
        this.mode = mode;
        this.budget = budget;
        this.scratchDirectory =
                settings.spool().directory().or(() -> stateDirectory).orElseGet(Scratch::directory);
        this.encoderForSize = executorsBySize(node, "encoder");
        this.decoderForSize = executorsBySize(node, "decoder");
        this.baseSearchExecutor = singleThreadExecutor(node, "finder");
        Executor writer = singleThreadExecutor(node, "writer");
        Optional<Path> directory = stateDirectory.map(path -> path.resolve(SENT_DIRECTORY));
        this.sentVersions = directory.map(path ->
                new SentVersions(path, mode == PatchMode.NEVER ? 0 : settings.retainedBytesMax(), writer, budget));
        sentVersions.ifPresent(budget::addArea);
        if (directory.filter(Files::isDirectory).isPresent()) {
            writer.execute(sentVersions.orElseThrow()::sweep);
        }
    }

    private static LongFunction<Executor> executorsBySize(String node, String role) {
        Executor small = singleThreadExecutor(node, role);
        Executor large = singleThreadExecutor(node, role);
        return bytes -> bytes <= TransferHeader.SMALL_BYTES_MAX ? small : large;
    }

    private static Executor singleThreadExecutor(String node, String role) {
        return LibraryThreads.endThreadsWithLastNode(ThreadPools.queueing(
                1,
                IDLE_TIMEOUT,
                new LinkedBlockingQueue<>(TASKS_MAX),
                LibraryThreads.factory("banyan-" + node + "-patch-" + role, true)));
    }

    /** Runs blocking work. The result fails if the work throws or the executor's queue is full. */
    static <T> CompletableFuture<T> callAsync(Executor executor, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(work.call());
                } catch (Exception | Error e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new IOException("more than " + TASKS_MAX + " patches are waiting", e));
        }
        return result;
    }

    /** Creates a file without a name, which therefore does not outlive the process. */
    FileChannel openScratch() throws IOException {
        return Scratch.open(scratchDirectory, ".banyan-", ".patch");
    }
}
