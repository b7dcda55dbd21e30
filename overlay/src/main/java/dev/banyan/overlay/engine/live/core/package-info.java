/**
 * Live streams at one node, as a pure state machine: {@link dev.banyan.overlay.engine.live.core.LiveCore}. The terms
 * are defined in {@link dev.banyan.overlay.engine.live}.
 *
 * <p>This package must not use sockets, threads, clocks or actors. It never handles payloads: it sees only offsets,
 * lengths and opaque handles.
 */
@NullMarked
package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.NullMarked;
