package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.BooleanSupplier;

/** A file on a disk that gives one bit back wrong. */
final class RottenDisk extends ForwardingChannel {
    private final long rottenPosition;
    private final BooleanSupplier active;

    private RottenDisk(FileChannel file, long rottenPosition, BooleanSupplier active) {
        super(file);
        this.active = active;
        this.rottenPosition = rottenPosition;
    }

    static FileOpener flippingBitAt(long position, BooleanSupplier active) {
        return (path, options, attributes) ->
                new RottenDisk(FileChannel.open(path, options, attributes), position, active);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        int count = super.read(target, position);
        if (active.getAsBoolean() && rottenPosition >= position && rottenPosition < position + count) {
            int at = start + (int) (rottenPosition - position);
            target.put(at, (byte) (target.get(at) ^ 4));
        }
        return count;
    }
}
