/**
 * The composition root: builds a node from its settings, with its ActorSystem and the resources that its groups share.
 *
 * <p>The result is a running {@link dev.banyan.overlay.Overlay}. This package holds no state of an individual group or
 * transfer.
 */
@NullMarked
package dev.banyan.overlay.node;

import org.jspecify.annotations.NullMarked;
