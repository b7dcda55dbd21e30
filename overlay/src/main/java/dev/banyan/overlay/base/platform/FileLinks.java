package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Symbolic and hard links. A received directory is committed by replacing a symbolic link. Blocking; thread-safe. */
public final class FileLinks {
    /** Bounds {@link #linkCapable}, which is cleared when it is full. */
    private static final int LINK_CAPABLE_MAX = 1000;

    private static final FileLinks SYSTEM = new FileLinks(OperatingSystem.current(), FileLinks::createSymbolic);

    /** Creates a symbolic link. Tests replace it to simulate other file systems. */
    @FunctionalInterface
    interface Linker {
        void create(Path link, Path target) throws IOException;
    }

    private final OperatingSystem system;
    private final Linker linker;

    /** The directories that support links. Failures are not cached, so that fixing the file system needs no restart. */
    private final Set<Path> linkCapable = ConcurrentHashMap.newKeySet();

    FileLinks(OperatingSystem system, Linker linker) {
        this.system = system;
        this.linker = linker;
    }

    /** The instance for this process. */
    public static FileLinks system() {
        return SYSTEM;
    }

    /** Creates a symbolic link, whose target need not exist. */
    public static void createSymbolic(Path link, Path target) throws IOException {
        try {
            Files.createSymbolicLink(link, target);
        } catch (UnsupportedOperationException e) {
            throw new IOException("cannot create " + link + ": its file system has no symbolic links", e);
        }
    }

    /** Creates a hard link, and returns its path. */
    public static Path createHard(Path link, Path existing) throws IOException {
        try {
            return Files.createLink(link, existing);
        } catch (UnsupportedOperationException e) {
            throw new IOException("cannot create " + link + ": its file system has no hard links", e);
        }
    }

    /** Whether {@link #whyUnsupported} finds no problem with symbolic links in a directory. */
    public boolean canLink(Path directory) {
        return whyUnsupported(directory).isEmpty();
    }

    /**
     * Returns why a directory does not support the symbolic links that received directories, deployments and images need, with the remedy.
     * Empty if it supports them. Also empty if it is missing, full or read-only, because the next write reports that
     * more precisely.
     */
    public Optional<String> whyUnsupported(Path directory) {
        if (system == OperatingSystem.WINDOWS) {
            // Even with the privilege to create links, a rename cannot replace a link that points to a directory.
            return Optional.of("a Windows member cannot receive directories, deployments or images, because it cannot"
                    + " switch a symbolic link atomically; select other members, or send an archive");
        }
        if (linkCapable.contains(directory)) {
            return Optional.empty();
        }
        Path probe = newProbePath(directory);
        if (!tryLink(probe)) {
            return canCreateFile(probe)
                    ? Optional.of("the file system of " + directory + " has no symbolic links, which directories,"
                            + " deployments and images need; choose another receive directory, or send an archive")
                    : Optional.empty();
        }
        if (linkCapable.size() >= LINK_CAPABLE_MAX) {
            linkCapable.clear();
        }
        linkCapable.add(directory);
        return Optional.empty();
    }

    /** Returns an unused path for a probe file. It is named like a partial download, so that it is cleaned up after a crash. */
    static Path newProbePath(Path directory) {
        return directory.resolve(
                ".new." + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + ".part");
    }

    private boolean tryLink(Path link) {
        try {
            linker.create(link, Path.of("probe"));
            boolean isLink = Files.isSymbolicLink(link);
            Files.deleteIfExists(link);
            return isLink;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Whether a regular file can be created. Writes a byte, because a full disk could also explain a failed link. */
    private static boolean canCreateFile(Path file) {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            return channel.write(ByteBuffer.allocate(1)) == 1;
        } catch (IOException refused) {
            return false;
        }
    }
}
