/**
 * The configuration of a node and of its ActorSystem.
 *
 * <p>In: files, overrides and the environment. Out: validated settings. Not here: running components.
 */
@NullMarked
package dev.banyan.overlay.node.config;

import org.jspecify.annotations.NullMarked;
