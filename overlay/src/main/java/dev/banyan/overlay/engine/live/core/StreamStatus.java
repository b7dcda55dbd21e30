package dev.banyan.overlay.engine.live.core;

/**
 * A snapshot of a stream at one node. Offsets are byte offsets in the stream.
 *
 * @param held whether the node has a log of the stream
 * @param low the first message boundary from which the log can be read
 * @param stored the offset of the log's first byte, which may be in the middle of a message
 * @param have the end offset of the log
 * @param limit the offset up to which the node may receive bytes, or its local publisher may write them
 * @param floor the low watermark as far as the node knows
 */
public record StreamStatus(
        boolean held, StreamPosition low, long stored, long have, long limit, long floor, boolean ended) {}
