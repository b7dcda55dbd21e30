/**
 * Joins Pekko Cluster, rejoins it after a downing, and lists the core nodes of each group, oldest first. These contacts are
 * only hints: the tree's own messages decide which members are attached.
 *
 * <p>In: cluster events, receptionist listings, changes of the tree. Out: contacts, cluster commands. Must not be here:
 * trees, links.
 */
@NullMarked
package dev.banyan.overlay.group.membership;

import org.jspecify.annotations.NullMarked;
