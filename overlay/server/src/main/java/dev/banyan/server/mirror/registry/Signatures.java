package dev.banyan.server.mirror.registry;

import dev.banyan.server.mirror.oci.RegistryPath;
import java.net.URI;
import java.util.Optional;

/**
 * Relays a request for an image's signatures in OpenShift's API extension. podman and CRI-O request them
 * from the mirror that served the manifest, and would otherwise reject the image if their policy requires them.
 */
record Signatures(Pull pull, URI uri) implements Resource {
    private static final String PREFIX = "/extensions";
    private static final String SIGNATURES_SEGMENT = "/signatures/";

    /** Returns empty unless the path is {@code /extensions/v2/NAME/signatures/DIGEST}. */
    static Optional<Resource> parse(Pull pull, String path) {
        int segmentAt = path.lastIndexOf(SIGNATURES_SEGMENT);
        if (!path.startsWith(PREFIX + "/v2/") || segmentAt < 0) {
            return Optional.empty();
        }
        // The name and the digest have the same syntax as in the path of a manifest.
        String manifestPath = path.substring(PREFIX.length(), segmentAt) + "/manifests/"
                + path.substring(segmentAt + SIGNATURES_SEGMENT.length());
        return RegistryPath.parse(manifestPath)
                .filter(RegistryPath::hasDigest)
                .map(_ -> new Signatures(pull, pull.registry().extensionUrl(path.substring(PREFIX.length()))));
    }
}
