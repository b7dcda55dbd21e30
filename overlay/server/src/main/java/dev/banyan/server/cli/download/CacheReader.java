package dev.banyan.server.cli.download;

import dev.banyan.overlay.files.fetch.BlockChecksums;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Reads content from the node's cache file instead of its socket. The node verifies each block and sends its checksum; a block is returned
 * only if it matches that checksum. Not thread-safe.
 */
final class CacheReader extends InputStream {
    private final FileChannel file;
    private final DataInputStream checksums;
    private final long contentBytes;
    private long position;

    private CacheReader(FileChannel file, InputStream checksums, long position, long contentBytes) {
        this.file = file;
        this.checksums = new DataInputStream(checksums);
        this.position = position;
        this.contentBytes = contentBytes;
    }

    /**
     * Opens a cache entry, which may still be growing.
     *
     * @param contentBytes the length of the whole content
     * @param checksums {@link BlockChecksums} starting at {@code position}; closed with the returned stream, or on
     *     failure
     */
    static InputStream open(Path directory, String entry, long position, long contentBytes, InputStream checksums)
            throws IOException {
        try {
            // The buffer ensures that CacheReader.read always has room for a block. Reads of a block or more bypass it.
            return new BufferedInputStream(
                    new CacheReader(openEntry(directory, entry), checksums, position, contentBytes),
                    BlockChecksums.BLOCK_BYTES);
        } catch (IOException e) {
            checksums.close();
            throw e;
        }
    }

    private static FileChannel openEntry(Path directory, String entry) throws IOException {
        if (!entry.matches("[0-9a-f]{64}")) {
            throw new IOException("the node named an invalid cache entry");
        }
        Path complete = directory.resolve(entry);
        if (Files.notExists(complete)) {
            try (DirectoryStream<Path> parts = Files.newDirectoryStream(directory, "." + entry + ".*.part")) {
                Iterator<Path> found = parts.iterator();
                if (found.hasNext()) {
                    return openFile(found.next());
                }
            } catch (NoSuchFileException | DirectoryIteratorException e) {
                // The download has completed meanwhile.
            }
        }
        return openFile(complete);
    }

    /** Opens a file without following links, because this command may have more privileges than the owner of the cache. */
    private static FileChannel openFile(Path path) throws IOException {
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new NoSuchFileException(path.toString());
        }
        return FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public int read() {
        throw new UnsupportedOperationException("only whole blocks can be verified");
    }

    @Override
    public int read(byte[] into, int offset, int room) throws IOException {
        if (position == contentBytes) {
            return -1;
        }
        int expected = checksums.readInt();
        int length = (int) Math.min(BlockChecksums.BLOCK_BYTES, contentBytes - position);
        ByteBuffer block = ByteBuffer.wrap(into, offset, length);
        while (block.hasRemaining()) {
            if (file.read(block, position + block.position() - offset) < 0) {
                // The file is sparse: zeros are not written, so a growing file may end before a verified block does.
                Arrays.fill(into, block.position(), block.limit(), (byte) 0);
                break;
            }
        }
        if (BlockChecksums.of(into, offset, length) != expected) {
            throw new IOException("the cache file differs from the verified content at offset " + position);
        }
        position += length;
        return length;
    }

    @Override
    public void close() throws IOException {
        try (file) {
            checksums.close();
        }
    }
}
