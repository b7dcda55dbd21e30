package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds blobs outside the cache, such as the layers of pushed images and those in containerd's store. A blob is hidden
 * until an authorized client has requested it. From then on, anyone who knows its digest can get it, just as if that
 * client's download had been cached.
 * Blocking; thread-safe.
 */
public final class StoredBlobs {
    /** The capacity of the LRU map of blobs. An evicted blob is hidden again, and is rehashed at its next use. */
    private static final int REMEMBERED_BLOBS_MAX = 1024;

    private static final Pattern PUSHED_KEY =
            Pattern.compile(CacheKeys.PUSHED_PREFIX + Digests.KEY_PREFIX + "(?<image>[0-9a-f]{64}).*");

    /** Includes the size and time, so that a file that replaces a damaged one is not taken to be damaged too. */
    private record FileVersion(String key, Path path, long bytes, long modifiedMillis) {}

    private final ContentIndex index;
    private final Map<FileVersion, StoredBlob> remembered = BoundedMap.leastRecentlyUsed(REMEMBERED_BLOBS_MAX);

    public StoredBlobs(ContentIndex index) {
        this.index = index;
    }

    /**
     * Returns the blob with this key, unless it is known to be damaged. An unauthorized call finds it only if an
     * earlier authorized call has, or if the key starts with {@link CacheKeys#PUSHED_PREFIX}, which no client can
     * request.
     */
    public Optional<StoredBlob> find(String key, boolean isAuthorized) {
        String digest = CacheKeys.withoutImage(key);
        boolean isVisible = isAuthorized || key.startsWith(CacheKeys.PUSHED_PREFIX) || isRemembered(key);
        for (Path path : isVisible ? candidatePaths(key) : List.<Path>of()) {
            File file = path.toFile();
            StoredBlob blob = remember(new FileVersion(key, path, file.length(), file.lastModified()), digest);
            if (!blob.isDamaged()) {
                return Optional.of(blob);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a file is stored under the key, even if the file is hidden or damaged. */
    public boolean exists(String key) {
        return !candidatePaths(key).isEmpty();
    }

    private List<Path> candidatePaths(String key) {
        Matcher pushed = PUSHED_KEY.matcher(key);
        if (pushed.matches()) {
            // The blobs of a stored image are in one directory with its manifest.
            return index.readableNamedByDigest(key.substring(key.lastIndexOf(':') + 1), false).stream()
                    .filter(path -> Files.exists(path.resolveSibling(pushed.group("image"))))
                    .toList();
        }
        return key.startsWith(Digests.KEY_PREFIX)
                ? index.readableNamedByDigest(key.substring(Digests.KEY_PREFIX.length()), true)
                : List.of();
    }

    private synchronized boolean isRemembered(String key) {
        return remembered.keySet().stream().anyMatch(version -> version.key().equals(key));
    }

    private synchronized StoredBlob remember(FileVersion version, String digest) {
        return remembered.computeIfAbsent(version, one -> new StoredBlob(digest, one.path(), one.bytes()));
    }
}
