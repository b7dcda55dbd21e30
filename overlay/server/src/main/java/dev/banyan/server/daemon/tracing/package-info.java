/**
 * Traces of a node that is a process of its own: sends them to where its operator wants them. The only package that needs the SDK of
 * OpenTelemetry; nothing of it is loaded unless the operator names an endpoint.
 *
 * <p>Flows in: settings and the environment. Flows out: an OpenTelemetry. Must not be here: what is traced.
 */
@NullMarked
package dev.banyan.server.daemon.tracing;

import org.jspecify.annotations.NullMarked;
