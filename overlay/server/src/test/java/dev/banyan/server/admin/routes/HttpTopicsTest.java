package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.FakeSignals;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.messaging.SubscribeCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The topic routes and commands on a real node. */
@Tag("long")
@Timeout(120)
@SuppressWarnings("try") // tests close nodes early, to restart them
class HttpTopicsTest {
    private static final String SHOP = "shop0123456789abcdef";
    private static final String OTHER = "other0123456789abcdef";
    private static final String PAGE = "https://app.example";
    private static final String TOKENS = """
        shop { token = %s, may-block = true, publish = ["t.>", "d.>"], subscribe = ["t.>", "d.>"] }
        other { token = %s, publish = ["t.*"], subscribe = ["d.*"], origins = ["https://app.example"] }
        """.formatted(SHOP, OTHER);
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static TopicNode node;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(directory.resolve("topic-tokens.conf"), TOKENS);
        node = new TopicNode(directory, "a", "topic.durable = [\"d.>\"]");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpRequest.Builder request(TopicNode at, String token, String path) {
        return HttpRequest.newBuilder(URI.create(at.url + "/v1/topics/" + path))
                .timeout(SOON)
                .header("Authorization", "Bearer " + token);
    }

    private static HttpRequest.Builder request(String path) {
        return request(node, SHOP, path);
    }

