/**
 * The control plane of core and edge nodes, and the state that it keeps across restarts.
 *
 * <p>In: settings and the state directory. Out: the ActorSystem, and the node's identity and cluster membership. Not here: payload.
 */
@NullMarked
package dev.banyan.overlay.node.control;

import org.jspecify.annotations.NullMarked;
