package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.OpenFiles;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, activates and deletes the versions of one directory name in its {@link VersionLayout}, and reads their {@link VersionHistory}. Only complete
 * versions have a number. Blocking; a caller that changes something after reading the history holds {@link #lock} across both steps.
 */
public final class Versions {
    private static final Logger LOG = LoggerFactory.getLogger(Versions.class);
    /** Shared by all nodes of the JVM, because several may receive into one directory. */
    private static final List<Object> LOCKS =
            Stream.generate(Object::new).limit(64).toList();

    /** Held during the slow deletion of versions renamed to *.removed. Never held together with {@link #LOCKS}. */
    private static final List<Object> DELETION_LOCKS =
            Stream.generate(Object::new).limit(64).toList();

    /** Counts the versions that the nodes of this JVM have added. */
    static final AtomicLong ADDED_COUNT = new AtomicLong();

    /** The unreadable versions that have been logged, to avoid a warning each time the versions are listed. */
    private static final Set<Path> LOGGED_UNREADABLE = ConcurrentHashMap.newKeySet();

    private static final int LOGGED_UNREADABLE_MAX = 1024;

    /** Versions whose metadata has been parsed, by directory. Valid while the change time of that file stays the same. */
    private static final Map<Path, Parsed> PARSED = new ConcurrentHashMap<>();

    private static final int PARSED_MAX = 4096;

    /** Change times are coarse, so a file that is younger than this could change again without getting a new one. */
    private static final Duration CHANGE_TIME_RESOLUTION = Duration.ofSeconds(2);

    /**
     * A name with more versions than this is being deployed in quick succession. Listing them then notices another
     * process's change to a version's metadata only after {@link #RECHECK_NANOS}.
     */
    private static final int ALWAYS_CHECKED_MAX = 32;

    private static final long RECHECK_NANOS = 5_000_000_000L;

    private record Parsed(Instant changeTime, StoredVersion version, long checkedNanos) {}

    private static final String MANIFEST_FILE = "table";
    private static final String METADATA_FILE = "about";
    private static final String REMOVED_SUFFIX = ".removed";
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");
    private static final Pattern REMOVED_NUMBER = Pattern.compile(NUMBER.pattern() + Pattern.quote(REMOVED_SUFFIX));
    private static final Pattern ANY_NUMBER = Pattern.compile(NUMBER.pattern() + "|" + REMOVED_NUMBER.pattern());

    private final Path target;
    private final VersionLayout layout;
    private final FileOpener opener;

    /** @param target the path of the name */
    public Versions(Path target, FileOpener opener) {
        this.target = target.toAbsolutePath().normalize();
        this.layout = new VersionLayout(this.target);
        this.opener = opener;
    }

    public static Path filesIn(Path holder) {
        return holder.resolve(StoredName.FILES);
    }

    public static Path manifestIn(Path holder) {
        return holder.resolve(MANIFEST_FILE);
    }

    public VersionLayout layout() {
        return layout;
    }

    public FileOpener opener() {
        return opener;
    }

    public Path target() {
        return target;
    }

    public Object lock() {
        return LOCKS.get(Math.floorMod(target.hashCode(), LOCKS.size()));
    }

    public void requireNameUsable() throws IOException {
        layout.requireNameUsable();
    }

    /** The readable versions, in the order of arrival. */
    public List<StoredVersion> all() throws IOException {
        List<Path> directories = layout.entries(NUMBER);
        long nowNanos = System.nanoTime();
        return directories.stream()
                .map(path -> Optional.ofNullable(PARSED.get(path))
                        .filter(known -> directories.size() > ALWAYS_CHECKED_MAX
                                && nowNanos - known.checkedNanos() < RECHECK_NANOS)
                        .map(Parsed::version)
                        .or(() -> readOrWarn(path)))
                .<StoredVersion>mapMulti(Optional::ifPresent)
                .sorted(Comparator.comparingInt(StoredVersion::number))
                .toList();
    }

    private Optional<StoredVersion> readOrWarn(Path directory) {
        try {
            return Optional.of(read(directory));
        } catch (IOException e) {
            // Another thread may have pruned it since the listing.
            if (Files.exists(directory) && markLogged(directory)) {
                LOG.warn(
                        "ignoring a version of {}: cannot read {}: {}",
                        target,
                        directory.resolve(METADATA_FILE),
                        e.toString());
            }
            return Optional.empty();
        }
    }

    static StoredVersion read(Path directory) throws IOException {
        Path metadata = directory.resolve(METADATA_FILE);
        Instant changeTime = FileStatus.changeTime(metadata);
        Parsed known = PARSED.get(directory);
        if (known != null && known.changeTime().equals(changeTime)) {
            PARSED.replace(directory, known, new Parsed(changeTime, known.version(), System.nanoTime()));
            return known.version();
        }
        boolean isSettled = changeTime.plus(CHANGE_TIME_RESOLUTION).isBefore(Instant.now());
        Instant lastUse = Files.getLastModifiedTime(metadata).toInstant();
        StoredVersion version =
                new StoredVersion(numberOf(directory), directory, VersionMetadata.read(metadata), lastUse);
        if (PARSED.size() >= PARSED_MAX) {
            PARSED.clear();
        }
        if (isSettled && UnixAttributes.areSupported(metadata)) {
            PARSED.put(directory, new Parsed(changeTime, version, System.nanoTime()));
        }
        // Checked after the entry was added, because another thread may have changed the file and removed its entry.
        if (!isSettled || !FileStatus.changeTime(metadata).equals(changeTime)) {
            PARSED.remove(directory);
        }
        return version;
    }

    /** The directories of all versions, including damaged ones and those marked for deletion. */
    List<Path> directories() throws IOException {
        return layout.entries(ANY_NUMBER);
    }

    private static boolean markLogged(Path version) {
        if (LOGGED_UNREADABLE.size() >= LOGGED_UNREADABLE_MAX) {
            LOGGED_UNREADABLE.clear();
        }
        return LOGGED_UNREADABLE.add(version);
    }

    /** The directories of the versions that {@code all} omits because their metadata is damaged. */
    private List<Path> damaged(List<StoredVersion> all) throws IOException {
        Set<Path> readable = all.stream().map(StoredVersion::directory).collect(Collectors.toSet());
        List<Path> damaged = new ArrayList<>();
        for (Path path : layout.entries(NUMBER)) {
            try {
                if (!readable.contains(path)) {
                    read(path);
                }
            } catch (IOException e) {
                if (JsonFile.isDamage(e)) {
                    damaged.add(path);
                }
            }
        }
        return damaged;
    }

    private static int numberOf(Path version) {
        return Integer.parseInt(String.valueOf(version.getFileName()).replace(REMOVED_SUFFIX, ""));
    }

    public Optional<StoredVersion> current() throws IOException {
        return StoredName.linkedVersion(target)
                .filter(layout::contains)
                .filter(path ->
                        NUMBER.matcher(String.valueOf(path.getFileName())).matches())
                .flatMap(this::readOrWarn);
    }

    private Optional<StoredVersion> currentOf(List<StoredVersion> all) throws IOException {
        Optional<Path> directory = StoredName.linkedVersion(target);
        return all.stream()
                .filter(version -> directory.equals(Optional.of(version.directory())))
                .findFirst();
    }

    public VersionHistory history() throws IOException {
        return historyOf(all());
    }

    private VersionHistory historyOf(List<StoredVersion> all) throws IOException {
        Optional<VersionCopy> current = currentOf(all).map(StoredVersion::asVersion);
        VersionLayout.State state = layout.readState();
        // Also use the current version's stamp: the state file is written after the link, and never by older nodes.
        ReleaseStamp released = current.map(VersionCopy::released).orElse(ReleaseStamp.NONE);
        if (!state.applied().isKnown() && isCurrentUnreadable(all)) {
            // The state file and the current version's metadata are lost. Use a stamp after all stored releases, so
            // that none is reapplied.
            released = all.stream()
                    .map(version -> version.asVersion().released())
                    .max(Comparator.naturalOrder())
                    .map(last -> new ReleaseStamp(last.millis() + 1, "unknown"))
                    .orElse(released);
        }
        return new VersionHistory(
                all.stream().map(StoredVersion::asVersion).toList(),
                current.map(VersionCopy::number).orElse(VersionHistory.NONE),
                Collections.max(List.of(state.applied(), released)),
                state.good());
    }

    /** Returns the version with this number, or throws {@link StoreException} if it has been pruned. */
    public StoredVersion get(int number) throws IOException {
        return requireByNumber(all(), number);
    }

    private StoredVersion requireByNumber(List<StoredVersion> all, int number) throws StoreException {
        return all.stream()
                .filter(version -> version.number() == number)
                .findFirst()
                .orElseThrow(() -> removedDuringTransfer(number));
    }

    private StoreException removedDuringTransfer(int number) {
        return new StoreException(
                Kind.IO,
                "version " + number + " of " + target + " was removed during the transfer; send the directory again");
    }

    /** As {@link VersionHistory#find}, and protects the version from pruning and eviction for {@link VersionHistory#PRUNING_GRACE}. */
    public Optional<StoredVersion> findAndReserve(VersionId id) throws IOException {
        synchronized (lock()) {
            List<StoredVersion> all = all();
            Optional<VersionCopy> found = historyOf(all).find(id);
            if (found.isEmpty()) {
                return Optional.empty();
            }
            StoredVersion version = requireByNumber(all, found.get().number());
            ReservedVersions.add(version);
            setLastUse(version, Instant.now());
            return Optional.of(version);
        }
    }

    /** Computes the missing content IDs of the versions with this manifest. Reads all their files; a modified version stays without an ID. Returns whether any has got one. */
    public boolean computeMissingContentIds(String manifest) throws IOException {
        boolean hasComputed = false;
        for (StoredVersion version : all()) {
            if (version.metadata().id().equals(new VersionId(manifest, ""))) {
                try {
                    setContentId(version.number(), ContentId.of(version, opener));
                    hasComputed = true;
                } catch (StoreException e) {
                    LOG.info("cannot compute the content ID of {}: {}", version.directory(), e.getMessage());
                }
            }
        }
        return hasComputed;
    }

    private void setContentId(int number, String content) throws IOException {
        synchronized (lock()) {
            StoredVersion version = get(number);
            rewriteMetadata(
                    version,
                    version.metadata().withIds(content, version.metadata().replaced()));
            setLastUse(version, version.lastUse());
        }
    }

    public int nextNumber() throws IOException {
        return layout.entries(ANY_NUMBER).stream()
                        .mapToInt(Versions::numberOf)
                        .max()
                        .orElse(0)
                + 1;
    }

    /**
     * Moves a complete version into the layout, and protects it through {@link ReservedVersions}.
     *
     * @param holder the directory that contains its files and manifest, in the same file system
     */
    public StoredVersion add(Path holder, VersionMetadata metadata) throws IOException {
        VersionLayout.openToAll(holder);
        // Also syncs the holder, including its mode and its other entries.
        JsonFile.write(holder.resolve(METADATA_FILE), metadata, opener);
        Path versionsDirectory = layout.createVersionsDirectory();
        for (int number = nextNumber(); ; number++) {
            Path directory = versionsDirectory.resolve(Integer.toString(number));
            try {
                AtomicFile.at(directory, opener).moveFrom(holder);
                PARSED.remove(directory);
                StoredVersion added = new StoredVersion(number, directory, metadata, Instant.now());
                ReservedVersions.addJustStored(added);
                ADDED_COUNT.incrementAndGet();
                return added;
            } catch (FileAlreadyExistsException | DirectoryNotEmptyException e) {
                LOG.debug("{} was created by another node that shares the receive directory", directory);
            }
        }
    }

    public void rewriteMetadata(StoredVersion version, VersionMetadata metadata) throws IOException {
        JsonFile.write(version.directory().resolve(METADATA_FILE), metadata);
        PARSED.remove(version.directory());
    }

    /**
     * Points the name to a version, atomically.
     *
     * @param next the history in which that version is current
     */
    public void activate(StoredVersion version, VersionHistory next) throws IOException {
        requireNameUsable();
        Path parent = version.directory().getParent();
        if (parent == null || !Files.isDirectory(version.files(), LinkOption.NOFOLLOW_LINKS)) {
            throw removedDuringTransfer(version.number());
        }
        Optional<StoredVersion> replaced = current();
        for (VersionCopy used : next.versions()) {
            if (replaced.isPresent() && used.number() == replaced.get().number()) {
                setLastUse(replaced.get(), Instant.ofEpochMilli(used.lastUseMillis()));
            }
        }
        Optional<Path> linked = StoredName.linkedVersion(target);
        if (replaced.isEmpty() && linked.isPresent() && damaged(List.of()).contains(linked.get())) {
            Files.setLastModifiedTime(linked.get().resolve(METADATA_FILE), FileTime.from(Instant.now()));
        }
        // The temporary link is named by version, because nodes that share the receive directory may activate versions
        // concurrently.
        Path link = parent.resolve(VersionLayout.NEXT_LINK_PREFIX + "." + version.number());
        Path receiveDirectory = parent.resolve("..").normalize();
        AtomicFile.at(target, opener).replaceWithLink(receiveDirectory.relativize(version.linkTarget()), link);
        ReservedVersions.remove(version);
        try {
            save(next);
        } catch (IOException e) {
            // Only warn: a rollback must work on a full disk, and the link has been switched already.
            LOG.warn("cannot record that {} was switched: {}", target, e.toString());
        }
    }

    private void save(VersionHistory history) throws IOException {
        layout.writeState(VersionLayout.State.of(history), opener);
    }

    public void recordHookSuccess(String id) throws IOException {
        synchronized (lock()) {
            VersionHistory history = history();
            VersionHistory next = history.withHookSuccess(id);
            if (!next.equals(history)) {
                save(next);
            }
        }
    }

    private static void setLastUse(StoredVersion version, Instant time) throws IOException {
        Files.setLastModifiedTime(version.directory().resolve(METADATA_FILE), FileTime.from(time));
        PARSED.remove(version.directory());
    }

    /**
     * Deletes the {@linkplain VersionHistory#prunableCopies prunable versions} that are not pinned, just stored or in
     * use. Also deletes old versions with damaged metadata, and the remains of an interrupted deletion.
     *
     * @param discardedNames the file names that are deleted with a version instead of being saved ({@code banyan.storage.discard})
     * @return false if a version was left because a process uses it
     */
    public boolean prune(Instant now, Pins pins, List<String> discardedNames) throws IOException {
        Lazy<OpenFiles> openFiles = new Lazy<>(Versions::scanOpenFiles);
        boolean noneInUse = true;
        synchronized (lock()) {
            List<StoredVersion> all = all();
            resetFutureUses(all, now);
            if (!isCurrentUnreadable(all)) {
                for (StoredVersion version :
                        unprotected(all, historyOf(all).prunableCopies(now.toEpochMilli()), pins)) {
                    if (openFiles.get().isInUse(version.files())) {
                        noneInUse = false;
                        continue;
                    }
                    LOG.info(
                            "pruning version {} of {}", version.asVersion().id().shortText(), target);
                    markForDeletion(version.directory());
                }
                markDamagedForDeletion(all, now.minus(VersionHistory.PRUNING_GRACE));
            }
        }
        deleteMarked(discardedNames);
        synchronized (lock()) {
            layout.deleteEmptyDirectories(layout.entries(ANY_NUMBER).isEmpty());
        }
        return noneInUse;
    }

    static OpenFiles scanOpenFiles() {
        return OpenFiles.scanFor("/" + StoredName.FILES);
    }

    /**
     * Resets last-use times that lie in the future to the present, keeping their order. Each use is recorded as later than all others,
     * so a clock that was once ahead would otherwise stop all pruning until that time.
     */
    private static void resetFutureUses(List<StoredVersion> all, Instant now) throws IOException {
        if (all.stream().noneMatch(version -> version.lastUse().isAfter(now.plus(VersionHistory.PRUNING_GRACE)))) {
            return;
        }
        List<StoredVersion> future = all.stream()
                .filter(version -> version.lastUse().isAfter(now))
                .sorted(Comparator.comparing(StoredVersion::lastUse).thenComparingInt(StoredVersion::number))
                .toList();
        for (int rank = 0; rank < future.size(); rank++) {
            setLastUse(future.get(rank), now.plusMillis(rank + 1L));
        }
    }

    /**
     * Whether the name links to a version with unreadable metadata. The history then has no current version, so every
     * version would look surplus.
     */
    private boolean isCurrentUnreadable(List<StoredVersion> all) throws IOException {
        return currentOf(all).isEmpty()
                && StoredName.linkedVersion(target).filter(Files::exists).isPresent();
    }

    private void markDamagedForDeletion(List<StoredVersion> all, Instant usedBefore) throws IOException {
        for (Path version : damaged(all)) {
            if (Files.getLastModifiedTime(version.resolve(METADATA_FILE))
                    .toInstant()
                    .isBefore(usedBefore)) {
                LOG.info("pruning the damaged version {}", version);
                markForDeletion(version);
            }
        }
    }

    /** Those of the {@link VersionHistory#surplusCopies} that can be deleted now, without waiting for pruning. */
    List<StoredVersion> evictable(Instant now, Pins pins, Supplier<OpenFiles> openFiles) throws IOException {
        List<StoredVersion> all = all();
        if (isCurrentUnreadable(all)) {
            return List.of();
        }
        VersionHistory history = historyOf(all);
        // If the current version's hook has succeeded, the application has moved to that version. No application runs
        // from a stored image.
        boolean areOldVersionsUnused = holdsImages()
                || history.current().isEmpty()
                || history.goodNumbers().indexOf(history.currentNumber()) == 0;
        return unprotected(all, history.surplusCopies(), pins).stream()
                .filter(version ->
                        !ReservedVersions.contains(version) && !openFiles.get().isInUse(version.files()))
                .filter(version -> areOldVersionsUnused
                        || openFiles.get().isComplete()
                        || version.lastUse().plus(VersionHistory.PRUNING_GRACE).isBefore(now))
                .toList();
    }

    /** Deletes a version if it is still {@link #evictable}, and returns whether it was deleted. */
    boolean evict(StoredVersion version, Pruning pruning, Supplier<OpenFiles> openFiles) throws IOException {
        synchronized (lock()) {
            if (!evictable(pruning.clock().instant(), pruning.pins(), openFiles).contains(version)) {
                return false;
            }
            LOG.info("evicting version {} of {}", version.asVersion().id().shortText(), target);
            markForDeletion(version.directory());
        }
        deleteMarked(pruning.discardedNames());
        Path marked = version.directory().resolveSibling(version.number() + REMOVED_SUFFIX);
        if (Files.exists(version.directory()) || Files.exists(marked)) {
            throw new IOException("files remain; the node's log has the cause");
        }
        return true;
    }

    /** Whether the name is an image repository. Its blobs may be hard links to cache entries, whose times differ from those in the manifest. */
    public boolean holdsImages() {
        return StoredImages.isRepositoryName(String.valueOf(target.getFileName()));
    }

    /** The candidates that are not pinned, and have not just arrived. Also ends the reservations of pinned versions. */
    private List<StoredVersion> unprotected(List<StoredVersion> all, List<VersionCopy> candidates, Pins pins)
            throws IOException {
        List<StoredVersion> unprotected = new ArrayList<>();
        for (VersionCopy candidate : candidates) {
            unprotected.add(requireByNumber(all, candidate.number()));
        }
        for (VersionId id : pins.pinnedVersions(layout)) {
            bestOf(all, id).ifPresent(pinned -> {
                ReservedVersions.remove(pinned);
                unprotected.removeIf(version -> version.number() == pinned.number());
            });
        }
        unprotected.removeIf(ReservedVersions::isJustStored);
        return unprotected;
    }

    /** Chooses among the stored copies of a version, preferring one that is not known to be modified, then the current, then the newest. */
    public Optional<StoredVersion> bestCopy(VersionId id) throws IOException {
        // Most requests are for the current version, which needs no search among all others.
        Optional<StoredVersion> current = bestOf(current().stream().toList(), id);
        return current.isPresent() && current.get().modification().isEmpty() ? current : bestOf(all(), id);
    }

    private Optional<StoredVersion> bestOf(List<StoredVersion> all, VersionId id) throws IOException {
        Optional<StoredVersion> current = currentOf(all);
        return all.stream()
                .filter(version -> id.isExact()
                        ? version.metadata().id().equals(id)
                        : version.metadata().id().matches(id))
                .max(Comparator.comparing((StoredVersion version) ->
                                version.modification().isEmpty())
                        .thenComparing(version -> current.equals(Optional.of(version)))
                        .thenComparingInt(StoredVersion::number));
    }

    /** Deletes the name and all its versions. */
    public void deleteAll(List<String> discardedNames) throws IOException {
        synchronized (lock()) {
            if (StoredName.isReceivedDirectory(target)) {
                AtomicFile.at(target, opener).delete();
            }
            for (StoredVersion version : all()) {
                markForDeletion(version.directory());
            }
            markDamagedForDeletion(List.of(), Instant.MAX);
        }
        prune(Instant.EPOCH, Pins.NONE, discardedNames);
    }

    /** Marks a version for deletion, unless it has {@link LateWrites} that cannot be saved. */
    private void markForDeletion(Path version) throws IOException {
        if (!new LateWrites(version, new SharedStorage(target, opener)).save()) {
            return;
        }
        // The rename is durable before any file is deleted, so that a crash cannot restore a partly deleted version.
        AtomicFile.at(version.resolveSibling(numberOf(version) + REMOVED_SUFFIX), opener)
                .moveFrom(version);
    }

    private void deleteMarked(List<String> discardedNames) throws IOException {
        synchronized (DELETION_LOCKS.get(Math.floorMod(target.hashCode(), DELETION_LOCKS.size()))) {
            for (Path path : layout.entries(REMOVED_NUMBER)) {
                try {
                    if (!holdsImages()) {
                        UnsharedFiles.setAside(path, new SharedStorage(target, opener), discardedNames, opener);
                    }
                    // Delete the files before the manifest: after a crash, it is needed to tell the application's files
                    // from the sent ones.
                    RecursiveDelete.delete(filesIn(path));
                    RecursiveDelete.delete(path);
                } catch (IOException e) {
                    // The application may have created files as another user; that must not stop all pruning.
                    LOG.warn("cannot delete {}: {}; check it for data, and delete it manually", path, e.toString());
                }
            }
        }
    }
}
