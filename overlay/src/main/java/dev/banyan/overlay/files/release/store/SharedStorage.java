package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.storage.Clones;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code NAME.shared}, which holds the data that outlives the versions of deployment NAME; see {@link
 * SharedPaths}. The operator may replace it, or a shared path in it, with a link. Blocking.
 */
public final class SharedStorage {
    public static final String SUFFIX = ".shared";

    /** Holds the older of two conflicting files at a shared path, and the files saved by {@link LateWrites}. */
    private static final String REPLACED_DIRECTORY = ".replaced";

    /** Holds the {@link UnsharedFiles} of pruned versions, in a directory for each. */
    private static final String UNSHARED_DIRECTORY = ".unshared";

    private static final String PARTIAL_COPY_NAME = ".banyan-partial";
    private static final Logger LOG = LoggerFactory.getLogger(SharedStorage.class);

    private final Path root;
    private final FileOpener opener;

    public SharedStorage(Path name, FileOpener opener) {
        this.root = name.resolveSibling(name.getFileName() + SUFFIX);
        this.opener = opener;
    }

    Path root() {
        return root;
    }

    /**
     * Fails if sharing a path would lose data. Also fails if the storage is itself a directory received in a transfer,
     * because its sender might not be authorized to deploy.
     */
    public void requireShareable(String path, Optional<StoredVersion> running) throws IOException {
        Path versionRoot = running.map(StoredVersion::files).orElse(null);
        if (versionRoot != null
                && !Files.exists(root.resolve(path), LinkOption.NOFOLLOW_LINKS)
                && Files.exists(versionRoot.resolve(path))
                && !existsWithoutLinks(versionRoot, Path.of(path))) {
            throw StoreException.nameRefused("cannot share " + path + ": the running version links it to "
                    + versionRoot.resolve(path).toRealPath() + "; create " + root.resolve(path)
                    + " as a link to that, or as a copy");
        }
        if (StoredName.isReceivedDirectory(root)) {
            throw StoreException.nameRefused("cannot keep shared paths in " + root
                    + ": it is a directory that was sent; delete the link, or replace it with a copy");
        }
    }

    /**
     * Creates or updates the shared copy of a path from the running version, or else from the new one. Idempotent.
     *
     * @param path relative; it ends with a slash if it is known to be a directory
     * @param running the current version, which holds the application's data unless it already shares the path
     * @param versionRoot the root of the version to be activated
     */
    void prepare(String path, Optional<StoredVersion> running, Path versionRoot) throws IOException {
        requireShareable(path, running);
        Path relative = Path.of(path);
        Path shared = root.resolve(relative);
        StoredVersion inUse = running.filter(version -> existsWithoutLinks(version.files(), relative))
                .orElse(null);
        if (inUse != null) {
            new LateWrites(inUse.directory(), this).recordCopyStart(relative);
        }
        if (Files.exists(shared, LinkOption.NOFOLLOW_LINKS)) {
            if (inUse != null && Files.exists(shared)) {
                merge(inUse.files(), relative, shared.toRealPath(), skippedByMerge(inUse, relative));
            }
            return;
        }
        for (int count = 0; count < relative.getNameCount(); count++) {
            Path parent = count == 0 ? root : root.resolve(relative.subpath(0, count));
            if (!Files.isDirectory(parent)) {
                VersionLayout.createOpenToAll(parent);
            }
        }
        if (inUse != null || existsWithoutLinks(versionRoot, relative)) {
            copyAtomically((inUse == null ? versionRoot : inUse.files()).resolve(relative), shared);
        } else if (looksLikeDirectory(path)) {
            VersionLayout.createOpenToAll(shared);
        }
    }

    /** Whether the data of a path is still in the running version. False for an unmodified file that the shared storage already has. */
    boolean hasUnsharedData(Path relative, StoredVersion running) throws IOException {
        return existsWithoutLinks(running.files(), relative)
                && !(Files.exists(root.resolve(relative))
                        && skippedByMerge(running, relative).contains(relative));
    }

