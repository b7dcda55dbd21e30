package dev.banyan.overlay.bulk.disk;

import java.util.BitSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an earlier life of this node, or an earlier transfer, says it had of a file. The chunks are claims, to be read back and hashed.
 *
 * @param claimed chunks said to be in the temporary file; copied
 * @param pages the digests that this very transfer had of them, by page, as they travel. Chunks of other pages can only be judged when
 *     their page has come: what an earlier transfer had may have been another content.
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
