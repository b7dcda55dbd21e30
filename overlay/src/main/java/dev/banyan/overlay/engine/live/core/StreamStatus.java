package dev.banyan.overlay.engine.live.core;

/**
 * A snapshot of a stream at one node. Offsets are byte offsets in the stream.
 *
 * @param hasLog whether the node has a log of the stream
 * @param firstBoundary the first message boundary from which the log can be read
 * @param logStart the offset of the log's first byte, which may be in the middle of a message
 * @param logEnd the end offset of the log
 * @param creditEnd the offset up to which the node may receive bytes, or its local publisher may write them
 * @param floor the low watermark as far as the node knows
 */
public record StreamStatus(
        boolean hasLog,
        StreamPosition firstBoundary,
        long logStart,
        long logEnd,
        long creditEnd,
        long floor,
        boolean ended) {}
