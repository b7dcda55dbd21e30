package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.fetch.FetchRequests;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.pushed.PushedRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The state that all ports of the registry mirror share. Thread-safe. */
public final class RegistryMirror {
    private final MirrorSettings settings;
    private final Function<Registry, RegistryClient> newClient;
    private final Map<Registry, RegistryClient> clients = new ConcurrentHashMap<>();
    private final Tags tags;
    private final PushedRegistry pushed;

    RegistryMirror(
            MirrorSettings settings, Function<Registry, RegistryClient> newClient, Tags tags, PushedRegistry pushed) {
        this.settings = settings;
        this.newClient = newClient;
        this.tags = tags;
        this.pushed = pushed;
    }

    /** Creates a mirror that downloads manifests and blobs through {@code group}. */
    public static RegistryMirror of(
            MirrorSettings settings,
            Supplier<FetchRequests> group,
            FetchResources origins,
            StoredResponses stored,
            PushedRegistry pushed) {
        Function<String, CompletionStage<FetchedContent>> cached =
                key -> group.get().cached(key);
        Function<Registry, RegistryClient> newClient = registry -> {
            Duration lifetime = settings.withoutOrigin() ? Duration.ZERO : settings.publicMaxAge();
            PublicImages images = new PublicImages(registry, lifetime, settings.publicTags(), origins, stored, cached);
            GroupDownloads checked = new CheckedDownloads(group, origins, images);
            return new RegistryClient(
                    registry, origins, checked, images, origins.settings().reuseAuthorization());
        };
        return new RegistryMirror(settings, newClient, new Tags(settings.withoutOrigin(), cached, origins), pushed);
    }

    /** Returns the handler for one of the configured ports. */
    public HttpHandler handler(int port) {
        return new MirrorHandler(
                settings, port, registry -> clients.computeIfAbsent(registry, newClient), tags, pushed);
    }
}
