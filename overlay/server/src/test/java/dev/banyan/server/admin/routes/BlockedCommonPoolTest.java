package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pekko's stages continue on the common pool, which has one thread on two processors. */
@Tag("long")
class BlockedCommonPoolTest {
    @TempDir
    Path directory;

    @Test
    void theAdminApiWorksWhileTheCommonPoolIsBlocked() throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(threads);
        Semaphore release = new Semaphore(0);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                blocked.countDown();
                release.acquireUninterruptibly();
            });
        }
        Files.writeString(directory.resolve("topic-tokens.conf"), "");
        try {
            blocked.await();
            try (TopicNode node = new TopicNode(directory, "a", "admin.stream-limit = 1")) {
                requestEachKindOfRoute(node);
            }
        } finally {
            release.release(threads);
        }
    }

    private static void requestEachKindOfRoute(TopicNode node) throws IOException, InterruptedException {
        for (String path : List.of("/health", "/live", "/metrics", "/v1/tree", "/v1/members", "/v1/topics")) {
            assertThat(node.send(node.request(path)).statusCode()).as(path).isEqualTo(200);
        }
        try (Stream<String> lines = node.open(node.request("/v1/topics/t/messages"))) {
            var iterator = lines.filter(line -> !line.isEmpty()).iterator();
            assertThat(iterator.next()).contains("ready");
            var published = node.send(node.request("/v1/topics/t/messages")
                    .header("Idempotency-Key", "k")
                    .POST(BodyPublishers.ofString("hello")));
            assertThat(published.statusCode()).as(published.body()).isEqualTo(200);
            assertThat(iterator.next()).contains("hello");
        }
        // The upload needs the only stream, so the end of the subscription must have been noticed.
        await().until(() -> node.send(node.request("/v1/send?name=piped").PUT(BodyPublishers.ofString("x")))
                        .statusCode()
                != 503);
    }
}
