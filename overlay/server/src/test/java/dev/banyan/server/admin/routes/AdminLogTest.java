package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchRuntimeException;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.text.CapturedLog;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import org.apache.pekko.stream.AbruptTerminationException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The admin API logs errors and warnings only for failures that need an operator. */
@Tag("long")
class AdminLogTest {
    private static AdminNode node;
    private static AdminNode terminated;

    @RegisterExtension
    final CapturedLog log = new CapturedLog(AdminServer.class);

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode();
        terminated = new AdminNode();
        terminated.get("/v1/status");
        terminated.terminate();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void aFailedDownloadIsAbortedWithoutAnError() throws Exception {
        failDownload(new CompletionException(new OverlayException("wrong digest")));
        assertThat(log.ofAllThreads()).containsExactly("[INFO] aborting a response: wrong digest");
    }

    @Test
    void anInternalErrorInAResponseIsLoggedAsAnError() throws Exception {
        failDownload(new IllegalStateException("a bug"));
        assertThat(log.ofAllThreads()).singleElement().asString().startsWith("[ERROR] Response stream");
    }

    @Test
    void aRequestThatMeetsTheEndOfTheActorSystemGets503() throws Exception {
        ExtendedActorSystem ended = (ExtendedActorSystem) terminated.system.classicSystem();
        for (RuntimeException failure : List.of(
                catchRuntimeException(() -> ended.systemActorOf(Props.create(Slf4jLogger.class), "late")),
                catchRuntimeException(() -> Source.empty().runWith(Sink.ignore(), ended)),
                new AbruptTerminationException(ended.deadLetters()))) {
            node.backend.status = () -> CompletableFuture.failedFuture(failure);
            node.backend.send = () -> {
                throw failure;
            };
            assertThat(List.of(node.get("/v1/status"), node.post("/v1/send", "{\"file\": \"/srv/a.tar\"}")))
                    .as("%s", failure)
                    .allMatch(response ->
                            response.statusCode() == 503 && response.body().contains("retry later"));
        }
        assertThat(log.ofAllThreads()).isEmpty();
    }

    @Test
    void aConnectionThatMeetsTheEndOfTheActorSystemIsNoError() {
        InetSocketAddress address = terminated.server.address();
        Tcp.IncomingConnection connection =
                new Tcp.IncomingConnection(new org.apache.pekko.stream.scaladsl.Tcp.IncomingConnection(
                        address, address, Flow.<ByteString>create().asScala()));
        terminated
                .server
                .serve(connection, terminated.system)
                .toCompletableFuture()
                .join();
        assertThat(log.ofAllThreads()).isEmpty();
    }

    /** Fails a download whose response has begun, and waits for the first log line. */
    private void failDownload(RuntimeException failure) throws Exception {
        CompletableFuture<ByteString> rest = new CompletableFuture<>();
        node.backend.fetch = () -> CompletableFuture.completedFuture(new TwoBytes(rest));
        HttpRequest request = node.request("/v1/fetch")
                .header("Authorization", "Bearer " + node.token.secret())
                .POST(HttpRequest.BodyPublishers.ofString("{\"url\": \"http://h/f\"}"))
                .build();
        try (InputStream body = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(body.read()).isEqualTo('a');
            rest.completeExceptionally(failure);
            assertThatIOException().isThrownBy(body::readAllBytes);
        }
        await().until(() -> !log.ofAllThreads().isEmpty());
    }

    private record TwoBytes(CompletableFuture<ByteString> second) implements FetchedContent {
        @Override
        public long bytes() {
            return 2;
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public From from() {
            return From.ORIGIN;
        }

        @Override
        public Source<ByteString, NotUsed> content(long position) {
            return Source.single(ByteString.fromString("a")).concat(Source.completionStage(second));
        }

        @Override
        public InputStream stream(long position) {
            throw new UnsupportedOperationException();
        }
    }
}
