package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.StandaloneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Measures {@code banyan get}. The origin is nginx, which serves the same file under every path. */
final class GetCases {
    private static final long CONNECTION_BYTES_PER_SECOND = 20_000_000;
    private static final int SHARING_NODES = 4;

    private final Testbed testbed;
    private final Rounds rounds;
    private final long bytes;
    private final Path file;
    private final Path output;
    private final int port = Loopback.freePort();

    GetCases(Testbed testbed, Rounds rounds, long bytes) {
        this.testbed = testbed;
        this.rounds = rounds;
        this.bytes = bytes;
        this.file = testbed.writeRandomFile(bytes);
        this.output = testbed.path("output");
    }

    /** Measures one node that gets the file first from the origin, and then from its cache. */
    void measureUnlimited() throws IOException {
        startOrigin(0);
        StandaloneNode node = startNode(0);
        rounds.run("get", round -> {
            double startupSeconds = testbed.timeCommand(node, "status");
            double curl = verifyOutput(Rounds.timeCommand(
                    "sh",
                    "-c",
                    "curl -fs --noproxy '*' \"$0\" | tee \"$1\" | openssl dgst -sha256",
                    url("curl"),
                    output));
            double cold = verifyOutput(testbed.timeCommand(node, "get", url("file-" + round), "-o", output));
            double copy = verifyOutput(
                    Rounds.timeCommand("sh", "-c", "cp \"$0\" \"$1\" && openssl dgst -sha256 \"$1\"", file, output));
            double cached = verifyOutput(testbed.timeCommand(node, "get", url("file-" + round), "-o", output));
            rounds.recordUnlessWarmUp("get (s)", cold, "curl | tee | openssl", curl);
            rounds.recordUnlessWarmUp(
                    "get minus command start (s)", cold - startupSeconds, "curl | tee | openssl", curl);
            rounds.recordUnlessWarmUp("get from the cache (s)", cached, "cp; openssl", copy);
        });
    }

    /** With an origin that limits each connection's rate, compares one node with curl, and then runs several nodes together. */
    void measureRateLimited() throws IOException {
        startOrigin(CONNECTION_BYTES_PER_SECOND);
        List<StandaloneNode> nodes = new ArrayList<>();
        for (int index = 0; index < SHARING_NODES; index++) {
            nodes.add(startNode(index));
        }
        rounds.run("ranges", round -> {
            double get = verifyOutput(testbed.timeCommand(nodes.getFirst(), "get", url("file-" + round), "-o", output));
            if (round > 0) {
                rounds.recordUnlessWarmUp(
                        "get, 20 MB/s per connection (s)",
                        get,
                        "curl",
                        verifyOutput(Rounds.timeCommand("curl", "-fs", "--noproxy", "*", "-o", output, url("curl"))));
            }
            getTogether(nodes, "shared-" + round);
            rounds.recordUnlessWarmUp(
                    "origin copies for " + SHARING_NODES + " nodes",
                    copiesFromOrigin("shared-" + round),
                    "one copy",
                    1);
        });
    }

    private void getTogether(List<StandaloneNode> nodes, String name) throws IOException {
        Function<StandaloneNode, Path> outputOf =
                node -> testbed.path("output-" + node.launcher().name());
        Parallel.forEach(nodes, node -> testbed.timeCommand(node, "get", url(name), "-o", outputOf.apply(node)));
        for (StandaloneNode node : nodes) {
            Rounds.verifyAndDelete(file, outputOf.apply(node));
        }
    }

    private double copiesFromOrigin(String name) throws IOException {
        String prefix = "/" + name + " ";
        try (Stream<String> lines = Files.lines(testbed.path("access.log"))) {
            return lines.filter(line -> line.startsWith(prefix))
                            .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                            .sum()
                    / bytes;
        }
    }

    /** Starts a node whose cache holds only one file, which bounds the memory that the benchmark needs. */
    private StandaloneNode startNode(int index) {
        return testbed.startNode("node-" + index, Map.of("banyan.origin.limit", bytes + bytes / 2));
    }

    /** Verifies and deletes the output of a timed command, and returns {@code seconds} unchanged. */
    private double verifyOutput(double seconds) throws IOException {
        Rounds.verifyAndDelete(file, output);
        return seconds;
    }

    private String url(String name) {
        return "http://127.0.0.1:" + port + "/" + name;
    }

    private void startOrigin(long bytesPerSecond) throws IOException {
        Path config = Files.writeString(testbed.path("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                  log_format sent '$request_uri $body_bytes_sent';
                  access_log access.log sent;
                  client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
                  uwsgi_temp_path temp; scgi_temp_path temp;
                  sendfile on;
                  server { listen 127.0.0.1:%d; root .; limit_rate %d; try_files /file =404; }
                }
                """.formatted(port, bytesPerSecond));
        testbed.startServer(port, "nginx", "-p", testbed.path("").toString(), "-c", config.toString());
    }
}
