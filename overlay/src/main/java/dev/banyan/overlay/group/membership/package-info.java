/**
 * Joins Pekko Cluster, rejoins it after this node is downed, and lists each group's <i>contacts</i>: its core nodes
 * (those in Pekko Cluster), oldest first. Contacts are only hints: the tree's own messages decide which members are
 * attached. All actors of this package run in the cluster's own ActorSystem, which is replaced after a downing.
 *
 * <p>In: cluster events, receptionist listings, changes of the tree. Out: contacts, cluster commands. This package must
 * not manage trees or links.
 */
@NullMarked
package dev.banyan.overlay.group.membership;

import org.jspecify.annotations.NullMarked;