    /** Whether a shared path is created as a directory if no version contains it. */
    static boolean looksLikeDirectory(String path) {
        return path.endsWith("/")
                || !String.valueOf(Path.of(path).getFileName()).contains(".");
    }

    /** Whether a path exists and involves no link, which could lead out of the version. */
    static boolean existsWithoutLinks(Path versionRoot, Path relative) {
        for (int count = 1; count <= relative.getNameCount(); count++) {
            if (Files.isSymbolicLink(versionRoot.resolve(relative.subpath(0, count)))) {
                return false;
            }
        }
        return Files.exists(versionRoot.resolve(relative));
    }

    /** The version's unmodified files, which a merge skips; none if it shares {@code relative} or a path below it. */
    private Set<Path> skippedByMerge(StoredVersion version, Path relative) throws IOException {
        boolean sharesSubpath = new SharedPaths(version.directory())
                .linkedPaths().stream().anyMatch(path -> Path.of(path).startsWith(relative));
        return sharesSubpath ? Set.of() : Integrity.unmodifiedPaths(version, relative, opener);
    }

    /** Copies to the storage the files that the application wrote while the path was not shared, as after a rollback. Follows no link. */
    private void merge(Path versionRoot, Path relative, Path to, Set<Path> skipped) throws IOException {
        Path from = versionRoot.resolve(relative);
        boolean isDirectory = Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS);
        if (isDirectory && !Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
            Files.copy(from, to, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
        }
        if (isDirectory && Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
                for (Path child : children) {
                    merge(versionRoot, relative.resolve(child.getFileName()), to.resolve(child.getFileName()), skipped);
                }
            }
        } else if (!skipped.contains(relative)) {
            if (!Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
                copyAtomically(from, to);
            } else if (!Files.isSymbolicLink(from)) {
                resolveConflict(from, to, relative);
            }
        }
    }

    private void resolveConflict(Path from, Path to, Path relative) throws IOException {
        boolean areFiles = Files.isRegularFile(from, LinkOption.NOFOLLOW_LINKS)
                && Files.isRegularFile(to, LinkOption.NOFOLLOW_LINKS);
        if (areFiles && Files.mismatch(from, to) < 0) {
            return;
        }
        boolean isNewer = areFiles && Files.getLastModifiedTime(from).compareTo(Files.getLastModifiedTime(to)) > 0;
        Path saved = setAside(isNewer ? to : from, relative);
        if (isNewer) {
            copyAtomically(from, to);
        }
        LOG.warn("{} and {} differ; the older one has been saved as {}", from, to, saved);
    }

    /** Saves a superseded file of a shared path under {@link #REPLACED_DIRECTORY}, and returns the copy. Idempotent. */
    Path setAside(Path superseded, Path relative) throws IOException {
        long modifiedMillis =
                Files.getLastModifiedTime(superseded, LinkOption.NOFOLLOW_LINKS).toMillis();
        Path saved = root.resolve(REPLACED_DIRECTORY).resolve(relative).resolve(Long.toString(modifiedMillis));
        // Different files can have the same modification time if the application preserves it when copying.
        for (int copy = 1;
                Files.exists(saved, LinkOption.NOFOLLOW_LINKS)
                        && !Files.isDirectory(superseded, LinkOption.NOFOLLOW_LINKS)
                        && !hasSameContent(superseded, saved);
                copy++) {
            saved = saved.resolveSibling(modifiedMillis + "-" + copy);
        }
        if (!Files.exists(saved, LinkOption.NOFOLLOW_LINKS)) {
            AtomicFile.at(root.resolve(REPLACED_DIRECTORY), opener).createDirectories();
            // Private, because the permissions of the file's original parent directories no longer protect it.
            Permissions.set(root.resolve(REPLACED_DIRECTORY), Permissions.PRIVATE_DIRECTORY);
            AtomicFile.at(Objects.requireNonNull(saved.getParent()), opener).createDirectories();
            copyAtomically(superseded, saved);
        }
        return saved;
    }

    /** Moves the remaining files of a pruned version into the shared storage, and returns their new directory. */
    Path keepUnshared(Path versionRoot) throws IOException {
        Path unsharedRoot = root.resolve(UNSHARED_DIRECTORY);
        if (mayBeReceivedDirectory() || Files.isSymbolicLink(unsharedRoot)) {
            throw new IOException(unsharedRoot + " is a link, or part of a directory that was sent");
        }
        if (!Files.isDirectory(root)) {
            VersionLayout.createOpenToAll(root);
        }
        AtomicFile.at(unsharedRoot, opener).withPermissions("rwx------").createDirectories();
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
        Path kept = unsharedRoot.resolve(time);
        for (int copy = 2; Files.exists(kept, LinkOption.NOFOLLOW_LINKS); copy++) {
            kept = unsharedRoot.resolve(time + "-" + copy);
        }
        try {
            AtomicFile.at(kept, opener).moveFrom(versionRoot);
        } catch (AtomicMoveNotSupportedException e) {
            copyAtomically(versionRoot, kept);
        }
        return kept;
    }

    /** The shared data, and the files that {@link #keepUnshared} has saved. */
    List<StoredItem> items(String name) {
        Path unsharedRoot = root.resolve(UNSHARED_DIRECTORY);
        if (!Files.isDirectory(root) || mayBeReceivedDirectory()) {
            return List.of();
        }
        List<StoredItem> items = new ArrayList<>();
        List<Path> shared = ContentIndex.list(root, Integer.MAX_VALUE).stream()
                .filter(path -> !path.equals(unsharedRoot))
                .toList();
        if (!shared.isEmpty()) {
            items.add(StoredItem.protectedItem(StorageKind.SHARED, name, shared));
        }
        for (Path kept : Files.isSymbolicLink(unsharedRoot)
                ? List.<Path>of()
                : ContentIndex.list(unsharedRoot, Integer.MAX_VALUE)) {
            items.add(new StoredItem(StorageKind.UNSHARED, name, List.of(kept), Instant.EPOCH, Optional.of(() -> {
                RecursiveDelete.delete(kept);
                return true;
            })));
        }
        return List.copyOf(items);
    }

    private boolean mayBeReceivedDirectory() {
        try {
            return StoredName.isReceivedDirectory(root);
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether two paths are files with the same content, or links with the same target. */
    static boolean hasSameContent(Path original, Path other) throws IOException {
        if (Files.isSymbolicLink(original)) {
            return Files.isSymbolicLink(other)
                    && Files.readSymbolicLink(original).equals(Files.readSymbolicLink(other));
        }
        return Files.isRegularFile(original)
                && Files.isRegularFile(other, LinkOption.NOFOLLOW_LINKS)
                && Files.mismatch(original, other) < 0;
    }

    /** Copies a file or tree, which appears complete and durable or not at all. */
    private void copyAtomically(Path from, Path to) throws IOException {
        Path partial = to.resolveSibling(PARTIAL_COPY_NAME);
        RecursiveDelete.delete(partial);
        if (copy(from, partial)) {
            AtomicFile.at(to, opener).moveFrom(partial);
        }
    }

    /** Copies recursively. Returns false for a socket, pipe or device, and for a file that the application has just deleted. */
    private boolean copy(Path from, Path to) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(from, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (attributes.isOther()) {
                return false;
            }
            Clones.copyWithAttributes(from, to);
        } catch (NoSuchFileException e) {
            if (Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            return false;
        }
        if (attributes.isDirectory()) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
                for (Path child : children) {
                    Path copy = to.resolve(child.getFileName());
                    SharedPaths.withWritableParent(copy, () -> copy(child, copy));
                }
            }
            AtomicFile.syncDirectory(to, opener);
        } else if (attributes.isRegularFile()) {
            try (FileChannel file = opener.open(to, Set.of(StandardOpenOption.READ))) {
                file.force(true);
            }
        }
        return true;
    }
}
