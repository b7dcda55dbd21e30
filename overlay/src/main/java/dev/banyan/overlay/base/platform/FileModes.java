package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** POSIX modes in the numeric form that transfers carry. All methods block and follow links. */
public final class FileModes {
    /** The mode of a file on a system without modes. */
    public static final int NONE = UnixAttributes.ABSENT;

    private static final int PERMISSIONS = 0777;

    private FileModes() {}

    /** The nine permission bits, or {@link #NONE}. */
    public static int of(Path file) throws IOException {
        int mode = UnixAttributes.mode(file);
        return mode == NONE ? NONE : mode & PERMISSIONS;
    }

    /** Sets a mode of 0..07777. Does nothing for {@link #NONE}, or on a system without modes. */
    public static void set(Path file, int mode) throws IOException {
        if (mode != NONE && UnixAttributes.areSupported(file)) {
            Files.setAttribute(file, "unix:mode", mode);
        }
    }

    /** The mode of a new file in a directory (by umask and default ACL), or {@link #NONE}. Creates a probe file. */
    public static int ofNewFiles(Path directory) throws IOException {
        return UnixAttributes.areSupported(directory)
                ? readModeAndDelete(Files.createFile(FileLinks.newProbePath(directory)))
                : NONE;
    }

    /** As {@link #ofNewFiles}, for a subdirectory. */
    public static int ofNewDirectories(Path directory) throws IOException {
        return UnixAttributes.areSupported(directory)
                ? readModeAndDelete(Files.createDirectory(FileLinks.newProbePath(directory)))
                : NONE;
    }

    private static int readModeAndDelete(Path created) throws IOException {
        try {
            return of(created);
        } finally {
            Files.delete(created);
        }
    }
}
