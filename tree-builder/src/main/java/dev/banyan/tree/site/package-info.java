/**
 * The root's rules for sites: which members should move so that the tree enters each site once, and which sites the round-trip times imply if no
 * member has a label.
 *
 * <p>Flows in: the tree and measured times. Flows out: advice and assignments. Must not be here: timers, links.
 */
@NullMarked
package dev.banyan.tree.site;

import org.jspecify.annotations.NullMarked;
