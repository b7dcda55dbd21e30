package dev.banyan.server.mirror.setup;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.server.mirror.common.Loopback;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Docker's {@code daemon.json}. Its mirrors apply to Docker Hub only, and Docker's requests to them do not name the registry. */
public record DockerDaemonConfig(Path file, ObjectNode settings) {
    private static final String MIRRORS = "registry-mirrors";

    /** Reads the file below a machine's {@code /etc}. The file need not exist. */
    public static DockerDaemonConfig read(Path etc) throws IOException {
        Path file = etc.resolve("docker/daemon.json");
        String text = Toml.readIfExists(file).orElse("");
        try {
            if (JSON.readTree(text.isBlank() ? "{}" : text) instanceof ObjectNode settings) {
                return new DockerDaemonConfig(file, settings);
            }
            throw new IOException(file + " is not a JSON object");
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** The host and port of each mirror, in order. */
    public List<String> mirrors() {
        return settings.path(MIRRORS)
                .valueStream()
                .map(DockerDaemonConfig::authority)
                .toList();
    }

    private static String authority(JsonNode url) {
        return url.asText().replaceAll("^https?://|/+$", "");
    }

    /** Returns the file's new text, with the mirror at {@code port} first, and none at the other {@code nodePorts}. */
    String withMirror(int port, List<Integer> nodePorts) {
        ObjectNode changed = settings.deepCopy();
        ArrayNode mirrors = changed.putArray(MIRRORS).add("http://127.0.0.1:" + port);
        settings.path(MIRRORS)
                .valueStream()
                .filter(url -> nodePorts.stream().noneMatch(own -> Loopback.isLocalPort(own, authority(url))))
                .forEach(mirrors::add);
        return changed.properties().stream()
                .map(entry -> "  " + Toml.quoted(entry.getKey()) + ": " + entry.getValue())
                .collect(Collectors.joining(",\n", "{\n", "\n}"));
    }
}
