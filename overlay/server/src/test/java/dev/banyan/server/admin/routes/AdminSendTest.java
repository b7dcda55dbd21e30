package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.TestAdminSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Content that is handed over through the admin API. */
class AdminSendTest {
    private static final String END = "{\"end\":true}";

    /** A connection counts as idle after 4 s. */
    private static final AdminSettings SHORT_IDLE_TIMEOUT = TestAdminSettings.of(
            "127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(2), AdminNode.STREAM_LIMIT);

    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void forget() {
        node.backend.calls.clear();
        node.backend.send = () -> FakeBackend.SENT;
    }

    private static WebSocket socket(String path, RecordingListener ear) {
        return node.socket(path, node.token.secret(), ear);
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void theMessagesOfAWebSocketAreTheContentOfAFile() {
        RecordingListener ear = new RecordingListener();
        WebSocket socket = socket("/v1/send?name=my%20%C3%A4.txt&limit=40mbit", ear);
        socket.sendBinary(utf8("one "), true).join();
        socket.sendBinary(utf8("t"), false).join();
        socket.sendBinary(utf8("wo"), true).join();
        assertThat(ear.heard).isEmpty();
        socket.sendText(END, true).join();

        assertThat(ear.all())
                .singleElement()
                .satisfies(
                        said -> assertThat(AdminNode.json(said).at("/sent/id").textValue())
                                .isEqualTo(FakeBackend.ID));
        assertThat(node.backend.calls).containsExactly("send one two as my \u00e4.txt at 40000000");
    }

    @Test
    void theBodyOfAPutIsTheContentOfAFileAndHasNoSizeLimit() throws Exception {
        String content = "x".repeat(2 * AdminNode.REQUEST_LIMIT);

        HttpResponse<String> answer =
                node.sendAsKnown(node.request("/v1/send?name=a").PUT(BodyPublishers.ofString(content)));

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        assertThat(node.backend.calls).containsExactly("send " + content + " as a at 0");
    }

    private static Socket halfAPut(AdminNode to) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), to.server.address().getPort());
        String request = "PUT /v1/send?name=a HTTP/1.1\r\nHost: localhost\r\n" + to.bearer()
                + "\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    @Test
    void nothingIsSentOfABodyThatBreaksOff() throws Exception {
        try (Socket socket = halfAPut(node)) {
            socket.shutdownOutput();
            await().until(() -> !node.backend.calls.isEmpty());
        }
        assertThat(node.backend.calls).containsExactly("nothing as a");
    }

    @Test
    @Tag("long")
    void aBodyMayPauseForLongerThanAConnectionMayBeIdle() throws Exception {
        try (AdminNode impatient = new AdminNode(SHORT_IDLE_TIMEOUT);
                Socket socket = halfAPut(impatient)) {
            socket.setSoTimeout(6000);
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);

            socket.getOutputStream().write("0\r\n\r\n".getBytes(StandardCharsets.UTF_8));

            await().until(() -> !impatient.backend.calls.isEmpty());
            assertThat(impatient.backend.calls).containsExactly("send half as a at 0");
        }
    }

    @Test
    void contentMayBeForSomeMembersAlone() {
        RecordingListener ear = new RecordingListener();
        WebSocket socket = socket("/v1/send?name=x&to=node-2,node-3", ear);
        socket.sendBinary(utf8("x"), true).join();
        socket.sendText(END, true).join();
        ear.all();
        assertThat(node.backend.calls).containsExactly("send x as x at 0 to [node-2, node-3]");
    }

    @Test
    void nothingIsSentOfContentThatBreaksOff() {
        WebSocket closed = socket("/v1/send?name=closed", new RecordingListener());
        closed.sendBinary(utf8("half"), true).join();
        closed.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        WebSocket killed = socket("/v1/send?name=killed", new RecordingListener());
        killed.sendBinary(utf8("half"), true).join();
        killed.abort();

        await().until(() -> node.backend.calls.size() == 2);
        assertThat(node.backend.calls).containsExactlyInAnyOrder("nothing as closed", "nothing as killed");
    }

    @Test
    @Tag("long")
    void contentMayTakeLongerToComeThanAConnectionMayBeIdle() throws Exception {
        try (AdminNode impatient = new AdminNode(SHORT_IDLE_TIMEOUT)) {
            RecordingListener ear = new RecordingListener();
            WebSocket socket = impatient.socket("/v1/send?name=late", impatient.token.secret(), ear);
            CompletableFuture.runAsync(
                            () -> socket.sendText(END, true).join(),
                            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS))
                    .join();
            assertThat(ear.all()).singleElement().asString().contains("sent");
        }
    }

    @Test
    @Tag("long")
    void backPressureMayLastLongerThanAConnectionMayBeIdle() throws Exception {
        try (AdminNode impatient = new AdminNode(SHORT_IDLE_TIMEOUT)) {
            impatient.backend.backPressure = Duration.ofSeconds(7);
            RecordingListener ear = new RecordingListener();
            WebSocket socket = impatient.socket("/v1/send?name=slow", impatient.token.secret(), ear);
            for (int i = 0; i < 100; i++) {
                socket.sendBinary(utf8("x"), true).join();
            }
            socket.sendText(END, true).join();

            assertThat(ear.all()).singleElement().asString().contains("sent");
            assertThat(impatient.backend.calls).containsExactly("send " + "x".repeat(100) + " as slow at 0");
        }
    }

    @Test
    @Tag("long")
    void aClientThatDiesUnderBackPressureFreesItsStream() throws Exception {
        try (AdminNode narrow = new AdminNode(
                TestAdminSettings.of("127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(2), 1))) {
            narrow.backend.backPressure = Duration.ofHours(1);
            WebSocket socket = narrow.socket("/v1/send?name=blocked", narrow.token.secret(), new RecordingListener());
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 256; i++) {
                            socket.sendBinary(ByteBuffer.allocate(1 << 19), true)
                                    .get(1, TimeUnit.SECONDS);
                        }
                    })
                    .isInstanceOf(TimeoutException.class);
            assertThat(narrow.get("/v1/send?name=next").statusCode()).isEqualTo(503);

            socket.abort();

            await().until(() -> narrow.get("/v1/send?name=next").statusCode() != 503);
        }
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the node may close before a send completes; its reply is checked
    void whyNothingIsSentIsTold() {
        node.backend.send = () -> {
            throw new OverlayException("the disk is full");
        };
        RecordingListener refused = new RecordingListener();
        socket("/v1/send?name=a", refused).sendText(END, true).join();
        assertThat(refused.all()).containsExactly("{\"error\":\"the disk is full\"}");
        RecordingListener tooLong = new RecordingListener();
        socket("/v1/send?name=a", tooLong).sendBinary(ByteBuffer.wrap(new byte[(1 << 20) + 1]), true);
        assertThat(tooLong.all()).singleElement().asString().contains("error", "1048576 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/send, is missing",
        "/v1/send?name=a&limit=much, is not a valid limit",
        "/v1/send?name=a&for=b, unknown parameter 'for'",
        "/v1/send?name=a&to=, empty name",
        "/v1/send?name=a, WebSocket"
    })
    void whatMakesNoSenseIsRefused(String path, String words) throws Exception {
        HttpResponse<String> answer = node.get(path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
        assertThat(AdminNode.json(answer.body()).get("error").textValue()).contains(words);
    }
}
