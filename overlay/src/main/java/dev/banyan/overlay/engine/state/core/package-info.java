/**
 * Replication of state tables and routing of queries, as a pure state machine. {@link dev.banyan.overlay.engine.state}
 * defines the terms.
 *
 * <p>In: this node's writes and queries, messages of tree neighbours, the root's roster, time. Out: messages to tree
 * neighbours, and changes of entries. Must not be here: clocks, threads, I/O, the meaning of values.
 */
@NullMarked
package dev.banyan.overlay.engine.state.core;

import org.jspecify.annotations.NullMarked;
