package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that everything that was sent is still in a stored version, with the same type, contents and link target. Applications and hooks
 * routinely add files and adjust times, owners and modes, so these changes are ignored, with two exceptions: a file
 * must not lose its owner's execute permission, and a new modification time counts as damage if the content ID cannot
 * be compared. Blocking.
 */
public final class Integrity {
    private static final int OWNER_EXECUTES = 0100;

    private final StoredVersion version;
    private final FileOpener opener;
    private final ContentId computedId = new ContentId();
    /** False if only metadata can be compared: the version has no content ID, or a file's mode denies reading. */
    private boolean comparesContentId;
    /** The first file with a new modification time; the likely cause of a different content ID. */
    private Optional<String> firstFileWithNewTime = Optional.empty();

    private Integrity(StoredVersion version, FileOpener opener) {
        this.version = version;
        this.opener = opener;
        this.comparesContentId = version.metadata().id().isExact();
    }

    /** Describes the first modification found; empty if the version is intact. Reads all its files. */
    public static Optional<String> findDamage(StoredVersion version, FileOpener opener) {
        try (FileChannel manifest = version.openManifest(opener)) {
            return new Integrity(version, opener).check(manifest);
        } catch (IOException e) {
            return Optional.of("it cannot be read: " + e.getMessage());
        }
    }

    /** Returns the sent paths in a subtree that are now links, or whose size and modification time are unchanged. */
    static Set<Path> unmodifiedPaths(StoredVersion version, Path subtree, FileOpener opener) throws IOException {
        Set<Path> paths = new HashSet<>();
        try (FileChannel manifest = version.openManifest(opener)) {
            for (ManifestReader entries = readEntries(version, manifest); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                Path relative = RawNames.toPath(entry.path());
                Path path = version.files().resolve(relative);
                if (relative.startsWith(subtree) && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                    FileStatus status = FileStatus.of(path);
                    if (status.type() == FileStatus.Type.LINK
                            || (status.sizeBytes() == entry.sizeBytes()
                                    && DirectoryContent.isSameModificationTime(entry.modified(), status.modified()))) {
                        paths.add(relative);
                    }
                }
            }
        }
        return paths;
    }

    static ManifestReader readEntries(StoredVersion version, FileChannel manifest) throws IOException {
        return ManifestIndex.of(
                        ManifestReader.Bytes.of(manifest),
                        manifest.size(),
                        version.metadata().contentBytes())
                .newReader();
    }

    /** Describes the first file that is missing or has the wrong size; empty if there is none. Reads no contents. */
    public static Optional<String> findMissingFile(StoredVersion version, FileOpener opener) {
        try (FileChannel manifest = version.openManifest(opener)) {
            for (ManifestReader entries = ManifestReader.of(manifest); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                File file = version.sentLocation(entry).toFile();
                if (entry.kind() == ManifestEntry.Kind.FILE && !(file.isFile() && file.length() == entry.sizeBytes())) {
                    return Optional.of(entry.displayPath() + " is missing or incomplete");
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("it cannot be read: " + e.getMessage());
        }
    }

    private Optional<String> check(FileChannel manifest) throws IOException {
        computedId.add(ManifestReader.Bytes.of(manifest), 0, manifest.size());
        ManifestReader entries = readEntries(version, manifest);
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            try {
                if (!isIntact(entry)) {
                    return Optional.of(entry.displayPath() + " was modified");
                }
            } catch (NoSuchFileException e) {
                return Optional.of(entry.displayPath() + " is missing");
            } catch (AccessDeniedException e) {
                comparesContentId = false;
            }
        }
        Optional<String> suspect = firstFileWithNewTime.map(file -> file + " was modified");
        if (!comparesContentId) {
            return suspect;
        }
        return computedId.finish().equals(version.metadata().content())
                ? Optional.empty()
                : suspect.or(() -> Optional.of("the contents differ from the version ID"));
    }

    private boolean isIntact(ManifestEntry entry) throws IOException {
        Path path = pathOf(entry.path());
        FileStatus status = FileStatus.of(path);
        return switch (entry.kind()) {
            case DIRECTORY -> status.type() == FileStatus.Type.DIRECTORY;
            case SYMBOLIC_LINK ->
                status.type() == FileStatus.Type.LINK
                        && Files.readSymbolicLink(path).equals(RawNames.toPath(entry.target()));
            case HARD_LINK -> status.type() == FileStatus.Type.FILE && Files.mismatch(path, pathOf(entry.target())) < 0;
            case FILE -> status.type() == FileStatus.Type.FILE && checkAndDigestFile(entry, path, status);
        };
    }

    private boolean checkAndDigestFile(ManifestEntry entry, Path path, FileStatus status) throws IOException {
        boolean lostExecute = entry.mode() >= 0 && (entry.mode() & ~status.mode() & OWNER_EXECUTES) != 0;
        if (status.sizeBytes() != entry.sizeBytes() || lostExecute) {
            return false;
        }
        if (firstFileWithNewTime.isEmpty()
                && !DirectoryContent.isSameModificationTime(entry.modified(), status.modified())) {
            firstFileWithNewTime = Optional.of(entry.displayPath());
        }
        if (comparesContentId && entry.sizeBytes() > 0) {
            try (FileChannel file = opener.openNoFollow(path)) {
                computedId.add(ManifestReader.Bytes.of(file), 0, entry.sizeBytes());
            }
        }
        return true;
    }

    private Path pathOf(String raw) {
        return new SharedPaths(version.directory()).sentLocation(RawNames.toPath(raw));
    }
}
