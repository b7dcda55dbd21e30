package dev.banyan.server.mirror.http;

import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.mirror.common.MirrorUsers;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirrorSettings;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The HTTP mirror, which serves downloads of package managers through the group. Creates the handler for each port. Thread-safe.
 *
 * @param group downloads content through the group
 */
public record HttpMirror(
        MirrorSettings settings, Supplier<FetchRequests> group, FetchResources resources, StoredResponses stored) {
    /**
     * Makes the shared origin client trust the digests reported by the mirrored Hugging Face hubs, and use them as
     * cache keys. Files larger than the cache are excluded: they are fetched in segments, which need the HTTP validator
     * instead.
     */
    public HttpMirror {
        resources
                .origin()
                .trustHubDigests(content -> content.bytes()
                                <= resources.settings().bytesMax()
                        && settings.http().values().stream()
                                .anyMatch(hub -> content.request().toString().startsWith(hub.base() + "/")));
    }

    /** Returns the handler for one of the configured ports. */
    public HttpHandler handler(int port) {
        return new HttpMirrorHandler(
                Objects.requireNonNull(settings.http().get(port)),
                new MirrorLinks(settings.http(), port),
                resources,
                group,
                stored,
                new OriginWait(resources.clientPool()),
                new HubHeadCache(resources.settings().reuseAuthorization(), System::nanoTime),
                new MirrorUsers(settings.users()));
    }
}
