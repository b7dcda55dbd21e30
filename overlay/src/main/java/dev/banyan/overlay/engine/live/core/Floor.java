package dev.banyan.overlay.engine.live.core;

/**
 * A stream's <em>low watermark</em>, as a parent passes it to a child. The root of the tree computes the watermark: it
 * is the offset up to which all tracked members have received the stream. Identifiers in this package call it the
 * floor. The tracked members are all that want the stream, except for those that the root no longer waits for ({@link
 * Departed}).
 *
 * @param alias the number under which the parent announced the stream on the link to the child
 * @param offset every tracked member has the bytes below this offset
 * @param frozen whether the root keeps the watermark from advancing, because some members have no path to the root, or
 *     because the root is so new that some may not have attached to it yet
 * @param members the number of subscribing members, not counting those that are excluded from the watermark, for
 *     example for being too slow
 */
public record Floor(int alias, long offset, boolean frozen, int members) {}
