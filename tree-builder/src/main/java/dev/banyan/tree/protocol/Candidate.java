package dev.banyan.tree.protocol;

/**
 * A nearby peer that a tree builder offers as a possible parent.
 *
 * @param node the peer
 * @param rttNanos the measured or estimated round-trip time; positive
 */
public record Candidate(NodeId node, long rttNanos) {}
