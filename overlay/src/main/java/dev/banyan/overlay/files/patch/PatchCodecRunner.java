package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.patch.PatchDecoder;
import dev.banyan.overlay.engine.bulk.patch.PatchEncoder;
import dev.banyan.overlay.engine.bulk.patch.PatchInput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Makes and applies patches by running {@link PatchEncoder} and {@link PatchDecoder} on files. Fails once {@code cancelled} is true. Blocking. */
record PatchCodecRunner(PatchResources resources, BooleanSupplier cancelled) {
    /** The temporary files grow with the input that is read, so the free space is checked each time this many input bytes have been read. */
    private static final int SPACE_CHECK_INTERVAL_BYTES = 1 << 18;

    /** The size above which a patch is not worth using. */
    static long patchBytesMax(long targetBytes) {
        return targetBytes / 2;
    }

    /** Returns the patch, which the caller closes; empty if it would be too large. */
    Optional<SourceContent> encode(Base base, SourceContent target) throws IOException {
        try (SourceContent baseContent = base.opener().open()) {
            FileChannel file = resources.openScratch();
            Optional<SourceContent> patch = Optional.empty();
            try {
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file));
                if (PatchEncoder.encode(
                        new Input(baseContent, this, new AtomicLong()),
                        new Input(target, this, new AtomicLong()),
                        out,
                        patchBytesMax(target.sizeBytes()),
                        resources::openScratch)) {
                    out.flush();
                    patch = Optional.of(SourceFile.ofUnlinked(resources.scratchDirectory, file, file.size()));
                }
                return patch;
            } finally {
                if (patch.isEmpty()) {
                    file.close();
                }
            }
        }
    }

    void decode(Base base, VerifiedFile patch, long targetBytes, OutputStream target) throws IOException {
        try (SourceContent baseContent = base.opener().open()) {
            PatchDecoder.decode(
                    new Input(baseContent, this, new AtomicLong()),
                    new ChunkInputStream(patch),
                    targetBytes,
                    target,
                    resources::openScratch);
        }
    }

    /** An input whose reads fail once the runner is cancelled or the scratch disk is too full. */
    private record Input(SourceContent content, PatchCodecRunner runner, AtomicLong bytesSinceSpaceCheck)
            implements PatchInput {
        @Override
        public long sizeBytes() {
            return content.sizeBytes();
        }

        @Override
        public void read(long position, byte[] into, int from, int length) throws IOException {
            if (runner.cancelled.getAsBoolean()) {
                throw new IOException("the transfer has ended");
            }
            if (bytesSinceSpaceCheck.addAndGet(length) > SPACE_CHECK_INTERVAL_BYTES) {
                bytesSinceSpaceCheck.set(0);
                if (runner.resources.budget.spareBytes(runner.resources.scratchDirectory) < 0) {
                    throw new IOException("the disk of " + runner.resources.scratchDirectory
                            + " is too full for its temporary files");
                }
            }
            content.read(
                    position, length, Unpooled.wrappedBuffer(into, from, length).clear());
        }
    }

    /** Reads whole chunks, so that no chunk is verified more than once. */
    private static final class ChunkInputStream extends BlockInputStream {
        private final VerifiedFile file;
        private final ByteBuf chunk;
        private long position;

        ChunkInputStream(VerifiedFile file) {
            this.file = file;
            this.chunk = Unpooled.wrappedBuffer(new byte[file.chunkBytes()]).clear();
        }

        private boolean fill() throws IOException {
            if (!chunk.isReadable() && position < file.sizeBytes()) {
                file.read(position, (int) Math.min(file.chunkBytes(), file.sizeBytes() - position), chunk.clear());
                position += chunk.readableBytes();
            }
            return chunk.isReadable();
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, chunk.readableBytes());
            chunk.readBytes(into, from, count);
            return count;
        }
    }
}
