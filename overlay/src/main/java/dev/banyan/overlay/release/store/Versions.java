package dev.banyan.overlay.release.store;

import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.bulk.disk.StoredName;
import dev.banyan.overlay.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.durable.AtomicFile;
import dev.banyan.overlay.release.core.History;
import dev.banyan.overlay.release.core.Version;
import dev.banyan.overlay.release.core.VersionId;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link History} of one directory name in its {@link VersionLayout}. A version is complete when it gets its number. Blocking; a
 * caller that changes something after reading the history holds {@link #lock} for both.
 */
public final class Versions {
    private static final Logger LOG = LoggerFactory.getLogger(Versions.class);
    /** Shared by all nodes of the JVM, because several may receive into one directory. */
    private static final List<Object> LOCKS =
            Stream.generate(Object::new).limit(64).toList();

    /** The unreadable versions that have been logged. Every operation on a name lists its versions several times. */
    private static final Set<Path> REPORTED = ConcurrentHashMap.newKeySet();

    private static final int REPORTED_MAX = 1024;

    private static final String MANIFEST = "table";
    private static final String ABOUT = "about";
    private static final String REMOVED = ".removed";
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");
    private static final Pattern REMOVED_NUMBER = Pattern.compile(NUMBER.pattern() + Pattern.quote(REMOVED));
    private static final Pattern ANY_NUMBER = Pattern.compile(NUMBER.pattern() + "|" + REMOVED_NUMBER.pattern());

    private final Path target;
    private final VersionLayout layout;
    private final FileOpener opener;

    /** @param target where the directory appears */
    public Versions(Path target, FileOpener opener) {
        this.target = target.toAbsolutePath().normalize();
        this.layout = new VersionLayout(this.target);
        this.opener = opener;
    }

    public static Path filesIn(Path holder) {
        return holder.resolve(StoredName.FILES);
    }

    public static Path manifestIn(Path holder) {
        return holder.resolve(MANIFEST);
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

    /** As {@link VersionLayout#requireName}. */
    public void requireName() throws IOException {
        layout.requireName();
    }

    /** In the order of arrival. */
    public List<StoredVersion> all() throws IOException {
        List<StoredVersion> versions = new ArrayList<>();
        for (Path path : layout.entries(NUMBER)) {
            try {
                Path metadata = path.resolve(ABOUT);
                Instant lastUse = Files.getLastModifiedTime(metadata).toInstant();
                versions.add(new StoredVersion(numberOf(path), path, VersionMetadata.read(metadata), lastUse));
            } catch (IOException e) {
                // Another thread may have pruned it since the listing.
                if (Files.exists(path) && isFirstReport(path)) {
                    LOG.warn("ignoring a version of {}: cannot read {}: {}", target, path.resolve(ABOUT), e.toString());
                }
            }
        }
        versions.sort(Comparator.comparingInt(StoredVersion::number));
        return versions;
    }

    private static boolean isFirstReport(Path version) {
        if (REPORTED.size() >= REPORTED_MAX) {
            REPORTED.clear();
        }
        return REPORTED.add(version);
    }

    /** The directories of the versions that {@link #all} omits because their metadata is damaged. */
    private List<Path> damaged() throws IOException {
        List<Path> damaged = new ArrayList<>();
        for (Path path : layout.entries(NUMBER)) {
            try {
                VersionMetadata.read(path.resolve(ABOUT));
            } catch (IOException e) {
                if (JsonFile.isDamage(e)) {
                    damaged.add(path);
                }
            }
        }
        return damaged;
    }

    private static int numberOf(Path version) {
        return Integer.parseInt(String.valueOf(version.getFileName()).replace(REMOVED, ""));
    }

    /** The version that the name points to. */
    public Optional<StoredVersion> current() throws IOException {
        return currentOf(all());
    }

    private Optional<StoredVersion> currentOf(List<StoredVersion> all) throws IOException {
        Optional<Path> directory = StoredName.linkedVersion(target);
        return all.stream()
                .filter(version -> directory.equals(Optional.of(version.directory())))
                .findFirst();
    }

    public History history() throws IOException {
        return historyOf(all());
    }

    private History historyOf(List<StoredVersion> all) throws IOException {
        Optional<Version> current = currentOf(all).map(StoredVersion::asVersion);
        VersionLayout.State state = layout.readState();
        // The state is written after the link, and not at all by older nodes.
        ReleaseStamp released = current.map(Version::released).orElse(ReleaseStamp.NONE);
        if (!state.applied().isKnown() && isCurrentUnreadable(all)) {
            // Both records of the order are lost, but none of the replaced versions may return.
            released = all.stream()
                    .map(version -> version.asVersion().released())
                    .max(Comparator.naturalOrder())
                    .map(last -> new ReleaseStamp(last.millis() + 1, "unknown"))
                    .orElse(released);
        }
        return new History(
                all.stream().map(StoredVersion::asVersion).toList(),
                current.map(Version::number).orElse(History.NONE),
                Collections.max(List.of(state.applied(), released)),
                state.good());
    }

    /** Returns the version with this number, or throws {@link StoreException} if it has been pruned. */
    public StoredVersion get(int number) throws IOException {
        return numbered(all(), number);
    }

    private StoredVersion numbered(List<StoredVersion> all, int number) throws StoreException {
        return all.stream()
                .filter(version -> version.number() == number)
                .findFirst()
                .orElseThrow(() -> removed(number));
    }

    private StoreException removed(int number) {
        return new StoreException(
                Kind.IO,
                "version " + number + " of " + target + " was removed during the transfer; send the directory again");
    }

    /** As {@link History#find}, for a use that comes soon: the version is not pruned until then. */
    public Optional<StoredVersion> take(VersionId id) throws IOException {
        synchronized (lock()) {
            List<StoredVersion> all = all();
            Optional<Version> found = historyOf(all).find(id);
            if (found.isEmpty()) {
                return Optional.empty();
            }
            StoredVersion version = numbered(all, found.get().number());
            setLastUse(version, Instant.now());
            return Optional.of(version);
        }
    }

    /** Computes the missing content IDs of the versions with this manifest. Reads all their files; a modified version stays without an ID. */
    public void identify(String manifest) throws IOException {
        for (StoredVersion version : all()) {
            if (version.metadata().id().equals(new VersionId(manifest, ""))) {
                try {
                    setContentId(version.number(), ContentId.of(version, opener));
                } catch (StoreException e) {
                    LOG.info("cannot compute the content ID of {}: {}", version.directory(), e.getMessage());
                }
            }
        }
    }

    private void setContentId(int number, String content) throws IOException {
        synchronized (lock()) {
            StoredVersion version = get(number);
            rewrite(version, version.metadata().with(content, version.metadata().replaced()));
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
     * Takes over a complete version.
     *
     * @param holder of its files and manifest, in the same file system
     */
    public StoredVersion add(Path holder, VersionMetadata metadata) throws IOException {
        VersionLayout.openToAll(holder);
        // Also syncs the holder, with its mode and its other names.
        JsonFile.write(holder.resolve(ABOUT), metadata, opener);
        Path home = layout.createHome();
        for (int number = nextNumber(); ; number++) {
            Path place = home.resolve(Integer.toString(number));
            try {
                AtomicFile.at(place, opener).moveFrom(holder);
                return new StoredVersion(number, place, metadata, Instant.now());
            } catch (FileAlreadyExistsException | DirectoryNotEmptyException e) {
                LOG.debug("{} was created by another node that shares the receive directory", place);
            }
        }
    }

    public void rewrite(StoredVersion version, VersionMetadata metadata) throws IOException {
        JsonFile.write(version.directory().resolve(ABOUT), metadata);
    }

    /**
     * Points the name to a version, atomically.
     *
     * @param next the history in which that version is current
     */
    public void activate(StoredVersion version, History next) throws IOException {
        requireName();
        Path parent = version.directory().getParent();
        if (parent == null || !Files.isDirectory(version.files(), LinkOption.NOFOLLOW_LINKS)) {
            throw removed(version.number());
        }
        Optional<StoredVersion> replaced = current();
        for (Version used : next.versions()) {
            if (replaced.isPresent() && used.number() == replaced.get().number()) {
                setLastUse(replaced.get(), Instant.ofEpochMilli(used.lastUseMillis()));
            }
        }
        Optional<Path> linked = StoredName.linkedVersion(target);
        if (replaced.isEmpty() && linked.isPresent() && damaged().contains(linked.get())) {
            Files.setLastModifiedTime(linked.get().resolve(ABOUT), FileTime.from(Instant.now()));
        }
        // Nodes that share the receive directory switch to the same release together, each under its own number.
        Path link = parent.resolve(VersionLayout.NEXT + "." + version.number());
        Path receiveDirectory = parent.resolve("..").normalize();
        AtomicFile.at(target, opener).linkTo(receiveDirectory.relativize(version.linkTarget()), link);
        try {
            save(next);
        } catch (IOException e) {
            // A rollback must work on a full disk, and the name has changed already.
            LOG.warn("cannot record that {} was switched: {}", target, e.toString());
        }
    }

    private void save(History history) throws IOException {
        layout.writeState(VersionLayout.State.of(history), opener);
    }

    /** As {@link History#hookSucceeded}. */
    public void hookSucceeded(String id) throws IOException {
        synchronized (lock()) {
            History history = history();
            History next = history.hookSucceeded(id);
            if (!next.equals(history)) {
                save(next);
            }
        }
    }

    private static void setLastUse(StoredVersion version, Instant time) throws IOException {
        Files.setLastModifiedTime(version.directory().resolve(ABOUT), FileTime.from(time));
    }

    /** Deletes the {@link History#prunable} versions, those with damaged metadata, and what an interrupted deletion has left. */
    public void sweep(Instant now, Pins pins) throws IOException {
        synchronized (lock()) {
            List<StoredVersion> all = all();
            resetFutureUses(all, now);
            if (!isCurrentUnreadable(all)) {
                for (StoredVersion version : unpinned(all, historyOf(all).prunable(now.toEpochMilli()), pins)) {
                    LOG.info(
                            "pruning version {} of {}", version.asVersion().id().shortText(), target);
                    retire(version.directory());
                }
                retireDamaged(now.minus(History.GRACE));
            }
        }
        deleteRemoved();
        synchronized (lock()) {
            layout.deleteEmpty(layout.entries(ANY_NUMBER).isEmpty());
        }
    }

    /**
     * Moves times of use from the future to the present, in their order. Each use is recorded as later than all others, so a clock that
     * was once ahead would otherwise stop all pruning until that time.
     */
    private static void resetFutureUses(List<StoredVersion> all, Instant now) throws IOException {
        if (all.stream().noneMatch(version -> version.lastUse().isAfter(now.plus(History.GRACE)))) {
            return;
        }
        List<StoredVersion> future = all.stream()
                .filter(version -> version.lastUse().isAfter(now))
                .sorted(Comparator.comparing(StoredVersion::lastUse).thenComparing(StoredVersion::number))
                .toList();
        for (int rank = 0; rank < future.size(); rank++) {
            setLastUse(future.get(rank), now.plusMillis(rank + 1L));
        }
    }

    /** The history then has no current version, as if the user had removed the name, and would keep none for a rollback. */
    private boolean isCurrentUnreadable(List<StoredVersion> all) throws IOException {
        return currentOf(all).isEmpty()
                && StoredName.linkedVersion(target).filter(Files::exists).isPresent();
    }

    private void retireDamaged(Instant usedBefore) throws IOException {
        for (Path version : damaged()) {
            if (Files.getLastModifiedTime(version.resolve(ABOUT)).toInstant().isBefore(usedBefore)) {
                LOG.info("pruning the damaged version {}", version);
                retire(version);
            }
        }
    }

    /** The {@link History#surplus} versions that are not pinned. */
    List<StoredVersion> surplus(Pins pins) throws IOException {
        List<StoredVersion> all = all();
        return isCurrentUnreadable(all)
                ? List.of()
                : unpinned(all, historyOf(all).surplus(), pins);
    }

    private List<StoredVersion> unpinned(List<StoredVersion> all, List<Version> candidates, Pins pins)
            throws IOException {
        List<StoredVersion> unpinned = new ArrayList<>();
        for (Version candidate : candidates) {
            unpinned.add(numbered(all, candidate.number()));
        }
        for (VersionId id : pins.of(layout)) {
            bestOf(all, id).ifPresent(pinned -> unpinned.removeIf(version -> version.number() == pinned.number()));
        }
        return unpinned;
    }

    /** The copy of a deployed version to use: one that is not known to be modified, then the current one, then the newest. */
    public Optional<StoredVersion> best(VersionId id) throws IOException {
        return bestOf(all(), id);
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
    public void deleteAll() throws IOException {
        synchronized (lock()) {
            if (StoredName.isReceivedDirectory(target)) {
                AtomicFile.at(target, opener).delete();
            }
            for (StoredVersion version : all()) {
                retire(version.directory());
            }
            retireDamaged(Instant.MAX);
        }
        sweep(Instant.EPOCH, Pins.NONE);
    }

    /** Marks a version for deletion, unless it has {@link LateWrites} that cannot be saved. */
    private void retire(Path version) throws IOException {
        if (!new LateWrites(version, new SharedStorage(target, opener)).save()) {
            return;
        }
        // The rename is durable before any file is deleted, so that a partly deleted version never regains its number.
        AtomicFile.at(version.resolveSibling(numberOf(version) + REMOVED), opener)
                .moveFrom(version);
    }

    private void deleteRemoved() throws IOException {
        for (Path path : layout.entries(REMOVED_NUMBER)) {
            try {
                RecursiveDelete.delete(path);
            } catch (IOException e) {
                // The application may have created files as another user; that must not stop all pruning.
                LOG.warn("cannot delete {}: {}; delete it manually", path, e.toString());
            }
        }
    }
}
