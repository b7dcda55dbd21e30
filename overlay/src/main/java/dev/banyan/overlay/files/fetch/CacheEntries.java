package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.files.fetch.cache.CachedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Gives the HTTP and registry mirrors direct access to this node's cache. Never contacts an origin or a member. Blocking; thread-safe. */
public record CacheEntries(FetchRequests requests) {
    /**
     * Returns whether the content is cached or being downloaded, or is a blob, such as a layer, stored outside the
     * cache.
     */
    public boolean holds(String key) {
        return requests.isInUse(key) || requests.requireCache().has(key) || requests.hasStoredBlob(key);
    }

    /** Returns the first bytes of a complete entry; empty if there is none. */
    public Optional<byte[]> firstBytes(String key, int bytesMax) throws IOException {
        if (!requests.requireCache().has(key)) {
            return Optional.empty();
        }
        try (CachedFile file = requests.requireCache().open(key, () -> {})) {
            byte[] start = new byte[(int) Math.min(bytesMax, file.sizeBytes())];
            file.read(0, start.length, Unpooled.wrappedBuffer(start).clear());
            return Optional.of(start);
        }
    }

    /**
     * Stores small content under the key, replacing any entry, and labels the entry with {@code name}.
     *
     * @throws IOException if the cache has no room or the write fails; the old entry is then evicted
     */
    public void replace(String key, String name, byte[] content) throws IOException {
        try {
            Optional<String> noRoom = requests.reserve(key, name, content.length);
            if (noRoom.isPresent()) {
                throw new IOException(noRoom.get());
            }
            requests.requireCache().put(key, content);
        } catch (IOException e) {
            requests.evict(key);
            throw e;
        } finally {
            requests.requireCache().space().release(key);
        }
    }

    /** Evicts the complete entries with this key prefix, except the {@code countMax} last used and any in use. */
    public void trim(String prefix, int countMax) {
        List<String> keys = requests.requireCache().items().stream()
                .filter(item -> item.whole() && item.key().startsWith(prefix))
                .map(ContentCache.Item::key)
                .toList();
        keys.subList(0, Math.max(0, keys.size() - countMax)).forEach(requests::evict);
    }
}
