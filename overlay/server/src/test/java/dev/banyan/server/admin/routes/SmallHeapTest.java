package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.admin.AdminFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The topic routes of a node in a process of its own, which has the 256 MiB of heap that the sizing guide suggests. */
@Tag("long")
@Timeout(180)
class SmallHeapTest {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int PORT = FreePorts.next();

    @TempDir
    static Path directory;

    private static Process node;

    @BeforeAll
    static void start() throws IOException {
        Path config =
                Files.writeString(directory.resolve("node.conf"), """
            banyan { name = a, light = on, state-directory = "%s", admin.port = %d, topic.durable = [stored] }
            """.formatted(directory.resolve("state"), PORT));
        node = CommandProcess.of("node", "--config", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().ignoreExceptions()
                .until(() -> post("stored/messages", "first").join().statusCode() == 200);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.destroyForcibly().waitFor();
        assertThat(directory.resolve("log")).content().doesNotContain("OutOfMemoryError");
    }

    private static HttpRequest.Builder request(String path) throws IOException {
        String token = Files.readString(directory.resolve("state").resolve(AdminFiles.TOKEN))
                .strip();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORT + "/v1/topics/" + path))
                .header("Authorization", "Bearer " + token);
    }

    private static CompletableFuture<HttpResponse<String>> post(String path, String body) throws IOException {
        return CLIENT.sendAsync(
                request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "stored"})
    void aLargeMessageReachesSubscribersWhoseCopiesWouldNotFit(String topic) throws Exception {
        String value = "x".repeat(4_000_000);
        List<EventReader> readers = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            readers.add(new EventReader(CLIENT, request(topic + "/messages")));
        }
        for (EventReader reader : readers) {
            reader.next("ready");
        }

        // While a subscriber is busy with the first message, the others wait in its stream.
        int count = topic.equals("plain") ? 2 : 1;
        for (int i = 0; i < count; i++) {
            assertThat(post(topic + "/messages", value).join().statusCode()).isEqualTo(200);
        }
        // The other subscribers do not read, so the node keeps the messages for them.
        for (EventReader reader : readers.subList(readers.size() - 4, readers.size())) {
            for (int i = 0; i < count; i++) {
                assertThat(reader.nextValue().equals(value)).isTrue();
            }
        }
        for (EventReader reader : readers) {
            reader.close();
        }
    }

    @Test
    void concurrentBatchesOfTooManyMessagesAreRefused() throws IOException {
        String batch = "{\"messages\":[" + "{\"value\":\"1\"},".repeat(280_000) + "{}]}";
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            responses.add(post("plain/batch", batch));
        }

        assertThat(responses).map(response -> response.join().statusCode()).containsOnly(400);
    }
}
