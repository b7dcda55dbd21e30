package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.base.platform.FileLocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file lock that serializes the processes that change the files in containerd's {@code config_path} directory. It
 * leaves no file behind. Blocking.
 */
final class HostsLock {
    private static final String NAME = ".banyan-lock";

    /** An attempt fails only if another process has held the lock, and has released it. */
    private static final int ATTEMPTS_MAX = 100;

    interface Change {
        void apply() throws IOException;
    }

    private HostsLock() {}

    /** Applies a change while holding the lock. Synchronized, because a file lock belongs to the whole process. */
    static synchronized void run(Path root, Change change) throws IOException {
        if (!Files.isWritable(root)) {
            // No lock file can be created. The change either needs no write, or fails with a more specific error.
            change.apply();
            return;
        }
        Path file = root.resolve(NAME);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try (FileChannel channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                FileLocks.awaitExclusive(channel);
                if (channel.size() == 0) {
                    try {
                        change.apply();
                    } finally {
                        Files.delete(file);
                        // Waiting processes still have the deleted file open. Make it non-empty, so that they retry.
                        channel.write(ByteBuffer.allocate(1));
                    }
                    return;
                }
            }
        }
        throw new IOException("cannot lock " + file + "; delete it if no other set-up is running");
    }
}
