package dev.banyan.server.admin.image;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads an OCI or Docker manifest or index, and verifies all blobs and manifests that it refers to. Not thread-safe. */
final class ManifestReader {
    private static final int DEPTH_MAX = 8;

    /** Limits a reader's total number of reads, because indexes can refer to the same manifest any number of times. */
    private static final int MANIFESTS_MAX = 4096;

    /** Finds a blob by the digest in its descriptor. The reader checks that the blob has this digest. */
    @FunctionalInterface
    interface Blobs {
        Optional<ArchiveFiles.Stored> find(String digest) throws IOException;
    }

    private final Blobs blobs;
    private final boolean isArchive;
    private final LongConsumer reserveHeap;
    private int manifestCount;

    private ManifestReader(Blobs blobs, boolean isArchive, LongConsumer reserveHeap) {
        this.reserveHeap = reserveHeap;
        this.blobs = blobs;
        this.isArchive = isArchive;
    }

    static ManifestReader ofArchive(ArchiveFiles files) {
        return new ManifestReader(digest -> files.find("blobs/" + digest.replace(':', '/')), true, _ -> {});
    }

    /** Creates a reader for {@link UploadedImage#verify}. Unlike {@link #ofArchive}, it requires all entries of an index to exist. */
    static ManifestReader ofRegistry(Blobs blobs, LongConsumer reserveHeap) {
        return new ManifestReader(blobs, false, reserveHeap);
    }

    VerifiedImage read(ArchiveFiles.Stored manifest) throws IOException {
        return read(manifest, 1, 0);
    }

    /** @param outerBytes the size of the enclosing indexes, which stay in memory while the manifest is read */
    private VerifiedImage read(ArchiveFiles.Stored manifest, int depth, long outerBytes) throws IOException {
        if (depth > DEPTH_MAX || ++manifestCount > MANIFESTS_MAX) {
            throw new IOException(
                    "it has more than " + MANIFESTS_MAX + " manifests or " + DEPTH_MAX + " levels of them");
        }
        reserveHeap.accept(outerBytes + manifest.bytes());
        JsonNode json = manifest.json();
        if (ManifestTypes.of(json).isEmpty()) {
            throw new IOException(manifest.digest() + " is not an OCI or Docker manifest of schema 2");
        }
        VerifiedImage image = new VerifiedImage(manifest, new LinkedHashSet<>(List.of(manifest)), new TreeSet<>());
        if (json.has("manifests")) {
            addPlatforms(json, image, depth, outerBytes + manifest.bytes());
        } else {
            addBlob(json.path("config"), image);
            for (JsonNode layer : json.path("layers")) {
                addBlob(layer, image);
            }
        }
        return image;
    }

    /** Adds an index's entries. Their content is optional in an archive, as Docker saves only what it has pulled. */
    private void addPlatforms(JsonNode index, VerifiedImage image, int depth, long outerBytes) throws IOException {
        boolean hasRunnablePlatform = false;
        for (JsonNode entry : index.path("manifests")) {
            boolean isAttestation = entry.at("/platform/os").asText().equals("unknown");
            try {
                if (ManifestTypes.isOther(entry)) {
                    addBlob(entry, image);
                } else {
                    VerifiedImage part = read(verifiedBlob(entry), depth + 1, outerBytes);
                    image.blobs().addAll(part.blobs());
                    image.absentPlatforms().addAll(part.absentPlatforms());
                }
                hasRunnablePlatform |= !isAttestation;
            } catch (MissingBlobException e) {
                if (!isArchive) {
                    throw e;
                }
                if (!isAttestation) {
                    image.absentPlatforms()
                            .add(platformOf(entry.path("platform"))
                                    .orElse(entry.path("digest").asText()));
                }
            }
        }
        if (isArchive && !hasRunnablePlatform) {
            throw missingInArchive(
                    "the content of every platform of " + image.manifest().digest());
        }
    }

    private static MissingBlobException missingInArchive(String what) {
        return new MissingBlobException("it lacks " + what + "; pull or build the image again, and then save it");
    }

    /** The platform in a configuration or in an entry of an index, such as {@code linux/arm/v7}. */
    static Optional<String> platformOf(JsonNode fields) {
        String name = Stream.of("os", "architecture", "variant")
                .map(field -> fields.path(field).asText())
                .filter(part -> part.matches("[\\w.-]{1,32}"))
                .collect(Collectors.joining("/"));
        return Optional.of(name).filter(_ -> !name.isEmpty());
    }

    private void addBlob(JsonNode descriptor, VerifiedImage image) throws IOException {
        try {
            image.blobs().add(verifiedBlob(descriptor));
        } catch (MissingBlobException e) {
            // A foreign or non-distributable layer is allowed to be missing, because clients do not upload it.
            if (descriptor.path("urls").isEmpty()
                    && !descriptor.path("mediaType").asText().contains(".layer.nondistributable.")) {
                throw e;
            }
        }
    }

    ArchiveFiles.Stored verifiedBlob(JsonNode descriptor) throws IOException {
        String digest = descriptor.path("digest").asText();
        if (!RegistryPath.isDigest(digest)) {
            throw new IOException("a manifest has a digest that is not SHA-256");
        }
        ArchiveFiles.Stored blob = blobs.find(digest)
                .orElseThrow(() -> isArchive
                        ? missingInArchive("the blob " + digest)
                        : new MissingBlobException(
                                "the manifest refers to " + digest + ", which is unknown here; push the image again"));
        if (!blob.digest().equals(digest)
                || blob.bytes() != descriptor.path("size").asLong(-1)) {
            throw new IOException("the blob " + digest + " does not match its digest or size"
                    + (isArchive ? "; save the image again" : ""));
        }
        return blob;
    }
}
