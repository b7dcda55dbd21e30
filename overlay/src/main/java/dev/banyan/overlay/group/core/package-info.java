/**
 * One group on one node, as a pure state machine: {@link dev.banyan.overlay.group.core.GroupCore}.
 *
 * <p>A node's <i>contacts</i> are the members through which it finds the tree. The <i>member table</i> is a replicated state table with one entry
 * per member. <i>The cluster's list</i> is the group's core nodes according to Pekko Cluster. A
 * seed <i>introduces</i> members to a node by listing them.
 *
 * <p>The core takes events of tree links and transfers, control messages, the tree builder's candidates and the
 * application's requests. It responds by calling its {@link dev.banyan.overlay.group.core.GroupCore.Host}, and uses no
 * sockets, clocks, threads or files.
 */
@NullMarked
package dev.banyan.overlay.group.core;

import org.jspecify.annotations.NullMarked;
