package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.harness.Shell;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** Keeps the latest files and directories that a workload has sent or deployed, and deletes older ones. Not thread-safe. */
final class Sources {
    /** A node reads a sent file while offering it. The offer is assumed to have ended after this many newer files. */
    private static final int KEPT_MAX = 300;

    /** The limit when a large file is added. It is lower because a newer version ends such a file's offer. */
    private static final int KEPT_LARGE_MAX = 16;

    private final Path directory;
    private final Deque<Path> kept = new ArrayDeque<>();

    Sources(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    /** Takes ownership of a new source, and deletes the oldest one if there are too many. Returns the argument. */
    Path add(Path source) {
        kept.add(source);
        if (kept.size() > (source.toFile().length() < Content.DIRECT_IO_BYTES ? KEPT_MAX : KEPT_LARGE_MAX)) {
            Shell.run("rm", "-rf", kept.remove().toString());
        }
        return source;
    }
}
