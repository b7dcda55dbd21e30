package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Upgrades cache entries of format 1, which have no chunk digests and whose keys contain URL query strings in clear text. Blocking. */
public final class CacheMigration {
    private static final Logger LOG = LoggerFactory.getLogger(CacheMigration.class);

    private static final int CHUNK_BYTES = 256 * 1024;

    /** A key's ETag, if it looks like an MD5 or SHA-256 hash, as those of object stores and model hubs do. */
    private static final Pattern HASH_ETAG = Pattern.compile(" etag \"?(\\p{XDigit}{32}|\\p{XDigit}{64})\"?$");

    private static final int MD5_CHARS = 32;

    private CacheMigration() {}

    /**
     * Renames the entries whose keys differ in the current format. Their partial downloads are deleted, because the
     * files for resuming them hold the old key. Can be repeated after a crash.
     */
    public static void upgradeKeys(ContentCache cache, SharingRules rules) {
        List<Path> files = cache.files();
        for (Path file : files) {
            Optional<CacheLabels.Label> label =
                    file.equals(CacheLabels.labelFileOf(file)) ? CacheLabels.read(file) : Optional.empty();
            String newKey = label.map(known -> rules.upgradeKey(known.key())).orElse("");
            if (label.isEmpty() || newKey.equals(label.get().key())) {
                continue;
            }
            try {
                Path contentFile = file.resolveSibling(ContentCache.entryNameOf(file));
                if (Files.exists(contentFile) && !Files.exists(cache.path(newKey))) {
                    CacheLabels.write(
                            cache.path(newKey),
                            new CacheLabels.Label(newKey, label.get().name(), false));
                    AtomicRenamer.system().move(contentFile, cache.path(newKey));
                }
                for (Path other : files) {
                    if (!other.equals(file) && ContentCache.entryNameOf(other).equals(ContentCache.entryNameOf(file))) {
                        Files.deleteIfExists(other);
                    }
                }
                Files.delete(file);
            } catch (IOException e) {
                LOG.warn("cannot upgrade the cache entry {}: {}", file, e.toString());
            }
        }
    }

    /**
     * Writes the {@link DigestFile} of an entry that has none. The content is verified only if its key is a digest.
     *
     * @throws IOException if the content does not match the digest in its key
     */
    static void addDigests(Path content, String key) throws IOException {
        List<byte[]> chunkDigests = new ArrayList<>();
        MessageDigest contentDigest = Sha256.create();
        long bytes = 0;
        try (InputStream in = Files.newInputStream(content)) {
            byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, Files.size(content))];
            int length;
            while ((length = in.readNBytes(chunk, 0, chunk.length)) > 0) {
                chunkDigests.add(Digests.ofChunk(Unpooled.wrappedBuffer(chunk, 0, length)));
                if (key.startsWith(Digests.KEY_PREFIX)) {
                    contentDigest.update(chunk, 0, length);
                }
                bytes += length;
            }
        }
        if (key.startsWith(Digests.KEY_PREFIX)) {
            Digests.requireMatchesKey(key, contentDigest);
        }
        DigestFile.write(content, bytes, CHUNK_BYTES, chunkDigests::get);
    }

    /**
     * Verifies an entry that has no chunk digests against the digest in its key.
     *
     * @throws StoreException if the content does not match that digest
     */
    static void requireDigest(Path content, String key) throws IOException {
        Digests.requireMatchesKey(key, hash(content, Sha256.create()));
    }

    /**
     * Verifies an entry without chunk digests, if its key is a URL. The entry may be damaged, or combine two versions, so it is accepted
     * only if the ETag in its key is the hash of its content.
     *
     * @throws StoreException if the entry is not accepted, and must be downloaded again
     */
    static void requireMatchingEtag(Path content, String key) throws IOException {
        Matcher etag = HASH_ETAG.matcher(key);
        if (key.matches("(?s)https?://.*") && !(etag.find() && hasHash(content, etag.group(1)))) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED, "it was stored without digests, and cannot be verified");
        }
    }

    private static boolean hasHash(Path content, String hex) throws IOException {
        try {
            MessageDigest digest = hex.length() == MD5_CHARS ? MessageDigest.getInstance("MD5") : Sha256.create();
            return HexFormat.of().formatHex(hash(content, digest).digest()).equalsIgnoreCase(hex);
        } catch (NoSuchAlgorithmException e) {
            return false;
        }
    }

    private static MessageDigest hash(Path content, MessageDigest digest) throws IOException {
        try (InputStream in = new DigestInputStream(Files.newInputStream(content), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return digest;
    }
}
