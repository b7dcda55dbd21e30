package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;

/**
 * Identifies a period in which one root computes the low watermarks. An acknowledgement's list of departed members is
 * complete only if the term has not changed since the publisher requested the acknowledgement.
 *
 * @param number increases when {@code root} becomes the root again, or learns that another root has advanced a low watermark
 *     beyond the value that {@code root} knows
 */
public record RootTerm(NodeId root, long number) {}
