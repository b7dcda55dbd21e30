package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.Links;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.manifest.Owners;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the manifest to a directory whose contents have arrived: links, lengths, owners, modes and times. Idempotent, so that it can be
 * repeated after an interruption.
 */
final class DirectoryFinisher {
    private static final int PERMISSIONS = 0777;
    private static final int OWNER_WRITES = 0600;

    private final Path root;
    private final ManifestIndex index;
    private final Owners owners;
    private final FileOpener opener;
    private final Deque<Open> open = new ArrayDeque<>();
    private final Map<ManifestEntry.Kind, Integer> defaultModes = new EnumMap<>(ManifestEntry.Kind.class);

    /** A directory whose entries come now. */
    private static final class Open {
        private final ManifestEntry entry;
        private final Path path;
        private long names;

        Open(ManifestEntry entry, Path path) {
            this.entry = entry;
            this.path = path;
        }
    }

    DirectoryFinisher(Path root, ManifestIndex index, boolean withOwners, FileOpener opener) {
        this.root = root;
        this.index = index;
        this.owners = new Owners(withOwners);
        this.opener = opener;
    }

    /** Tells of a file whether it has its length and has had {@link #applyMetadataEarly} since its last write. */
    @FunctionalInterface
    interface Finished {
        /** Tests a file whose content starts {@code contentAt} bytes after the manifest. */
        boolean test(ManifestEntry file, long contentAt);
    }

    void finish(Finished finished) throws IOException {
        ManifestReader entries = index.read();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.path().isEmpty()) {
                open.push(new Open(entry, root));
                continue;
            }
            leaveUpTo(entry.parent());
            open.element().names++;
            if (entry.sizeBytes() > 0 && isPlain(entry, root) && finished.test(entry, entries.contentAt())) {
                continue;
            }
            Path path = root.resolve(RawNames.toPath(entry.path()));
            switch (entry.kind()) {
                case DIRECTORY -> open.push(new Open(entry, path));
                case FILE -> finishFile(entry, path);
                case SYMBOLIC_LINK -> {
                    clear(path, entry);
                    Links.createSymbolic(path, RawNames.toPath(entry.target()));
                    owners.give(path, entry);
                    giveTime(entry, path);
                }
                case HARD_LINK -> {
                    clear(path, entry);
                    Links.createHard(path, target(entry));
                }
            }
        }
        while (!open.isEmpty()) {
            leave();
        }
    }

    private void leaveUpTo(String parent) throws IOException {
        while (!open.element().entry.path().equals(parent)) {
            leave();
        }
    }

    private void leave() throws IOException {
        Open left = open.pop();
        long names = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(left.path)) {
            for (Path ignored : files) {
                names++;
            }
        }
        if (names != left.names) {
            requireFilesOf(left.entry);
            throw sameNames(left.entry.text() + " has " + left.names + " entries, but " + names + " were created");
        }
        applyMetadata(left.entry, left.path);
    }

    /** Names a file that was finished early and is gone. */
    private void requireFilesOf(ManifestEntry directory) throws IOException {
        ManifestReader entries = index.read();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.parent().equals(directory.path())) {
                look(entry, root.resolve(RawNames.toPath(entry.path())));
            }
        }
    }

    /** An interrupted run may have made the link. A directory is another one of the tree, whose name is the same for the file system. */
    private static void clear(Path path, ManifestEntry entry) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            throw sameNames(entry.text() + " is both a link and a directory");
        }
        Files.deleteIfExists(path);
    }

    private static StoreException sameNames(String which) {
        return new StoreException(
                Kind.NAME_REFUSED,
                "rejected the directory: " + which
                        + "; the recipient's file system does not distinguish some of its names, such as a and A");
    }

    /**
     * Gives a file whose last bytes have come its time and mode, so that little is left to do when the last file has come. The directory above the
     * tree keeps other users out meanwhile. A later write changes the time, which {@link #finish} notices.
     */
    static void applyMetadataEarly(ManifestEntry file, Path path) throws IOException {
        giveTime(file, path);
        if (isPlain(file, path)) {
            FileModes.set(path, file.mode());
        }
    }

    /** Whether the file's mode lets this node go on to read and write it, and has no special bits. */
    private static boolean isPlain(ManifestEntry file, Path path) {
        return hasMode(file, path) && file.mode() <= PERMISSIONS && (file.mode() & OWNER_WRITES) == OWNER_WRITES;
    }

    private static boolean hasMode(ManifestEntry entry, Path path) {
        return entry.mode() != FileModes.NONE && UnixAttributes.exist(path);
    }

    /** A file that is empty or ends with a hole may not be there, or be too short. */
    private void finishFile(ManifestEntry entry, Path path) throws IOException {
        FileStatus there = look(entry, path);
        if (there != null && there.type() != FileStatus.Type.FILE) {
            throw sameNames(entry.text() + " is both a file and an entry of another type");
        }
        if (there == null || there.sizeBytes() != entry.sizeBytes()) {
            try (FileChannel channel = PrivateFile.open(path, opener)) {
                new SparseFile(channel, entry.sizeBytes()).complete();
            }
            applyMetadata(entry, path);
        } else if (isPlain(entry, path) && there.modified().equals(entry.modified()) && there.mode() == entry.mode()) {
            owners.give(path, entry);
        } else {
            applyMetadata(entry, path);
        }
    }

    /** @return null for an empty file that is yet to be made */
    private static @Nullable FileStatus look(ManifestEntry entry, Path path) throws IOException {
        try {
            return FileStatus.of(path);
        } catch (NoSuchFileException e) {
            if (entry.sizeBytes() > 0) {
                throw new StoreException(
                        Kind.IO,
                        path + " was removed by another program before the directory was complete; send it again",
                        e);
            }
            return null;
        }
    }

    /** The time first: a file that nobody may read cannot get one. */
    private void applyMetadata(ManifestEntry entry, Path path) throws IOException {
        owners.give(path, entry);
        giveTime(entry, path);
        FileModes.set(path, entry.mode() == FileModes.NONE ? defaultMode(entry.kind()) : owners.modeOf(entry));
    }

    /** The umask decides where the manifest has no mode, as when an earlier release has scanned the directory on Windows. */
    private int defaultMode(ManifestEntry.Kind kind) throws IOException {
        Integer mode = defaultModes.get(kind);
        if (mode == null) {
            Path holder = root.resolveSibling("");
            mode = kind == ManifestEntry.Kind.DIRECTORY
                    ? FileModes.ofNewDirectories(holder)
                    : FileModes.ofNewFiles(holder);
            defaultModes.put(kind, mode);
        }
        return mode;
    }

    private static void giveTime(ManifestEntry entry, Path path) throws IOException {
        // Without an access time, the JDK would first read the current one.
        Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(entry.modified()), FileTime.fromMillis(System.currentTimeMillis()), null);
    }

    /** A hard link would make a file from elsewhere part of the tree, if a link were on the way to it. */
    private Path target(ManifestEntry link) throws IOException {
        for (String parent = ManifestEntry.parentOf(link.target());
                !parent.isEmpty();
                parent = ManifestEntry.parentOf(parent)) {
            if (!Files.isDirectory(root.resolve(RawNames.toPath(parent)), LinkOption.NOFOLLOW_LINKS)) {
                throw ManifestReader.damaged(link.text() + " is a hard link to a path outside the directory");
            }
        }
        Path target = root.resolve(RawNames.toPath(link.target()));
        if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)) {
            throw ManifestReader.damaged(link.text() + " is a hard link to something other than a file");
        }
        return target;
    }
}
