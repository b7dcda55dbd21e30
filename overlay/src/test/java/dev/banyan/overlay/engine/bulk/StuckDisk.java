package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A disk that takes so many bytes; writes beyond them do not end before it is released. Who receives a file onto it has a part of the file
 * until then, however quick or slow the machine is.
 */
final class StuckDisk implements FileOpener {
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicLong roomBytes;

    StuckDisk(long roomBytes) {
        this.roomBytes = new AtomicLong(roomBytes);
    }

    void release() {
        released.countDown();
    }

    @Override
    public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return new ForwardingChannel(FileChannel.open(path, options, attributes)) {
            @Override
            public int write(ByteBuffer source, long position) throws IOException {
                if (roomBytes.addAndGet(-source.remaining()) < 0) {
                    awaitRelease();
                }
                return super.write(source, position);
            }
        };
    }

    private void awaitRelease() throws IOException {
        try {
            released.await();
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }
}
