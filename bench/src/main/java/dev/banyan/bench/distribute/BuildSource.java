package dev.banyan.bench.distribute;

import com.sun.net.httpserver.HttpServer;
import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.OciImage;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Sends builds from an embedded node, and waits for all recipients. For preloads, it runs a minimal registry on loopback. */
final class BuildSource {
    /** The prefix of the file name under which a patch is transferred. */
    static final String PATCH_PREFIX = "patch for ";

    private final EmbeddedNode node;
    private @Nullable HttpServer registry;

    BuildSource(EmbeddedNode node) {
        this.node = node;
    }

    RebuiltReport.Patch send(AppBuild build) {
        return awaitAndReport(node.group().send(build.jar()));
    }

    /** Preloads the image's parts in turn, as {@code banyan preload} does. Returns the layer's patch statistics. */
    RebuiltReport.Patch preload(AppBuild build) throws IOException {
        preload("manifests", build.image().manifest());
        preload("blobs", build.image().config());
        return preload("blobs", build.layer());
    }

    private RebuiltReport.Patch preload(String kind, Path blob) throws IOException {
        String digest = OciImage.digest(blob);
        URI uri = serve("/v2/app/" + kind + "/" + digest, blob);
        return awaitAndReport(Await.result(
                node.group().preload(uri, FetchOptions.defaults().withDigest(digest), SendOptions.defaults()),
                "preloading"));
    }

    private URI serve(String path, Path file) throws IOException {
        if (registry == null) {
            registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            registry.start();
        }
        registry.createContext(path, exchange -> {
            try (exchange) {
                boolean head = exchange.getRequestMethod().equals("HEAD");
                exchange.getResponseHeaders().set("Content-Length", Long.toString(Files.size(file)));
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, head ? -1 : Files.size(file));
                if (!head) {
                    Files.copy(file, exchange.getResponseBody());
                }
            }
        });
        return URI.create("http://127.0.0.1:" + registry.getAddress().getPort() + path);
    }

    private RebuiltReport.Patch awaitAndReport(Transfer transfer) {
        TransferResult result = transfer.waitFor(Crew.TRANSFER_TIMEOUT);
        if (!result.missing().isEmpty()) {
            throw new BenchException("the transfer failed for " + result.missing());
        }
        long patchBytes = node.group().transfers().stream()
                .filter(status -> status.fileName().startsWith(PATCH_PREFIX))
                .mapToLong(TransferStatus::fileBytes)
                .sum();
        return new RebuiltReport.Patch(patchBytes, transfer.savings());
    }

    long crossSiteBytesReceived() {
        return Await.result(node.overlay().metrics(), "reading the metrics").stream()
                .filter(metric -> metric.name().equals("banyan_transfer_cross_site_bytes"))
                .flatMap(metric -> metric.values().stream())
                .filter(sample -> "received".equals(sample.labels().get("direction")))
                .mapToLong(sample -> (long) sample.value())
                .findFirst()
                .orElseThrow(() -> new BenchException("the node has no metric for the bytes from other sites"));
    }
}
