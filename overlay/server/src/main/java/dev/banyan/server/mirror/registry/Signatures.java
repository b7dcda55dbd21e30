package dev.banyan.server.mirror.registry;

import dev.banyan.server.mirror.oci.RegistryPath;
import java.net.URI;
import java.util.Optional;

/**
 * Relays a request for an image's signatures in OpenShift's API extension. podman and CRI-O request them
 * from the mirror that served the manifest, and reject an unsigned image if their policy requires signatures.
 */
record Signatures(Pull pull, URI uri) implements Resource {
    private static final String PREFIX = "/extensions";
    private static final String KIND = "/signatures/";

    /** Returns empty unless the path is {@code /extensions/v2/NAME/signatures/DIGEST}. */
    static Optional<Resource> parse(Pull pull, String path) {
        int kind = path.lastIndexOf(KIND);
        if (!path.startsWith(PREFIX + "/v2/") || kind < 0) {
            return Optional.empty();
        }
        // The name and the digest have the same syntax as in the path of a manifest.
        String manifest = path.substring(PREFIX.length(), kind) + "/manifests/" + path.substring(kind + KIND.length());
        return RegistryPath.parse(manifest)
                .filter(RegistryPath::hasDigest)
                .map(_ -> new Signatures(pull, pull.registry().extensionUrl(path.substring(PREFIX.length()))));
    }
}
