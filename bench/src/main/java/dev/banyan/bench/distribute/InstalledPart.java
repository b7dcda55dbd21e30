package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code banyan node} on one host, and calls its admin API.
 *
 * <p>Orders: {@code start} with a {@link Node}, {@code tree(size)}, which waits for that many nodes, {@code send(file)}, {@code
 * received(name)}, which waits for the file, and {@code stop}.
 */
public final class InstalledPart implements Part {
    private static final Duration TREE_POLL = Duration.ofMillis(200);
    private static final Duration FILE_POLL = Duration.ofMillis(5);

    /** @param directory the {@code --directory} of {@code init} or {@code join} */
    record Node(List<String> command, String directory) {}

    private final ObjectMapper json = new ObjectMapper();
    private @Nullable ChildProcess node;
    private Path home = Path.of(".");

    /** Made by the process it runs in. */
    public InstalledPart() {}

    @Override
    public Object obey(String order, JsonNode details) throws IOException {
        long startNanos = System.nanoTime();
        switch (order) {
            case "start" -> {
                Node setup = Wire.as(details, Node.class);
                home = Path.of(setup.directory());
                node = ChildProcess.start(
                        "the node",
                        ChildProcess.withoutProxies(ChildProcess.tethered(setup.command())),
                        home.resolve("node.log"));
            }
            case "tree" ->
                Objects.requireNonNull(node)
                        .awaitReady(
                                Crew.PATIENCE,
                                TREE_POLL,
                                () -> Files.exists(home.resolve("state/admin.address"))
                                        && call("tree", Optional.empty())
                                                        .path("nodes")
                                                        .size()
                                                == details.path("size").asInt());
            case "send" -> {
                call("send", Optional.of(details));
                return Wire.object().put("atNanos", startNanos);
            }
            case "received" -> {
                Path copy =
                        home.resolve("received").resolve(details.path("name").asText());
                Objects.requireNonNull(node)
                        .await(
                                "did not receive " + copy,
                                Crew.TRANSFER_TIME,
                                FILE_POLL,
                                () -> Optional.of(copy).filter(Files::exists));
                return Wire.object().put("atNanos", System.nanoTime());
            }
            case "stop" -> close();
            default -> throw new IllegalArgumentException("unknown command " + order);
        }
        return Wire.object();
    }

    private JsonNode call(String path, Optional<JsonNode> body) throws IOException {
        String address = Files.readString(home.resolve("state/admin.address")).strip();
        String token = Files.readString(home.resolve("state/admin.token")).strip();
        URLConnection request =
                URI.create("http://" + address + "/v1/" + path).toURL().openConnection(Proxy.NO_PROXY);
        request.setRequestProperty("Authorization", "Bearer " + token);
        if (body.isPresent()) {
            request.setDoOutput(true);
            request.getOutputStream().write(body.get().toString().getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream response = request.getInputStream()) {
            return json.readTree(response);
        }
    }

    @Override
    public long helpersCpuNanos() {
        return node == null ? 0 : node.cpuTime().map(Duration::toNanos).orElse(0L);
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }
}
