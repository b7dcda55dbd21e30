package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.platform.FileStatus;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Notices that another program has modified a large file between two of this node's writes, by the file's change time.
 * Reading the whole file back instead would double the disk's work. A modification during a write goes unnoticed unless
 * it shortens the file, and a busy disk is nearly always in a write. Blocking and thread-safe.
 */
final class ChangeWatch implements CopyContent {
    private final Path path;
    private final SparseFile content;

    /** The change time after the last write; empty once it has differed from that, or could not be read. */
    private Optional<Instant> expected;

    ChangeWatch(Path path, SparseFile content) {
        this.path = path;
        this.content = content;
        this.expected = changed();
    }

    @Override
    public synchronized void write(long position, ByteBuf bytes) throws IOException {
        content.requireUncut();
        boolean untouched = isUntouched();
        expected = Optional.empty();
        content.write(position, bytes);
        if (untouched) {
            expected = changed();
        }
    }

    @Override
    public synchronized boolean isUntouched() {
        return expected.isPresent() && expected.equals(changed());
    }

    private Optional<Instant> changed() {
        try {
            return Optional.of(FileStatus.changed(path));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws IOException {
        content.read(position, length, into);
    }

    @Override
    public void complete() throws IOException {
        content.complete();
    }
}
