package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** A blocking client for Server-Sent Events. */
final class EventReader implements AutoCloseable {
    private final HttpResponse<InputStream> response;
    private final BufferedReader lines;
    String lastId = "";

    EventReader(HttpClient client, HttpRequest.Builder request) throws IOException, InterruptedException {
        response = client.send(
                request.header("Accept", "text/event-stream").build(), HttpResponse.BodyHandlers.ofInputStream());
        lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    int status() {
        return response.statusCode();
    }

    /** Returns the next event of a type. Fails on a message, gap or error before it. */
    JsonNode next(String type) throws IOException {
        long deadline = System.nanoTime() + SOON.toNanos();
        JsonNode found = null;
        for (String line = lines.readLine(); line != null && System.nanoTime() < deadline; line = lines.readLine()) {
            if (line.startsWith("id: ")) {
                lastId = line.substring("id: ".length());
            } else if (line.startsWith("data: ")) {
                JsonNode event = AdminNode.json(line.substring("data: ".length()));
                assertThat(event.path("type").asText()).as(line).isIn(type, "ready", "ended", "replayed");
                found = event.path("type").asText().equals(type) ? event : null;
            } else if (line.isEmpty() && found != null) {
                return found;
            }
        }
        throw new AssertionError("no event of type " + type + "; status " + status());
    }

    String nextValue() throws IOException {
        return next("message").path("value").asText();
    }

    @Override
    public void close() throws IOException {
        response.body().close();
    }
}
