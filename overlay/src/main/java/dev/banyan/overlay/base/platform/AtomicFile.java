package dev.banyan.overlay.base.platform;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a file atomically and durably: writes {@code NAME.new}, syncs it, renames it, and syncs the directory. A
 * power failure leaves the old or the new content; once the call has returned, always the new. Links, renames,
 * deletions and new directories are made durable in the same way.
 *
 * <p>Immutable. File access blocks and must not run on an event loop. Writes of the same file must not overlap.
 */
public final class AtomicFile {
    /** Suffix of a file that is being written. A crash can leave such a file behind; the next write removes it. */
    public static final String TEMPORARY_SUFFIX = ".new";

    private static final int SECTOR_BYTES = 512;

    private static final Logger LOG = LoggerFactory.getLogger(AtomicFile.class);
    private static final Set<OpenOption> OVERWRITE_OPTIONS =
            Set.of(StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<StandardOpenOption> READ_OPTIONS = Set.of(StandardOpenOption.READ);
    private static final Set<StandardOpenOption> CREATE_OPTIONS =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

    /** Bounds {@link #WARNED_DIRECTORIES}. The set is cleared when it is full, so warnings may repeat. */
    private static final int WARNED_DIRECTORIES_MAX = 1000;

    private static final Set<Path> WARNED_DIRECTORIES = ConcurrentHashMap.newKeySet();

    /** Opens files and directories. Tests inject storage faults here. */
    @FunctionalInterface
    public interface Opener {
        /** Opens a path as {@link FileChannel} does. The attributes apply if this creates the file. */
        FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException;
    }

    /** Prepares a new file while it is still empty, for example by setting its owner. */
    @FunctionalInterface
    public interface Setup {
        /** A failure aborts the write. */
        void apply(Path created) throws IOException;
    }

    /** Streams the content of a file. */
    @FunctionalInterface
    public interface Content {
        /** Writes to a buffered stream, which the implementation need not close. */
        void writeTo(OutputStream out) throws IOException;
    }

    private final Path path;
    private final Opener opener;
    private final @Nullable String permissions;
    private final Setup setup;

    private AtomicFile(Path path, Opener opener, @Nullable String permissions, Setup setup) {
        this.path = path;
        this.opener = opener;
        this.permissions = permissions;
        this.setup = setup;
    }

    /** Returns an instance for a path, which need not exist. */
    public static AtomicFile at(Path path) {
        return at(path, FileChannel::open);
    }

    /** As {@link #at(Path)}, but opens files through {@code opener}. */
    public static AtomicFile at(Path path, Opener opener) {
        return new AtomicFile(path, opener, null, _ -> {});
    }

    /** Returns a copy that creates the file with these {@linkplain Permissions permissions}, such as {@code rw-------}. The umask applies. */
    public AtomicFile withPermissions(String wanted) {
        return new AtomicFile(path, opener, wanted, setup);
    }

    private FileAttribute<?>[] attributes() throws IOException {
        return permissions == null ? new FileAttribute<?>[0] : Permissions.creationAttributes(path, permissions);
    }

    private void setUp(Path created) throws IOException {
        if (permissions != null) {
            Permissions.removeInheritedAcl(created, permissions);
        }
        setup.apply(created);
    }

    /** Returns a copy that runs this step after creating a file or directory. The step's changes are synced too. */
    public AtomicFile withSetup(Setup step) {
        return new AtomicFile(path, opener, permissions, step);
    }

    /** Replaces the content with text in UTF-8. */
    public void write(String text) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the content. If this fails, the file is unchanged. */
    public void write(byte[] content) throws IOException {
        stage(content).commit();
    }

    /**
     * As {@link #write(byte[])}, but if that fails, as on a full disk, overwrites the existing file in place.
     * Overwriting needs no new disk block. It is used only for content that fits in one sector, because a sector is
     * written atomically. The file is truncated afterwards, so a crash can leave the tail of longer old content.
     */
    public void writeEvenIfDiskFull(byte[] content) throws IOException {
        try {
            write(content);
        } catch (IOException e) {
            if (content.length > SECTOR_BYTES || !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            try (FileChannel channel = opener.open(path, OVERWRITE_OPTIONS)) {
                setUp(path);
                for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
                    channel.write(bytes, bytes.position());
                }
                channel.truncate(content.length).force(true);
            }
        }
    }

    /** Writes and syncs the temporary file only, so that a caller can write several files before it replaces any. */
    public Staged stage(byte[] content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
        // Do not reuse a leftover temporary file: it may have wider permissions, or be a link.
        Files.deleteIfExists(temporary);
        FileChannel channel = opener.open(temporary, CREATE_OPTIONS, attributes());
        try (channel) {
            setUp(temporary);
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes, bytes.position());
            }
            channel.force(true);
        } catch (IOException e) {
            discard(temporary, e);
            throw e;
        }
        return new Staged(temporary);
    }

    /** Content that is on disk under the temporary name. */
    public final class Staged {
        private final Path temporary;

        private Staged(Path temporary) {
            this.temporary = temporary;
        }

        /** Replaces the file. */
        public void commit() throws IOException {
            try {
                moveFrom(temporary);
            } catch (IOException e) {
                discard(temporary, e);
                throw e;
            }
        }
    }

    private static void discard(Path temporary, IOException failure) {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Renames a file or tree of the same file system to this path. The caller must have synced the source's content. */
    public void moveFrom(Path source) throws IOException {
        AtomicRenamer.system().move(source, path);
        syncParent();
        if (!parentOf(source).equals(parentOf(path))) {
            syncDirectory(parentOf(source), opener);
        }
    }

    /**
     * Replaces the file with a symbolic link.
     *
     * @param temporary where the link is created, in the same file system
     */
    public void replaceWithLink(Path target, Path temporary) throws IOException {
        Files.deleteIfExists(temporary);
        FileLinks.createSymbolic(temporary, target);
        // A link cannot be opened; it is synced with its directory.
        syncDirectory(parentOf(temporary), opener);
        moveFrom(temporary);
    }

    /** Deletes the file, and returns whether it existed. */
    public boolean delete() throws IOException {
        boolean existed = Files.deleteIfExists(path);
        if (existed) {
            syncParent();
        }
        return existed;
    }

    /**
     * Creates a directory at this path, unless there is one. Missing parents are created with the {@link Setup} step, but with default
     * permissions.
     *
     * @throws FileAlreadyExistsException if the path or a parent is not a directory
     */
    public void createDirectories() throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            at(parent, opener).withSetup(setup).createDirectories();
        }
        try {
            setUp(Files.createDirectory(path, attributes()));
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(path)) {
                throw e;
            }
        }
        syncDirectory(path, opener);
        syncParent();
    }

    /** Syncs the parent directory, which makes the file's directory entry durable even if the file was created by other means. */
    public void syncParent() {
        syncDirectory(parentOf(path), opener);
    }

    private static Path parentOf(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    /**
     * Makes the entries of a directory durable. Shared folders of virtual machines, some network file systems and unreadable
     * directories do not support this. A power failure can then undo a change, but leaves no partial file, so a failure
     * to sync is only logged, once per directory.
     */
    public static void syncDirectory(Path directory, Opener opener) {
        if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
            return; // Windows cannot open a directory; its file system journals renames.
        }
        try (FileChannel handle = opener.open(directory, READ_OPTIONS)) {
            handle.force(true);
        } catch (IOException e) {
            if (WARNED_DIRECTORIES.size() >= WARNED_DIRECTORIES_MAX) {
                WARNED_DIRECTORIES.clear();
            }
            if (WARNED_DIRECTORIES.add(directory)) {
                LOG.warn(
                        "cannot fsync the directory {} ({}); its files are complete, but recent changes may be lost"
                                + " if power fails",
                        directory,
                        e.toString());
            }
        }
    }

    /**
     * Replaces a file atomically for its readers, but not durably. Only for a cache, or other content whose damage is detected and whose loss is harmless.
     *
     * @param temporary a path in the same directory that only this call uses; it does not exist afterwards
     */
    public static void writeUnsynced(Path file, Path temporary, Content content) throws IOException {
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(temporary))) {
                content.writeTo(out);
            }
            AtomicRenamer.system().move(temporary, file);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }
}
