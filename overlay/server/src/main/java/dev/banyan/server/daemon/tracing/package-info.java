/**
 * Exports the traces of a standalone node. Only this package needs the OpenTelemetry SDK, which is not loaded unless an
 * endpoint is configured.
 */
@NullMarked
package dev.banyan.server.daemon.tracing;

import org.jspecify.annotations.NullMarked;
