package dev.banyan.server.http;

import static dev.banyan.overlay.Patience.SOON;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class HttpServerTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofHours(1);
    private static final HttpLimits GENEROUS = new HttpLimits(16, 4, 1024, LONG, LONG, LONG);
    private static final HttpHandler ECHO =
            exchange -> exchange.respond(200, exchange.uri().getPath().getBytes(ISO_8859_1));
    private static final String LAST = "GET /last HTTP/1.1\r\nConnection: close\r\n\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private HttpServer server;
    private InetSocketAddress address;

    private void start(HttpLimits limits, HttpHandler handler) throws IOException {
        server = new HttpServer("test", limits);
        address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), handler);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    private Socket send(String request) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        sockets.add(socket);
        socket.setSoTimeout((int) SOON.toMillis());
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    private static String untilClosed(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }

    @Test
    void answersPipelinedRequestsInOrderAndSendsNoBodyForHead() throws IOException {
        start(GENEROUS, ECHO);
        assertThat(untilClosed(
                        send("POST /a HTTP/1.1\r\nContent-Length: 3\r\n\r\nxyzHEAD /bb HTTP/1.1\r\n\r\n" + LAST)))
                .isEqualTo("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n/a"
                        + "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n"
                        + "HTTP/1.1 200 OK\r\ncontent-length: 5\r\nconnection: close\r\n\r\n/last");
    }

    @Test
    void anAbortedBodyOfUnknownLengthNeverLooksComplete() throws IOException {
        start(GENEROUS, exchange -> {
            exchange.respond(200, HttpExchange.UNKNOWN_LENGTH);
            exchange.write(new byte[] {'x'}, 1);
            if (exchange.uri().getPath().equals("/broken")) {
                throw new IOException("the source broke");
            }
        });
        assertThat(untilClosed(send(LAST))).endsWith("1\r\nx\r\n0\r\n\r\n");
        assertThat(untilClosed(send("GET /broken HTTP/1.1\r\n\r\n"))).endsWith("1\r\nx\r\n");
        assertThat(untilClosed(send("GET / HTTP/1.0\r\n\r\n"))).endsWith("\r\n\r\nx");
        assertThatThrownBy(() -> untilClosed(send("GET /broken HTTP/1.0\r\n\r\n")))
                .isInstanceOf(SocketException.class);
    }

    @Test
    void aBodyThatIsShorterThanAnnouncedClosesTheConnection() throws IOException {
        start(GENEROUS, exchange -> exchange.respond(200, 10));
        assertThat(untilClosed(send("GET / HTTP/1.1\r\n\r\n"))).endsWith("content-length: 10\r\n\r\n");
    }

    @Test
    void aBodyContinuesAfterTheBytesThatWereSentWithTheHeader() throws IOException {
        start(GENEROUS, exchange -> {
            exchange.respond(200, 3, new byte[] {'a', 'b', '?'}, 2);
            exchange.write(new byte[] {'c'}, 1);
        });

        assertThat(untilClosed(send("GET / HTTP/1.1\r\n\r\nHEAD / HTTP/1.1\r\n\r\n" + LAST)))
                .isEqualTo("HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\nabc"
                        + "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n"
                        + "HTTP/1.1 200 OK\r\ncontent-length: 3\r\nconnection: close\r\n\r\nabc");
    }

    @Test
    void rejectsMalformedAndOversizedRequests() throws IOException {
        start(GENEROUS, ECHO);
        String large = "x".repeat(1100);
        assertThat(untilClosed(send("nonsense\r\n\r\n"))).startsWith("HTTP/1.1 400");
        assertThat(untilClosed(send("GET /%zz HTTP/1.1\r\n\r\n"))).startsWith("HTTP/1.1 400");
        assertThat(untilClosed(send("GET /" + large + " HTTP/1.1\r\n\r\n"))).startsWith("HTTP/1.1 414");
        assertThat(untilClosed(send("GET / HTTP/1.1\r\nA: " + large + "\r\n\r\n")))
                .startsWith("HTTP/1.1 431");
    }

    @Test
    void refusesAnOversizedBodyWithoutWaitingForItsEnd() throws IOException {
        start(GENEROUS, ECHO);
        int bytes = HttpExchange.BODY_BYTES_MAX + 1;
        String announced = "POST / HTTP/1.1\r\nContent-Length: " + bytes + "\r\n";
        String chunked = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nfffffff\r\n" + "x".repeat(bytes);

        assertThat(untilClosed(send(announced + "Expect: 100-continue\r\n\r\n")))
                .startsWith("HTTP/1.1 413");
        assertThat(send(chunked).getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 413");
        assertThat(untilClosed(send(announced + "\r\n" + "x".repeat(bytes) + LAST)))
                .startsWith("HTTP/1.1 413")
                .endsWith("/last");
    }

    @Test
    void closingReleasesThePortAtOnce() throws IOException {
        start(GENEROUS, ECHO);
        for (int i = 0; i < 200; i++) {
            server.close();
            server = new HttpServer("test", GENEROUS);
            assertThat(server.listen(address, ECHO)).isEqualTo(address);
        }
    }

    @Test
    void closesOnATlsHelloWithoutWaiting() throws IOException {
        start(GENEROUS, ECHO);
        assertThat(untilClosed(send("\u0016\u0003\u0001"))).isEqualTo("HTTP/1.1 400 Bad Request\r\n\r\n");
    }

    @Test
    void closesConnectionsWhoseRequestDoesNotCompleteInTime() throws IOException {
        start(new HttpLimits(16, 4, 1024, SHORT, LONG, LONG), ECHO);
        Socket silent = send("");
        Socket header = send("GET / HTTP/1.1\r\nHost:");
        Socket body = send("POST / HTTP/1.1\r\nContent-Length: 9\r\n\r\nx");
        assertThat(untilClosed(silent) + untilClosed(header) + untilClosed(body))
                .isEmpty();
    }

    @Test
    void closesAnIdleConnectionButNotOneWhoseHandlerIsSlow() throws IOException {
        start(new HttpLimits(16, 4, 1024, LONG, SHORT, LONG), exchange -> {
            await().pollDelay(SHORT.multipliedBy(2)).until(() -> true);
            ECHO.handle(exchange);
        });
        assertThat(untilClosed(send("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n")))
                .endsWith("/b");
    }

    @Test
    void idleConnectionsDoNotLockOutAClient() throws IOException {
        start(new HttpLimits(4, 4, 1024, LONG, LONG, LONG), ECHO);
        for (int i = 0; i < 6; i++) {
            send("");
        }
        assertThat(untilClosed(send(LAST))).endsWith("/last");
        assertThat(untilClosed(sockets.get(0))).as("the oldest was evicted").isEmpty();
    }

    @Test
    void clientsBeyondTheLimitWaitForTheirTurn() throws IOException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicInteger started = new AtomicInteger();
        start(new HttpLimits(2, 4, 1024, LONG, LONG, LONG), exchange -> {
            started.incrementAndGet();
            release.join();
            ECHO.handle(exchange);
        });
        for (int i = 0; i < 5; i++) {
            send(LAST);
        }
        await().during(SHORT).until(() -> started.get() == 2);
        release.complete(null);
        for (Socket socket : sockets) {
            assertThat(untilClosed(socket)).endsWith("/last");
        }
    }

    @Test
    void aClientThatDoesNotReadHoldsBackTheHandlerAndIsDroppedOnlyForAnother() throws IOException {
        int megabytes = 256;
        CompletableFuture<Integer> written = new CompletableFuture<>();
        start(new HttpLimits(16, 1, 1024, LONG, LONG, SHORT), exchange -> {
            exchange.respond(200, HttpExchange.UNKNOWN_LENGTH);
            byte[] megabyte = new byte[1 << 20];
            int count = 0;
            try {
                for (; count < megabytes; count++) {
                    exchange.write(megabyte, megabyte.length);
                }
            } finally {
                written.complete(count);
            }
        });
        send(LAST);
        await().during(SHORT.multipliedBy(3)).until(() -> !written.isDone());
        send(LAST);
        assertThat(written).succeedsWithin(SOON).matches(count -> count < megabytes / 4);
    }

    @Test
    void aHandlerLearnsThatItsClientHasDisconnected() throws IOException {
        CompletableFuture<HttpExchange> handled = new CompletableFuture<>();
        start(GENEROUS, exchange -> {
            handled.complete(exchange);
            exchange.disconnected().toCompletableFuture().join();
            ECHO.handle(exchange);
        });
        Socket client = send(LAST);
        assertThat(handled).succeedsWithin(SOON);
        assertThat(handled.join().disconnected()).isNotDone();
        client.close();
        assertThat(handled.join().disconnected()).succeedsWithin(SOON);
    }
}
