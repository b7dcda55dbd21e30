/**
 * The configuration of a node and of its ActorSystem.
 *
 * <p>This package turns files, overrides and the environment into validated settings. It starts no components.
 */
@NullMarked
package dev.banyan.overlay.node.config;

import org.jspecify.annotations.NullMarked;
