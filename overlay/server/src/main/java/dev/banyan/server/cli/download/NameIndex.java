package dev.banyan.server.cli.download;

import java.util.Arrays;
import java.util.function.IntFunction;

/** A hash table with linear probing, from names to indexes in a {@link DownloadList}. Stores hashes instead of names, to fit a small heap. */
final class NameIndex {
    static final int NONE = -1;

    // FNV-1a, which yields the hashes of all prefixes in one pass.
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final long[] hashes;
    private final int[] entries;
    private final IntFunction<String> nameOfEntry;

    /** @param nameOfEntry returns the name of an added entry; an entry is an index in the list */
    NameIndex(int countMax, IntFunction<String> nameOfEntry) {
        this.hashes = new long[2 * countMax + 1];
        this.entries = new int[hashes.length];
        this.nameOfEntry = nameOfEntry;
        Arrays.fill(entries, NONE);
    }

    /** Adds an entry and returns {@link #NONE}, or returns the entry that already has the name. */
    int putIfAbsent(String name, int entry) {
        long hash = FNV_BASIS;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }
        int slot = findSlot(hash, name, name.length());
        int known = entries[slot];
        if (known == NONE) {
            hashes[slot] = hash;
            entries[slot] = entry;
        }
        return known;
    }

    /** Returns an entry whose name is an ancestor directory of the path, or {@link #NONE}. */
    int ancestorOf(String path) {
        long hash = FNV_BASIS;
        int found = NONE;
        for (int i = 0; i < path.length() && found == NONE; i++) {
            if (path.charAt(i) == '/') {
                found = entries[findSlot(hash, path, i)];
            }
            hash = (hash ^ path.charAt(i)) * FNV_PRIME;
        }
        return found;
    }

    private int findSlot(long hash, String name, int prefixLength) {
        int slot = Math.floorMod(Long.hashCode(hash), entries.length);
        while (entries[slot] != NONE
                && !(hashes[slot] == hash
                        && nameOfEntry.apply(entries[slot]).equals(name.substring(0, prefixLength)))) {
            slot = (slot + 1) % entries.length;
        }
        return slot;
    }
}
