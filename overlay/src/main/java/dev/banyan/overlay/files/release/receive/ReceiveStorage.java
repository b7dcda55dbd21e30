package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.SafeName;
import dev.banyan.overlay.files.hook.Hooks;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The storage for the files and directories that one group receives on this node, and the hooks that run for them. Any thread.
 *
 * @param currentDirectory returns the receive directory, which may change
 */
public record ReceiveStorage(
        ReceivedDirectories directories,
        ReceivedFiles files,
        Hooks hooks,
        DiskPool disk,
        Supplier<Optional<Path>> currentDirectory) {
    /** The start of {@link #NO_DIRECTORY}. Senders of all Banyan versions look for it, so it must not change. */
    public static final String NO_DIRECTORY_PREFIX = "no receive directory is set:";

    /** The result that a member without a receive directory reports. */
    public static final String NO_DIRECTORY =
            NO_DIRECTORY_PREFIX + " set banyan.bulk.receive-directory, or call Group.receiveInto";

    /** The receive directory; empty if this node only relays. */
    public Optional<Path> directory() {
        return currentDirectory.get();
    }

    /** Returns why a name in the receive directory must not be written (unsafe or reserved); empty if it may be. */
    public Optional<String> refusal(String name) {
        return directory()
                .flatMap(path -> SafeName.refusal(NameRules.current(), name)
                        .or(() -> directories.reservations().refusal(path, name)));
    }

    /** Runs blocking work on the disk pool; fails if the pool is full or closed. */
    public <T> CompletableFuture<T> runOnDiskPool(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean accepted = disk.offer(() -> {
            try {
                result.complete(work.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return accepted
                ? result
                : CompletableFuture.failedFuture(new RejectedExecutionException("the disk queue is full"));
    }
}
