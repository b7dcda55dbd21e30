package dev.banyan.server.mirror.pushed;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.image.ServedImage;
import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves one request of the OCI referrers API: lists the pushed manifests, such as signatures, whose subject is the requested digest. */
record PushedReferrers(
        Exchange exchange, RegistryPath path, List<ServedImage> images, Optional<PushedPull.GroupSource> group) {
    private static final String ARTIFACT_TYPE = "artifactType";

    /** Each page of the response is an OCI image index, and must stay below the size that clients accept for one. */
    private static final int PAGE_BYTES_MAX = 1 << 20;

    PushedReferrers(PushedPull pull) {
        this(pull.exchange(), pull.path(), pull.images(), pull.group());
    }

    boolean hasReferrers() {
        return images.stream().anyMatch(this::refersToSubject);
    }

    private String subject() {
        return path.reference().toLowerCase(Locale.ROOT);
    }

    private boolean refersToSubject(ServedImage image) {
        return AuxiliaryImages.subjectOf(image.tag()).equals(Optional.of(subject()));
    }

    /** Responds with an empty list if there are no referrers, because 404 would mean that the API is not supported. */
    void serve() throws IOException {
        if (!path.hasDigest()) {
            ErrorResponse.send(
                    exchange, Status.BAD_REQUEST, "DIGEST_INVALID", path.reference() + " is not a SHA-256 digest");
            return;
        }
        // Some clients do not escape the plus sign of a media type, so it arrives as a space. Media types have no
        // spaces.
        Optional<String> typeFilter = RegistryQuery.value(exchange, ARTIFACT_TYPE)
                .filter(type -> !type.isEmpty())
                .map(type -> type.replace(' ', '+'));
        String lastDigest = RegistryQuery.value(exchange, "last").orElse("");
        ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", ManifestTypes.OCI_INDEX);
        ArrayNode page = index.putArray("manifests");
        int pageBytes = 0;
        for (Map.Entry<String, ServedImage> candidate :
                candidates().tailMap(lastDigest + " ").entrySet()) {
            ObjectNode descriptor = descriptorIfReferrer(candidate.getValue(), candidate.getKey())
                    .filter(one -> typeFilter.isEmpty()
                            || one.path(ARTIFACT_TYPE).asText().equals(typeFilter.get()))
                    .orElse(null);
            if (descriptor != null) {
                pageBytes += JSON.writeValueAsBytes(descriptor).length;
                if (pageBytes > PAGE_BYTES_MAX && !page.isEmpty()) {
                    setNextPageLink(page.get(page.size() - 1).path("digest").asText(), typeFilter);
                    break;
                }
                page.add(descriptor);
            }
        }
        typeFilter.ifPresent(_ -> exchange.responseHeaders().set("OCI-Filters-Applied", ARTIFACT_TYPE));
        exchange.responseHeaders().set("Content-Type", ManifestTypes.OCI_INDEX);
        exchange.respond(Status.OK, JSON.writeValueAsBytes(index));
    }

    private void setNextPageLink(String digest, Optional<String> typeFilter) {
        String query = typeFilter
                .map(type -> "&" + ARTIFACT_TYPE + "=" + URLEncoder.encode(type, StandardCharsets.UTF_8))
                .orElse("");
        exchange.responseHeaders().set("Link", "<" + path + "?last=" + digest + query + ">; rel=\"next\"");
    }

    /** Maps the digest of each possible referrer, including those in the fallback tag's index, to its image. */
    private SortedMap<String, ServedImage> candidates() throws IOException {
        SortedMap<String, ServedImage> candidates = new TreeMap<>();
        for (ServedImage image : images) {
            if (refersToSubject(image)) {
                candidates.put(image.digest(), image);
            }
        }
        ServedImage fallback = images.stream()
                .filter(image -> image.tag().equals(AuxiliaryImages.fallbackTag(subject())))
                .findFirst()
                .orElse(null);
        Optional<byte[]> fallbackIndex =
                fallback == null ? Optional.empty() : readManifest(fallback, fallback.digest());
        if (fallback != null && fallbackIndex.isPresent()) {
            for (JsonNode entry : JSON.readTree(fallbackIndex.get()).path("manifests")) {
                candidates.putIfAbsent(entry.path("digest").asText(), fallback);
            }
        }
        return candidates;
    }

    private Optional<ObjectNode> descriptorIfReferrer(ServedImage image, String digest) throws IOException {
        Optional<byte[]> body = readManifest(image, digest);
        if (body.isEmpty()) {
            return Optional.empty();
        }
        JsonNode manifest = JSON.readTree(body.get());
        if (!manifest.at("/subject/digest").asText().equals(subject())) {
            return Optional.empty();
        }
        ObjectNode descriptor = JSON.createObjectNode()
                .put("mediaType", ManifestTypes.of(manifest).orElse(ManifestTypes.OCI_MANIFEST))
                .put("digest", digest)
                .put("size", body.get().length);
        String declared = manifest.path(ARTIFACT_TYPE).asText("");
        String type = declared.isEmpty() ? manifest.at("/config/mediaType").asText() : declared;
        if (!type.isEmpty()) {
            descriptor.put(ARTIFACT_TYPE, type);
        }
        if (manifest.path("annotations").isObject()) {
            descriptor.set("annotations", manifest.get("annotations"));
        }
        return Optional.of(descriptor);
    }

    /** Reads a manifest; empty if it is absent or damaged. A digest mismatch also starts a repair of the image. */
    private Optional<byte[]> readManifest(ServedImage image, String digest) throws IOException {
        if (image.layout().isEmpty() && group.isPresent()) {
            return Optional.of(group.get().images().fetchManifest(image.digest(), digest));
        }
        Optional<Path> file = image.blob(digest);
        if (file.isEmpty() || Files.size(file.get()) > ManifestTypes.BYTES_MAX) {
            return Optional.empty();
        }
        byte[] body = Files.readAllBytes(file.get());
        if (!Sha256.prefixedHex(body).equals(digest)) {
            image.verify().run();
            return Optional.empty();
        }
        return Optional.of(body);
    }
}
