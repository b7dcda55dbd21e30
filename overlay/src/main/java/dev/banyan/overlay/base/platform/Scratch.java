package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Temporary files. They go into the JVM's temporary directory, or into a node's state directory if the former is missing or read-only,
 * as in hardened containers. Thread-safe; all methods block.
 */
public final class Scratch {
    private static volatile @Nullable Path fallback;

    private Scratch() {}

    /**
     * Makes the state directory of a starting node, which must exist, the fallback. The latest call wins, because an
     * earlier node's directory may have been removed.
     */
    public static void setFallback(Path stateDirectory) {
        fallback = stateDirectory.toAbsolutePath();
    }

    static Optional<Path> fallback() {
        return Optional.ofNullable(fallback).filter(Scratch::isWritable);
    }

    /** The JVM's temporary directory, usable or not. */
    public static Path systemDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir", "."));
    }

    /** The directory for temporary files. If no candidate is writable, this is {@link #systemDirectory}. */
    public static Path directory() {
        Path system = systemDirectory();
        return isWritable(system) ? system : fallback().orElse(system);
    }

    private static boolean isWritable(Path directory) {
        return Files.isDirectory(directory) && Files.isWritable(directory);
    }

    /**
     * As {@link #open(Path, String, String)}, in {@link #directory}. If that is not writable, the error says what to
     * set.
     */
    public static FileChannel open(String prefix, String suffix) throws IOException {
        Path directory = directory();
        try {
            return open(directory, prefix, suffix);
        } catch (IOException e) {
            throw isWritable(directory) ? e : notWritableError(directory, e);
        }
    }

    /** Creates an empty file with a unique name, accessible only to its owner. */
    public static Path createFile(Path directory, String prefix, String suffix) throws IOException {
        Path file = Files.createTempFile(
                directory, prefix, suffix, Permissions.creationAttributes(directory, Permissions.PRIVATE_FILE));
        Permissions.removeInheritedAcl(file, Permissions.PRIVATE_FILE);
        return file;
    }

    /** Creates a directory with a unique name, accessible only to its owner. */
    public static Path createDirectory(Path parent, String prefix) throws IOException {
        Path directory = Files.createTempDirectory(
                parent, prefix, Permissions.creationAttributes(parent, Permissions.PRIVATE_DIRECTORY));
        Permissions.removeInheritedAcl(directory, Permissions.PRIVATE_DIRECTORY);
        return directory;
    }

    /**
     * As {@link #createDirectory}, for files that are moved into the parent later. The directory keeps the ACL that it
     * inherits from the parent. With an owner-only ACL, its files would inherit that ACL and keep it after the move.
     */
    public static Path createStagingDirectory(Path parent, String prefix) throws IOException {
        return Files.createTempDirectory(parent, prefix);
    }

    /** Opens a new private file for reading and writing. It disappears when it is closed, or when the process ends, even by a crash. */
    public static FileChannel open(Path directory, String prefix, String suffix) throws IOException {
        return FileChannel.open(
                createFile(directory, prefix, suffix),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    private static IOException notWritableError(Path directory, IOException cause) {
        return new IOException(
                "cannot create a temporary file in " + directory
                        + "; set banyan.state-directory, or the system property java.io.tmpdir, to a writable directory",
                cause);
    }
}
