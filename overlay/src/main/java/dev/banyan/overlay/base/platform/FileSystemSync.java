package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Syncs a whole file system at once, which Java cannot do by itself. */
public final class FileSystemSync {
    private FileSystemSync() {}

    /**
     * Starts a program that exits with 0 once all pending writes to the path's file system are on disk.
     *
     * @return empty except on Linux. On other systems, {@code sync} ignores its arguments and may exit before the writes are complete
     */
    public static Optional<Process> start(OperatingSystem system, Path path) throws IOException {
        if (system != OperatingSystem.LINUX) {
            return Optional.empty();
        }
        Process sync = new ProcessBuilder("sync", "-f", path.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        sync.getOutputStream().close();
        return Optional.of(sync);
    }

    /** Syncs a path's file system, and returns whether that succeeded within a minute (only on Linux). Blocking. */
    public static boolean syncAndWait(Path path) throws IOException {
        Optional<Process> sync = start(OperatingSystem.current(), path);
        try {
            return sync.isPresent()
                    && sync.get().waitFor(1, TimeUnit.MINUTES)
                    && sync.get().exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            sync.ifPresent(Process::destroyForcibly);
        }
    }
}
