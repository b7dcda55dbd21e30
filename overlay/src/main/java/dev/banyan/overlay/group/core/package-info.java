/**
 * One group on one node, as a pure state machine: {@link dev.banyan.overlay.group.core.GroupCore}.
 *
 * <p>In: events of tree links and transfers, control messages, the tree builder's candidates and the application's requests. Out: calls to its
 * {@link dev.banyan.overlay.group.core.GroupCore.Host}. Must not be here: sockets, clocks, threads, files.
 */
@NullMarked
package dev.banyan.overlay.group.core;

import org.jspecify.annotations.NullMarked;
