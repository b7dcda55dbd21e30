package dev.banyan.server.mirror.oci;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The media types of manifests and indexes. */
public final class ManifestTypes {
    /** The manifest of one platform. */
    public static final String OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    /** A list of manifests. */
    public static final String OCI_INDEX = "application/vnd.oci.image.index.v1+json";

    /** The size up to which the specification expects clients and registries to support manifests. */
    public static final int BYTES_MAX = 4 << 20;

    private static final List<String> MANIFESTS =
            List.of(OCI_MANIFEST, "application/vnd.docker.distribution.manifest.v2+json");
    private static final List<String> INDEXES =
            List.of(OCI_INDEX, "application/vnd.docker.distribution.manifest.list.v2+json");

    private ManifestTypes() {}

    /** Whether a descriptor states a type that is neither a manifest nor an index. In an index, that must not cause an error. */
    public static boolean isOther(JsonNode descriptor) {
        String type = descriptor.path("mediaType").asText(OCI_MANIFEST);
        return !MANIFESTS.contains(type) && !INDEXES.contains(type);
    }

    /** The type of a document, which OCI does not require it to state; empty if it is neither a manifest nor an index. */
    public static Optional<String> of(JsonNode document) {
        List<String> known = document.has("manifests") ? INDEXES : MANIFESTS;
        return Optional.of(document.path("mediaType").asText(known.get(0)))
                .filter(type ->
                        known.contains(type) && document.path("schemaVersion").asInt() == 2);
    }
}
