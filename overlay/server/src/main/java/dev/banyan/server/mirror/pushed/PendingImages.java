package dev.banyan.server.mirror.pushed;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.image.MemberImages;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Fetches, through the group, the parts of pushed images that this member has not stored yet. A blob or manifest is
 * fetched only if it belongs to such an image. Blocking; thread-safe.
 */
public final class PendingImages {
    /** From this size on, a pull and the image's background download share a blob instead of both fetching it. */
    static final long LARGE_BYTES = TransferHeader.REUSE_BYTES_MIN;

    /** The most manifests that one search fetches. */
    private static final int FETCHES_MAX = 32;

    private static final int CACHED_MANIFESTS_MAX = 128;

    /**
     * A blob or manifest.
     *
     * @param image the digest of the pushed image that contains it
     * @param bytes the size that its descriptor states; 0 for the image's own manifest
     */
    record Part(String image, String digest, long bytes, boolean isManifest) {}

    private final MemberImages memberImages;
    private final Supplier<FetchRequests> fetchRequests;

    /** The descriptors in recently read manifests, by the manifest's digest, which is also their {@code image} here. */
    private final Map<String, List<Part>> partsByManifest =
            Collections.synchronizedMap(BoundedMap.leastRecentlyUsed(CACHED_MANIFESTS_MAX));

    /** @param blockingExecutor runs the searches for an image's large blobs, which background downloads request */
    public PendingImages(MemberImages memberImages, Supplier<FetchRequests> fetchRequests, Executor blockingExecutor) {
        this.memberImages = memberImages;
        this.fetchRequests = fetchRequests;
        memberImages.setLayerFinder(image -> CompletableFuture.supplyAsync(() -> largeBlobs(image), blockingExecutor));
    }

    MemberImages memberImages() {
        return memberImages;
    }

    private Set<String> largeBlobs(String image) {
        Set<String> digests = new HashSet<>();
        try {
            search(List.of(image), FETCHES_MAX, part -> {
                if (part.bytes() >= LARGE_BYTES) {
                    digests.add(part.digest());
                }
                return false;
            });
        } catch (IOException e) {
            // Accept a partial result, because an index may list the manifests of platforms that were not pushed.
            if (digests.isEmpty()) {
                throw new CompletionException(e);
            }
        }
        return digests;
    }

    /**
     * Finds the blob or manifest with a digest in the given images.
     *
     * @throws IOException if the digest is not found, and a manifest that might list it was not fetched
     */
    Optional<Part> find(List<String> images, String digest) throws IOException {
        Predicate<Part> isSought = part -> part.digest().equals(digest);
        try {
            // A client reads a manifest before its blobs, so its descriptors are normally cached.
            return search(images, 0, isSought);
        } catch (IOException e) {
            return search(images, FETCHES_MAX, isSought);
        }
    }

    private Optional<Part> search(List<String> images, int fetchesMax, Predicate<Part> isSought) throws IOException {
        Deque<Part> unvisited = new ArrayDeque<>();
        images.forEach(image -> unvisited.add(new Part(image, image, 0, true)));
        Set<String> seen = new HashSet<>();
        IOException failure = null;
        int fetches = 0;
        for (Part part = unvisited.poll(); part != null; part = unvisited.poll()) {
            if (isSought.test(part)) {
                return Optional.of(part);
            }
            if (!part.isManifest() || !seen.add(part.digest())) {
                continue;
            }
            if (!partsByManifest.containsKey(part.digest())) {
                try {
                    if (fetches++ >= fetchesMax) {
                        throw new IOException("too many images are on their way to this member");
                    }
                    fetchManifest(part.image(), part.digest());
                } catch (IOException e) {
                    // Fetch no more manifests, because each further attempt could wait for a timeout.
                    fetches = fetchesMax;
                    failure = failure == null ? e : failure;
                }
            }
            for (Part child : partsByManifest.getOrDefault(part.digest(), List.of())) {
                unvisited.add(new Part(part.image(), child.digest(), child.bytes(), child.isManifest()));
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    /** Fetches and verifies a manifest, and caches its descriptors. */
    byte[] fetchManifest(String image, String digest) throws IOException {
        Optional<InputStream> arrived = memberImages.openArrivingBlob(digest, 0, false);
        byte[] body;
        try (InputStream in = arrived.isPresent() ? arrived.get() : fetch(image, digest).stream(0)) {
            body = in.readNBytes(ManifestTypes.BYTES_MAX);
        }
        if (!Sha256.prefixedHex(body).equals(digest)) {
            throw new IOException("the manifest " + digest + " does not match its digest");
        }
        JsonNode manifest = JSON.readTree(body);
        boolean isIndex = manifest.has("manifests");
        partsByManifest.put(
                digest,
                (isIndex ? manifest.path("manifests").valueStream() : ManifestTypes.blobsOf(manifest))
                        .filter(descriptor ->
                                RegistryPath.isDigest(descriptor.path("digest").asText()))
                        .map(descriptor -> new Part(
                                digest,
                                descriptor.path("digest").asText(),
                                Math.max(0, descriptor.path("size").asLong()),
                                isIndex && !ManifestTypes.isOther(descriptor)))
                        .toList());
        return body;
    }

    /** Returns a blob or manifest from the cache, or from a member that has stored it as a part of this image. */
    FetchedContent fetch(String image, String digest) throws IOException {
        try {
            return fetchRequests
                    .get()
                    .fetchCached(cacheKey(image, digest))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException | OverlayException e) {
            throw new IOException("no member has delivered " + digest, e);
        }
    }

    /**
     * As {@link #fetch}, and postpones the repository's background downloads until the blob is cached, so that they can
     * reuse it. The fetch continues if its client disconnects.
     */
    FetchedContent fetchLarge(String repository, Part blob) throws IOException {
        FetchedContent content = fetch(blob.image(), blob.digest());
        if (content.from() != FetchedContent.From.STORE) {
            CompletionStage<?> cached = fetchRequests.get().ensureCached(cacheKey(blob.image(), blob.digest()));
            Runnable resume = memberImages.postponeDownloads(repository);
            var _ = cached.whenComplete((_, _) -> resume.run());
        }
        return content;
    }

    private static String cacheKey(String image, String digest) {
        return CacheKeys.PUSHED_PREFIX + image + " " + digest;
    }
}
