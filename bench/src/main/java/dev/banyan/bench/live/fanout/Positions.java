package dev.banyan.bench.live.fanout;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The progress of each subscriber, in a memory-mapped file. The publisher uses it for flow control, which thus works
 * with any benchmarked system and needs no messages. Thread-safe.
 */
final class Positions {
    /** Each subscriber has its own cache line, which avoids false sharing. */
    private static final int CACHE_LINE_BYTES = 64;

    private static final VarHandle LONG = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ByteBuffer memory;
    private final int subscriberCount;

    private Positions(ByteBuffer memory, int subscriberCount) {
        this.memory = memory;
        this.subscriberCount = subscriberCount;
    }

    /** Maps the file. If it is new, all positions are 0. */
    static Positions open(Path file, int subscriberCount) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new Positions(
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) subscriberCount * CACHE_LINE_BYTES),
                    subscriberCount);
        }
    }

    /** Sets the position of the subscriber with this zero-based index to its highest received message number plus one. */
    void set(int subscriber, long position) {
        LONG.setRelease(memory, subscriber * CACHE_LINE_BYTES, position);
    }

    /** Returns the smallest position. */
    long slowest() {
        long minimum = Long.MAX_VALUE;
        for (int i = 0; i < subscriberCount; i++) {
            minimum = Math.min(minimum, (long) LONG.getAcquire(memory, i * CACHE_LINE_BYTES));
        }
        return minimum;
    }
}
