package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * The part of an open file that starts at an offset. Blocking; thread-safe.
 *
 * @param resources closed with the region
 */
record FileRegion(Path path, FileChannel channel, long offset, Closeable resources) implements ChunkFile {
    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        try {
            PositionalIo.readFully(channel, offset + position, length, into);
        } catch (IOException e) {
            throw StoreException.of("read", path, e);
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            resources.close();
        } catch (IOException e) {
            throw StoreException.of("close", path, e);
        }
    }
}
