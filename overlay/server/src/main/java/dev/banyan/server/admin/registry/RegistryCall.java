package dev.banyan.server.admin.registry;

import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.Preconditions;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.util.Optional;

/**
 * One registry request, for a repository that the caller may use.
 *
 * @param name the repository as the client has written it
 * @param reference the last segment of the path: a tag, a digest or the ID of an upload; may be empty
 */
public record RegistryCall(
        PushRegistry registry, PekkoExchange exchange, VisibleContent content, String name, String reference) {

    /** Whether the reference is a digest. Unlike a tag, a digest contains a colon. */
    boolean isByDigest() {
        return reference.contains(":");
    }

    RequestBody body() {
        return exchange.body();
    }

    RegistryPath path(String kind) {
        return new RegistryPath(name, kind, reference);
    }

    static String requireDigest(String text) {
        if (!RegistryPath.isDigest(text)) {
            throw Code.DIGEST_INVALID.because(
                    "'" + text + "' is not a supported digest; use sha256: and 64 hexadecimal digits");
        }
        return text;
    }

    /** Enforces If-Match and If-None-Match. {@code digest} is that of the resource to be changed; empty if it does not exist. */
    void requirePreconditions(Optional<String> digest) {
        if (!Preconditions.allowChange(exchange, digest)) {
            throw new RegistryException(
                    Status.PRECONDITION_FAILED,
                    Code.DENIED,
                    "If-Match or If-None-Match prevents the change; " + reference + " is " + digest.orElse("absent"));
        }
    }

    void requireManifestPreconditions() {
        requirePreconditions(content.resolve(reference));
    }

    /** Sets the Allow header, and returns the exception that refuses to delete a part of an image. */
    RegistryException deleteNotAllowed(String allowedMethods, String message) {
        exchange.responseHeaders().set("Allow", allowedMethods);
        return Code.UNSUPPORTED.because(message);
    }

    void respondCreated(String kind, String digest) throws IOException {
        exchange.responseHeaders()
                .set("Location", new RegistryPath(name, kind, digest).toString())
                .set("Docker-Content-Digest", digest);
        exchange.respond(Status.CREATED, 0);
    }
}
