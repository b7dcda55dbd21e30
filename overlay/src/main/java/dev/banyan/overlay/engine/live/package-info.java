/**
 * The I/O layer of live streams. A <em>live stream</em> carries the messages of one publisher on one publish/subscribe
 * topic. One event loop per group owns the sockets and the buffers that hold the streams' bytes. That loop runs the
 * state machine in {@code live.core}, and executes the actions that the state machine requests. Received bytes are
 * forwarded unchanged, and message bodies are never read here.
 */
@NullMarked
package dev.banyan.overlay.engine.live;

import org.jspecify.annotations.NullMarked;
