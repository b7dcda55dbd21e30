package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The directory of one demo run, with a subdirectory for each node. Deleted on close, unless it is kept. */
final class Workspace implements AutoCloseable {
    /** Free space required in addition to the copies of the file, so that the demo does not fill the disk. */
    private static final long MARGIN_BYTES = 256 * 1024 * 1024;

    private static final int WRITE_BYTES = 1024 * 1024;

    private final RunDirectory directory;

    private Workspace(RunDirectory directory) {
        this.directory = directory;
    }

    /**
     * Creates the directory.
     *
     * @param keep whether the directory remains after {@link #close}
     * @throws DemoException if it cannot be created
     */
    static Workspace create(Path parent, boolean keep) {
        try {
            Files.createDirectories(parent);
            return new Workspace(new RunDirectory(parent, "demo", keep, List.of()));
        } catch (BenchException e) {
            throw new DemoException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new DemoException(
                    "cannot create a directory in " + parent + " (" + e + "); specify another with --dir", e);
        }
    }

    /** @throws DemoException if the disk has no room for that many copies of the file */
    static void requireSpace(Path parent, int copies, long fileBytes) {
        try {
            Files.createDirectories(parent);
            requireSpace(parent, copies, fileBytes, Files.getFileStore(parent).getUsableSpace());
        } catch (IOException e) {
            throw new DemoException(
                    "cannot use the directory " + parent + " (" + e + "); specify another with --dir", e);
        }
    }

    static void requireSpace(Path parent, int copies, long fileBytes, long freeBytes) {
        long neededBytes = saturatedAdd(saturatedMultiply(fileBytes, copies), MARGIN_BYTES);
        if (freeBytes < neededBytes) {
            throw new DemoException(copies + " copies need " + Format.bytes(neededBytes) + ", but " + parent
                    + " has only " + Format.bytes(freeBytes)
                    + " free; free up space, specify another directory with --dir, or use fewer --nodes or a"
                    + " smaller --file");
        }
    }

    Path root() {
        return directory.root();
    }

    Path createDirectoryFor(String node) {
        try {
            return Files.createDirectory(root().resolve(node));
        } catch (IOException e) {
            throw new DemoException("cannot create a directory for " + node + " in " + root() + " (" + e + ")", e);
        }
    }

    /** Creates a file of random bytes that depend only on the seed. */
    Path createRandomFile(long bytes, long seed) {
        Path file = root().resolve("random.bin");
        RandomGenerator random = new SplittableRandom(seed);
        byte[] block = new byte[WRITE_BYTES];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long written = 0; written < bytes; written += WRITE_BYTES) {
                random.nextBytes(block);
                out.write(block, 0, (int) Math.min(WRITE_BYTES, bytes - written));
            }
        } catch (IOException e) {
            throw new DemoException("cannot write " + file + " (" + e + "); specify another directory with --dir", e);
        }
        return file;
    }

    /** Deletes the directory, unless it is to be kept. Idempotent. */
    @Override
    public void close() {
        try {
            directory.closeAndVerify();
        } catch (BenchException e) {
            throw new DemoException(String.valueOf(e.getMessage()), e);
        }
    }

    private static long saturatedMultiply(long a, int b) {
        return a > Long.MAX_VALUE / b ? Long.MAX_VALUE : a * b;
    }

    private static long saturatedAdd(long a, long b) {
        return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
    }
}
