package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.MirrorSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The result of an API version check ({@code GET /v2/}) through a running node's mirror. The check tests whether the
 * node can reach the registry with its proxy settings and certificates.
 *
 * @param failure why clients would fall back to the registry; empty if the mirror works
 * @param isUnused whether the node reports that no client has requested an image of this registry
 */
public record MirrorProbe(String registry, Optional<String> failure, boolean isUnused) {
    /** Longer than the node's connect timeout, so that the node's error message arrives first. */
    private static final int TIMEOUT_MILLIS = 15_000;

    private static final int ERROR_BYTES_MAX = 8192;

    /** Checks all mirrored registries concurrently. Blocking. */
    public static List<MirrorProbe> probeAll(MirrorSettings settings) {
        List<CompletableFuture<MirrorProbe>> probes = new ArrayList<>();
        settings.containerdPorts()
                .forEach((registry, port) -> probes.add(CompletableFuture.supplyAsync(
                        () -> probe(registry.name(), port), task -> new Thread(task, "banyan-mirror-probe").start())));
        return probes.stream().map(CompletableFuture::join).toList();
    }

    private static MirrorProbe probe(String registry, int port) {
        URI uri = URI.create(
                "http://127.0.0.1:" + port + "/v2/?ns=" + URLEncoder.encode(registry, StandardCharsets.UTF_8));
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            try {
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                connection.setRequestProperty("Cache-Control", "no-cache");
                return new MirrorProbe(
                        registry,
                        failure(connection),
                        "0".equals(connection.getHeaderField(Ping.REQUEST_COUNT_HEADER)));
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return new MirrorProbe(
                    registry,
                    Optional.of("no response on port " + port + " (" + e.getMessage()
                            + "); see the node's log, and restart the node if banyan.mirror has changed"),
                    false);
        }
    }

    private static Optional<String> failure(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        // A 404 from the mirror is harmless: some registries have no version check, and containerd needs none.
        boolean lacksVersionCheck =
                status == Status.NOT_FOUND && connection.getHeaderField(Ping.REQUEST_COUNT_HEADER) != null;
        if (status == Status.OK || status == Status.UNAUTHORIZED || lacksVersionCheck) {
            return Optional.empty();
        }
        String defaultMessage = "the registry returned status " + status + " to the node; check its access rules";
        try (InputStream body = connection.getErrorStream()) {
            byte[] json = body == null ? new byte[0] : body.readNBytes(ERROR_BYTES_MAX);
            return Optional.of(JSON.readTree(json)
                    .at("/errors/0/message")
                    .asText(defaultMessage)
                    .replaceAll("\\p{Cc}", " "));
        } catch (IOException notJson) {
            return Optional.of(defaultMessage);
        }
    }
}
