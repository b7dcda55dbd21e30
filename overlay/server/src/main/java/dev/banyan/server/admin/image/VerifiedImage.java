package dev.banyan.server.admin.image;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An image whose blobs match their digests.
 *
 * @param manifest the manifest or index that a tag refers to
 * @param blobs all its blobs, including the manifests
 * @param absentPlatforms the platforms that an index lists and the archive lacks
 */
record VerifiedImage(ArchiveFiles.Stored manifest, Set<ArchiveFiles.Stored> blobs, Set<String> absentPlatforms) {
    /**
     * With fixed times and modes, every layout of an image has the same version ID. A member that has the image
     * therefore needs no transfer when it is pushed under another tag.
     */
    private static final FileTime FIXED_FILE_TIME = FileTime.from(Instant.parse("2000-01-01T00:00:00Z"));

    /** Writes an OCI layout into a new directory. It contains only this image, without a name or tag. */
    void writeLayout(Path directory) throws IOException {
        Path folder = Files.createDirectories(directory.resolve("blobs/sha256"));
        for (ArchiveFiles.Stored blob : blobs) {
            Path file = folder.resolve(blob.digest().substring(Sha256.PREFIX.length()));
            if (Files.notExists(file)) {
                linkOrCopy(blob.path(), file);
            }
        }
        ObjectNode index = JsonNodeFactory.instance.objectNode().put("schemaVersion", 2);
        index.putArray("manifests")
                .add(descriptor(ManifestTypes.of(manifest.json()).orElseThrow(), manifest));
        Files.writeString(directory.resolve("index.json"), index.toString());
        Files.writeString(directory.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                Permissions.set(
                        path, Files.isDirectory(path) ? Permissions.PRIVATE_DIRECTORY : Permissions.PRIVATE_FILE);
                Files.setLastModifiedTime(path, FIXED_FILE_TIME);
            }
        }
    }

    private static void linkOrCopy(Path from, Path to) throws IOException {
        try {
            FileLinks.createHard(to, from);
        } catch (IOException | UnsupportedOperationException e) {
            SparseOutputStream.copy(from, to);
        }
    }

    static ObjectNode descriptor(String mediaType, ArchiveFiles.Stored blob) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("mediaType", mediaType)
                .put("digest", blob.digest())
                .put("size", blob.bytes());
    }
}
