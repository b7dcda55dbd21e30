/**
 * The composition root: builds a node from its settings, with its ActorSystem and the resources that its groups share.
 *
 * <p>Flows in: settings. Flows out: a running {@link dev.banyan.overlay.Overlay}. Must not be here: state of one group
 * or one transfer.
 */
@NullMarked
package dev.banyan.overlay.node;

import org.jspecify.annotations.NullMarked;
