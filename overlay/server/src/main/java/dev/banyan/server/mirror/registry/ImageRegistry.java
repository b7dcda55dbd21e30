package dev.banyan.server.mirror.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.OriginAnswer;
import dev.banyan.overlay.fetch.origin.OriginException;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.ImageName;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.Platform;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists the manifests and blobs of an image, as a client that pulls it would. Blocking; used by one thread. */
public final class ImageRegistry {
    private static final ObjectMapper JSON = JsonMapper.builder().build();
    private static final String MANIFEST_TYPES = String.join(
            ", ",
            "application/vnd.oci.image.index.v1+json",
            "application/vnd.docker.distribution.manifest.list.v2+json",
            "application/vnd.oci.image.manifest.v1+json",
            "application/vnd.docker.distribution.manifest.v2+json");

    /**
     * A manifest or blob of an image.
     *
     * @param options with its digest and the headers for the registry
     */
    public record Part(URI uri, FetchOptions options) {}

    /** @param digest of the bytes */
    private record Document(JsonNode json, String digest) {}

    private final ImageName image;
    private final Registry registry;
    private final RegistrySession session;

    private ImageRegistry(ImageName image, Registry registry, RegistrySession session) {
        this.image = image;
        this.registry = registry;
        this.session = session;
    }

    /**
     * The registry of an image: at the URL in the mirror's settings, or else at its name over HTTPS.
     *
     * @param headers for the registry, such as credentials
     * @param stored consulted if the registry asks for credentials and the headers have no password
     */
    public static ImageRegistry of(
            Origin origin,
            ImageName image,
            MirrorSettings settings,
            Map<String, String> headers,
            StoredCredentials stored) {
        Registry registry = settings.registry(image.registry()).orElseGet(() -> Registry.parse(image.registry()));
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.putAll(headers);
        all.put("Accept", MANIFEST_TYPES);
        return new ImageRegistry(image, registry, new RegistrySession(origin, registry, all, stored));
    }

    /**
     * Everything that a client downloads of the image: manifests, the configuration, then the layers.
     *
     * @throws OriginException if the registry does not respond
     * @throws OverlayException if it refuses the image, or has none for that platform
     */
    public List<Part> parts(Platform platform) throws OriginException {
        List<RegistryPath> paths = new ArrayList<>();
        Document manifest = manifest(image.manifest());
        paths.add(path(RegistryPath.MANIFESTS, manifest.digest()));
        if (manifest.json().has("manifests")) {
            RegistryPath chosen =
                    path(RegistryPath.MANIFESTS, choose(manifest.json().get("manifests"), platform));
            manifest = manifest(chosen);
            paths.add(chosen);
        }
        JsonNode config = manifest.json().path("config");
        if (!config.has("digest")) {
            throw new OverlayException(image + " has an unsupported manifest; OCI and Docker schema 2 are supported");
        }
        paths.add(path(RegistryPath.BLOBS, config.get("digest").asText()));
        for (JsonNode layer : manifest.json().path("layers")) {
            // Clients download foreign layers from their URLs, not from the registry.
            if (layer.path("urls").isEmpty()) {
                paths.add(path(RegistryPath.BLOBS, layer.path("digest").asText()));
            }
        }
        return paths.stream()
                .distinct()
                .map(path ->
                        new Part(registry.at(path.toString()), session.options().withDigest(path.reference())))
                .toList();
    }

    private String choose(JsonNode manifests, Platform platform) {
        List<String> others = new ArrayList<>();
        for (JsonNode entry : manifests) {
            JsonNode its = entry.path("platform");
            if (platform.fits(its)) {
                return entry.path("digest").asText();
            }
            others.add(its.path("os").asText() + "/" + its.path("architecture").asText());
        }
        others.removeIf("unknown/unknown"::equals);
        throw new OverlayException(image + " is not available for " + platform + ", only for "
                + String.join(", ", others) + "; choose one with --platform");
    }

    private RegistryPath path(String kind, String digest) {
        RegistryPath path = new RegistryPath(image.repository(), kind, digest);
        if (!path.hasDigest()) {
            throw new OverlayException(image + " refers to the digest '" + digest + "'; only sha256 is supported");
        }
        return path;
    }

    /** The part with a token that is still valid. Tokens last for minutes, and the layers before this one may have taken longer. */
    public Part renewed(Part part) throws OriginException {
        session.ask(part.uri(), "HEAD").close();
        return new Part(
                part.uri(), session.options().withDigest(part.options().digest().orElseThrow()));
    }

    private Document manifest(RegistryPath path) throws OriginException {
        try (OriginAnswer answer = session.ask(registry.at(path.toString()), "GET")) {
            if (answer.status() != Status.OK) {
                throw new OverlayException("the registry returned status " + answer.status() + " for " + image
                        + (Status.isOutage(answer.status()) ? "; try again later" : "; check the name and the tag"));
            }
            byte[] body = answer.body().readNBytes(ManifestTypes.BYTES_MAX + 1);
            if (body.length > ManifestTypes.BYTES_MAX) {
                throw new OverlayException(
                        image + " has a manifest of more than " + ManifestTypes.BYTES_MAX + " bytes");
            }
            String digest = Sha256.of(body);
            if (path.hasDigest() && !digest.equalsIgnoreCase(path.reference())) {
                throw new OverlayException("the registry returned a manifest of " + image + " with the digest " + digest
                        + " instead of " + path.reference());
            }
            return new Document(JSON.readTree(body), digest);
        } catch (JsonProcessingException e) {
            throw new OverlayException(image + " has a manifest that is not JSON", e);
        } catch (OriginException e) {
            throw e;
        } catch (IOException e) {
            throw new OverlayException("the connection broke while the manifest of " + image + " was read", e);
        }
    }
}
