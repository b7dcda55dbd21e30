package dev.banyan.overlay.files.fetch.origin;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;

/** Legal but unusual responses to a range request. */
public enum PartialForm {
    SHORT,
    /** Starts earlier and ends later than requested. */
    ALIGNED,
    CHUNKED,
    WITHOUT_TOTAL,
    /** The only validator is a date, which a response to If-Range omits. */
    WITHOUT_DATE;

    private static final int BLOCK_BYTES = 8000;

    /** Responds with the content, or the requested part of it. */
    public void send(HttpExchange exchange, byte[] content) throws IOException {
        if (this != WITHOUT_DATE) {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
        } else if (!exchange.getRequestHeaders().containsKey("If-Range")) {
            exchange.getResponseHeaders().set("Last-Modified", "Mon, 01 Jan 2024 10:00:00 GMT");
        }
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(content.length));
            exchange.sendResponseHeaders(200, -1);
        } else if (range == null) {
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
        } else {
            String[] bounds = range.split("[=-]", -1);
            int from = Integer.parseInt(bounds[1]);
            int to = bounds[2].isEmpty() ? content.length : Integer.parseInt(bounds[2]) + 1;
            from -= this == ALIGNED ? from % BLOCK_BYTES : 0;
            to += this == ALIGNED ? Math.floorMod(-to, BLOCK_BYTES) : 0;
            to = Math.min(content.length, this == SHORT ? Math.min(to, from + BLOCK_BYTES) : to);
            String total = this == WITHOUT_TOTAL ? "*" : Integer.toString(content.length);
            exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + total);
            exchange.sendResponseHeaders(206, this == CHUNKED ? 0 : to - from);
            exchange.getResponseBody().write(content, from, to - from);
        }
    }
}
