/**
 * Composes a group and its features (transfers, downloads, releases, topics, state) into the implementation of {@link dev.banyan.overlay.Group}.
 * The logic of a feature does not belong in this package.
 */
@NullMarked
package dev.banyan.overlay.node.member;

import org.jspecify.annotations.NullMarked;
