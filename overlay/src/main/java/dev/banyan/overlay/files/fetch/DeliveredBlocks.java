package dev.banyan.overlay.files.fetch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The digests of the blocks delivered so far for one request, unless an HTTP validator proves that all its sources are
 * equal. After a failover, the new source must have the same blocks, or the client would get a mix of two versions.
 * Thread-safe.
 */
final class DeliveredBlocks {
    private final List<byte @Nullable []> digests = new ArrayList<>();
    private int blockBytes;
    /** The file or response that all blocks came from; null if they came from several, or before the first block. */
    private @Nullable Object onlySourceCopy;

    /** Returns the block size that all readers must use. The first call sets it to {@code preferred}. */
    synchronized int blockBytes(int preferred) {
        blockBytes = blockBytes == 0 ? preferred : blockBytes;
        return blockBytes;
    }

    /** Records a block. Returns false if a different block has been delivered at this index. */
    synchronized boolean addIfConsistent(int index, BlockSource.BlockIdentity block) {
        onlySourceCopy = digests.isEmpty() || block.copy().equals(onlySourceCopy) ? block.copy() : null;
        while (digests.size() <= index) {
            digests.add(null);
        }
        byte[] known = digests.get(index);
        if (known == null) {
            digests.set(index, block.digest());
        }
        return known == null || Arrays.equals(known, block.digest());
    }

    /** Whether all blocks so far came from {@code copy}, a file or response. */
    synchronized boolean areAllFrom(Object copy) {
        return digests.isEmpty() || copy.equals(onlySourceCopy);
    }

    synchronized boolean has(int index) {
        return index < digests.size() && digests.get(index) != null;
    }
}
