package dev.banyan.server.mirror;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.ServedImage;
import dev.banyan.overlay.fetch.FetchRequests;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.http.HttpLimits;
import dev.banyan.server.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The registry and HTTP mirrors of a node, on the loopback address. It does not depend on the ActorSystem, so pulls continue while the node replaces
 * that.
 */
public final class MirrorServer implements AutoCloseable {
    /** Bearer tokens that carry a certificate chain or many scopes have tens of kilobytes. */
    private static final int HEADER_BYTES_MAX = 32 * 1024;

    /** The idle timeout is above the 90 s of Go clients, so that they close first and never send on a connection that is closing. */
    private static final HttpLimits LIMITS = new HttpLimits(
            512, 256, HEADER_BYTES_MAX, Duration.ofSeconds(10), Duration.ofMinutes(2), Duration.ofMinutes(10));

    /** One per kind of mirror, so that an HTTP origin that hangs cannot occupy the threads of image pulls. */
    private final List<HttpServer> servers = new ArrayList<>();

    private MirrorServer() {}

    /**
     * Binds the configured ports, if any, and starts serving.
     *
     * @param group downloads and shares manifests and blobs
     * @param pushed the pushed images of a repository
     * @throws OverlayException if a port cannot be bound
     */
    public static MirrorServer start(
            MirrorSettings settings,
            Supplier<FetchRequests> group,
            FetchResources origins,
            Function<String, List<ServedImage>> pushed) {
        StoredResponses stored = new StoredResponses(group);
        Function<String, CompletionStage<FetchedContent>> kept =
                key -> group.get().cached(key);
        Function<Registry, RegistryClient> newClient = registry -> {
            Duration lifetime = settings.withoutOrigin() ? Duration.ZERO : settings.publicMaxAge();
            PublicImages images = new PublicImages(registry, lifetime, settings.publicTags(), origins, stored, kept);
            GroupDownloads checked = new CheckedDownloads(GroupDownloads.of(group), origins, images);
            return new RegistryClient(
                    registry, origins, checked, images, origins.settings().reuseAuthorization());
        };
        MirrorServer mirror = start(settings, newClient, kept, origins, pushed);
        if (!settings.http().isEmpty()) {
            mirror.listen(
                    "banyan-http-mirror",
                    settings.http().keySet(),
                    port -> new HttpMirrorHandler(
                            Objects.requireNonNull(settings.http().get(port)),
                            new MirrorLinks(settings.http(), port),
                            origins,
                            group,
                            stored,
                            new OriginWait(origins.blocking())));
        }
        return mirror;
    }

    /** @param kept finds cached content by key in the group, without contacting its origin */
    static MirrorServer start(
            MirrorSettings settings,
            Function<Registry, RegistryClient> newClient,
            Function<String, CompletionStage<FetchedContent>> kept,
            FetchResources origins,
            Function<String, List<ServedImage>> pushed) {
        MirrorServer mirror = new MirrorServer();
        origins.useRegistryTls(settings.tls());
        if (settings.isOn()) {
            Tags tags = new Tags(settings.withoutOrigin(), kept, origins);
            Map<Registry, RegistryClient> known = new ConcurrentHashMap<>();
            Function<Registry, RegistryClient> clients = registry -> known.computeIfAbsent(registry, newClient);
            mirror.listen(
                    "banyan-mirror",
                    settings.allPorts(),
                    port -> new MirrorHandler(settings, port, clients, tags, new PushedRegistry(settings, pushed)));
        }
        return mirror;
    }

    private void listen(String name, Collection<Integer> ports, Function<Integer, HttpHandler> handlers) {
        HttpServer server = new HttpServer(name, LIMITS);
        servers.add(server);
        for (int port : ports) {
            try {
                server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), handlers.apply(port));
            } catch (IOException e) {
                close();
                throw new OverlayException(
                        "the mirror cannot listen on port " + port + " (banyan.mirror): " + e.getMessage()
                                + "; check whether another process uses it",
                        e);
            }
        }
    }

    /** Aborts all responses in progress. */
    @Override
    public void close() {
        servers.forEach(HttpServer::close);
    }
}
