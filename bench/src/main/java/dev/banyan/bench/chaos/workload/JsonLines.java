package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/** Reads the streamed responses of the admin API. */
final class JsonLines {
    private JsonLines() {}

    /** Passes each JSON line of a stream to a reader, until the reader returns false, or the node ends or refuses the stream. */
    static void follow(Node node, String path, Predicate<JsonNode> reader) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(node.admin().stream(path), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode json = Reply.parse(line);
                if (json.isObject() && !reader.test(json)) {
                    return;
                }
            }
        } catch (IOException e) {
            return; // injected faults often end a stream this way
        }
    }
}
