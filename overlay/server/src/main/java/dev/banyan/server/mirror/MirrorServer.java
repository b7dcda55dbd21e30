package dev.banyan.server.mirror;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.image.MemberImages;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.http.HttpLimits;
import dev.banyan.server.http.HttpServer;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.http.HttpMirror;
import dev.banyan.server.mirror.pushed.PendingImages;
import dev.banyan.server.mirror.pushed.PushedRegistry;
import dev.banyan.server.mirror.registry.RegistryMirror;
import dev.banyan.server.mirror.setup.ContainerdStore;
import dev.banyan.server.mirror.setup.RegistryCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves a node's registry mirror and HTTP mirror on the loopback address. */
public final class MirrorServer implements AutoCloseable {
    /** Bearer tokens that carry a certificate chain or many scopes can be tens of kilobytes long. */
    private static final int HEADER_BYTES_MAX = 32 * 1024;

    /**
     * Go clients close a connection that has been idle for 90 s. This server's idle timeout (2 min) is longer, so such
     * a client never sends a request on a connection that the server is closing.
     */
    private static final HttpLimits LIMITS = new HttpLimits(
            512, 256, HEADER_BYTES_MAX, Duration.ofSeconds(10), Duration.ofMinutes(2), Duration.ofMinutes(10));

    /** One per kind of mirror, so that an HTTP origin that hangs cannot occupy the threads of image pulls. */
    private final List<HttpServer> servers = new ArrayList<>();

    private MirrorServer() {}

    /**
     * Binds the configured ports, if any, and starts serving.
     *
     * @param downloads downloads manifests, blobs and HTTP files through the group
     * @throws OverlayException if a port cannot be bound
     */
    public static MirrorServer start(
            MirrorSettings settings, Supplier<FetchRequests> downloads, FetchResources resources, MemberImages pushed) {
        StoredResponses stored = new StoredResponses(downloads);
        resources.useRegistryTls(RegistryCertificates.from(settings));
        ContainerdStore.share(settings, resources);
        MirrorServer mirror = settings.hasRegistryPort()
                ? start(
                        settings.registryPorts(),
                        RegistryMirror.of(
                                settings,
                                downloads,
                                resources,
                                stored,
                                new PushedRegistry(
                                        settings, new PendingImages(pushed, downloads, resources.clientPool()))))
                : new MirrorServer();
        if (!settings.http().isEmpty()) {
            mirror.listen(
                    "banyan-http-mirror",
                    settings.http().keySet(),
                    new HttpMirror(settings, downloads, resources, stored)::handler);
        }
        return mirror;
    }

    /**
     * Starts only a registry mirror.
     *
     * @throws OverlayException if a port cannot be bound
     */
    public static MirrorServer start(Collection<Integer> ports, RegistryMirror registries) {
        MirrorServer mirror = new MirrorServer();
        mirror.listen("banyan-mirror", ports, registries::handler);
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

    public List<Executor> eventLoops() {
        return servers.stream().map(HttpServer::eventLoop).toList();
    }

    /** Stops serving, and aborts all responses in progress. */
    @Override
    public void close() {
        servers.forEach(HttpServer::close);
    }
}
