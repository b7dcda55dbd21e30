package dev.banyan.server.admin.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads image archives saved by podman, Jib, or Docker before version 25. They have no OCI manifest, so one is
 * generated from the unchanged configuration and layers. Not thread-safe.
 */
final class DockerArchive {
    private static final Pattern SHA256_HEX = Pattern.compile("[0-9a-f]{64}");
    private static final String LAYER_MEDIA_TYPE = "application/vnd.oci.image.layer.v1.tar";

    private final ArchiveFiles files;

    /** The diff IDs (digests of the uncompressed data) of gzipped layers. Cached, as images can share layers. */
    private final Map<String, String> diffIdsByDigest = new HashMap<>();

    DockerArchive(ArchiveFiles files) {
        this.files = files;
    }

    /** Returns the images in the archive's {@code manifest.json}; empty if that file is missing. */
    List<ListedImage> images() throws IOException {
        Optional<ArchiveFiles.Stored> archiveManifest = files.find("manifest.json");
        List<ListedImage> images = new ArrayList<>();
        if (archiveManifest.isPresent()) {
            for (JsonNode entry : archiveManifest.get().json()) {
                List<String> names = new ArrayList<>();
                entry.path("RepoTags").forEach(name -> names.add(name.asText()));
                if (entry.has("Config")) {
                    images.add(new ListedImage(entry.path("Config").asText(), names, "", () -> read(entry)));
                }
            }
        }
        return images;
    }

    private VerifiedImage read(JsonNode entry) throws IOException {
        String configName = entry.path("Config").asText();
        ArchiveFiles.Stored config = file(configName);
        JsonNode expectedDiffIds = config.json().at("/rootfs/diff_ids");
        JsonNode layerNames = entry.path("Layers");
        if ((SHA256_HEX.matcher(configName).find() && !nameContainsDigestOf(configName, config))
                || expectedDiffIds.size() != layerNames.size()) {
            throw damaged(configName);
        }
        Set<ArchiveFiles.Stored> blobs = new LinkedHashSet<>(List.of(config));
        ObjectNode manifest = JsonNodeFactory.instance
                .objectNode()
                .put("schemaVersion", 2)
                .put("mediaType", ManifestTypes.OCI_MANIFEST);
        manifest.set("config", VerifiedImage.descriptor("application/vnd.oci.image.config.v1+json", config));
        ArrayNode layers = manifest.putArray("layers");
        for (int index = 0; index < layerNames.size(); index++) {
            String name = layerNames.path(index).asText();
            ArchiveFiles.Stored layer = file(name);
            layers.add(VerifiedImage.descriptor(
                    verifyLayer(name, layer, expectedDiffIds.path(index).asText()), layer));
            blobs.add(layer);
        }
        ArchiveFiles.Stored stored =
                files.store(new ByteArrayInputStream(manifest.toString().getBytes(StandardCharsets.UTF_8)));
        blobs.add(stored);
        return new VerifiedImage(stored, blobs, Set.of());
    }

    /** Verifies a layer against its diff ID (a zstd layer only against its file name), and returns its media type. */
    private String verifyLayer(String name, ArchiveFiles.Stored layer, String diffId) throws IOException {
        if (layer.digest().equals(diffId)) {
            return LAYER_MEDIA_TYPE;
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(layer.path()))) {
            String compression = ArchiveFiles.compression(in);
            if ((compression.equals("gzip") && diffId(layer, in).equals(diffId))
                    || (compression.equals("zstd") && nameContainsDigestOf(name, layer))) {
                return LAYER_MEDIA_TYPE + "+" + compression;
            }
        }
        throw damaged(name);
    }

    private String diffId(ArchiveFiles.Stored layer, InputStream gzip) throws IOException {
        String known = diffIdsByDigest.get(layer.digest());
        if (known == null) {
            MessageDigest digest = Sha256.create();
            try (InputStream plain = files.uncompressed(gzip)) {
                plain.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            }
            known = Sha256.formatDigest(digest.digest());
            diffIdsByDigest.put(layer.digest(), known);
        }
        return known;
    }

    private static boolean nameContainsDigestOf(String name, ArchiveFiles.Stored file) {
        return name.contains(file.digest().substring(Sha256.PREFIX.length()));
    }

    private ArchiveFiles.Stored file(String name) throws IOException {
        return files.find(name)
                .orElseThrow(() -> new IOException("it lacks the file " + name + "; save the image again"));
    }

    private static IOException damaged(String name) {
        return new IOException(name + " does not match its digest or the image's configuration; save the image again");
    }
}
