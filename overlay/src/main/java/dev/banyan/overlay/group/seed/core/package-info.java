/**
 * Discovery of the members of a group without Pekko Cluster, as a pure state machine: {@link dev.banyan.overlay.group.seed.core.SeedCore}.
 *
 * <p>Its inputs are the messages of other nodes, and this node's position in each tree. Its outputs are messages,
 * and the discovered members of each group. This package must not use sockets, clocks, threads or files.
 */
@NullMarked
package dev.banyan.overlay.group.seed.core;

import org.jspecify.annotations.NullMarked;
