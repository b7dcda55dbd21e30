package dev.banyan.overlay.engine.state.core;

/** Digests by which two members find out what they have in common. The same in every process. */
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

    static long of(String owner, String table, long first, long second) {
        return mix(mix(mix(of(owner) + of(table) * 3) + first) + second);
    }

    /** Spreads the differences over all bits, as SplitMix64 does. */
    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
