package dev.banyan.overlay.engine.live.core;

/**
 * A stream's low watermark, as a parent passes it to a child.
 *
 * @param alias the parent's alias for the stream
 * @param frozen whether the root holds the watermark back, because some members have no path to the root, or because
 *     the root is so new that some members may not have attached to it yet
 * @param members the number of subscribing members in the whole group that are not demoted
 */
public record Floor(int alias, long offset, boolean frozen, int members) {}
