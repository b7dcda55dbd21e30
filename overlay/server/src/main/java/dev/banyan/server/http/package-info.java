/**
 * A small HTTP/1.1 server on Netty with bounded resources. It calls a blocking handler for each request. The package must contain
 * no knowledge of any particular API, and no JVM-wide state.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.http;
