package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Optional;

/** Serves a request for a manifest. One request to the registry authorizes the client and resolves the tag; the group delivers the bytes. */
record Manifest(Pull pull, RegistryPath path, Tags tags) implements Resource {
    @Override
    public URI uri() {
        return pull.uri(path);
    }

    @Override
    public boolean serveFromGroup() throws IOException {
        if (pull.exchange().isHead()) {
            return false;
        }
        OriginResponse response = pull.checkAccess(path);
        Optional<Tags.Resolution> resolution = resolve(response);
        if (!CheckedDownloads.isGranted(response)) {
            throw new GroupException(new CheckedDownloads.RefusedException(response));
        }
        if (resolution.isPresent()) {
            return send(
                    resolution.get(),
                    pull.fetchCheckedManifest(byDigest(resolution.get().digest()), response),
                    false);
        }
        // Some registries state the digest only in response to HEAD.
        try (OriginResponse head = pull.head(uri())) {
            resolution = resolve(head);
        }
        return resolution.isPresent() && send(resolution.get(), false);
    }

    @Override
    public void relay(OriginResponse response) throws IOException {
        resolve(response);
        Relay.send(pull.exchange(), response);
    }

    @Override
    public boolean serveCached() throws IOException {
        Optional<Tags.Resolution> resolution = tags.lastKnown(pull.registry(), path)
                .or(() -> Optional.of(new Tags.Resolution(path.reference(), "")).filter(_ -> path.hasDigest()));
        return resolution.isPresent() && send(resolution.get(), true);
    }

    @Override
    public boolean servePublic() throws IOException {
        PublicImages publicImages = pull.registryClient().publicImages();
        // A tag may count as public after a mere HEAD, which proves no read access, so check its digest too.
        Optional<Tags.Resolution> resolution =
                publicImages.find(path).flatMap(found -> publicImages.find(byDigest(found.digest())));
        return resolution.isPresent()
                && (RegistryQuery.namespace(pull.exchange()).isPresent() || hasOnlyPublicBlobs(resolution.get()))
                && send(resolution.get(), true);
    }

    /**
     * Whether all blobs are known to be public. Podman, unlike containerd, gets the blobs only from the mirror that
     * served the manifest, so this mirror must be able to serve them too.
     */
    private boolean hasOnlyPublicBlobs(Tags.Resolution resolution) throws IOException {
        JsonNode manifest;
        try (InputStream stream = pull.fetch(byDigest(resolution.digest()), true).stream(0)) {
            manifest = JSON.readTree(stream.readNBytes(ManifestTypes.BYTES_MAX));
        } catch (IOException e) {
            throw new GroupException(e);
        }
        return ManifestTypes.blobsOf(manifest)
                .map(blob -> new RegistryPath(
                        path.name(), RegistryPath.BLOBS, blob.path("digest").asText()))
                .allMatch(blob -> blob.hasDigest()
                        && pull.registryClient().publicImages().find(blob).isPresent());
    }

    /** Returns the digest and media type if both are certain. Updates {@link #tags} and {@link PublicImages}. */
    private Optional<Tags.Resolution> resolve(OriginResponse response) {
        if (!path.hasDigest() || !CheckedDownloads.isGranted(response)) {
            pull.reportToPublicImages(path, response);
        }
        String digest = path.hasDigest()
                ? path.reference()
                : response.header(Relay.DIGEST_HEADER).orElse("");
        String type = response.header("Content-Type").orElse("");
        if (!CheckedDownloads.isGranted(response) || !byDigest(digest).hasDigest()) {
            return Optional.empty();
        }
        // A generic type may be the default of a server that sets the real one only for GET.
        boolean isSpecific = type.startsWith("application/vnd.");
        Tags.Resolution resolution = new Tags.Resolution(digest, type);
        tags.remember(pull.registry(), path, resolution);
        return Optional.of(resolution).filter(_ -> isSpecific);
    }

    private RegistryPath byDigest(String digest) {
        return new RegistryPath(path.name(), RegistryPath.MANIFESTS, digest);
    }

    private boolean send(Tags.Resolution resolution, boolean onlyCached) throws IOException {
        return send(resolution, pull.fetch(byDigest(resolution.digest()), onlyCached), onlyCached);
    }

    /**
     * Sends the manifest to the client, or returns false if it is too large. Reads it completely first, so that after a
     * failure, such as a digest mismatch, the caller can still relay the registry's response.
     */
    private boolean send(Tags.Resolution resolution, FetchedContent content, boolean onlyCached) throws IOException {
        if (content.bytes() > ManifestTypes.BYTES_MAX) {
            return false;
        }
        byte[] body;
        String type;
        try (InputStream stream = content.stream(0)) {
            body = stream.readAllBytes();
            type = resolution.type().isEmpty() ? inferMediaType(body) : resolution.type();
        } catch (IOException e) {
            throw new GroupException(e);
        }
        if (!onlyCached) {
            recordLayers(body);
        }
        pull.exchange()
                .responseHeaders()
                .set("Content-Type", type)
                .set(Relay.DIGEST_HEADER, resolution.digest())
                .set(MirroredHeaders.SOURCE, content.from().name());
        pull.exchange().respond(Status.OK, body);
        return true;
    }

    private void recordLayers(byte[] body) {
        try {
            pull.registryClient().layers().add(path.name(), JSON.readTree(body), pull.credentials());
        } catch (IOException e) {
            // Leave the invalid manifest to the client. Its layers are then requested and authorized one by one.
        }
    }

    /** Used if the registry's type is unknown, as after a preload. A body without {@code mediaType} is taken as OCI. */
    private static String inferMediaType(byte[] body) throws IOException {
        JsonNode manifest = JSON.readTree(body);
        String declared = manifest.path("mediaType").asText();
        if (declared.matches("[\\w.+-]+/[\\w.+-]+")) {
            return declared;
        }
        return manifest.has("manifests") ? ManifestTypes.OCI_INDEX : ManifestTypes.OCI_MANIFEST;
    }
}
