package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.Bundles;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The registry mirror's access to the group's cache. Thread-safe; the methods do not block. */
interface GroupDownloads {
    /** Returns content after its origin has authorized the request; see {@link dev.banyan.overlay.Group#fetch}. */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options);

    /** Like {@link #fetch}, but fails without a download if the origin's length is not {@code bytes}. */
    CompletionStage<FetchedContent> fetchOfLength(URI uri, FetchOptions options, long bytes);

    /** Returns content for which the caller has already checked access; the origin is not asked to authorize it. */
    CompletionStage<FetchedContent> fetchAuthorized(OriginContent content);

    /** Returns the service that fetches several small blobs as one bundle; empty while the node is not in its group. */
    Optional<Bundles> bundles();
}
