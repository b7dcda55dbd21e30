/**
 * The data protocols: {@code bulk} for the chunks of files, {@code live} for ordered streams, and {@code state} for
 * replicated tables and queries. Each has a pure core and a shell, and none knows the group that runs it.
 */
@NullMarked
package dev.banyan.overlay.engine;

import org.jspecify.annotations.NullMarked;
