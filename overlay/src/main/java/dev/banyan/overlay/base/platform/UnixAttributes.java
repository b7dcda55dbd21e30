package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The fields of {@code stat(2)} that Java has no portable API for. On non-Unix systems, each method returns its documented default. All methods block. */
public final class UnixAttributes {
    /** The result of {@link #uid}, {@link #gid} and {@link #mode} on non-Unix systems. */
    public static final int ABSENT = -1;

    private UnixAttributes() {}

    /** Whether this path's file system has these fields. */
    public static boolean areSupported(Path path) {
        return Permissions.hasView(path, "unix");
    }

    /** The owner's user ID, or {@link #ABSENT}. */
    public static int uid(Path path, LinkOption... options) throws IOException {
        return areSupported(path) ? (int) Files.getAttribute(path, "unix:uid", options) : ABSENT;
    }

    /** The group ID, or {@link #ABSENT}. */
    public static int gid(Path path) throws IOException {
        return areSupported(path) ? (int) Files.getAttribute(path, "unix:gid") : ABSENT;
    }

    /** The type and permission bits, or {@link #ABSENT}. */
    public static int mode(Path path) throws IOException {
        return areSupported(path) ? (int) Files.getAttribute(path, "unix:mode") : ABSENT;
    }

    /** The inode number; 0 on non-Unix systems. Follows symbolic links. */
    public static long inode(Path path) throws IOException {
        return areSupported(path) ? (long) Files.getAttribute(path, "unix:ino") : 0;
    }

    /** The number of hard links; 1 on non-Unix systems. */
    public static int linkCount(Path path, LinkOption... options) throws IOException {
        return areSupported(path) ? (int) Files.getAttribute(path, "unix:nlink", options) : 1;
    }

    /** Identifies the file system of an absolute path: its device number or, if unavailable, the path's root. */
    public static Object device(Path path) {
        try {
            return areSupported(path) ? Files.getAttribute(path, "unix:dev") : String.valueOf(path.getRoot());
        } catch (IOException e) {
            return String.valueOf(path.getRoot());
        }
    }
}
