package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.json.Mappers;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An issuer with a remote port, and the member {@code server-1} with the label {@code role=web} and a mirror. */
final class RemoteCluster implements AutoCloseable {
    private final Path root;
    private final TokenCluster nodes;
    private final int port = FreePorts.next();
    private final HttpClient http;

    record Response(int status, String body, HttpResponse<String> whole) {
        JsonNode json() {
            return parse(body);
        }
    }

    /** @param result the node's only message; fails if the connection ends without one */
    record Upload(WebSocket socket, CompletableFuture<String> result) {
        JsonNode finish(byte[] content) {
            socket.sendBinary(ByteBuffer.wrap(content), true).join();
            socket.sendText("{\"end\":true}", true).join();
            return parse(result.orTimeout(1, TimeUnit.MINUTES).join());
        }
    }

    RemoteCluster(Path root) throws IOException {
        this.root = root;
        this.nodes = new TokenCluster(root);
        Files.writeString(
                Files.createDirectories(nodes.directory("issuer")).resolve("node.conf"),
                "banyan { link.port = %d, control.port = %d, remote { port = %d, upload-limit = 2MiB }, storage.limit = 12MiB }\n"
                        .formatted(FreePorts.next(), FreePorts.next(), port),
                StandardOpenOption.CREATE_NEW);
        nodes.init("--label", "role=deployer");
        nodes.join(nodes.token(), "server-1").succeeds();
        nodes.start(
                "server-1",
                "banyan.labels.role=web",
                "banyan.storage.limit=1536KiB",
                "banyan.mirror.port=" + FreePorts.next());
        await().untilAsserted(
                        () -> assertThat(parse(run("member", "list", "--json").out()))
                                .filteredOn(member -> member.path("labelsKnown").asBoolean())
                                .hasSize(2));
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(AccessToken.parse(grant("pin", "--names=x", "--can=read", "--all-members"))
                        .pin()
                        .clientContext(List.of()))
                .build();
    }

    static JsonNode parse(String json) {
        try {
            return Mappers.JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command on the issuer, which must succeed. */
    Run run(String... arguments) {
        return attempt(arguments).succeeds();
    }

    Run attempt(String... arguments) {
        return nodes.at("issuer", arguments);
    }

    AccessDirectory directory() {
        return AccessDirectory.in(nodes.directory("issuer").resolve("state"));
    }

    Path received(String name) {
        return nodes.directory("server-1").resolve("received").resolve(name);
    }

    /** Creates a grant and returns its token. */
    String grant(String name, String... options) {
        return run(Stream.concat(Stream.of("access", "create", name, "-q"), Stream.of(options))
                        .toArray(String[]::new))
                .out()
                .strip();
    }

    /** Deploys locally to {@code role=web}. */
    void deploy(String name, String environment, String version) throws IOException {
        Path build = Files.createDirectories(root.resolve("builds").resolve(name));
        Files.writeString(build.resolve("version"), version);
        run("deploy", build.toString(), "--environment", environment, "--where", "role=web");
    }

    String origin() {
        return "https://127.0.0.1:" + port;
    }

    /** @param request a method and a path, such as {@code GET /v1/members} */
    Response call(String token, String request, String body, String... headers) {
        String[] parts = request.split(" ", 2);
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(origin() + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            builder.header("Authorization", "Bearer " + token);
        }
        HttpResponse<String> response = http.sendAsync(
                        (headers.length == 0 ? builder : builder.headers(headers)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
        return new Response(response.statusCode(), response.body(), response);
    }

    Upload upload(String token, String path) {
        CompletableFuture<String> result = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            private final StringBuilder text = new StringBuilder();

            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
                text.append(part);
                if (last) {
                    result.complete(text.toString());
                }
                socket.request(1);
                return CompletableFuture.completedStage(part);
            }

            @Override
            public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
                result.completeExceptionally(new IOException("closed with status " + status));
                return CompletableFuture.completedStage(reason);
            }

            @Override
            public void onError(WebSocket socket, Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
        return new Upload(
                http.newWebSocketBuilder()
                        .header("Authorization", "Bearer " + token)
                        .buildAsync(URI.create("wss://127.0.0.1:" + port + path), listener)
                        .join(),
                result);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
