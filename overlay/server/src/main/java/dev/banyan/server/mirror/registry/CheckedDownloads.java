package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.Bundles;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Fetches content through the group, but only after an access check: a GET of its first byte from the registry, with the client's
 * credentials. HEAD is not enough, because proxies and download policies may allow it to clients that must not read.
 */
class CheckedDownloads {
    private static final Pattern MANIFEST_PATH = Pattern.compile(".*/" + RegistryPath.MANIFESTS + "/[^/]*");

    /** Statuses with which a registry may reject the {@code Range} header rather than deny access. */
    private static final Set<Integer> RANGE_REFUSED =
            Set.of(Status.BAD_REQUEST, Status.RANGE_NOT_SATISFIABLE, Status.NOT_IMPLEMENTED);

    private final Supplier<FetchRequests> group;
    private final FetchResources resources;
    private final PublicImages publicImages;

    CheckedDownloads(Supplier<FetchRequests> group, FetchResources resources, PublicImages publicImages) {
        this.group = group;
        this.resources = resources;
        this.publicImages = publicImages;
    }

    /** The registry has answered the check with an error. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        final int status;

        /** The {@code Retry-After} header; empty if there is none. */
        final String retryAfter;

        RefusedException(OriginResponse response) {
            super("the registry returned " + response.status());
            this.status = response.status();
            this.retryAfter = response.header("Retry-After").orElse("");
        }
    }

    /** Sends the cheapest request that proves read access, and returns the closed response. Blocking. */
    static OriginResponse checkAccess(OriginClient origin, OriginRequest request) throws OriginException {
        boolean isManifest = MANIFEST_PATH.matcher(request.url().path()).matches();
        // Docker Hub authorizes HEAD like GET, and counts each GET of a manifest as a pull.
        boolean getCountsAsPull = isManifest && request.url().host().endsWith("." + Registry.DOCKER_HUB);
        OriginResponse response = getCountsAsPull
                ? origin.send(request, "HEAD", Map.of())
                : origin.send(request, "GET", Map.of("Range", "bytes=0-0"));
        response.close();
        if (RANGE_REFUSED.contains(response.status())) {
            response = origin.send(request, "GET", Map.of());
            response.close();
        }
        return response;
    }

    static boolean isGranted(OriginResponse response) {
        return response.status() == Status.OK || response.status() == Status.PARTIAL_CONTENT;
    }

    /** Returns content after its origin has authorized the request; see {@link dev.banyan.overlay.Group#fetch}. */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return options.onlyFromGroup()
                ? group.get().fetch(uri, options)
                : checkAndDescribe(uri, options)
                        .thenCompose(found -> found.map(this::fetchAuthorized)
                                .orElseGet(() -> group.get().fetch(uri, options)));
    }

    /** Like {@link #fetch}, but fails without a download if the origin's length is not {@code bytes}. */
    CompletionStage<FetchedContent> fetchOfLength(URI uri, FetchOptions options, long bytes) {
        return checkAndDescribe(uri, options).thenCompose(found -> {
            if (found.isEmpty()) {
                return group.get().fetchOfLength(uri, options, bytes);
            }
            return found.get().bytes() == bytes
                    ? fetchAuthorized(found.get())
                    : CompletableFuture.failedFuture(
                            new OverlayException("it does not have the expected " + bytes + " bytes"));
        });
    }

    /** Returns content for which the caller has already checked access; the origin is not asked to authorize it. */
    CompletionStage<FetchedContent> fetchAuthorized(OriginContent content) {
        return group.get().fetchAuthorized(content);
    }

    /** Returns the service that fetches several small blobs as one bundle; empty while the node is not in its group. */
    Optional<Bundles> bundles() {
        try {
            return Optional.of(group.get().bundles());
        } catch (OverlayException e) {
            return Optional.empty();
        }
    }

    /**
     * Checks this client's access, and returns the closed response. If this node has been assigned to download the blob for
     * the group as part of a bundle, one GET of the whole blob is both the check and the download.
     */
    private OriginResponse checkOrDownload(OriginRequest request) throws IOException {
        Optional<Bundles> bundles = bundles();
        Optional<Bundles.PartDownload> assignedDownload =
                bundles.isPresent() && request.digest().isPresent()
                        ? bundles.get().beginDownload(request.digest().get())
                        : Optional.empty();
        if (assignedDownload.isEmpty()) {
            return checkAccess(resources.origin(), request);
        }
        try (Bundles.PartDownload download = assignedDownload.get();
                OriginResponse response = resources.origin().send(request, "GET", Map.of())) {
            if (response.status() == Status.OK) {
                download.store(resources.origin().toContentAndBody(request, response));
            }
            return response;
        }
    }

    /** Checks access, and completes with the content's description; empty if access is granted without a usable description. */
    private CompletionStage<Optional<OriginContent>> checkAndDescribe(URI uri, FetchOptions options) {
        return CompletableFuture.completedFuture(OriginClient.request(uri, options))
                .thenApplyAsync(
                        request -> {
                            try {
                                OriginResponse response = checkOrDownload(request);
                                publicImages.observe(request, response);
                                if (!isGranted(response)) {
                                    throw new RefusedException(response);
                                }
                                // Distrust a length of 1: it may be that of the requested range, sent with status 200.
                                return Optional.of(resources.origin().describe(request, response))
                                        .filter(found -> found.restriction().isEmpty()
                                                && found.length().orElse(0) > 1)
                                        .map(found -> new OriginContent(request, found));
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                        },
                        resources.clientPool());
    }
}
