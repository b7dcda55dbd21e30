package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last known digests of image tags, kept in the node's cache for registry outages. Blocking; any thread.
 *
 * @param isEnabled whether {@code serve-without-origin} is on
 * @param cache looks up a key in the caches of this node and the other members
 * @param resources provides this node's cache, for writing
 */
record Tags(boolean isEnabled, Function<String, CompletionStage<FetchedContent>> cache, FetchResources resources) {
    private static final Logger LOG = LoggerFactory.getLogger(Tags.class);

    private static final int BYTES_MAX = 4096;

    /**
     * The manifest that a tag resolves to.
     *
     * @param type the manifest's media type; empty if it is unknown
     */
    record Resolution(String digest, String type) {}

    private static String key(Registry registry, RegistryPath tag) {
        return "tag " + registry.apiUrl(tag.toString());
    }

    /** If enabled, stores the latest resolution of a tag. Also called for a digest, to keep its media type. */
    void remember(Registry registry, RegistryPath tag, Resolution resolution) {
        Optional<ContentCache> localCache = resources.contentCache();
        if (!isEnabled || localCache.isEmpty()) {
            return;
        }
        try {
            localCache.get().put(key(registry, tag), JSON.writeValueAsBytes(resolution));
        } catch (IOException e) {
            LOG.warn("cannot store the digest of {} for an outage of {}", tag, registry.name(), e);
        }
    }

    /** The last resolution by this node, or else by another member; empty if there is none. */
    Optional<Resolution> lastKnown(Registry registry, RegistryPath tag) {
        try (InputStream content = cache.apply(key(registry, tag)).toCompletableFuture().join().stream(0)) {
            return Optional.of(JSON.readValue(content.readNBytes(BYTES_MAX), Resolution.class));
        } catch (CompletionException e) {
            if (e.getCause() instanceof OverlayException) {
                return Optional.empty();
            }
            throw e;
        } catch (IOException e) {
            LOG.warn("cannot read the last known digest of {}", tag, e);
            return Optional.empty();
        }
    }
}
