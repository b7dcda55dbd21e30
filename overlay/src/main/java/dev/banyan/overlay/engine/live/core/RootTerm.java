package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;

/**
 * Identifies a <em>term</em>: a period in which one root of the tree decides which messages are acknowledged to their
 * publishers. An acknowledgement lists the members that may have missed the message because the root stopped waiting
 * for them ({@link Departed}). That list is complete only if the term has not changed since the publisher requested the
 * acknowledgement.
 *
 * @param number increases when the node {@code root} becomes the root again. It also increases when that node, while it
 *     is the root, learns that another root has acknowledged more of a stream than it has itself
 */
public record RootTerm(NodeId root, long number) {}
