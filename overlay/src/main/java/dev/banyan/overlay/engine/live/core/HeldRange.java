package dev.banyan.overlay.engine.live.core;

/**
 * The range of a stream's bytes that a node stores. The node (the sender) reports it to a neighbour in a {@link
 * LiveFrame.Positions} frame.
 *
 * @param alias the number under which the sender announced the stream on the link to that neighbour
 * @param low the first message boundary from which the sender can serve the stream
 * @param have the end offset of the range: the sender has all bytes from {@code low} up to it; -1 if the sender does
 *     not store the stream
 */
public record HeldRange(int alias, StreamPosition low, long have) {}
