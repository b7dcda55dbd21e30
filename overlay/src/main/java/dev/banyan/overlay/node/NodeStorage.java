package dev.banyan.overlay.node;

import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StorageUsage;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.deploy.common.DeploymentFile;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.files.patch.PatchResources;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.overlay.files.release.store.ReceivedArea;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link DiskBudget} (a free-space reserve and a size limit) to a node's directories, and reports usage. Thread-safe. */
public final class NodeStorage {
    static final Duration BUDGET_CHECK_INTERVAL = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

    /** The minimum pause between two measurements of disk usage for the metrics. */
    private static final long MIN_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The pause also lasts at least this many times as long as the last measurement took. */
    private static final int PAUSE_FACTOR = 100;

    private static final Duration FIRST_MEASUREMENT_WAIT = Duration.ofSeconds(1);
    private static final String TOPICS_DIRECTORY = "topics";

    private final NodeSettings settings;
    private final Collection<GroupMember> groups;
    private final DiskBudget budget;
    private final DiskPool disk;
    private final Set<Path> fullDirectories = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private final AtomicBoolean isEnforcingBudget = new AtomicBoolean();
    private final CompletableFuture<SortedMap<String, Long>> firstMeasurement = new CompletableFuture<>();
    private volatile SortedMap<String, Long> bytesByKind = new TreeMap<>();
    private volatile long nextMeasureNanos = System.nanoTime();

    /** @param groups a live view of the node's groups */
    NodeStorage(NodeSettings settings, Collection<GroupMember> groups, DiskPool disk) {
        this.settings = settings;
        this.groups = groups;
        this.budget = new DiskBudget(settings.storage());
        this.disk = disk;
        budget.addArea(new LazyReceivedArea());
        budget.addArea(this::stateItems);
    }

    public DiskBudget budget() {
        return budget;
    }

    Pruning pruning() {
        return new Pruning(
                InstantSource.system(),
                disk::offer,
                layout -> DeploymentFile.pinnedIds(layout),
                settings.storage().discarded());
    }

    /** Defers creating the {@link ReceivedArea}, so that a node that has received no files does not load its classes. */
    private final class LazyReceivedArea implements StorageArea {
        private final Lazy<StorageArea> area =
                new Lazy<>(() -> new ReceivedArea(() -> versionDirectories(), pruning()));

        @Override
        public List<StoredItem> items() {
            boolean isEmpty = versionDirectories().stream()
                    .allMatch(directory -> ContentIndex.list(directory, 1).isEmpty());
            return isEmpty ? List.of() : area.get().items();
        }

        @Override
        public List<Path> withDigest(String hex) {
            return area.get().withDigest(hex);
        }

        @Override
        public List<Path> withLength(Set<Long> lengths) {
            return area.get().withLength(lengths);
        }
    }

    private Stream<Path> receiveDirectories() {
        return Stream.concat(
                settings.group().receiveDirectory().stream(),
                groups.stream().flatMap(group -> group.receiveDirectory().stream()));
    }

    private List<Path> versionDirectories() {
        Stream<Path> deployerDirectories = settings.stateDirectory().stream()
                .flatMap(
                        state -> ContentIndex.list(
                                state.resolve(DeploymentService.DEPLOYER_VERSIONS_DIRECTORY), Integer.MAX_VALUE)
                                .stream());
        return normalized(Stream.concat(receiveDirectories(), deployerDirectories));
    }

    private List<Path> managedDirectories() {
        return normalized(Stream.concat(
                receiveDirectories(),
                Stream.of(
                                settings.stateDirectory(),
                                settings.origin().directory(),
                                settings.send().spool().directory())
                        .flatMap(Optional::stream)));
    }

    private static List<Path> normalized(Stream<Path> paths) {
        return paths.map(path -> path.toAbsolutePath().normalize()).distinct().toList();
    }

