package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.TestAdminSettings;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class AdminTopicsTest {
    private static final Instant AT = Instant.parse("2024-01-01T12:00:01.123Z");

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
        node.backend.deliveries = Source.empty();
        node.backend.ready = new CompletableFuture<>();
    }

    private static Delivery<byte[]> message(long number, byte[] value, Headers headers) {
        return new Delivery.Message<>(value, FakeBackend.PUBLISHER, number, AT, headers);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static WebSocket socket(String path, String token, RecordingListener ear) {
        return node.socket(path, token, ear);
    }

    private static WebSocket socket(String path, RecordingListener ear) {
        return socket(path, node.token.secret(), ear);
    }

    @Test
    void aNodeThatMayNotPublishOnATopicRefusesBeforeItBegins() throws Exception {
        assertThat(List.of(
                        node.post("/v1/topics/restricted/messages", "a"),
                        node.post("/v1/topics/restricted/batch", "{\"messages\":[{\"value\":\"a\"}]}"),
                        node.get("/v1/topics/restricted/publish"),
                        node.get("/v1/topics/news/messages?durable=d&max-deliveries=2&dead-letter=restricted")))
                .allSatisfy(answer -> {
                    assertThat(answer.statusCode()).isEqualTo(403);
                    assertThat(answer.body()).contains("banyan.topic.from on this node does not list a ");
                });
        assertThat(node.backend.calls).isEmpty();
    }

    @Test
    void aSubscriptionIsALinePerDelivery() throws Exception {
        node.backend.ready = CompletableFuture.completedFuture(Done.getInstance());
        node.backend.deliveries = Source.from(List.of(
                message(1, utf8("a\u00e9\n"), Headers.NONE),
                message(2, new byte[] {(byte) 0xff}, Headers.of("k", "v")),
                new Delivery.Gap<>(FakeBackend.PUBLISHER, 3, 5, Delivery.Gap.Reason.SLOW),
                new Delivery.PublisherEnded<>(FakeBackend.PUBLISHER, Delivery.PublisherEnded.Cause.LOST)));
        HttpResponse<String> answer = node.get("/v1/topics/my%2Fnews/messages?from=17&slow=block");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/x-ndjson");
        String head = "{\"type\":\"%s\",\"publisher\":\"node-1#7/2\",";
        assertThat(answer.body().lines())
                .containsExactlyInAnyOrder(
                        "{\"type\":\"ready\"}",
                        head.formatted("message")
                                + "\"number\":1,\"publishedAt\":\"2024-01-01T12:00:01.123Z\",\"value\":\"a\u00e9\\n\"}",
                        head.formatted("message")
                                + "\"number\":2,\"publishedAt\":\"2024-01-01T12:00:01.123Z\",\"base64\":\"/w==\","
                                + "\"headers\":{\"k\":\"v\"}}",
                        head.formatted("gap") + "\"from\":3,\"to\":5,\"cause\":\"SLOW\"}",
                        head.formatted("ended") + "\"cause\":\"LOST\"}");
        assertThat(node.backend.calls)
                .containsExactly("subscribe my/news SubscribeOptions[start=Number[number=17], slowPolicy=BLOCK]");
    }

    @Test
    void aSubscriptionThatFailsSaysSoInItsLastLine() throws Exception {
        node.backend.deliveries = Source.single(message(1, utf8("a"), Headers.NONE))
                .concatLazy(Source.lazySource(() -> Source.failed(new OverlayException("it was too slow"))));
        node.backend.ready = CompletableFuture.failedFuture(new OverlayException("it ended"));
        assertThat(node.get("/v1/topics/news/messages").body().lines().toList())
                .hasSize(2)
                .last()
                .isEqualTo("{\"type\":\"error\",\"error\":\"it was too slow\"}");
    }

    @Test
    void whoOnlyAsksByHeadLeavesNoSubscription() throws Exception {
        CompletableFuture<Done> ended = new CompletableFuture<>();
        node.backend.deliveries = Source.<Delivery<byte[]>>never().watchTermination((unused, end) -> {
            end.whenComplete((done, failure) -> ended.complete(done));
            return unused;
        });
        node.sendAsKnown(node.request("/v1/topics/news/messages").method("HEAD", HttpRequest.BodyPublishers.noBody()));
        assertThat(ended).succeedsWithin(SOON);
    }

    @Test
    void aQuietSubscriptionOutlivesTheIdleTime() throws Exception {
        // A connection counts as idle after 4 s here.
        AdminSettings settings = TestAdminSettings.of(
                "127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(2), AdminNode.STREAM_LIMIT);
        try (AdminNode impatient = new AdminNode(settings)) {
            impatient.backend.deliveries =
                    Source.single(message(1, utf8("late"), Headers.NONE)).initialDelay(Duration.ofSeconds(5));
            impatient.backend.ready = CompletableFuture.completedFuture(Done.getInstance());
            assertThat(impatient.get("/v1/topics/news/messages").body())
                    .contains("\n\n")
                    .contains("late");
        }
    }

    @Test
    void whoComesBeyondTheLimitOfStreamsIsRefusedUntilOneEnds() throws Exception {
        AdminSettings settings =
                TestAdminSettings.of("127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(10), 1);
        try (AdminNode narrow = new AdminNode(settings)) {
            CompletableFuture<Delivery<byte[]>> last = new CompletableFuture<>();
            narrow.backend.deliveries = Source.completionStage(last);
            narrow.backend.ready = CompletableFuture.completedFuture(Done.getInstance());
            HttpResponse<Stream<String>> first = narrow.open("/v1/topics/news/messages");
            assertThat(first.statusCode()).isEqualTo(200);
            HttpResponse<String> refused = narrow.get("/v1/topics/news/messages");
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.body()).contains("banyan.admin.stream-limit");
            assertThat(narrow.get("/v1/status").statusCode()).isEqualTo(200);

            last.complete(message(1, utf8("last"), Headers.NONE));
            assertThat(first.body()).anyMatch(line -> line.contains("last"));
            await().until(() -> narrow.get("/v1/topics/news/messages").statusCode() == 200);
        }
    }

    @Test
    void messagesOfAWebSocketArePublishedAndReceiptsComeBack() {
        RecordingListener ear = new RecordingListener();
        WebSocket socket = socket("/v1/topics/news/publish?ack=all", ear);
        socket.sendBinary(ByteBuffer.wrap(utf8("one")), true).join();
        await().until(() -> !ear.heard.isEmpty());
        socket.sendBinary(ByteBuffer.wrap(utf8("t")), false).join();
        socket.sendBinary(ByteBuffer.wrap(utf8("wo")), true).join();
        socket.sendText("{\"end\":true}", true).join();
        assertThat(ear.all())
                .containsExactly(
                        "{\"receipts\":[{\"number\":1,\"ack\":\"ALL\",\"members\":3,\"departed\":[],\"rootChanged\":false}]}",
                        "{\"receipts\":[{\"number\":2,\"ack\":\"ALL\",\"members\":3,\"departed\":[],\"rootChanged\":false}]}",
                        "{\"published\":2}");
        assertThat(node.backend.calls).containsExactly("publish news ALL", "value one", "value two");
    }

    @Test
    void withoutReceiptsOnlyTheCountIsTold() {
        RecordingListener ear = new RecordingListener();
        WebSocket socket = socket("/v1/topics/news/publish", ear);
        for (int i = 0; i < 100; i++) {
            socket.sendBinary(ByteBuffer.wrap(utf8("m" + i)), true).join();
        }
        socket.sendText("{\"end\":true}", true).join();
        assertThat(ear.all()).containsExactly("{\"published\":100}");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the node may close before a send completes; its reply is checked
    void whatCannotBePublishedIsToldAndEndsTheConversation() {
        RecordingListener tooLong = new RecordingListener();
        socket("/v1/topics/news/publish", tooLong).sendBinary(ByteBuffer.wrap(new byte[1001]), true);
        assertThat(tooLong.all()).singleElement().asString().contains("error", "1000 bytes", "banyan.live.window");
        RecordingListener text = new RecordingListener();
        socket("/v1/topics/news/publish", text).sendText("hello", true);
        assertThat(text.all()).singleElement().asString().contains("error", "send binary messages");
        RecordingListener failed = new RecordingListener();
        socket("/v1/topics/news/publish", failed).sendBinary(ByteBuffer.wrap(new byte[0]), true);
        assertThat(failed.all()).containsExactly("{\"error\":\"the group was left\"}");
    }

    @Test
    void whoIsRefusedIsReadUntilItCloses() {
        CompletableFuture<Void> goodbye = new CompletableFuture<>();
        RecordingListener ear = new RecordingListener(goodbye);
        WebSocket socket = socket("/v1/topics/news/publish", ear);
        socket.sendBinary(ByteBuffer.wrap(new byte[0]), true).join();
        // More than the buffers of a connection take; a connection closed with this unread is reset.
        ByteBuffer late = ByteBuffer.wrap(new byte[1 << 16]);
        for (int i = 0; i < 250; i++) {
            // Pekko HTTP waits three seconds for the answer to a close. Who is slower may find the connection closed.
            socket.sendBinary(late.duplicate(), i % 2 == 0)
                    .exceptionally(closed -> socket)
                    .join();
        }
        goodbye.complete(null);
        assertThat(ear.all()).containsExactly("{\"error\":\"the group was left\"}");
    }

    @Test
    void aWebSocketNeedsTheToken() {
        assertThatThrownBy(() -> socket("/v1/topics/news/publish", "wrong", new RecordingListener()))
                .hasCauseInstanceOf(WebSocketHandshakeException.class)
                .cause()
                .satisfies(failure -> assertThat(((WebSocketHandshakeException) failure)
                                .getResponse()
                                .statusCode())
                        .isEqualTo(401));
        assertThat(node.backend.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/topics/%20/messages, 409, ' ' is no name of a topic",
        "/v1/topics/news/messages?from=0, 400, 'must be latest, earliest or a positive message number'",
        "/v1/topics/news/messages?from=x, 400, was 'x'",
        "/v1/topics/news/messages?slow=no, 400, [demote; block; disconnect]",
        "/v1/topics/news/messages?to=3, 400, unknown parameter 'to'",
        "/v1/topics/%20/publish, 409, ' ' is no name of a topic",
        "/v1/topics/news/publish?ack=some, 400, [sent; all; stored]",
        "/v1/topics/news/publish?acks=all, 400, unknown parameter 'acks'",
        "/v1/topics/news/publish, 400, WebSocket"
    })
    void whatMakesNoSenseIsRefused(String path, int status, String words) throws Exception {
        HttpResponse<String> answer = node.get(path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(AdminNode.json(answer.body()).get("error").textValue()).contains(words.replace(';', ','));
    }

    @Test
    void aSubscriptionWithoutTheTokenIsRefusedUnderAnyHost() throws Exception {
        assertThat(node.send(node.request("/v1/topics/news/messages")).statusCode())
                .isEqualTo(401);
        assertThat(node.raw(
                        "GET /v1/topics/news/messages HTTP/1.1",
                        "Host: evil.example",
                        "Authorization: Bearer guess",
                        "Connection: close"))
                .startsWith("HTTP/1.1 403 ");
        assertThat(node.backend.calls).isEmpty();
    }

    @Test
    void anInterruptionIsAGapAndTheEndOfAReplayIsNoPublisher() throws Exception {
        node.backend.ready = CompletableFuture.completedFuture(Done.getInstance());
        node.backend.deliveries = Source.from(List.of(
                new Delivery.Gap<>(PublisherId.NONE, 1, 0, Delivery.Gap.Reason.RELEASED),
                new Delivery.PublisherEnded<>(PublisherId.NONE, Delivery.PublisherEnded.Cause.CLOSED)));

        assertThat(node.get("/v1/topics/news/messages").body().lines())
                .containsSubsequence(
                        "{\"type\":\"gap\",\"publisher\":\"\",\"from\":1,\"to\":0,\"cause\":\"INTERRUPTED\"}",
                        "{\"type\":\"replayed\"}");
    }

    @Test
    void aClientMayStopReadingForLongerThanTheIdleTimeAndItsCloseIsNoticed() throws Exception {
        try (AdminNode impatient = new AdminNode(
                TestAdminSettings.of("127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(2), 1))) {
            CompletableFuture<Done> ended = new CompletableFuture<>();
            impatient.backend.deliveries = Source.repeat(message(1, new byte[10_000], Headers.NONE))
                    .watchTermination((unused, end) -> {
                        end.whenComplete((done, failure) -> ended.complete(done));
                        return unused;
                    });

            Stream<String> unread = impatient.open("/v1/topics/news/messages").body();
            await().during(Duration.ofSeconds(6)).until(() -> !ended.isDone());
            unread.close();
            assertThat(ended).succeedsWithin(SOON);
        }
    }

    @Test
    void subscriptionsDoNotRunOnTheThreadsThatServeRequests() throws Exception {
        node.backend.ready = CompletableFuture.completedFuture(Done.getInstance());
        node.backend.deliveries = Source.single(1)
                .map(number -> message(number, utf8(Thread.currentThread().getName()), Headers.NONE));

        assertThat(node.get("/v1/topics/news/messages").body()).contains("http-subscriber-dispatcher");
    }
}
