package dev.banyan.server.http;

import java.io.IOException;

/** Handles the requests of one port. Called concurrently on the server's worker threads; may block. */
@FunctionalInterface
public interface HttpHandler {
    /**
     * Responds to one request. The response is complete when this method returns.
     *
     * @throws IOException to abort: the connection is closed, so that the client cannot mistake a partial body for a complete one
     */
    void handle(HttpExchange exchange) throws IOException;
}
