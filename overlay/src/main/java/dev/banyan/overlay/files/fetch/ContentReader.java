package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.Retries;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a {@link FetchResult} block by block, and fails over to another source when one fails. One thread reads; any thread may close it. */
final class ContentReader extends BlockInputStream {
    private final FetchResult result;
    private final Retries retries = Retries.forNode();
    private volatile BlockSource source;
    private volatile boolean closed;
    private long position;
    /** The block size, which all readers of the result share; 0 until the first read. */
    private int blockBytes;
    /** The file or response that is known to match every block delivered before {@link #position}; see {@link DeliveredBlocks}. */
    private @Nullable Object verifiedCopy;

    /** Buffers the current block for reads of less than a whole block. */
    private byte[] buffer = new byte[0];

    private long bufferStart = -1;

    ContentReader(FetchResult result, long position) {
        this.result = result;
        this.position = position;
        this.source = result.source();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0 || position == result.bytes()) {
            return length == 0 ? 0 : -1;
        }
        chooseBlockBytes();
        long start = position - position % blockBytes;
        int size = blockLengthAt(start);
        int count = (int) Math.min(length, start + size - position);
        if (count == size) {
            runWithFailover(() -> readBlock(start, into, offset));
        } else {
            if (bufferStart != start) {
                buffer = buffer.length < size ? new byte[size] : buffer;
                bufferStart = -1;
                runWithFailover(() -> readBlock(start, buffer, 0));
                bufferStart = start;
            }
            System.arraycopy(buffer, (int) (position - start), into, offset, count);
        }
        result.freezeVersion();
        result.wiring().served().add(result.from(), count);
        position += count;
        return count;
    }

    /** Reads the rest of this block, then any available bytes, up to about {@code bytesMax}. Empty at the end. */
    Optional<byte[]> readBatch(int bytesMax) throws IOException {
        if (position == result.bytes()) {
            return Optional.empty();
        }
        chooseBlockBytes();
        long start = position - position % blockBytes;
        long end = Math.max(start + blockLengthAt(start), Math.min(result.available(), start + bytesMax));
        byte[] part = new byte[(int) (end - position)];
        int length = readNBytes(part, 0, part.length);
        return Optional.of(length == part.length ? part : Arrays.copyOf(part, length));
    }

    boolean canReadWithoutWaiting(int bytes) {
        return result.available() - position >= bytes;
    }

    private void chooseBlockBytes() throws IOException {
        if (blockBytes == 0) {
            runWithFailover(() -> blockBytes = result.deliveredBlocks().blockBytes(source.blockBytes()));
        }
    }

    private int blockLengthAt(long start) {
        return (int) Math.min(blockBytes, result.bytes() - start);
    }

    private void readBlock(long start, byte[] into, int offset) throws IOException {
        int index = (int) (start / blockBytes);
        if (verifiedCopy == null && source instanceof OriginBlocks) {
            // An origin's response cannot be rewound, so compare the earlier blocks before reading this one.
            verifyDeliveredBlocks(index);
        }
        BlockSource.BlockIdentity block = source.read(start, blockLengthAt(start), into, offset);
        while (block != null && !block.copy().equals(verifiedCopy)) {
            Object copy = block.copy();
            if (result.deliveredBlocks().areAllFrom(copy) || !verifyDeliveredBlocks(index)) {
                verifiedCopy = copy;
            } else {
                block = source.read(start, blockLengthAt(start), into, offset);
            }
        }
        if (block != null) {
            recordOrVerifyBlock(index, block);
        }
    }

    /**
     * Rereads the delivered blocks before {@code endIndex} from the current source, and throws if one differs. Sets {@link #verifiedCopy}
     * to the file or response from which they were all read, or to null if there were several.
     *
     * @return whether any block was compared
     */
    private boolean verifyDeliveredBlocks(int endIndex) throws IOException {
        byte[] scratch = new byte[0];
        Object copy = null;
        boolean isOneCopy = true;
        for (int index = 0; index < endIndex; index++) {
            if (result.deliveredBlocks().has(index)) {
                scratch = scratch.length == 0 ? new byte[blockBytes] : scratch;
                BlockSource.BlockIdentity block = source.read((long) index * blockBytes, blockBytes, scratch, 0);
                if (block != null) {
                    recordOrVerifyBlock(index, block);
                    isOneCopy &= copy == null || copy.equals(block.copy());
                    copy = block.copy();
                }
            }
        }
        verifiedCopy = isOneCopy ? copy : null;
        return copy != null;
    }

    private void recordOrVerifyBlock(int index, BlockSource.BlockIdentity block) throws OriginException {
        if (!result.deliveredBlocks().addIfConsistent(index, block)) {
            throw new OriginException(
                    OriginException.Kind.CHANGED, result.name() + " changed during the download; download it again");
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    /** Repeats a step with another source until it succeeds or the retry limits are reached. */
    private void runWithFailover(Step step) throws IOException {
        while (true) {
            try {
                step.run();
                return;
            } catch (SharedCopy.Failure e) {
                source.close();
                if (closed || !(source instanceof SharedBlocks shared)) {
                    throw e;
                }
                result.recover(shared.copy(), e);
            } catch (OriginException e) {
                source.close();
                Optional<Duration> wait = closed
                        ? Optional.empty()
                        : retries.delayAfterFailure(
                                e, position, result.wiring().nanoClock().getAsLong());
                result.wiring().pause().sleep(wait.orElseThrow(() -> e));
            }
            source = result.source();
            verifiedCopy = null;
            if (closed) {
                source.close();
                throw new ClosedChannelException();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        source.close();
    }
}