    private static CompletableFuture<HttpResponse<String>> postAsync(HttpRequest.Builder request, String body) {
        return CLIENT.sendAsync(
                request.POST(HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode post(int status, HttpRequest.Builder request, String body) {
        HttpResponse<String> response = postAsync(request, body).join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return AdminNode.json(response.body());
    }

    private static void postAll(
            Function<String, HttpRequest.Builder> request, List<String> topics, UnaryOperator<String> body) {
        topics.stream()
                .gather(Gatherers.windowFixed(26))
                .forEach(some -> assertThat(some.stream()
                                .map(topic -> postAsync(request.apply(topic), body.apply(topic)))
                                .toList())
                        .allSatisfy(response ->
                                assertThat(response.join().statusCode()).isIn(200, 202)));
    }

    private static EventReader ready(HttpRequest.Builder request) throws Exception {
        EventReader reader = new EventReader(CLIENT, request);
        reader.next("ready");
        return reader;
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        try (EventReader reader = new EventReader(CLIENT, request)) {
            return reader.status();
        }
    }

    @Test
    void concurrentBatchesBeyondThePublishBufferShareAPublisherAndStayTogether() throws Exception {
        String padding = "x".repeat(2000);
        String batch = IntStream.range(0, 1000)
                .mapToObj(i -> "{\"value\":\"" + i + padding + "\"}")
                .collect(Collectors.joining(",", "{\"messages\":[", "]}"));
        try (EventReader reader = ready(request("t.batch/messages?slow=block"))) {
            var responses = Stream.generate(() -> postAsync(request("t.batch/batch?ack=all"), batch))
                    .limit(3)
                    .toList();
            for (int i = 0; i < 3000; i++) {
                assertThat(reader.nextValue()).isEqualTo(i % 1000 + padding);
            }
            assertThat(responses)
                    .map(response -> AdminNode.json(response.join().body())
                            .path("number")
                            .asInt())
                    .containsExactlyInAnyOrder(1000, 2000, 3000);
        }
    }

    @Test
    void anInvalidRequestPublishesNothing() {
        for (String entry : List.of(
                "{}",
                "7",
                "{\"value\":1}",
                "{\"base64\":\"!\"}",
                "{\"value\":\"\",\"header\":{}}",
                "{\"value\":\"\",\"headers\":{\"\\u0000to\":\"b\"}}")) {
            post(400, request("t.invalid/batch"), "{\"messages\":[{\"value\":\"valid\"}," + entry + "]}");
        }
        for (String query : List.of("copies=2", "minMembers=0", "timeout=0s", "minMembers=1&ack=stored")) {
            post(400, request("t.invalid/messages?" + query), "m");
        }
        post(409, request("t.invalid/messages?to=nobody"), "m");
        post(413, request("t.invalid/messages"), "x".repeat((4 << 20) + 1));
        post(
                413,
                request("t.invalid/batch").header("Banyan-Header-Padding", "x".repeat(500)),
                "{\"messages\":[" + String.join(",", Collections.nCopies(10_000, "{\"value\":\"\"}")) + "]}");

        assertThat(post(200, request("t.invalid/messages"), "").path("number").asInt())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t.largest", "d.largest"})
    void aMessageOfExactlyTheLimitReachesEveryKindOfSubscriber(String topic) throws Exception {
        String value = "\"".repeat(4 << 20);
        try (EventReader plain = ready(request(topic + "/messages"));
                EventReader matching = ready(request(topic + "/messages?pattern=true"))) {
            post(200, request(topic + "/messages"), value);
            post(200, request(topic + "/messages"), "small");

            assertThat(plain.nextValue().equals(value)).isTrue();
            assertThat(plain.nextValue()).isEqualTo("small");
            JsonNode matched = matching.next("message");
            assertThat(matched.path("value").asText().equals(value)).isTrue();
            assertThat(matched.path("topic").asText()).isEqualTo(topic);
        }
    }

    @Test
    void aClientThatWritesAllOfAnOverlongBodyBeforeItReadsGetsTheRefusal() throws IOException {
        HttpRequest request = request("t.long/messages").build();
        byte[] body = new byte[15 << 20];
        try (Socket socket = new Socket(request.uri().getHost(), request.uri().getPort())) {
            String head = "POST %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n"
                    .formatted(
                            request.uri().getPath(),
                            request.headers().firstValue("Authorization").orElseThrow(),
                            body.length);
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(body);

            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 413");
        }
    }

    @Test
    void aBatchPastALimitIsRefusedBeforeItsEndIsParsed() {
        String tooLong = "{\"messages\":[" + "{\"value\":\"1\"},".repeat(10_001) + "malformed";
        assertThat(post(400, request("t.long/batch"), tooLong).path("error").asText())
                .contains("more than 10000 elements");

        String tooWide = "{\"messages\":[" + ("[" + "0,".repeat(1000) + "0],").repeat(200) + "malformed";
        assertThat(post(400, request("t.long/batch"), tooWide).path("error").asText())
                .contains("more than 150000 JSON values");

        String manyHeaders = IntStream.range(0, 5000)
                .mapToObj(i -> "\"h" + i + "\":\"\",")
                .collect(Collectors.joining("", "{\"messages\":[{\"headers\":{", "malformed"));
        assertThat(post(400, request("t.long/batch"), manyHeaders).path("error").asText())
                .contains("more than 4096 fields");
    }

    @Test
    void listsAllStoredTopicsAndAllPurges() throws Exception {
        Path home = Files.createDirectory(directory.resolve("many"));
        Files.writeString(home.resolve("topic-tokens.conf"), TOKENS);
        try (TopicNode many = new TopicNode(home, "many", "topic.durable = [\"d.>\"]")) {
            List<String> topics =
                    IntStream.range(0, 600).mapToObj(i -> "d.t" + i).toList();
            postAll(topic -> request(many, SHOP, topic + "/messages"), topics, _ -> "x");

            assertThat(many.client().durableTopics().topics())
                    .map(stored -> stored.topic())
                    .containsExactlyInAnyOrderElementsOf(topics);
            assertThat(many.client().durableTopics().incomplete()).isEmpty();

            HttpRequest.Builder purging = many.request("/v1/durable/purges");
            postAll(_ -> purging.copy(), topics.subList(0, 260), topic -> "{\"topic\":\"" + topic + "\"}");
            assertThat(many.client().purges())
                    .map(purge -> purge.topic())
                    .containsExactlyInAnyOrderElementsOf(topics.subList(0, 260));
        }
    }

    @Test
    void aKeyPublishesOnceAndBelongsToOneTokenAndOneBody() {
        var repeats = Stream.generate(() -> postAsync(request("t.once/messages").header("Idempotency-Key", "k"), "m"))
                .limit(20)
                .toList();

        assertThat(repeats)
                .map(CompletableFuture::join)
                .allMatch(response -> response.body().contains("\"number\":1,"))
                .filteredOn(response ->
                        response.headers().firstValue("Idempotent-Replayed").isEmpty())
                .hasSize(1);
        post(422, request("t.once/messages").header("Idempotency-Key", "k"), "another");
        post(422, request("t.twice/messages").header("Idempotency-Key", "k"), "m");
        assertThat(post(200, request(node, OTHER, "t.once/messages").header("Idempotency-Key", "k"), "m")
                        .path("number")
                        .asInt())
                .isEqualTo(2);
    }

    private static HttpRequest.Builder keyed(TopicNode at, String path, String key) {
        return request(at, SHOP, path).header("Idempotency-Key", key);
    }

    private static void assertSameMessages(JsonNode receipt, JsonNode expected) {
        for (String field : List.of("publisher", "number", "published", "ack", "copies")) {
            assertThat(receipt.path(field)).isEqualTo(expected.path(field));
        }
    }

    @Test
    void aRepeatedKeySucceedsOnceItsMessageHasEnoughCopies() throws Exception {
        int linkPort = FreePorts.next();
        String stores = "topic.durable = [\"d.>\"], ";
        try (TopicNode first = new TopicNode(directory, "first", stores + "link.port = " + linkPort)) {
            HttpRequest.Builder request = keyed(first, "d.late/messages?ack=stored&copies=2", "late");
            post(504, request, "m");
            try (TopicNode second = new TopicNode(
                    directory, "second", stores + "role = edge, edge-seeds = [\"127.0.0.1:" + linkPort + "\"]")) {
                await().until(() -> second.client().durableTopics().topics().size() == 2);

                assertThat(post(200, request, "m").path("copies").asInt()).isEqualTo(2);
                assertThat(first.client().durableTopics().topics()).allMatch(topic -> topic.messages() == 1);
            }
        }
    }

    @Test
    void theKeysOfDurableTopicsSurviveARestartOfANodeThatIsNoStore() throws Exception {
        int linkPort = FreePorts.next();
        String batch = "{\"messages\":[{\"value\":\"b\"},{\"value\":\"b\"}]}";
        try (TopicNode store = new TopicNode(directory, "store", "topic.durable = [\"d.>\"], link.port = " + linkPort);
                TopicNode edge = new TopicNode(
                        directory, "edge", "role = edge, edge-seeds = [\"127.0.0.1:" + linkPort + "\"]")) {
            JsonNode answered = post(200, keyed(edge, "d.k/messages?ack=stored", "answered"), "a");
            JsonNode cut = post(200, keyed(edge, "d.k/batch?ack=stored", "cut"), batch);
            post(504, keyed(edge, "d.k/messages?ack=stored&copies=2&timeout=5s", "few"), "c");
            post(200, keyed(edge, "d.lost/messages?ack=stored", "lost"), "d");
            edge.close();
            // As after a crash: one request has no recorded end, and the other's message is older than its recorded
            // start.
            Path journal = directory.resolve("edge").resolve(KeyJournal.FILE);
            List<String> lines = Files.readAllLines(journal);
            List<String> begun =
                    lines.stream().filter(line -> line.contains("BEGUN")).toList();
            String lost = begun.get(3)
                    .replaceAll("\"beganMillis\":[0-9]+", "\"beganMillis\":" + (System.currentTimeMillis() + 60_000));
            Files.writeString(journal, String.join("\n", "", begun.get(1), lost, "{\"torn"), StandardOpenOption.APPEND);
            edge.start();

            assertThat(post(200, keyed(edge, "d.k/messages?ack=stored", "answered"), "a"))
                    .isEqualTo(answered);
            post(422, keyed(edge, "d.k/batch?ack=stored", "cut"), batch.replace('b', 'x'));
            assertSameMessages(post(200, keyed(edge, "d.k/batch?ack=stored", "cut"), batch), cut);
            post(503, keyed(edge, "d.k/messages?ack=stored&copies=2&timeout=5s", "few"), "c");
            post(200, keyed(edge, "d.lost/messages?ack=stored", "lost"), "d");
            String admin =
                    Files.readString(directory.resolve("edge/admin.token")).strip();
            post(200, request(edge, admin, "d.k/messages?ack=stored").header("Idempotency-Key", "answered"), "a");
            assertThat(store.client().durableTopics().topics())
                    .extracting(topic -> topic.topic() + " " + topic.messages())
                    .containsOnly("d.k 5", "d.lost 1");
        }
    }

    @Test
    void aRequestThatIsRepeatedThroughAnotherNodeIsStoredOnceAlsoAfterARestartOfTheStore() throws Exception {
        int linkPort = FreePorts.next();
        String path = "d.k/messages?ack=stored";
        String batch = "{\"messages\":[{\"value\":\"b\"},{\"value\":\"b\"}]}";
        try (TopicNode store =
                        new TopicNode(directory, "keeper", "topic.durable = [\"d.>\"], link.port = " + linkPort);
                TopicNode edge = new TopicNode(
                        directory, "gateway", "role = edge, edge-seeds = [\"127.0.0.1:" + linkPort + "\"]")) {
            JsonNode first = post(200, keyed(edge, path, "17"), "order 17");
            HttpResponse<String> repeated =
                    postAsync(keyed(store, path, "17"), "order 17").join();
            assertSameMessages(AdminNode.json(repeated.body()), first);
            assertThat(repeated.headers().firstValue("Idempotent-Replayed")).hasValue("true");

            var concurrent = IntStream.range(0, 20)
                    .mapToObj(i -> postAsync(keyed(i % 2 == 0 ? edge : store, path, "race-" + i / 2), "m"))
                    .toList();
            assertThat(concurrent).map(response -> response.join().statusCode()).containsOnly(200);

            assertSameMessages(
                    post(200, keyed(store, "d.k/messages", "plain"), "m"),
                    post(200, keyed(edge, "d.k/messages?timeout=1m", "plain"), "m"));

            // Clients of different nodes may number their requests alike.
            post(200, keyed(edge, path, "1"), "mine");
            post(200, keyed(store, path, "1"), "theirs");

            JsonNode both = post(200, keyed(edge, "d.k/batch?ack=stored", "batch"), batch);
            edge.close();
            store.close();
            store.start();
            assertSameMessages(post(200, keyed(store, "d.k/batch?ack=stored", "batch"), batch), both);
            assertThat(store.client().durableTopics().topics())
                    .singleElement()
                    .matches(topic -> topic.messages() == 1 + 10 + 1 + 2 + 2);
        }
    }

    @Test
    void aKeyWhoseMessageNeverReachedAStoreIsPublishedAfterARestart() throws Exception {
        String path = "d.k/messages?ack=stored";
        try (TopicNode crasher = new TopicNode(directory, "crasher", "topic.durable = [\"d.>\"]")) {
            JsonNode lost = post(200, keyed(crasher, path, "1"), "mine");
            crasher.close();
            // As after a crash that came before the message was stored.
            RecursiveDelete.delete(directory.resolve("crasher/topics"));
            Path journal = directory.resolve("crasher").resolve(KeyJournal.FILE);
            Files.write(
                    journal,
                    Files.readAllLines(journal).stream()
                            .filter(line -> line.contains("BEGUN"))
                            .toList());
            crasher.start();

            assertThat(post(200, keyed(crasher, path, "1"), "mine")).isNotEqualTo(lost);
            assertThat(crasher.client().durableTopics().topics())
                    .singleElement()
                    .matches(topic -> topic.messages() == 1);
        }
    }

    @Test
    void aValidTraceContextIsForwardedAndMayDifferInARepetition() throws Exception {
        String parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        try (EventReader reader = ready(request("t.traced/messages"))) {
            post(
                    200,
                    keyed(node, "t.traced/messages", "traced")
                            .header("traceparent", parent)
                            .header("tracestate", "a=1")
                            .header("tracestate", "b=2"),
                    "m");
            post(
                    200,
                    keyed(node, "t.traced/messages", "traced").header("traceparent", parent.replace("b7", "b8")),
                    "m");
            post(
                    200,
                    request("t.traced/messages")
                            .header("traceparent", "nonsense")
                            .header("tracestate", "a=1"),
                    "m");
            post(
                    400,
                    request("t.traced/messages").header("Banyan-Header-" + KeyedPublication.KEY_HEADER_NAME, "forged"),
                    "m");

            assertThat(reader.next("message").path("headers"))
                    .hasToString("{\"traceparent\":\"" + parent + "\",\"tracestate\":\"a=1,b=2\"}");
            assertThat(reader.next("message").has("headers")).isFalse();
        }
    }

    @Test
    void aMessageThatNobodyConfirmsIsAnError() {
        assertThat(post(504, request("t.nobody/messages?ack=all"), "m")
                        .path("error")
                        .asText())
                .contains("no subscriber");
        assertThat(post(409, request("t.nobody/messages?minMembers=1&timeout=50ms"), "m")
                        .toString())
                .contains("0 of the 1");
        assertThat(node.run(ExitCode.FAILED, "publish t.nobody m --ack all").err())
                .contains("no subscriber", "omit --ack all");
        assertThat(node.run(ExitCode.FAILED, "publish t.nobody m --min-members 1 --timeout 50ms")
                        .err())
                .contains("0 of the 1");
        node.run(ExitCode.USAGE, "publish t.nobody m --copies 2");
    }

    @Test
    void aDurableTopicIsStoredUnlessTheRequestWaivesIt() {
        assertThat(post(200, request("d.default/messages"), "m").path("ack").asText())
                .isEqualTo("STORED");
        assertThat(post(200, request("d.default/messages?ack=sent"), "m")
                        .path("ack")
                        .asText())
                .isEqualTo("SENT");
        assertThat(post(200, request("t.default/messages"), "m").path("ack").asText())
                .isEqualTo("SENT");
    }

    @Test
    void aMinimumWaitsForASubscriberWhichMayUseAPattern() throws Exception {
        var posted = postAsync(request("t.wait.eu/messages?minMembers=1"), "posted");
        assertThat(node.run(ExitCode.OK, "subscribe t.wait.* --pattern --count 1 --json")
                        .out())
                .contains("posted", "\"topic\":\"t.wait.eu\"");
        assertThat(posted.join().body()).contains("\"members\":1");

        var published = CompletableFuture.supplyAsync(
                () -> node.run(ExitCode.OK, "publish t.later m --min-members 1"), task -> new Thread(task).start());
        try (EventReader reader = new EventReader(CLIENT, request("t.later/messages"))) {
            assertThat(reader.nextValue()).isEqualTo("m");
            assertThat(published.join().out()).startsWith("1: acknowledged by 1 member");
        }
    }

    @Test
    void wildcardsAreOrdinaryCharactersUnlessAPatternIsRequested() throws Exception {
        try (EventReader reader = ready(request("t.plain.*/messages"))) {
            post(504, request("t.plain.eu/messages?ack=all"), "matching");
            post(200, request("t.plain.*/messages"), "literal");
            assertThat(reader.nextValue()).isEqualTo("literal");
        }
    }

    @Test
    void aResumedSubscriptionGetsExactlyWhatItMissed() throws Exception {
        node.run(ExitCode.FAILED, "publish t.resume too-early --ack all");
        String id;
        try (EventReader reader = ready(request("t.resume/messages"))) {
            node.run(ExitCode.OK, "publish t.resume seen");
            assertThat(reader.nextValue()).isEqualTo("seen");
            post(200, request("t.resume/messages"), "seen");
            assertThat(reader.nextValue()).isEqualTo("seen");
            id = reader.lastId;
        }
        node.run(ExitCode.OK, "publish t.resume closed");
        post(200, request("t.resume/messages"), "open");

        try (EventReader reader =
                new EventReader(CLIENT, request("t.resume/messages").header("Last-Event-ID", id))) {
            assertThat(List.of(reader.nextValue(), reader.nextValue())).containsExactlyInAnyOrder("closed", "open");
            post(200, request("t.resume/messages"), "new");
            assertThat(reader.nextValue()).isEqualTo("new");
        }
        assertThat(status(request("t.resume/messages").header("Last-Event-ID", "17")))
                .isEqualTo(400);
    }

    @Test
    void aSubscriptionStartsAtATimeOrAnAge() {
        post(200, request("t.time/messages"), "old");
        Instant between = Instant.now();
        post(200, request("t.time/messages"), "new");

        assertThat(node.run(ExitCode.OK, "subscribe t.time --count 1 --from " + between)
                        .out())
                .isEqualTo("new\n");
        assertThat(node.run(ExitCode.OK, "subscribe t.time --count 2 --from 1h --allow-gaps")
                        .out())
                .isEqualTo("old\nnew\n");
    }

    @Test
    void aDurableSubscriberGetsAgainWhatItHasNotAcknowledgedAndOtherTokensCannotInterfere() throws Exception {
        String path = "d.http/messages?durable=billing&from=earliest";
        assertThat(post(200, request("d.http/batch?ack=stored"), "{\"messages\":[{\"value\":\"1\"},{\"value\":\"2\"}]}")
                        .toString())
                .contains("STORED", "\"copies\":1");
        try (EventReader first = new EventReader(CLIENT, request(path));
                EventReader foreign = new EventReader(CLIENT, request(node, OTHER, path))) {
            String one = "{\"ack\":" + first.next("message").path("ack") + "}";
            String two = "{\"ack\":" + first.next("message").path("ack") + "}";
            assertThat(foreign.nextValue()).isEqualTo("1");
            post(409, request(node, OTHER, "d.http/ack?durable=billing"), two);
            post(409, request(node, OTHER, "d.http/ack?durable=token.shop.billing"), two);
            post(200, request("d.http/ack?durable=billing"), one);

            try (EventReader second = new EventReader(CLIENT, request(path))) {
                assertThat(first.next("error").toString()).contains("same durable name");
                assertThat(second.nextValue()).isEqualTo("2");
                second.next("replayed");
                post(200, request("d.http/ack?durable=billing"), two);
            }
        }
    }

    @Test
    void anAcknowledgementCountsAfterItsConnectionHasEnded() throws Exception {
        String path = "d.late/messages?durable=late&from=earliest";
        post(
                200,
                request("d.late/batch?ack=stored"),
                "{\"messages\":[{\"value\":\"1\"},{\"value\":\"2\"},{\"value\":\"3\"}]}");
        try (EventReader reader = new EventReader(CLIENT, request(path))) {
            String one = "{\"end\":true,\"ack\":" + reader.next("message").path("ack") + "}";
            String two = "{\"end\":true,\"ack\":" + reader.next("message").path("ack") + "}";
            post(200, request("d.late/ack?durable=late"), one);
            post(200, request("d.late/ack?durable=late"), two);
        }
        try (EventReader reader = new EventReader(CLIENT, request(path))) {
            assertThat(reader.nextValue()).isEqualTo("3");
        }
    }

    @Test
    void aReplacedClientWaitsUntilTheNameIsFree() throws Exception {
        String path = "d.twins/messages?durable=twins";
        post(200, request("d.twins/messages?ack=stored"), "before");
        try (EventReader first = ready(request(path));
                EventReader second = ready(request(path))) {
            assertThat(first.next("error").path("cause").asText()).isEqualTo("REPLACED");
            HttpRequest.Builder again = request(path).header("Last-Event-ID", first.lastId);
            assertThat(status(again.copy())).isEqualTo(503);
            try (EventReader source = new EventReader(CLIENT, again.copy().header("Cache-Control", "no-cache"))) {
                assertThat(source.status()).isEqualTo(200);
                assertThat(source.next("error").path("error").asText()).endsWith("retry later, or choose another name");
            }
            post(200, request("d.twins/messages?ack=stored"), "after");
            post(
                    200,
                    request("d.twins/ack?durable=twins"),
                    "{\"end\":true,\"ack\":" + second.next("message").path("ack") + "}");
            try (EventReader restored = ready(again.copy())) {
                assertThat(restored.lastId).isNotEmpty().isNotEqualTo(first.lastId);
            }
        }
    }

    @Test
    void aPermanentErrorIsNotRetriedForEver() throws Exception {
        ready(request("d.bound/messages?durable=bound")).close();
        await().until(() -> status(request("d.elsewhere/messages?durable=bound")) == 200);
        for (String path : List.of("t.unstored/messages?durable=unstored", "d.elsewhere/messages?durable=bound")) {
            try (EventReader reader = new EventReader(CLIENT, request(path))) {
                assertThat(reader.next("error").path("cause").asText()).isEqualTo("REFUSED");
                assertThat(status(request(path).header("Last-Event-ID", reader.lastId)))
                        .isEqualTo(409);
            }
        }
        assertThat(status(request("d.bound/messages?from=last").header("Last-Event-ID", "refused.1")))
                .isEqualTo(200);
    }

    @Test
    void theHeartbeatsOfAnEventSourceHaveDataSoThatItKeepsTheirIds() throws Exception {
        try (TopicNode quick = new TopicNode(directory, "quick", "admin.request-timeout = 2s");
                EventReader reader =
                        ready(request(quick, SHOP, "t.quiet/messages").header("Cache-Control", "no-cache"))) {
            reader.lastId = "";
            reader.next("heartbeat");
            assertThat(reader.lastId).isNotEmpty();
        }
    }

    private static HttpResponse<InputStream> fromPage(String origin, HttpRequest.Builder request) throws Exception {
        HttpResponse<InputStream> response =
                CLIENT.send(request.header("Origin", origin).build(), HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return response;
    }

    private static HttpRequest.Builder withUrlToken(String token) {
        return HttpRequest.newBuilder(
                URI.create(node.url + "/v1/topics/d.*/messages?pattern=true&access_token=" + token));
    }

    @Test
    void onlyATokenThatListsTheOriginIsAcceptedInAUrl() throws Exception {
        String admin = Files.readString(directory.resolve("a/admin.token")).strip();
        assertThat(fromPage(PAGE, withUrlToken(OTHER)).statusCode()).isEqualTo(200);
        assertThat(status(withUrlToken(OTHER))).isEqualTo(200);
        assertThat(fromPage("https://else.example", withUrlToken(OTHER)).statusCode())
                .isEqualTo(401);
        assertThat(status(withUrlToken(SHOP))).isEqualTo(401);
        assertThat(status(withUrlToken(admin))).isEqualTo(401);
    }

    @Test
    void anOriginThatNoBrowserWouldSendIsRejected() throws Exception {
        Path file = directory.resolve("topic-tokens.conf");
        try {
            for (String origin : List.of("*", "null", PAGE + "/", PAGE + ":443", "https://App.example")) {
                Files.writeString(file, TOKENS.replace(PAGE, origin));
                assertThat(node.run(ExitCode.FAILED, "reload").err())
                        .contains("the origin '" + origin + "' is invalid");
            }
        } finally {
            Files.writeString(file, TOKENS);
        }
    }

    @Test
    void onlyListedOriginsCanReadResponses() throws Exception {
        String header = "Access-Control-Allow-Origin";
        HttpRequest.Builder preflight = HttpRequest.newBuilder(URI.create(node.url + "/v1/topics/t.a/messages"))
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .header("Access-Control-Request-Headers", "authorization");
        assertThat(fromPage(PAGE, preflight.copy()).headers().firstValue(header))
                .hasValue(PAGE);
        assertThat(fromPage(PAGE, withUrlToken(OTHER)).headers().firstValue(header))
                .hasValue(PAGE);
        assertThat(fromPage(PAGE, request(node, OTHER, "d.a/messages"))
                        .headers()
                        .firstValue(header))
                .hasValue(PAGE);
        assertThat(fromPage(PAGE, request("d.a/messages")).headers().firstValue(header))
                .isEmpty();
        assertThat(fromPage("https://else.example", preflight.copy()).headers().firstValue(header))
                .isEmpty();
    }

    @Test
    void aClientThatKeepsFailingOnAMessageGetsTheNextOne() throws Exception {
        String path = "d.poison/messages?durable=poison&from=earliest&max-deliveries=2&dead-letter=";
        post(200, request("d.poison/batch?ack=stored"), "{\"messages\":[{\"value\":\"poison\"},{\"value\":\"next\"}]}");
        for (String expected : List.of("poison", "poison", "next")) {
            try (EventReader reader = new EventReader(CLIENT, request(path + "d.dead"))) {
                assertThat(reader.nextValue()).isEqualTo(expected);
            }
        }

        try (EventReader dead = new EventReader(CLIENT, request("d.dead/messages?from=earliest"))) {
            assertThat(dead.next("message")
                            .path("headers")
                            .path("dead-letter-topic")
                            .asText())
                    .isEqualTo("d.poison");
        }
        assertThat(CLIENT.send(request(path + "forbidden").build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void execRepeatsAMessageUntilItsCommandSucceedsOrTheLimitIsReached() throws Exception {
        Path seen = directory.resolve("seen");
        Path script = Files.writeString(
                directory.resolve("job"), "read m; echo $m$BANYAN_MESSAGE_NUMBER >> " + seen + "; [ $m != bad ]");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        post(
                200,
                request("d.exec/batch?ack=stored"),
                "{\"messages\":[{\"value\":\"a\"},{\"value\":\"bad\"},{\"value\":\"b\"}]}");
        String command = "subscribe d.exec --durable exec --from earliest --exec " + script;

        assertThat(node.run(ExitCode.FAILED, command).err()).contains("exited with code 1 on message 2");
        node.run(ExitCode.OK, command + " --count 1 --reconnect --max-deliveries 2 --dead-letter d.failed");
        assertThat(Files.readAllLines(seen)).containsExactly("a1", "bad2", "bad2", "bad2", "b3");
        assertThat(node.run(ExitCode.OK, "subscribe d.failed --from earliest --count 1")
                        .out())
                .isEqualTo("bad\n");
        assertThat(node.run(ExitCode.USAGE, command + " --max-deliveries 2").err())
                .contains("--dead-letter");
    }

    @Test
    void aCommandThatCannotRunCostsNoDelivery() {
        post(200, request("d.unrun/messages?ack=stored"), "innocent");
        String command =
                "subscribe d.unrun --durable unrun --from earliest --count 1 --max-deliveries 2 --dead-letter d.unrun-dead";
        post(200, request("d.unrun/messages?ack=stored"), "next");
        for (Path program : List.of(directory.resolve("missing"), directory)) {
            assertThat(node.run(ExitCode.FAILED, command + " --reconnect --exec " + program)
                            .err())
                    .contains("cannot run the command of --exec");
        }

        assertThat(node.run(ExitCode.OK, command).out()).isEqualTo("innocent\n");
    }

    /** A command for --exec that appends its message to a file, and then runs until it is released. */
    private record HeldJob(Path seen, Path release, String command) {
        static HeldJob create(Path directory, String name, int status) {
            Path seen = directory.resolve(name + ".seen");
            Path release = directory.resolve(name + ".release");
            return new HeldJob(
                    seen,
                    release,
                    "--exec=read m; echo $m >> %s; until [ -e %s ]; do sleep 0.05; done; exit %d"
                            .formatted(seen, release, status));
        }
    }

    /** Sends SIGTERM to a subscription while its command runs, which then exits with this status. */
    private void terminateDuringAJob(String name, int run, int status) throws Exception {
        HeldJob job = HeldJob.create(directory, name + run, status);
        FakeSignals signals = new FakeSignals();
        TestConsole console = new TestConsole();
        var exit = CompletableFuture.supplyAsync(
                () -> console.run(
                        new SubscribeCommand(signals),
                        "d." + name,
                        "--durable=" + name,
                        "--from=earliest",
                        "--max-deliveries=2",
                        "--dead-letter=d.stopped-dead",
                        job.command(),
                        "--node=" + node.config),
                task -> new Thread(task).start());
        try {
            await().until(() -> Files.exists(job.seen()));
            new Thread(() -> signals.send("SIGTERM", 15)).start();
            await().until(() -> console.err().contains("waiting for the command"));
            assertThat(signals.halted()).isNull();
        } finally {
            Files.createFile(job.release());
        }
        await().until(() -> exit.isDone() && signals.halted() != null);
        assertThat(signals.halted()).isEqualTo(143);
    }

    @Test
    void execFinishesItsCommandOnASignalAndSavesThePosition() throws Exception {
        post(200, request("d.finished/batch?ack=stored"), "{\"messages\":[{\"value\":\"a\"},{\"value\":\"b\"}]}");

        terminateDuringAJob("finished", 0, 0);

        assertThat(node.run(ExitCode.OK, "subscribe d.finished --durable finished --count 1")
                        .out())
                .isEqualTo("b\n");
    }

    @Test
    void execCountsNoDeliveryForACommandThatASignalEnds() throws Exception {
        post(200, request("d.stopped/messages?ack=stored"), "innocent");

        for (int run = 0; run < 3; run++) {
            terminateDuringAJob("stopped", run, 143);
        }

        assertThat(Files.readAllLines(directory.resolve("stopped2.seen"))).containsExactly("innocent");
    }

    @Test
    void execWithReconnectRepeatsNoSuccessfulCommandAfterARestartOfItsNode() throws Exception {
        try (TopicNode restarted = new TopicNode(directory, "rerun", "topic.durable = [\"d.>\"]")) {
            post(200, request(restarted, SHOP, "d.rerun/messages?ack=stored"), "before");
            HeldJob job = HeldJob.create(directory, "rerun", 0);
            var exit = CompletableFuture.supplyAsync(
                    () -> new TestConsole()
                            .run(
                                    "subscribe",
                                    "d.rerun",
                                    "--durable=rerun",
                                    "--reconnect",
                                    "--from=earliest",
                                    "--count=2",
                                    job.command(),
                                    "--node=" + restarted.config),
                    task -> new Thread(task).start());
            try {
                await().until(() -> Files.exists(job.seen()));
                restarted.close();
                restarted.start();
                restarted.run(ExitCode.OK, "publish d.rerun after --ack stored");
            } finally {
                Files.createFile(job.release());
            }

            assertThat(exit.join()).isEqualTo(ExitCode.OK);
            assertThat(Files.readAllLines(job.seen())).containsExactly("before", "after");
        }
    }

    @Test
    void aPurgeOfAMistypedTopicIsNoSuccess() {
        post(200, request("d.typed/messages?ack=stored"), "secret");

        assertThat(node.run(ExitCode.FAILED, "topic purge d.tyepd").err()).contains("nothing was deleted", "d.tyepd");
        node.run(ExitCode.FAILED, "topic purge d.typed.> --pattern");
        node.run(ExitCode.OK, "topic purge d.typed");
        node.run(ExitCode.OK, "topic purge d.typed");
    }

    @Test
    void theCommandPurgesATopic() {
        post(200, request("d.purged/messages?ack=stored"), "old");
        assertThat(node.run(ExitCode.OK, "topic purge d.purged").out()).isEqualTo("purged d.purged on a\n");
        post(200, request("d.purged/messages?ack=stored"), "new");

        assertThat(node.run(ExitCode.OK, "subscribe d.purged --from earliest --count 1")
                        .out())
                .isEqualTo("new\n");
        assertThat(node.run(ExitCode.OK, "topic purges --json").out()).contains("d.purged", "complete");
        assertThat(node.run(ExitCode.FAILED, "topic purge d.>").err()).contains("add --pattern");
    }

    @Test
    void theLastAcknowledgementFailsIfThePositionCannotBeSaved() throws Exception {
        post(200, request("d.unsaved/messages?ack=stored"), "1");
        try (EventReader reader = new EventReader(CLIENT, request("d.unsaved/messages?durable=unsaved&from=earliest"));
                Stream<Path> files = Files.walk(directory)) {
            String last = "{\"end\":true,\"ack\":" + reader.next("message").path("ack") + "}";
            Path names = files.filter(file -> file.endsWith("subscribers"))
                    .findFirst()
                    .orElseThrow();
            Path aside = Files.move(names, names.resolveSibling("aside"));
            Files.createFile(names);
            try {
                assertThat(post(409, request("d.unsaved/ack?durable=unsaved"), last)
                                .toString())
                        .contains("cannot");
            } finally {
                Files.delete(names);
                Files.move(aside, names);
            }
        }
    }

    @Test
    void aForgottenPatternOptionDoesNotBindADurableName() {
        post(200, request("d.wild.x/messages?ack=stored"), "1");
        String command = "subscribe d.wild.> --durable wild --from earliest --count 1";

        assertThat(node.run(ExitCode.FAILED, command).err()).contains("add --pattern");
        assertThat(node.run(ExitCode.OK, command + " --pattern").out()).isEqualTo("1\n");
    }

    @Test
    void theCommandContinuesAfterTheLastMessageThatItWroteOut() {
        post(
                200,
                request("d.command/batch?ack=stored"),
                IntStream.rangeClosed(1, 5002)
                        .mapToObj(i -> "{\"value\":\"" + i + "\"}")
                        .collect(Collectors.joining(",", "{\"messages\":[", "]}")));
        assertThat(node.run(ExitCode.OK, "subscribe d.command --durable c --from earliest --count 5000")
                        .out())
                .hasLineCount(5000)
                .endsWith("\n5000\n");

        OutputStream full = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException("no space left on device");
            }
        };
        Console failing = new Console(
                full,
                OutputStream.nullOutputStream(),
                new Console.TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8));
        new TestConsole()
                .run(failing, new SubscribeCommand(), "d.command", "--durable", "c", "--node", node.config.toString());
        assertThat(failing.outFailed()).isTrue();

        assertThat(node.run(ExitCode.OK, "subscribe d.command --durable c --count 2")
                        .out())
                .isEqualTo("5001\n5002\n");
    }

    @Test
    void aCommandWithReconnectSurvivesARestartOfItsNode() throws Exception {
        try (TopicNode restarted = new TopicNode(directory, "restarted", "topic.durable = [\"d.>\"]")) {
            post(200, request(restarted, SHOP, "d.r/messages?ack=stored"), "before");
            List<TestConsole> consoles = List.of(new TestConsole(), new TestConsole());
            List<CompletableFuture<Integer>> exits = new ArrayList<>();
            for (String option : List.of("--durable=r", "--slow=demote")) {
                TestConsole console = consoles.get(exits.size());
                exits.add(CompletableFuture.supplyAsync(
                        () -> console.run(
                                "subscribe",
                                "d.r",
                                option,
                                "--reconnect",
                                "--from=earliest",
                                "--count=2",
                                "--node=" + restarted.config),
                        task -> new Thread(task).start()));
            }
            await().until(() ->
                    consoles.stream().allMatch(console -> console.out().equals("before\n")));

            restarted.close();
            restarted.start();
            restarted.run(ExitCode.OK, "publish d.r after --ack stored");

            assertThat(exits).map(CompletableFuture::join).containsOnly(ExitCode.OK);
            assertThat(consoles).map(TestConsole::out).containsOnly("before\nafter\n");
        }
    }

    @Test
    void reconnectDoesNotRepeatARequestThatCannotSucceed() {
        assertThat(node.run(ExitCode.FAILED, "subscribe t.plain --durable p --reconnect")
                        .err())
                .contains("no node stores it");
        assertThat(node.run(ExitCode.FAILED, "subscribe d.> --durable p --reconnect")
                        .err())
                .contains("add --pattern");
    }

    @Test
    void theCommandSavesItsPositionWhileItsReaderBlocksIt() throws Exception {
        post(200, request("d.blocked/batch?ack=stored"), "{\"messages\":[{\"value\":\"1\"},{\"value\":\"2\"}]}");
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        OutputStream slow = new OutputStream() {
            @Override
            public void write(int value) {
                if (value == '2') {
                    resumed.join();
                }
            }
        };
        Console console = new Console(
                slow,
                OutputStream.nullOutputStream(),
                new Console.TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8));
        var exit = CompletableFuture.supplyAsync(
                () -> new TestConsole()
                        .run(
                                console,
                                new SubscribeCommand(),
                                "d.blocked",
                                "--durable=blocked",
                                "--from=earliest",
                                "--count=2",
                                "--node=" + node.config),
                task -> new Thread(task).start());
        try {
            await().until(() -> node.client().durableTopics().subscribers().stream()
                    .anyMatch(name -> name.name().equals("blocked") && name.lag() == 1));
        } finally {
            resumed.complete(null);
        }
        assertThat(exit.join()).isEqualTo(ExitCode.OK);
    }

    @Test
    void theLastStoredMessageComesFirstAndResumingContinuesAfterIt() throws Exception {
        assertThat(node.run(ExitCode.OK, "publish d.last old --ack stored").out())
                .isEqualTo("1: stored on 1 node\n");
        node.run(ExitCode.OK, "publish d.last new --ack stored --copies 1");
        String id;
        try (EventReader reader = new EventReader(CLIENT, request("d.last/messages?from=last"))) {
            assertThat(reader.nextValue()).isEqualTo("new");
            reader.next("replayed");
            id = reader.lastId;
        }
        node.run(ExitCode.OK, "publish d.last missed --ack stored");

        try (EventReader reader =
                new EventReader(CLIENT, request("d.last/messages?from=last").header("Last-Event-ID", id))) {
            assertThat(reader.nextValue()).isEqualTo("missed");
            reader.next("replayed");
        }
    }

    @Test
    void resumingOnDurableTopicsDependsNeitherOnTheTimeInTheIdNorOnItsRoomForPublishers() throws Exception {
        post(200, request("d.many.before/messages?ack=stored"), "before");
        String path = "d.many.%3E/messages?pattern=true";
        String id;
        try (EventReader reader = ready(request(path))) {
            for (int topic = 0; topic < 150; topic++) {
                post(200, request("d.many." + topic + "/messages?ack=stored"), "seen");
                assertThat(reader.nextValue()).isEqualTo("seen");
            }
            id = reader.lastId;
        }
        post(200, request("d.many.new/messages?ack=stored"), "missed");
        // As from a node whose clock is far ahead of the publisher's.
        String[] fields = id.split("\\.", 4);
        fields[2] = Long.toString((System.currentTimeMillis() + 60_000) * 1000, Character.MAX_RADIX);

        try (EventReader reader =
                new EventReader(CLIENT, request(path).header("Last-Event-ID", String.join(".", fields)))) {
            assertThat(reader.nextValue()).isEqualTo("missed");
            post(200, request("d.many.live/messages?ack=stored"), "live");
            assertThat(reader.nextValue()).isEqualTo("live");
        }
    }

    @Test
    void tooFewCopiesAreAFailureThatAKeyRepeats() {
        HttpRequest.Builder request =
                request("d.copies/messages?ack=stored&copies=2&timeout=200ms").header("Idempotency-Key", "copies");

        assertThat(post(504, request, "m")).isEqualTo(post(504, request, "m"));
        node.run(ExitCode.FAILED, "publish d.copies m --ack stored --copies 2 --timeout 200ms");
    }

    @Test
    void aTokenIsLimitedToItsPatterns() throws Exception {
        post(403, request(node, OTHER, "d.a/messages"), "m");
        post(403, request(node, OTHER, "t.a.b/batch"), "{}");
        assertThat(status(request(node, OTHER, "d.a/messages?slow=block"))).isEqualTo(403);
        assertThat(status(request(node, OTHER, "t.a/messages"))).isEqualTo(403);
        assertThat(status(request(node, OTHER, "d.%3E/messages?pattern=true"))).isEqualTo(403);
        assertThat(status(request(node, OTHER, "d.*/messages?pattern=true"))).isEqualTo(200);
    }

    @Test
    void revokingATokenClosesAConnectionThatNeverReads(@TempDir Path other) throws Exception {
        Files.writeString(other.resolve("topic-tokens.conf"), TOKENS);
        try (TopicNode impatient = new TopicNode(other, "impatient", "admin.request-timeout = 2s");
                Socket stalled = new Socket()) {
            URI url = URI.create(impatient.url);
            stalled.setReceiveBufferSize(4096);
            stalled.connect(new InetSocketAddress(url.getHost(), url.getPort()));
            stalled.getOutputStream()
                    .write("GET /v1/topics/d.stalled/messages HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n\r\n"
                            .formatted(url.getAuthority(), OTHER)
                            .getBytes(StandardCharsets.US_ASCII));
            for (int i = 0; i < 10; i++) {
                post(200, request(impatient, SHOP, "d.stalled/messages?minMembers=1"), "x".repeat(900_000));
            }

            Files.writeString(
                    other.resolve("topic-tokens.conf"),
                    TOKENS.lines().findFirst().orElseThrow());
            impatient.run(ExitCode.OK, "reload");

            // Urgent data detects a reset without reading, and does not reach the server.
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> stalled.sendUrgentData(0)).isInstanceOf(IOException.class));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/x-ndjson", "text/event-stream"})
    void aSubscriptionEndsWithItsClientButSurvivesAHalfClose(String format, @TempDir Path other) throws Exception {
        Files.writeString(other.resolve("topic-tokens.conf"), TOKENS);
        // The regular keep-alives would reveal a closed connection only after an hour.
        try (TopicNode quiet = new TopicNode(other, "quiet", "admin.request-timeout = 1h")) {
            try (Socket halfClosed = subscribed(quiet, "t.half", format)) {
                halfClosed.shutdownOutput();
                subscribed(quiet, "t.gone", format).close();

                await().until(() -> quiet.client().knownTopics().stream()
                        .noneMatch(topic -> topic.topic().equals("t.gone") && topic.subscribers() > 0));
                post(200, request(quiet, SHOP, "t.half/messages?minMembers=1"), "still here");
                readUntil(halfClosed, "still here");
            }
        }
    }

    /** Reads all that the node has sent, because closing a socket with unread data resets the connection. */
    private static Socket subscribed(TopicNode at, String topic, String format) throws IOException {
        URI url = URI.create(at.url);
        Socket socket = new Socket(url.getHost(), url.getPort());
        socket.setSoTimeout((int) SOON.toMillis());
        socket.getOutputStream()
                .write(
                        "GET /v1/topics/%s/messages HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nAccept: %s\r\n\r\n"
                                .formatted(topic, url.getAuthority(), SHOP, format)
                                .getBytes(StandardCharsets.US_ASCII));
        readUntil(socket, "\"ready\"");
        readUntil(socket, "\n\r\n");
        return socket;
    }

    private static void readUntil(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the response, after %s", text).isNotNegative();
            text.append((char) next);
        }
    }

    @Test
    void revokingATokenEndsItsSubscriptionsAndNoOthers() throws Exception {
        String guest = "guest0123456789abcdef";
        Files.writeString(
                directory.resolve("topic-tokens.conf"),
                TOKENS + "guest { subscribe = [t.guest], token = " + guest + " }");
        node.run(ExitCode.OK, "reload");
        try (EventReader revoked = ready(request(node, guest, "t.guest/messages"));
                EventReader kept = ready(request("t.guest/messages"))) {
            Files.writeString(directory.resolve("topic-tokens.conf"), TOKENS);
            assertThat(node.run(ExitCode.OK, "reload").out()).contains("topic token guest = revoked");
            post(200, request("t.guest/messages"), "m");

            assertThat(revoked.next("error").toString()).contains("revoked");
            assertThat(kept.nextValue()).isEqualTo("m");
            assertThat(status(request(node, guest, "t.guest/messages"))).isEqualTo(401);
        }
    }

    @Test
    void aThousandSubscribersLeaveRoomForTheOperator() throws Exception {
        List<EventReader> readers = new ArrayList<>();
        try (TopicNode full = new TopicNode(directory, "full", "")) {
            for (int i = 0; i < 1000; i++) {
                readers.add(ready(request(full, SHOP, "t.many/messages")));
            }
            assertThat(status(request(full, SHOP, "t.many/messages"))).isEqualTo(503);

            post(200, request(full, SHOP, "t.many/messages"), "m");
            full.run(ExitCode.OK, "status");
            assertThat(full.run(ExitCode.OK, "subscribe t.many --from 1 --count 1")
                            .out())
                    .isEqualTo("m\n");
            for (EventReader reader : readers) {
                assertThat(reader.nextValue()).isEqualTo("m");
            }
        } finally {
            for (EventReader reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void publishersThatWereDroppedWhileAClientWasAwayAreAnInterruption() throws Exception {
        try (TopicNode small = new TopicNode(directory, "small", "live.tombstone-limit = 2")) {
            String id;
            try (EventReader reader = ready(request(small, SHOP, "t.dropped/messages"))) {
                id = reader.lastId;
                for (int i = 0; i < 6; i++) {
                    small.run(ExitCode.OK, "publish t.dropped m --ack all");
                }
            }
            try (EventReader reader = new EventReader(
                    CLIENT, request(small, SHOP, "t.dropped/messages").header("Last-Event-ID", id))) {
                assertThat(reader.next("gap").toString()).contains("INTERRUPTED");
            }
        }
    }
}
