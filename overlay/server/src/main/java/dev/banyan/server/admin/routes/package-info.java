/**
 * The HTTP server of the admin API: authentication, routing, request parsing, streaming and error responses. {@link
 * dev.banyan.server.admin.routes.AdminServer} is the only entry point. Requests become calls of an {@link
 * dev.banyan.server.admin.AdminBackend}; how a node performs them does not belong here.
 */
@NullMarked
package dev.banyan.server.admin.routes;

import org.jspecify.annotations.NullMarked;
