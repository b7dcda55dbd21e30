package dev.banyan.server.admin.image;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** A manifest that a registry client has uploaded, verified together with its blobs. Blocking; not thread-safe. */
public final class UploadedImage {
    private final VerifiedImage image;
    private final JsonNode manifest;

    private UploadedImage(VerifiedImage image, JsonNode manifest) {
        this.image = image;
        this.manifest = manifest;
    }

    /**
     * Verifies a manifest or index.
     *
     * @param blobs maps a digest to a verified file, if the client may refer to that blob
     * @param reserveHeap is called before JSON is loaded, with the total bytes of JSON that will then be in memory; it
     *     may throw to refuse
     * @throws MissingBlobException if the manifest refers to content that is not found
     * @throws IOException if the manifest is invalid
     */
    public static UploadedImage verify(Path manifest, Function<String, Optional<Path>> blobs, LongConsumer reserveHeap)
            throws IOException {
        reserveHeap.accept(Files.size(manifest));
        ArchiveFiles.Stored stored = new ArchiveFiles.Stored(
                Sha256.prefixedHex(Files.readAllBytes(manifest)), Files.size(manifest), manifest);
        Map<String, Optional<ArchiveFiles.Stored>> found = new HashMap<>();
        // Each digest is looked up once, because a lookup may read the whole blob.
        ManifestReader reader = ManifestReader.ofRegistry(
                digest -> found.computeIfAbsent(
                        digest,
                        _ -> blobs.apply(digest)
                                .map(file -> new ArchiveFiles.Stored(
                                        digest, file.toFile().length(), file))),
                reserveHeap);
        try {
            UploadedImage image = new UploadedImage(reader.read(stored), stored.json());
            if (!image.subject().stream().allMatch(RegistryPath::isDigest)) {
                throw new IOException("the digest of its subject is not SHA-256");
            }
            return image;
        } catch (JacksonException e) {
            throw new IOException("it cannot be read as JSON: " + e.getOriginalMessage(), e);
        }
    }

    public String digest() {
        return image.manifest().digest();
    }

    public String mediaType() {
        return ManifestTypes.of(manifest).orElseThrow();
    }

    /** The digest in the manifest's OCI {@code subject} field, which names the image that a signature or other artifact refers to. */
    public Optional<String> subject() {
        return Optional.of(manifest.path("subject"))
                .filter(JsonNode::isObject)
                .map(subject -> subject.path("digest").asText());
    }

    /** The digests of all the image's blobs and manifests. */
    public List<String> digests() {
        return image.blobs().stream().map(ArchiveFiles.Stored::digest).toList();
    }

    /**
     * The platform in the image's configuration, such as {@code linux-arm-v7}; {@code other} for an index or an
     * artifact.
     *
     * @param reserveHeap as in {@link #verify}
     */
    public String platform(LongConsumer reserveHeap) {
        String config = manifest.at("/config/digest").asText();
        for (ArchiveFiles.Stored blob : image.blobs()) {
            if (blob.digest().equals(config) && blob.bytes() <= ManifestTypes.BYTES_MAX) {
                reserveHeap.accept(blob.bytes());
                try {
                    return ManifestReader.platformOf(blob.json())
                            .orElse("other")
                            .replace('/', '-');
                } catch (IOException e) {
                    // The configuration of an artifact can have any format.
                    break;
                }
            }
        }
        return "other";
    }

    /**
     * Writes an OCI layout with only this image into a new directory.
     *
     * @param diskClaim reserves space for copies of the blobs that are on another file system and so cannot be
     *     hard-linked
     */
    public void writeLayout(Path directory, SpaceClaim diskClaim) throws IOException {
        FileStore target = Files.getFileStore(Files.createDirectories(directory));
        long copiedBytes = 0;
        for (ArchiveFiles.Stored blob : image.blobs()) {
            copiedBytes += Files.getFileStore(blob.path()).equals(target) ? 0 : blob.bytes();
        }
        diskClaim.resize(copiedBytes);
        image.writeLayout(directory);
    }
}
