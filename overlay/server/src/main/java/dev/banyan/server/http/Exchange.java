package dev.banyan.server.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;

/** One request and its response, on any of the node's HTTP servers. Writes block while the client does not read. Used by the handler's thread only. */
public interface Exchange {
    /** Whether the method is HEAD, so that the response has no body. */
    boolean isHead();

    /** The request target. It always has a path. */
    URI uri();

    /** The value of the first request header field with this name. */
    Optional<String> header(String name);

    /** The response's header fields, changeable until {@link #respond}. The server adds the framing fields. */
    HttpHeaders responseHeaders();

    /** Whether the status has been sent. From then on a failure can be reported only by closing the connection. */
    boolean isCommitted();

    /** Sends the status and the header fields. A body of {@code bodyBytes} then follows through {@link #write}. */
    void respond(int status, long bodyBytes) throws IOException;

    /** Sends a response whose body is in memory. */
    void respond(int status, byte[] body) throws IOException;

    /** Appends the first {@code length} bytes to the body, unless the response has no body. The array can be reused afterwards. */
    void write(byte[] bytes, int length) throws IOException;
}
