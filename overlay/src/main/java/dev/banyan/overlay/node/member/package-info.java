/**
 * Composes a group and its features (transfers, downloads, releases, topics, state) into the implementation of {@link dev.banyan.overlay.Group}.
 * Must not be here: the logic of a feature.
 */
@NullMarked
package dev.banyan.overlay.node.member;

import org.jspecify.annotations.NullMarked;
