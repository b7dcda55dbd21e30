/**
 * The HTTP server of the admin port and the remote port. {@link dev.banyan.server.admin.routes.AdminServer} is the only
 * entry point, and {@code RouteTable} declares every route with its access rules. Requests become calls of an {@link
 * dev.banyan.server.admin.backend.AdminBackend}; how a node performs them does not belong here.
 *
 * <p>A stage from Pekko runs its dependent stages on the JVM's common pool, which has one thread on two processors. Every
 * continuation of such a stage therefore names its executor, or goes through {@code ListenerThreads.detach} if it may block.
 */
@NullMarked
package dev.banyan.server.admin.routes;

import org.jspecify.annotations.NullMarked;
