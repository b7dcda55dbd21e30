package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.transfer.FileMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mode and modification time of files, where the file system has them. */
public final class FileAttributes {
    private static final Logger LOG = LoggerFactory.getLogger(FileAttributes.class);
    /** From the highest bit to the lowest, as in a mode. */
    private static final PosixFilePermission[] BITS = PosixFilePermission.values();

    private FileAttributes() {}

    /** @param attributes of the file */
    static FileMetadata of(Path file, BasicFileAttributes attributes) throws IOException {
        PosixFileAttributeView posix = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        int mode = posix == null ? -1 : mode(posix.readAttributes().permissions());
        return new FileMetadata(mode, nanos(attributes.lastModifiedTime()));
    }

    /** Beyond 1677 and 2262 the nearest that a long can say. */
    private static long nanos(FileTime time) {
        return Math.max(time.to(TimeUnit.NANOSECONDS), Long.MIN_VALUE + 1);
    }

    /** The permissions as the bits of a mode, 0..0777. */
    public static int mode(Set<PosixFilePermission> permissions) {
        int mode = 0;
        for (PosixFilePermission bit : BITS) {
            mode = mode << 1 | (permissions.contains(bit) ? 1 : 0);
        }
        return mode;
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (int i = 0; i < BITS.length; i++) {
            if ((mode & (1 << (BITS.length - 1 - i))) != 0) {
                permissions.add(BITS[i]);
            }
        }
        return permissions;
    }

    /** Gives them to a file. One that cannot have them is whole all the same: it is logged. */
    static void give(Path file, FileMetadata metadata, Path target) {
        give(file, metadata, target, () -> null);
    }

    /** As {@link #give}; the file was private until now, so where the original has no mode it gets that of any new file. */
    static void giveNew(Path file, FileMetadata metadata, Path target) {
        give(file, metadata, target, () -> permissionsOfNewFiles(file));
    }

    /** What a file gets where its original has no mode; null if it keeps its own. */
    @FunctionalInterface
    private interface OtherPermissions {
        @Nullable
        Set<PosixFilePermission> get() throws IOException;
    }

    private static void give(Path file, FileMetadata metadata, Path target, OtherPermissions others) {
        try {
            PosixFileAttributeView posix = Files.getFileAttributeView(file, PosixFileAttributeView.class);
            Set<PosixFilePermission> permissions =
                    posix == null ? null : metadata.hasMode() ? permissions(metadata.mode()) : others.get();
            if (posix != null && permissions != null) {
                posix.setPermissions(permissions);
            }
            if (metadata.hasModifiedTime()) {
                Files.setLastModifiedTime(file, FileTime.from(metadata.modifiedNanos(), TimeUnit.NANOSECONDS));
            }
        } catch (IOException e) {
            LOG.warn("cannot set the mode and modification time of {}: {}", target, e.toString());
        }
    }

    /** By the umask of this process and the rules of the directory. Only a new file tells: it is empty and goes at once. */
    private static Set<PosixFilePermission> permissionsOfNewFiles(Path sibling) throws IOException {
        // A name that is cleared away if this process dies here.
        String name =
                ".new." + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + SafeName.PART;
        Path fresh = Files.createFile(sibling.resolveSibling(name));
        try {
            return Files.getPosixFilePermissions(fresh);
        } finally {
            Files.delete(fresh);
        }
    }
}
