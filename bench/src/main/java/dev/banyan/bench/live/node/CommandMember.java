package dev.banyan.bench.live.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.live.BenchException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A node that {@code banyan node} runs, with the settings it has by itself. */
public final class CommandMember extends MemberProcess {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration ANSWER_TIME = Duration.ofSeconds(30);
    private static final int OK = 200;

    private final Path config;
    private final Path state;

    private CommandMember(String name, List<String> command, Path directory) throws IOException {
        super(name, command, directory.resolve(name + ".log"));
        config = config(directory, name);
        state = directory.resolve(name);
    }

    /** @param first the control address of the first node; empty for the first one itself */
    static CommandMember core(String name, String first, Installation installation, Path directory) throws IOException {
        return start(
                name, "seed-nodes = [" + (first.isEmpty() ? "" : '"' + first + '"') + "]", installation, directory);
    }

    /** @param seed the link address of a core node */
    static CommandMember edge(String name, String seed, Installation installation, Path directory) throws IOException {
        return start(name, "role = edge, edge-seeds = [\"" + seed + "\"]", installation, directory);
    }

    /** Starts a node with additional settings, which are relative to {@code banyan}. */
    public static CommandMember start(String name, String settings, Installation installation, Path directory)
            throws IOException {
        Path config =
                Files.writeString(config(directory, name), """
                banyan {
                  name = "%s"
                  %s
                  state-directory = "%s"
                  admin.port = 0
                }
                """.formatted(name, settings, directory.resolve(name)));
        return new CommandMember(name, installation.banyan("node", "--config", config.toString()), directory);
    }

    private static Path config(Path directory, String name) {
        return directory.resolve(name + ".conf");
    }

    @Override
    Optional<String> memberAddress() throws IOException {
        if (!Files.exists(state.resolve("admin.address")) || get("/health").statusCode() != OK) {
            return Optional.empty();
        }
        return Optional.of(status("controlAddress"));
    }

    /** Returns the address at which the node accepts links; only once it is a member. */
    String linkAddress() throws IOException {
        return status("dataAddress");
    }

    private String status(String field) throws IOException {
        return new ObjectMapper().readTree(get("/v1/status").body()).path(field).asText();
    }

    private HttpResponse<String> get(String path) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(path)))
                .timeout(ANSWER_TIME)
                .header("Authorization", "Bearer " + told("admin.token"))
                .build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    private String url(String path) throws IOException {
        return "http://" + told("admin.address") + path;
    }

    private String told(String file) throws IOException {
        return Files.readString(state.resolve(file)).strip();
    }

    /** Returns the node's configuration file. */
    public Path configFile() {
        return config;
    }

    /** Returns the number of members in the tree, as this node reports it. */
    public int treeSize() throws IOException {
        return new ObjectMapper().readTree(get("/v1/tree").body()).path("nodes").size();
    }

    /** Asks it how it stands, as an operator does. */
    List<String> statusCommand(Installation installation) {
        return installation.banyan("status", "--node", config.toString());
    }

    /** Asks the same address without Banyan. */
    List<String> curlCommand() throws IOException {
        // On a command line everybody could read the token.
        Path header = Files.writeString(state.resolve("header"), "Authorization: Bearer " + told("admin.token"));
        return List.of("curl", "--silent", "--fail", "--noproxy", "*", "--header", "@" + header, url("/v1/status"));
    }
}
