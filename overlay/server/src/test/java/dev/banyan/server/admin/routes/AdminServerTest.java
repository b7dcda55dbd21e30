package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.TestAdminSettings;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class AdminServerTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode(
                TestAdminSettings.of("127.0.0.1", 0, AdminNode.REQUEST_LIMIT, SECOND, AdminNode.STREAM_LIMIT));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void namesTheAddressAndTheKeyWhenThePortIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> node.start(TestAdminSettings.of(
                            "127.0.0.1",
                            taken.getLocalPort(),
                            AdminNode.REQUEST_LIMIT,
                            SECOND,
                            AdminNode.STREAM_LIMIT)))
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort())
                    .hasMessageContaining("banyan.admin.port")
                    .hasMessageContaining("Address already in use")
                    .hasMessageContaining("check that the port is free");
        }
    }

    @Test
    void namesAHostThatDoesNotExist() {
        assertThatThrownBy(() -> node.start(TestAdminSettings.of(
                        "no-such-host.invalid", 0, AdminNode.REQUEST_LIMIT, SECOND, AdminNode.STREAM_LIMIT)))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("no-such-host.invalid")
                .hasMessageContaining("banyan.admin.host");
    }

    @Test
    void answersForANodeThatDoesNotAnswerInTime() throws Exception {
        node.backend.status = CompletableFuture::new;
        HttpResponse<String> answer = node.get("/v1/status");
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(AdminNode.json(answer.body()).get("error").textValue())
                .contains("1 s", "banyan.admin.request-timeout");
    }

    @Test
    void endsTheSubscriptionOfARequestThatHasTimedOut() throws Exception {
        List<CompletionStage<Done>> ends = new CopyOnWriteArrayList<>();
        node.backend.deliveries = Source.<Delivery<byte[]>>never().watchTermination((value, end) -> {
            ends.add(end);
            return value;
        });
        String path = "/v1/topics/news/messages?durable=reader";
        node.open(path).body().close();
        await().until(() -> ends.size() == 1);

        // The request waits until the first subscription has released the name.
        assertThat(node.get(path).statusCode()).isEqualTo(503);
        node.backend.subscriptionEnded.complete(Done.getInstance());

        await().until(() ->
                ends.size() == 2 && ends.get(1).toCompletableFuture().isDone());
    }

    @Test
    void doesNotWaitForABodyThatDoesNotCome() throws Exception {
        String answer = node.raw("POST /v1/send HTTP/1.1", "Host: 127.0.0.1", node.bearer(), "Content-Length: 100");
        assertThat(answer).startsWith("HTTP/1.1 408 ").contains("{\"error\":\"the body did not arrive within 1 s");
        assertThat(node.backend.calls).noneMatch(call -> call.startsWith("send"));
    }

    @Test
    void releasesItsPortForTheNextStartOfTheNode() throws Exception {
        AdminSettings settings = TestAdminSettings.of(
                "127.0.0.1", FreePorts.next(), AdminNode.REQUEST_LIMIT, AdminNode.TIMEOUT, AdminNode.STREAM_LIMIT);
        try (AdminNode first = new AdminNode(settings)) {
            assertThat(first.get("/v1/status").statusCode()).isEqualTo(200);
            // A client that keeps its connection must not keep the port.
            first.server.stop(Duration.ofSeconds(5)).toCompletableFuture().get(SOON.toSeconds(), SECONDS);
            assertThatThrownBy(() -> first.get("/v1/status")).isInstanceOf(ConnectException.class);
            try (AdminNode second = new AdminNode(settings)) {
                assertThat(second.server.address()).isEqualTo(first.server.address());
                assertThat(second.get("/v1/status").statusCode()).isEqualTo(200);
            }
        }
        try (AdminNode third = new AdminNode(settings)) {
            assertThat(third.get("/v1/status").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void letsARequestUnderWayEndWhenItStops() throws Exception {
        AdminServer server = node.start(TestAdminSettings.of(
                "127.0.0.1", 0, AdminNode.REQUEST_LIMIT, AdminNode.TIMEOUT, AdminNode.STREAM_LIMIT));
        CompletableFuture<NodeStatus> status = new CompletableFuture<>();
        node.backend.calls.clear();
        node.backend.status = () -> status;
        CompletableFuture<String> answer = CompletableFuture.supplyAsync(() -> node.statusAt(server));
        await().until(() -> node.backend.calls.contains("status"));
        CompletableFuture<?> stopped = server.stop(SOON).toCompletableFuture();
        status.complete(FakeBackend.STATUS);
        assertThat(answer.get(SOON.toSeconds(), SECONDS)).contains("\"name\":\"node-1\"");
        stopped.get(SOON.toSeconds(), SECONDS);
    }
}
