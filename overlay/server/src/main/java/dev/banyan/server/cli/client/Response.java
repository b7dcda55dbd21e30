package dev.banyan.server.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;

/** An HTTP response whose body has been read. */
record Response(int status, String body) {
    boolean isSuccess() {
        return status / 100 == 2;
    }

    /** Awaits the status of a response, and returns its body whatever the status is. */
    static InputStream bodyOf(HttpURLConnection connection) throws IOException {
        boolean failed = connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        InputStream body = failed ? connection.getErrorStream() : connection.getInputStream();
        return body == null ? InputStream.nullInputStream() : body;
    }
}
