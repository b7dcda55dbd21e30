/**
 * Supports surveys of the tree, in which each member reports its position and why it chose its parent. Encodes the
 * queries that travel along the tree. Core nodes that such a query does not reach are asked over the control channel.
 */
@NullMarked
package dev.banyan.overlay.group.survey;

import org.jspecify.annotations.NullMarked;
