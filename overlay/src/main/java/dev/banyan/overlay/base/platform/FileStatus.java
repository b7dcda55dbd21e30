package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the file system says of a file; of a symbolic link itself, not of where it leads.
 *
 * @param mode POSIX bits, 0..07777; -1 where there are none
 * @param identity equal for all names of one file; null if there is no other name
 */
public record FileStatus(
        Type type,
        int mode,
        Instant modified,
        long sizeBytes,
        @Nullable Identity identity) {
    /** Kinds of files that matter here. */
    public enum Type {
        DIRECTORY,
        FILE,
        LINK,
        /** A socket, a pipe or a device. */
        OTHER
    }

    /**
     * Tells a file from all others of the system.
     *
     * @param names how many it has
     */
    public record Identity(long device, long number, int names) {}

    private static final int TYPE_BITS = 0170000;
    private static final int MODE_BITS = 07777;

    /** Linux's file systems that write-protect a clean page, and update the times on the next store. tmpfs does neither. */
    private static final Set<String> TIMING_STORES = Set.of("ext3", "ext4", "xfs", "btrfs", "f2fs");

    public static FileStatus of(Path file) throws IOException {
        if (!UnixAttributes.exist(file)) {
            BasicFileAttributes basic =
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            Type type = basic.isDirectory()
                    ? Type.DIRECTORY
                    : basic.isSymbolicLink() ? Type.LINK : basic.isRegularFile() ? Type.FILE : Type.OTHER;
            return new FileStatus(type, -1, basic.lastModifiedTime().toInstant(), basic.size(), null);
        }
        Map<String, Object> unix =
                Files.readAttributes(file, "unix:mode,nlink,dev,ino,size,lastModifiedTime", LinkOption.NOFOLLOW_LINKS);
        int mode = value(unix, "mode", Integer.class);
        Type type = switch (mode & TYPE_BITS) {
            case 0040000 -> Type.DIRECTORY;
            case 0100000 -> Type.FILE;
            case 0120000 -> Type.LINK;
            default -> Type.OTHER;
        };
        Instant modified = value(unix, "lastModifiedTime", FileTime.class).toInstant();
        int names = value(unix, "nlink", Integer.class);
        return new FileStatus(
                type,
                mode & MODE_BITS,
                // No JDK gives a link a finer time.
                type == Type.LINK ? modified.truncatedTo(ChronoUnit.MICROS) : modified,
                value(unix, "size", Long.class),
                type == Type.FILE && names > 1
                        ? new Identity(value(unix, "dev", Long.class), value(unix, "ino", Long.class), names)
                        : null);
    }

    /** When the file was last written, renamed or given other attributes; where that is not recorded, when it was last written. */
    public static Instant changed(Path file) throws IOException {
        return changed(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** As {@link #changed(Path)}, but follows symbolic links. */
    public static Instant targetChanged(Path file) throws IOException {
        return changed(file, new LinkOption[0]);
    }

    /** The result of {@link #changed(Path)}, and the number of the file's device; 0 on a system without such numbers. */
    public record Change(Instant time, long device) {}

    /** Reads both with one system call. */
    public static Change change(Path file) throws IOException {
        if (!UnixAttributes.exist(file)) {
            return new Change(changed(file), 0);
        }
        Map<String, Object> unix = Files.readAttributes(file, "unix:ctime,dev", LinkOption.NOFOLLOW_LINKS);
        return new Change(value(unix, "ctime", FileTime.class).toInstant(), value(unix, "dev", Long.class));
    }

    /** Whether a store through a memory mapping moves the change time of a synced file here, and that time is finer than seconds. */
    public static boolean timesStores(Path path) throws IOException {
        return OperatingSystem.current() == OperatingSystem.LINUX
                && TIMING_STORES.contains(Files.getFileStore(path).type())
                && targetChanged(path).get(ChronoField.NANO_OF_SECOND) != 0;
    }

    private static Instant changed(Path file, LinkOption... options) throws IOException {
        String attribute = UnixAttributes.exist(file) ? "unix:ctime" : "lastModifiedTime";
        return ((FileTime) Files.getAttribute(file, attribute, options)).toInstant();
    }

    private static <T> T value(Map<String, Object> attributes, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(attributes.get(name), name));
    }

    /** User and group by their names, where the system has them. */
    public record Owner(String user, String group) {
        public static final Owner UNTOLD = new Owner("", "");

        public static Owner of(Path file) throws IOException {
            if (!Permissions.arePosix(file)) {
                throw new IOException("files on this system have no POSIX owners; omit --owner");
            }
            PosixFileAttributes posix =
                    Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return new Owner(posix.owner().getName(), posix.group().getName());
        }
    }
}
