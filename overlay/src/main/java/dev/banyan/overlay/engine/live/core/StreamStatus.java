package dev.banyan.overlay.engine.live.core;

/**
 * A snapshot of a stream at one node. Offsets are byte offsets in the stream.
 *
 * @param logEnd the end offset of the log
 * @param creditEnd the offset up to which the node may receive bytes, or its local publisher may write them
 * @param floor the low watermark as far as the node knows
 */
public record StreamStatus(long logEnd, long creditEnd, long floor) {}
