package dev.banyan.server.cli.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends a plain HTTP PUT whose body has an unknown length. Unlike common HTTP clients, this class reads the response
 * while it sends the body. An error response from the node therefore ends the upload even if the input has paused.
 */
final class StreamingPut {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The size of an HTTP chunk header: the length as six hexadecimal digits, and CRLF. */
    private static final int CHUNK_HEADER_BYTES = 8;

    private static final int CONTINUE = 100;
    private static final int RESPONSE_HEAD_BYTES_MAX = 8192;
    private static final Pattern RESPONSE_HEAD =
            Pattern.compile("(?is)HTTP/1\\.1 (\\d{3})(?:.*\r\ncontent-length: (\\d{1,6})\r)?.*");

    private StreamingPut() {}

    /**
     * Uploads the content. Nothing is read from it before the server has accepted the request.
     *
     * @param timeout limits connecting, and waiting for the server to accept the request; the upload itself has no timeout
     * @throws IOException if the connection fails or the content is unreadable; the server sees an incomplete body
     */
    static Response send(URI uri, String token, InputStream content, Duration timeout) throws IOException {
        AtomicReference<IOException> readFailure = new AtomicReference<>();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            InputStream responses = new BufferedInputStream(socket.getInputStream());
            socket.getOutputStream()
                    .write(ascii("PUT " + uri.getRawPath() + "?" + uri.getRawQuery() + " HTTP/1.1\r\nHost: "
                            + uri.getRawAuthority() + "\r\nAuthorization: Bearer " + token
                            + "\r\nTransfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n"));
            Response response = readResponse(responses);
            if (response.status() == CONTINUE) {
                socket.setSoTimeout(0);

                Thread.ofPlatform().name("banyan-sender").daemon().start(() -> sendBody(content, socket, readFailure));
                response = readResponse(responses);
            }
            return response;
        } catch (IOException e) {
            throw Objects.requireNonNullElse(readFailure.get(), e);
        }
    }

    private static Response readResponse(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0 && head.length() < RESPONSE_HEAD_BYTES_MAX) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the node closed the connection before the upload was complete");
            }
            head.append((char) next);
        }
        Matcher fields = RESPONSE_HEAD.matcher(head);
        if (!fields.matches()) {
            throw new IOException("the response is not HTTP");
        }
        byte[] body = in.readNBytes(Integer.parseInt(Objects.requireNonNullElse(fields.group(2), "0")));
        return new Response(Integer.parseInt(fields.group(1)), new String(body, StandardCharsets.UTF_8));
    }

    private static void sendBody(InputStream content, Socket socket, AtomicReference<IOException> readFailure) {
        byte[] chunk = new byte[CHUNK_HEADER_BYTES + CHUNK_BYTES + 2];
        try {
            for (int count = -1; count != 0; ) {
                try {
                    count = content.readNBytes(chunk, CHUNK_HEADER_BYTES, CHUNK_BYTES);
                } catch (IOException | RuntimeException e) {
                    readFailure.set(new IOException(e.getMessage(), e));
                    socket.close();
                    return;
                }
                System.arraycopy(ascii(HexFormat.of().toHexDigits(count, 6) + "\r\n"), 0, chunk, 0, CHUNK_HEADER_BYTES);
                chunk[CHUNK_HEADER_BYTES + count] = '\r';
                chunk[CHUNK_HEADER_BYTES + count + 1] = '\n';
                socket.getOutputStream().write(chunk, 0, CHUNK_HEADER_BYTES + count + 2);
            }
        } catch (IOException e) {
            // The connection has ended. The reading thread gets the node's error response, or the same failure.
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
