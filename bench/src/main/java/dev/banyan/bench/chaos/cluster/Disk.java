package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The storage of one node: a directory, or an ext4 file system in a sparse file. The file system is mounted in the
 * chaos run's own mount namespace, so the mount disappears with the run's processes. Thread-safe.
 */
public final class Disk {
    /** The external programs needed to create the ext4 file system and to inject its faults. */
    public static final List<String> PROGRAMS =
            List.of("mkfs.ext4", "mount", "umount", "mountpoint", "fallocate", "xfs_io");

    /** A node computes patches between file versions only if 1 GiB is free, so the disk must be larger. */
    private static final long SIZE_BYTES = 2L << 30;

    /** Keeps ext4 from syncing renamed files and committing its journal every 5 s, which would hide a missing fsync. */
    private static final String MOUNT_OPTIONS = "loop,noauto_da_alloc,commit=600,noinit_itable";

    /** Without this guard, a script would act on the machine's own file system if the disk were not mounted. */
    private static final String REQUIRE_MOUNTED = "mountpoint \"$1\" || exit; ";

    /** Stops all I/O without flushing the journal. Despite its name, {@code xfs_io} can do this on ext4. */
    private static final String SHUT_DOWN = REQUIRE_MOUNTED + "xfs_io -x -c shutdown \"$1\"";

    /** {@code fallocate} cannot take the blocks that ext4 reserves for delayed writes, so {@code cat} does. */
    private static final String FILL = REQUIRE_MOUNTED + "cd \"$1\" && { fallocate -l " + SIZE_BYTES
            + " ballast; cat /dev/zero >>ballast; test -s ballast; }";

    /** Retries, because a hook process that the killed node started can still have a file open. */
    private static final String UNMOUNT =
            "for try in $(seq 100); do umount \"$1\" 2>/dev/null && exit; sleep 0.2; done; umount \"$1\"";

    /** Work on the files of a disk. */
    @FunctionalInterface
    public interface Access<T> {
        T run() throws IOException;
    }

    private final Path root;
    private final Path image;
    private final Lock mountLock = new ReentrantLock();

    /**
     * Creates the storage.
     *
     * @param hasOwnFileSystem whether to create a separate file system, which disk faults require, instead of a plain directory
     */
    public Disk(Path root, boolean hasOwnFileSystem) throws IOException {
        this.root = Files.createDirectories(root);
        image = root.resolveSibling(root.getFileName() + ".img");
        if (hasOwnFileSystem) {
            try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                file.setLength(SIZE_BYTES);
            }
            Shell.run("mkfs.ext4", "-q", "-m", "0", "-J", "size=16", "-E", "lazy_journal_init=1", image.toString());
            mount();
        }
    }

    public Path root() {
        return root;
    }

    /** Runs {@code access} while the disk is mounted. Excludes other calls of this method, and {@link #losePower}. */
    public <T> T whileMounted(Access<T> access) throws IOException {
        mountLock.lock();
        try {
            return access.run();
        } finally {
            mountLock.unlock();
        }
    }

    /** Takes all free space. The disk must have its own file system. */
    public void fill() {
        Shell.run("sh", "-c", FILL, "sh", root.toString());
    }

    /** Undoes {@link #fill}. */
    public void unfill() {
        try {
            Files.deleteIfExists(root.resolve("ballast"));
        } catch (IOException e) {
            throw new BenchException("cannot free the disk " + root + ": " + e, e);
        }
        sync();
    }

    /** Makes everything on the disk's own file system durable. Does nothing for a plain directory. */
    public void sync() {
        if (Files.exists(image)) {
            Shell.run("sync", "-f", root.toString());
        }
    }

    /**
     * Simulates a power loss: discards what has not been synced, and remounts the file system.
     *
     * @param kill ends the processes that use the disk; they must already be suspended, or they would see I/O errors
     */
    void losePower(Runnable kill) {
        mountLock.lock();
        try {
            Shell.run("sh", "-c", SHUT_DOWN, "sh", root.toString());
            kill.run();
            Shell.run("sh", "-c", UNMOUNT, "sh", root.toString());
            mount();
        } finally {
            mountLock.unlock();
        }
    }

    private void mount() {
        Shell.run("mount", "-o", MOUNT_OPTIONS, image.toString(), root.toString());
    }
}
