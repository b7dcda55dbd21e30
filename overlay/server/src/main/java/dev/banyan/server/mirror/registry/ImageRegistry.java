package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the manifests and blobs of an image, as a client that pulls it would. Blocking; used by one thread. */
public final class ImageRegistry {
    private static final int NESTED_INDEXES_MAX = 64;

    private static final String ATTESTATION_OS = "unknown";

    /**
     * A manifest or blob of an image.
     *
     * @param options the part's digest and the headers for the registry
     * @param bytes the part's length; empty if its descriptor states none
     */
    public record Part(URI uri, FetchOptions options, Optional<Long> bytes) {}

    /**
     * The manifests and blobs of an image.
     *
     * @param digest the digest of its manifest or index
     * @param parts each manifest precedes its configuration and layers
     * @param omitted the image's platforms that were not selected
     */
    public record Contents(String digest, List<Part> parts, List<Platform> omitted) {}

    /** @param digest the digest of the document's bytes */
    private record Document(JsonNode json, String digest, long bytes) {}

    private final ImageName image;
    private final Registry registry;
    private final RegistrySession session;

    private ImageRegistry(ImageName image, Registry registry, RegistrySession session) {
        this.image = image;
        this.registry = registry;
        this.session = session;
    }

    /**
     * Creates a client for the registry of an image: at the URL in the mirror's settings, or else over HTTPS.
     *
     * @param headers for the registry, such as credentials
     * @param storedCredentials consulted if the registry asks for credentials and the headers have no password
     */
    public static ImageRegistry of(
            OriginClient origin,
            ImageName image,
            MirrorSettings settings,
            Map<String, String> headers,
            StoredCredentials storedCredentials) {
        Registry registry = settings.registry(image.registry()).orElseGet(() -> Registry.parse(image.registry()));
        Map<String, String> allHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        allHeaders.putAll(headers);
        allHeaders.put("Accept", ManifestTypes.ACCEPT);
        return new ImageRegistry(
                image,
                registry,
                new RegistrySession(
                        origin, registry, allHeaders, host -> storedCredentials.find(host, image.repository())));
    }

    /**
     * Lists all manifests and blobs that clients download for the image.
     *
     * @param platforms empty for all entries of an index, including attestations
     * @throws OriginException if the registry does not respond
     * @throws OverlayException if it refuses the image, or has no image for one of the platforms
     */
    public Contents contents(List<Platform> platforms) throws OriginException {
        Map<RegistryPath, Optional<Long>> partSizes = new LinkedHashMap<>();
        Document root = fetchAndAddManifest(image.manifestPath(), partSizes);
        List<JsonNode> entries = entriesOf(root, partSizes);
        List<JsonNode> chosen = platforms.isEmpty() || !root.json().has("manifests")
                ? entries
                : platforms.stream()
                        .flatMap(platform -> bestMatches(entries, platform).stream())
                        .distinct()
                        .toList();
        if (!root.json().has("manifests")) {
            addBlobs(root, partSizes);
        }
        for (JsonNode entry : chosen) {
            if (!ManifestTypes.isOther(entry)) {
                addBlobs(
                        fetchAndAddManifest(
                                path(
                                        RegistryPath.MANIFESTS,
                                        entry.path("digest").asText()),
                                partSizes),
                        partSizes);
            } else {
                addBlob(entry, partSizes);
            }
        }
        List<Platform> included = platformsOf(chosen);
        return new Contents(
                root.digest(),
                partSizes.entrySet().stream()
                        .map(pathAndSize -> new Part(
                                registry.apiUrl(pathAndSize.getKey().toString()),
                                session.options()
                                        .withDigest(pathAndSize.getKey().reference()),
                                pathAndSize.getValue()))
                        .toList(),
                platformsOf(entries).stream()
                        .filter(platform -> !included.contains(platform))
                        .toList());
    }

    /** Returns an index's entries, with each nested index replaced by its entries and added to {@code partSizes}. */
    private List<JsonNode> entriesOf(Document index, Map<RegistryPath, Optional<Long>> partSizes)
            throws OriginException {
        List<JsonNode> entries = new ArrayList<>();
        for (JsonNode entry : index.json().path("manifests")) {
            if (!ManifestTypes.isIndex(entry)) {
                entries.add(entry);
                continue;
            }
            RegistryPath nested =
                    path(RegistryPath.MANIFESTS, entry.path("digest").asText());
            if (partSizes.size() > NESTED_INDEXES_MAX) {
                throw new OverlayException(image + " has more than " + NESTED_INDEXES_MAX + " nested indexes");
            }
            if (!partSizes.containsKey(nested)) {
                entries.addAll(entriesOf(fetchAndAddManifest(nested, partSizes), partSizes));
            }
        }
        return entries;
    }

