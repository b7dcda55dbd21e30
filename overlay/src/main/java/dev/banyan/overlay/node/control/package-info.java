/**
 * The control plane of core and edge nodes, and the state that it keeps across restarts.
 *
 * <p>This package provides the ActorSystem, the node's identity and its cluster membership. It carries no application data.
 */
@NullMarked
package dev.banyan.overlay.node.control;

import org.jspecify.annotations.NullMarked;
