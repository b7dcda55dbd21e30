package dev.banyan.server.mirror;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.server.http.HttpLimits;
import dev.banyan.server.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The registry mirror of a node, on the loopback address. It does not depend on the ActorSystem, so pulls continue while the node replaces
 * that.
 */
public final class MirrorServer implements AutoCloseable {
    /** Bearer tokens that carry a certificate chain or many scopes have tens of kilobytes. */
    private static final int HEADER_BYTES_MAX = 32 * 1024;

    /** The idle timeout is above the 90 s of Go clients, so that they close first and never send on a connection that is closing. */
    private static final HttpLimits LIMITS = new HttpLimits(
            512, 256, HEADER_BYTES_MAX, Duration.ofSeconds(10), Duration.ofMinutes(2), Duration.ofMinutes(10));

    private final Optional<HttpServer> server;

    private MirrorServer(Optional<HttpServer> server) {
        this.server = server;
    }

    /**
     * Binds the configured ports, if any, and starts serving.
     *
     * @param group downloads and shares manifests and blobs
     * @param kept finds cached content by key in the group, without contacting its origin
     * @throws OverlayException if a port cannot be bound
     */
    public static MirrorServer start(
            MirrorSettings settings,
            Group group,
            Function<String, CompletionStage<FetchedContent>> kept,
            FetchResources origins) {
        return start(settings, group::fetch, kept, origins);
    }

    /** @param fetch is {@link Group#fetch} */
    static MirrorServer start(
            MirrorSettings settings,
            BiFunction<URI, FetchOptions, CompletionStage<FetchedContent>> fetch,
            Function<String, CompletionStage<FetchedContent>> kept,
            FetchResources origins) {
        if (!settings.isOn()) {
            return new MirrorServer(Optional.empty());
        }
        HttpServer server = new HttpServer("banyan-mirror", LIMITS);
        MirrorServer mirror = new MirrorServer(Optional.of(server));
        Tags tags = new Tags(settings.withoutOrigin(), kept, origins);
        Map<Registry, RegistryClient> known = new ConcurrentHashMap<>();
        Function<Registry, RegistryClient> clients =
                registry -> known.computeIfAbsent(registry, absent -> new RegistryClient(absent, origins, fetch));
        for (int port : settings.allPorts()) {
            try {
                server.listen(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        new MirrorHandler(settings, port, clients, tags));
            } catch (IOException e) {
                mirror.close();
                throw new OverlayException(
                        "the mirror cannot listen on port " + port + " (banyan.mirror): " + e.getMessage()
                                + "; check whether another process uses it",
                        e);
            }
        }
        return mirror;
    }

    /** Aborts all pulls in progress; clients fall back to the registry. */
    @Override
    public void close() {
        server.ifPresent(HttpServer::close);
    }
}