    /** The entries of the state directory that belong to no other {@link StorageArea}. */
    private List<StoredItem> stateItems() {
        List<Path> others = managedDirectories();
        return normalized(settings.stateDirectory().stream()).stream()
                .flatMap(state -> ContentIndex.list(state, Integer.MAX_VALUE).stream())
                .filter(path -> !path.endsWith(DeploymentService.DEPLOYER_VERSIONS_DIRECTORY)
                        && !path.endsWith(PatchResources.SENT_DIRECTORY)
                        && others.stream().noneMatch(other -> other.startsWith(path)))
                .map(path -> StoredItem.protectedItem(kindOf(path), "", List.of(path)))
                .toList();
    }

    private static StorageKind kindOf(Path stateEntry) {
        if (stateEntry.endsWith(DeploymentService.REGISTRY_UPLOADS)) {
            return StorageKind.PARTIAL;
        }
        return stateEntry.endsWith(TOPICS_DIRECTORY) ? StorageKind.TOPICS : StorageKind.STATE;
    }

    /** Measures the usage now, and caches it for {@link #recentUsage}. Blocking. */
    public StorageUsage usage() {
        long startNanos = System.nanoTime();
        // List the topics directory separately, because it might be on a file system of its own.
        StorageUsage usage = budget.usage(Stream.concat(
                        managedDirectories().stream(),
                        settings.stateDirectory().map(state -> state.resolve(TOPICS_DIRECTORY)).stream())
                .toList());
        SortedMap<String, Long> sums = new TreeMap<>();
        Stream.of(StorageKind.values()).forEach(kind -> sums.put(kind.text(), 0L));
        usage.entries().forEach(entry -> sums.merge(entry.kind(), entry.bytes(), Long::sum));
        bytesByKind = sums;
        firstMeasurement.complete(sums);
        long endNanos = System.nanoTime();
        nextMeasureNanos = endNanos + Math.max(MIN_PAUSE_NANOS, PAUSE_FACTOR * (endNanos - startNanos));
        return usage;
    }

    /** As {@link #usage}, but only totals if the node is in several groups, so that no group learns another's file names. */
    StorageUsage usageForMembers() {
        return groups.size() > 1 ? usage().abbreviated(0) : usage();
    }

    /**
     * Returns the last measured usage by kind, and starts a new measurement if one is due. Does not block. The map is empty if the
     * first measurement has not finished within {@link #FIRST_MEASUREMENT_WAIT}.
     */
    CompletableFuture<SortedMap<String, Long>> recentUsage() {
        if (System.nanoTime() - nextMeasureNanos >= 0) {
            runUnlessRunning(isMeasuring, this::usage);
        }
        return firstMeasurement.isDone()
                ? CompletableFuture.completedFuture(bytesByKind)
                : firstMeasurement
                        .copy()
                        .completeOnTimeout(bytesByKind, FIRST_MEASUREMENT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Evicts content if free space is below the reserve or usage is above the limit, and logs a full disk. Does not block. */
    void enforceBudget() {
        runUnlessRunning(isEnforcingBudget, () -> {
            managedDirectories().forEach(this::restoreReserve);
            budget.restoreLimit();
        });
    }

    private void restoreReserve(Path directory) {
        if (budget.restoreReserve(directory)) {
            if (fullDirectories.remove(directory)) {
                LOG.info("the disk of {} has room again", directory);
            }
        } else if (fullDirectories.add(directory)) {
            LOG.warn(
                    "the disk of {} is full: node {} serves what it has and can roll back, but stores nothing new; free some space, see 'banyan store usage'",
                    directory,
                    settings.name());
        }
    }

    private static void runUnlessRunning(AtomicBoolean isRunning, Runnable task) {
        if (isRunning.compareAndSet(false, true)) {
            Callbacks.POOL.execute(() -> {
                try {
                    task.run();
                } finally {
                    isRunning.set(false);
                }
            });
        }
    }
}
