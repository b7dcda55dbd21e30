package dev.banyan.server.admin.upload;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import io.netty.buffer.Unpooled;
import java.io.IOException;

/** Reads content from its start. Closing the stream leaves the content open. Blocking; not thread-safe. */
public final class ContentStream extends BlockInputStream {
    private final SourceContent content;
    private long position;

    public ContentStream(SourceContent content) {
        this.content = content;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        int count = Math.min(length, available());
        if (count == 0) {
            return length == 0 ? 0 : -1;
        }
        content.read(position, count, Unpooled.wrappedBuffer(into, from, count).clear());
        position += count;
        return count;
    }

    @Override
    public long skip(long bytes) {
        long count = Math.max(0, Math.min(bytes, content.sizeBytes() - position));
        position += count;
        return count;
    }

    @Override
    public int available() {
        return (int) Math.min(Integer.MAX_VALUE, content.sizeBytes() - position);
    }
}
