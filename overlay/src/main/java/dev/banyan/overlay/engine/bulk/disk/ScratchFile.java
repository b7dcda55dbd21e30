package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.Scratch;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A private, unlinked file for content that passes through the node. The file disappears when it is closed or when the
 * process ends, even by a crash. Zeros remain holes, and large writes bypass the page cache, as described in {@link DirectFile}. Blocking;
 * thread-safe.
 */
public final class ScratchFile implements Closeable {
    private final DirectFile file;

    private final SparseFile content;

    private ScratchFile(DirectFile file) throws IOException {
        this.file = file;
        this.content = new SparseFile(file, 0);
    }

    /**
     * Creates an empty file.
     *
     * @param directBytesMax an upper bound of the file's size; or 0 to disable direct I/O, for content that is read in
     *     small pieces and therefore needs the page cache
     */
    public static ScratchFile create(Path directory, String suffix, long directBytesMax) throws IOException {
        Path path = Scratch.createFile(directory, "banyan-", suffix);
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            return new ScratchFile(DirectFile.open(path, channel, directBytesMax, FileOpener.SYSTEM));
        } finally {
            Files.delete(path);
        }
    }

    public FileChannel channel() {
        return file.channel();
    }

    /** Writes all readable bytes at {@code position}, without changing the indices of {@code bytes}. */
    public void write(long position, ByteBuf bytes) throws IOException {
        content.write(position, bytes);
    }

    /** Appends {@code length} bytes at {@code position} to {@code into}. Unwritten ranges read as zeros. */
    public void read(long position, int length, ByteBuf into) throws IOException {
        content.read(position, length, into);
    }

    /** Sets the length, and returns the buffered channel, which the caller then closes instead of this object. */
    FileChannel detach(long sizeBytes) {
        try {
            content.setFinalLength(sizeBytes);
            content.extendToFullLength();
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.channel();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            file.channel().close();
        }
    }
}
