package dev.banyan.server.mirror.oci;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The media types of OCI and Docker image manifests, and of indexes, which list manifests. */
public final class ManifestTypes {
    public static final String OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    public static final String OCI_INDEX = "application/vnd.oci.image.index.v1+json";

    /** The largest manifest that the OCI specification expects clients and registries to support. */
    public static final int BYTES_MAX = 4 << 20;

    private static final List<String> MANIFESTS =
            List.of(OCI_MANIFEST, "application/vnd.docker.distribution.manifest.v2+json");
    private static final List<String> INDEXES =
            List.of(OCI_INDEX, "application/vnd.docker.distribution.manifest.list.v2+json");

    /** The {@code Accept} header of a client that supports all these media types. */
    public static final String ACCEPT = String.join(", ", INDEXES) + ", " + String.join(", ", MANIFESTS);

    private ManifestTypes() {}

    /** Whether a descriptor's media type is that of an index. */
    public static boolean isIndex(JsonNode descriptor) {
        return INDEXES.contains(descriptor.path("mediaType").asText());
    }

    /** The descriptors of the configuration and the layers; none for an index. */
    public static Stream<JsonNode> blobsOf(JsonNode manifest) {
        return Stream.concat(
                Stream.ofNullable(manifest.get("config")),
                manifest.path("layers").valueStream());
    }

    /**
     * Whether a descriptor has a media type other than that of a manifest or an index. The OCI specification forbids
     * treating such an entry of an index as an error.
     */
    public static boolean isOther(JsonNode descriptor) {
        String type = descriptor.path("mediaType").asText("");
        return !type.isEmpty() && !MANIFESTS.contains(type) && !INDEXES.contains(type);
    }

    /** The media type of a document, inferred if it is not stated; empty if the document is neither a manifest nor an index. */
    public static Optional<String> of(JsonNode document) {
        List<String> known = document.has("manifests") ? INDEXES : MANIFESTS;
        return Optional.of(document.path("mediaType").asText(known.getFirst()))
                .filter(type ->
                        known.contains(type) && document.path("schemaVersion").asInt() == 2);
    }
}
