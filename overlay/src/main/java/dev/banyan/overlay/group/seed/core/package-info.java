/**
 * Discovery of the members of a group without Pekko Cluster, as a pure state machine: {@link dev.banyan.overlay.group.seed.core.SeedCore}.
 *
 * <p>In: messages of other nodes, and this node's position in each tree. Out: messages, and introductions for the groups. Must not be here: sockets,
 * clocks, threads, files.
 */
@NullMarked
package dev.banyan.overlay.group.seed.core;

import org.jspecify.annotations.NullMarked;
