package dev.banyan.overlay.node;

import dev.banyan.overlay.base.storage.FreeSpace;
import dev.banyan.overlay.base.storage.StorageSettings;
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

/** Looks how much room the directories of a node have. A file system that does not answer holds up nobody: what it said last counts then. */
final class DiskSpace {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Supplier<SortedMap<Path, String>> directories;
    private final Supplier<StorageSettings> settings;
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile List<NodeStatus.Disk> last = List.of();

    /** @param directories with what the node keeps there, as {@link NodeStatus.Disk} says */
    DiskSpace(Supplier<SortedMap<Path, String>> directories, Supplier<StorageSettings> settings) {
        this.settings = settings;
        this.directories = directories;
    }

    /** Any thread; completes soon. */
    CompletionStage<List<NodeStatus.Disk>> look() {
        if (!looking.compareAndSet(false, true)) {
            return CompletableFuture.completedStage(last);
        }
        return CompletableFuture.supplyAsync(this::read)
                .completeOnTimeout(last, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<NodeStatus.Disk> read() {
        try {
            List<NodeStatus.Disk> disks = new ArrayList<>();
            directories.get().forEach((directory, use) -> {
                File file = directory.toAbsolutePath().normalize().toFile();
                FreeSpace.of(file)
                        .ifPresent(free -> disks.add(new NodeStatus.Disk(
                                use,
                                file.getPath(),
                                free,
                                file.getTotalSpace(),
                                settings.get().reserveOf(file.getTotalSpace()))));
            });
            last = List.copyOf(disks);
            return last;
        } finally {
            looking.set(false);
        }
    }
}
