package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Handles files whose content is generated on read, such as those in /proc and /sys, and whose reported size is
 * therefore wrong. Such a file is read once into an unnamed copy, which is sent instead and deleted when it is closed.
 */
final class GeneratedContent {
    /** The maximum size of a copy: several times the size of the largest files in /proc. */
    private static final long BYTES_MAX = 256L << 20;

    /**
     * The largest size that a generated file reports. Such files report 0 or the size of a memory page, which is 64 KiB
     * on some processors.
     */
    private static final long REPORTED_BYTES_MAX = 64 << 10;

    private static final int BUFFER_BYTES = 64 << 10;

    private GeneratedContent() {}

    /**
     * Whether the file's content is generated on read. This is assumed if the file reports a size of 0 but has content,
     * or has less content than it reports. Returns false if the reported size exceeds {@link #REPORTED_BYTES_MAX} or
     * changes during the check.
     */
    static boolean isGenerated(FileChannel file) throws IOException {
        long reported = file.size();
        if (reported > REPORTED_BYTES_MAX) {
            return false;
        }
        boolean hasByte = file.read(ByteBuffer.allocate(1), Math.max(0, reported - 1)) > 0;
        return hasByte == (reported == 0) && file.size() == reported;
    }

    /** Copies the whole content into an open, unnamed file. The path is used only in error messages. */
    static FileChannel copyOf(Path path, FileChannel file) throws IOException {
        FileChannel copy = Scratch.open("banyan-", ".spool");
        try {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (file.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    copy.write(buffer);
                }
                if (copy.size() > BYTES_MAX) {
                    throw new StoreException(
                            Kind.IO,
                            "cannot send " + path
                                    + ": its content is generated on read and exceeds "
                                    + BYTES_MAX + " bytes; pipe it instead: banyan send - --name NAME < " + path);
                }
            }
            return copy;
        } catch (IOException e) {
            copy.close();
            throw e;
        }
    }
}
