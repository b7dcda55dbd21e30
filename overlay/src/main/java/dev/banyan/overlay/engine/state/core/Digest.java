package dev.banyan.overlay.engine.state.core;

/** The non-cryptographic hash functions for anti-entropy: FNV-1a, followed by {@link #mix}. They are part of the wire protocol. */
final class Digest {
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Digest() {}

    static long of(String text) {
        long hash = FNV_BASIS;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return mix(hash);
    }

    /** Hashes an owner, a table and two numbers, such as those that identify a version of an entry. */
    static long of(String owner, String table, long first, long second) {
        return mix(mix(mix(of(owner) + of(table) * 3) + first) + second);
    }

    /** The finalizer of SplitMix64. */
    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
