/**
 * Replication of state tables and routing of queries, as a pure state machine. {@link dev.banyan.overlay.engine.state}
 * defines the terms.
 *
 * <p>The inputs are this node's writes and queries, messages from tree neighbours, the root's roster and the time. The outputs are
 * messages to neighbours and changes of entries. This package must not use clocks, threads or I/O, or interpret values.
 */
@NullMarked
package dev.banyan.overlay.engine.state.core;

import org.jspecify.annotations.NullMarked;
