package dev.banyan.overlay.files.fetch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The digests of the blocks that the readers of one request have received from copies that no validator identifies. A copy that takes over
 * must have the same blocks, or the client would get a mix of two contents. Any thread.
 */
final class DeliveredBlocks {
    private final List<byte @Nullable []> digests = new ArrayList<>();
    private int blockBytes;
    /** The copy that all blocks came from; null if there were several. */
    private @Nullable Object onlyCopy;

    /** The block size of all readers, which the first one chooses. */
    synchronized int blockBytes(int preferred) {
        blockBytes = blockBytes == 0 ? preferred : blockBytes;
        return blockBytes;
    }

    /** Records a block. Returns false if other bytes were delivered in its place. */
    synchronized boolean add(int index, BlockSource.Unproven block) {
        onlyCopy = digests.isEmpty() || block.copy().equals(onlyCopy) ? block.copy() : null;
        while (digests.size() <= index) {
            digests.add(null);
        }
        byte[] known = digests.get(index);
        if (known == null) {
            digests.set(index, block.digest());
        }
        return known == null || Arrays.equals(known, block.digest());
    }

    /** Whether all delivered blocks are known to be those of this copy. */
    synchronized boolean areAllFrom(Object copy) {
        return digests.isEmpty() || copy.equals(onlyCopy);
    }

    synchronized boolean has(int index) {
        return index < digests.size() && digests.get(index) != null;
    }
}
