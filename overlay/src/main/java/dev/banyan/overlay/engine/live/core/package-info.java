/**
 * Live streams at one node, as a pure state machine: {@link dev.banyan.overlay.engine.live.core.LiveCore}. A stream is the
 * output of one publisher on one topic, a byte sequence with the same offsets on every node. A node receives a stream
 * in order from one neighbour at a time, so one offset describes its progress. The node stores the bytes in a log in
 * memory, in which each neighbour and each local subscriber has its own read position.
 *
 * <p>The inputs are method calls that carry the current time, and the outputs are {@link
 * dev.banyan.overlay.engine.live.core.LiveEffect}s. This package must not use sockets, threads, clocks or actors. It also
 * never handles payloads: it sees only offsets, lengths and opaque handles.
 */
@NullMarked
package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.NullMarked;
