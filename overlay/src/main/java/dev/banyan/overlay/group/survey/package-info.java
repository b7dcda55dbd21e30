/**
 * Supports surveys of the tree, in which each member reports its position and the reason for it. Contains the encoding for queries along
 * the tree, and the exchange over the control channel for core nodes that such a query does not reach.
 */
@NullMarked
package dev.banyan.overlay.group.survey;

import org.jspecify.annotations.NullMarked;
