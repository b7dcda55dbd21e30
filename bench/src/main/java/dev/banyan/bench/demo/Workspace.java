package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The directory of one demo run, with a subdirectory for each node. Deleted on close, unless it is kept. */
final class Workspace implements AutoCloseable {
    /** Free space required in addition to the copies of the file, so that the demo does not fill the disk. */
    private static final long MARGIN_BYTES = 256 * 1024 * 1024;

    private final RunDirectory directory;

    private Workspace(RunDirectory directory) {
        this.directory = directory;
    }

    /**
     * Creates the directory.
     *
     * @param keep whether the directory remains after {@link #close}
     * @throws BenchException if it cannot be created
     */
    static Workspace create(Path parent, boolean keep) {
        try {
            Files.createDirectories(parent);
            return new Workspace(new RunDirectory(parent, "demo", keep, List.of()));
        } catch (IOException e) {
            throw new BenchException(
                    "cannot create a directory in " + parent + " (" + e + "); specify another with --dir", e);
        }
    }

    /** @throws BenchException if the disk has no room for that many copies of the file */
    static void requireSpace(Path parent, int copies, long fileBytes) {
        try {
            Files.createDirectories(parent);
            requireSpace(parent, copies, fileBytes, Files.getFileStore(parent).getUsableSpace());
        } catch (IOException e) {
            throw new BenchException(
                    "cannot use the directory " + parent + " (" + e + "); specify another with --dir", e);
        }
    }

    static void requireSpace(Path parent, int copies, long fileBytes, long freeBytes) {
        long neededBytes = (long) ((double) fileBytes * copies + MARGIN_BYTES); // the cast saturates
        if (freeBytes < neededBytes) {
            throw new BenchException(copies + " copies need " + Format.bytes(neededBytes) + ", but " + parent
                    + " has only " + Format.bytes(freeBytes)
                    + " free; free up space, specify another directory with --dir, or use fewer --nodes or a"
                    + " smaller --file");
        }
    }

    Path root() {
        return directory.root();
    }

    Path createDirectoryFor(String node) {
        return directory.directory(node);
    }

    /** Creates a file of random bytes that depend only on the seed. */
    Path createRandomFile(long bytes, long seed) {
        Path file = root().resolve("random.bin");
        try {
            RandomFile.write(file, bytes, seed);
        } catch (BenchException e) {
            throw new BenchException(e.getMessage() + "; specify another directory with --dir", e);
        }
        return file;
    }

    /** Deletes the directory, unless it is to be kept. Idempotent. */
    @Override
    public void close() {
        directory.closeAndVerify();
    }
}