    /**
     * Returns the entry that best matches the platform. In a tie, returns all tied entries, because clients choose
     * among them by other criteria, such as compression or a Windows build.
     */
    private List<JsonNode> bestMatches(List<JsonNode> entries, Platform platform) {
        TreeMap<Integer, List<JsonNode>> byDistance = new TreeMap<>();
        for (JsonNode entry : entries) {
            // An entry without a platform matches every platform, with the lowest priority.
            OptionalInt distance = entry.hasNonNull("platform")
                    ? platform.distanceTo(Platform.of(entry.get("platform")))
                    : OptionalInt.of(Integer.MAX_VALUE);
            if (distance.isPresent() && !ManifestTypes.isOther(entry)) {
                byDistance
                        .computeIfAbsent(distance.getAsInt(), _ -> new ArrayList<>())
                        .add(entry);
            }
        }
        if (byDistance.isEmpty()) {
            throw new OverlayException(image + " is not available for " + platform + ", only for "
                    + platformsOf(entries).stream().map(Platform::toString).collect(Collectors.joining(", "))
                    + "; choose with --platform, or use --platform all");
        }
        return byDistance.firstEntry().getValue();
    }

    private static List<Platform> platformsOf(List<JsonNode> entries) {
        return entries.stream()
                .map(entry -> Platform.of(entry.path("platform")))
                .filter(platform -> !platform.os().isEmpty() && !platform.os().equals(ATTESTATION_OS))
                .distinct()
                .toList();
    }

    private Document fetchAndAddManifest(RegistryPath manifest, Map<RegistryPath, Optional<Long>> partSizes)
            throws OriginException {
        Document document = fetchManifest(manifest);
        partSizes.put(path(RegistryPath.MANIFESTS, document.digest()), Optional.of(document.bytes()));
        return document;
    }

    private void addBlobs(Document manifest, Map<RegistryPath, Optional<Long>> partSizes) {
        if (!manifest.json().path("config").has("digest")) {
            throw new OverlayException(image + " has an unsupported manifest; OCI and Docker schema 2 are supported");
        }
        ManifestTypes.blobsOf(manifest.json()).forEach(blob -> addBlob(blob, partSizes));
    }

    private void addBlob(JsonNode descriptor, Map<RegistryPath, Optional<Long>> partSizes) {
        // Clients download foreign layers from their URLs, not from the registry.
        if (descriptor.path("urls").isEmpty()) {
            partSizes.putIfAbsent(
                    path(RegistryPath.BLOBS, descriptor.path("digest").asText()),
                    Optional.of(descriptor.path("size").asLong(-1)).filter(bytes -> bytes >= 0));
        }
    }

    private RegistryPath path(String kind, String digest) {
        RegistryPath path = new RegistryPath(image.repository(), kind, digest);
        if (!path.hasDigest()) {
            throw new OverlayException(image + " refers to the digest '" + digest + "'; only sha256 is supported");
        }
        return path;
    }

    /** Returns the part with a valid bearer token. The old one may have expired while earlier layers downloaded. */
    public Part withFreshToken(Part part) throws OriginException {
        session.ask(part.uri(), "HEAD").close();
        return new Part(
                part.uri(), session.options().withDigest(part.options().digest().orElseThrow()), part.bytes());
    }

    private Document fetchManifest(RegistryPath path) throws OriginException {
        try (OriginResponse response = session.ask(registry.apiUrl(path.toString()), "GET")) {
            if (response.status() != Status.OK) {
                throw new OverlayException("the registry returned status " + response.status() + " for " + image
                        + (Status.isOutage(response.status()) ? "; try again later" : "; check the name and the tag"));
            }
            byte[] body = response.body().readNBytes(ManifestTypes.BYTES_MAX + 1);
            if (body.length > ManifestTypes.BYTES_MAX) {
                throw new OverlayException(
                        image + " has a manifest of more than " + ManifestTypes.BYTES_MAX + " bytes");
            }
            String digest = Sha256.prefixedHex(body);
            if (path.hasDigest() && !digest.equalsIgnoreCase(path.reference())) {
                throw new OverlayException("the registry returned a manifest of " + image + " with the digest " + digest
                        + " instead of " + path.reference());
            }
            return new Document(JSON.readTree(body), digest, body.length);
        } catch (JsonProcessingException e) {
            throw new OverlayException(image + " has a manifest that is not JSON", e);
        } catch (OriginException e) {
            throw e;
        } catch (IOException e) {
            throw new OverlayException("the connection broke while the manifest of " + image + " was read", e);
        }
    }
}
