package dev.banyan.overlay.bulk.disk;

import java.util.BitSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The chunks that an earlier incarnation or transfer claims to have stored. They must be read back and verified.
 *
 * @param claimed chunks that should be in the temporary file; copied
 * @param pages the digest pages that this same transfer stored, by number. Chunks of other pages can be verified only when their page has
 *     arrived, because an earlier transfer may have had other content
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
