package dev.banyan.overlay.engine.bulk.disk;

import java.util.BitSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The chunks of an incomplete file that an earlier run of this node, or an earlier transfer, has recorded as written.
 * They must be read back and verified.
 *
 * @param claimed the indices of the chunks that are recorded as written to the temporary file; the set is copied
 * @param pages the digest pages that were stored for the current transfer, by page number. Pages of an earlier transfer
 *     are omitted, because its content may have differed, unless it had the same cache key and chunk size. A chunk
 *     whose page is missing can be verified only when that page has arrived from a peer
 */
public record PartialCopy(BitSet claimed, SortedMap<Integer, byte[]> pages) {
    public PartialCopy {
        claimed = (BitSet) claimed.clone();
        pages = Collections.unmodifiableSortedMap(new TreeMap<>(pages));
    }

    @Override
    public BitSet claimed() {
        return (BitSet) claimed.clone();
    }
}
