package dev.banyan.server.http;

import java.time.Duration;

/**
 * The resource limits of an {@link HttpServer}, for all its ports together. All values are positive.
 *
 * @param connectionsMax open connections; at the limit, idle ones are closed and new ones wait in the listen backlog
 * @param handlersMax requests that are handled concurrently, each on its own thread; others wait
 * @param headerBytesMax size of the request line and, separately, the total size of all header fields
 * @param requestTimeout from the first byte of a request, or from connecting, to the end of the request
 * @param idleTimeout from the end of a response to the first byte of the next request
 * @param writeTimeout how long one write may wait for a client that does not read; enforced only while the server is
 *     at {@code connectionsMax}, or requests wait for a handler
 */
public record HttpLimits(
        int connectionsMax,
        int handlersMax,
        int headerBytesMax,
        Duration requestTimeout,
        Duration idleTimeout,
        Duration writeTimeout) {}
