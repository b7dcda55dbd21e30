/**
 * A small HTTP/1.1 server on Netty with bounded resources. In: connections. Out: one blocking call of a handler for each request. Must not
 * be here: knowledge of any particular API, or JVM-wide state.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.http;
