/**
 * Supports surveys of the tree, in which each member reports its position and why it chose its parent. Encodes the
 * responses to queries along the tree.
 */
@NullMarked
package dev.banyan.overlay.group.survey;

import org.jspecify.annotations.NullMarked;
