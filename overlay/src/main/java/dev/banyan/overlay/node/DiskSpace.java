package dev.banyan.overlay.node;

import dev.banyan.overlay.base.storage.FreeSpace;
import dev.banyan.overlay.base.storage.StorageSettings;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.group.status.NodeStatus;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Measures the free space of a node's directories. If a file system hangs, callers get the last measurement instead.
 */
final class DiskSpace {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<SortedMap<Path, String>> directories;
    private final Supplier<StorageSettings> settings;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile List<NodeStatus.Disk> last = List.of();

    /** @param directories maps each directory to its purpose; see {@link NodeStatus.Disk} */
    DiskSpace(Supplier<SortedMap<Path, String>> directories, Supplier<StorageSettings> settings) {
        this.settings = settings;
        this.directories = directories;
    }

    /** Completes within {@link #TIMEOUT}. Thread-safe. */
    CompletionStage<List<NodeStatus.Disk>> measure() {
        if (!isMeasuring.compareAndSet(false, true)) {
            return CompletableFuture.completedStage(last);
        }
        // Not on the common pool: with two processors it has one thread, which a hung file system would block.
        return CompletableFuture.supplyAsync(this::read, ListenerThreads.POOL)
                .completeOnTimeout(last, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<NodeStatus.Disk> read() {
        try {
            List<NodeStatus.Disk> disks = new ArrayList<>();
            directories.get().forEach((directory, purpose) -> {
                File file = directory.toAbsolutePath().normalize().toFile();
                FreeSpace.of(file)
                        .ifPresent(free -> disks.add(new NodeStatus.Disk(
                                purpose,
                                file.getPath(),
                                free,
                                file.getTotalSpace(),
                                settings.get().reserveOf(file.getTotalSpace()))));
            });
            last = List.copyOf(disks);
            return last;
        } finally {
            isMeasuring.set(false);
        }
    }
}
