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
 * The attributes of a file, as {@code lstat(2)} reports them: symbolic links are not followed.
 *
 * @param mode POSIX bits, 0..07777; -1 on a system without modes
 * @param identity equal for all hard links to one file; null unless this is a regular file with several hard links
 */
public record FileStatus(
        Type type,
        int mode,
        Instant modified,
        long sizeBytes,
        @Nullable Identity identity) {
    /** The type of a file. */
    public enum Type {
        DIRECTORY,
        FILE,
        LINK,
        /** A socket, a pipe or a device. */
        OTHER
    }

    /** Identifies a file on this machine, and states its number of hard links. */
    public record Identity(long device, long inode, int linkCount) {}

    private static final int TYPE_BITS = 0170000;
    private static final int MODE_BITS = 07777;

    /** Linux file systems that update a file's timestamps when a clean mapped page is written. tmpfs does not. */
    private static final Set<String> FILE_SYSTEMS_TRACKING_MMAP_WRITES = Set.of("ext3", "ext4", "xfs", "btrfs", "f2fs");

    public static FileStatus of(Path file) throws IOException {
        if (!UnixAttributes.areSupported(file)) {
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
        int linkCount = value(unix, "nlink", Integer.class);
        return new FileStatus(
                type,
                mode & MODE_BITS,
                // Drop digits that a copy could not reproduce: the JDK sets a link's time only to the microsecond.
                type == Type.LINK ? modified.truncatedTo(ChronoUnit.MICROS) : modified,
                value(unix, "size", Long.class),
                type == Type.FILE && linkCount > 1
                        ? new Identity(value(unix, "dev", Long.class), value(unix, "ino", Long.class), linkCount)
                        : null);
    }

    /** The file's change time (ctime), or its modification time on a system without one. Follows no link. */
    public static Instant changeTime(Path file) throws IOException {
        return changeTime(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** As {@link #changeTime(Path)}, but follows symbolic links. */
    public static Instant targetChangeTime(Path file) throws IOException {
        return changeTime(file, new LinkOption[0]);
    }

    /** The result of {@link #changeTime(Path)}, and the file's device number, which is 0 on a system without device numbers. */
    public record Change(Instant time, long device) {}

    /** Reads the change time and the device number with one system call. */
    public static Change changeTimeAndDevice(Path file) throws IOException {
        if (!UnixAttributes.areSupported(file)) {
            return new Change(changeTime(file), 0);
        }
        Map<String, Object> unix = Files.readAttributes(file, "unix:ctime,dev", LinkOption.NOFOLLOW_LINKS);
        return new Change(value(unix, "ctime", FileTime.class).toInstant(), value(unix, "dev", Long.class));
    }

    /** Whether this path's file system updates the change time, with sub-second precision, when a synced file is written through {@code mmap}. */
    public static boolean tracksMappedWrites(Path path) throws IOException {
        return OperatingSystem.current() == OperatingSystem.LINUX
                && FILE_SYSTEMS_TRACKING_MMAP_WRITES.contains(
                        Files.getFileStore(path).type())
                && targetChangeTime(path).get(ChronoField.NANO_OF_SECOND) != 0;
    }

    private static Instant changeTime(Path file, LinkOption... options) throws IOException {
        String attribute = UnixAttributes.areSupported(file) ? "unix:ctime" : "lastModifiedTime";
        return ((FileTime) Files.getAttribute(file, attribute, options)).toInstant();
    }

    private static <T> T value(Map<String, Object> attributes, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(attributes.get(name), name));
    }

    /** The names of a file's user and group. */
    public record Owner(String user, String group) {
        public static final Owner NONE = new Owner("", "");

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
