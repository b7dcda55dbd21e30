/**
 * The data protocols: {@code bulk} for the chunks of files, {@code live} for ordered streams, and {@code state} for
 * replicated tables and queries. Each has a pure state machine (core) and an I/O layer (shell). None depends on the
 * group that runs it.
 */
@NullMarked
package dev.banyan.overlay.engine;

import org.jspecify.annotations.NullMarked;
