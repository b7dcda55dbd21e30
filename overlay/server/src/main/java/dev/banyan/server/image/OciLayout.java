package dev.banyan.server.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the images of an OCI layout, which Docker 25 and later also save. Manifests and blobs stay as they are. One thread. */
final class OciLayout {
    private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final int DEPTH_MAX = 4;

    /** For the whole archive, because indexes can refer to the same manifest any number of times. */
    private static final int MANIFESTS_MAX = 4096;

    private final ArchiveFiles files;
    private int manifestCount;

    /** A blob is not in the archive. An index tolerates that for some of its platforms. */
    private static final class AbsentException extends IOException {
        private static final long serialVersionUID = 1;

        AbsentException(String what) {
            super("it lacks " + what + "; pull or build the image again, and then save it");
        }
    }

    OciLayout(ArchiveFiles files) {
        this.files = files;
    }

    /** Empty if the archive has no layout. */
    List<ListedImage> images(Consumer<String> notes) throws IOException {
        ArchiveFiles.Stored index = files.find("index.json").orElse(null);
        if (index == null) {
            return List.of();
        }
        List<List<JsonNode>> groups = new ArrayList<>();
        Map<List<String>, List<JsonNode>> platforms = new HashMap<>();
        for (JsonNode entry : index.json().path("manifests")) {
            if (name(entry).isEmpty() && entry.path("annotations").has("io.containerd.manifest.subject")) {
                notes.accept("signatures and other artifacts that refer to an image are not pushed");
                continue;
            }
            // Some tools list the platforms of one image at the top, all with the same name or with none.
            List<JsonNode> group = entry.has("platform")
                    ? platforms.computeIfAbsent(List.of(name(entry), label(entry)), key -> new ArrayList<>())
                    : new ArrayList<>();
            if (group.isEmpty()) {
                groups.add(group);
            }
            group.add(entry);
        }
        List<ListedImage> images = new ArrayList<>();
        for (List<JsonNode> group : groups) {
            boolean isUnnamed =
                    name(group.get(0)).isEmpty() && label(group.get(0)).isEmpty();
            if (group.size() > 1 && isUnnamed && groups.size() == 1) {
                images.add(new ListedImage(index.digest(), List.of(), "", () -> read(index, 1)));
            } else if (group.size() > 1 && !isUnnamed && arePlatforms(group)) {
                ArchiveFiles.Stored own = files.store(new ByteArrayInputStream(indexOf(group)));
                images.add(listed(own.digest(), group.get(0), () -> read(own, 1)));
            } else {
                group.forEach(entry ->
                        images.add(listed(entry.path("digest").asText(), entry, () -> read(blob(entry), 1))));
            }
        }
        return images;
    }

    private static String label(JsonNode entry) {
        return entry.path("annotations")
                .path("org.opencontainers.image.ref.name")
                .asText();
    }

    private static String name(JsonNode entry) {
        String label = label(entry);
        return entry.path("annotations")
                .path("io.containerd.image.name")
                .asText(label.contains("/") || label.contains(":") ? label : "");
    }

    private static ListedImage listed(String id, JsonNode entry, ListedImage.Reader reader) {
        String name = name(entry);
        return new ListedImage(
                id, name.isEmpty() || name.contains("@") ? List.of() : List.of(name), label(entry), reader);
    }

    /** Two entries for one platform are different images, unless they are attestations. */
    private static boolean arePlatforms(List<JsonNode> entries) {
        List<JsonNode> platforms = entries.stream()
                .map(entry -> entry.path("platform"))
                .filter(platform -> !platform.path("os").asText().equals("unknown"))
                .toList();
        return Set.copyOf(platforms).size() == platforms.size();
    }

    private static byte[] indexOf(List<JsonNode> entries) {
        ObjectNode index = JsonNodeFactory.instance
                .objectNode()
                .put("schemaVersion", 2)
                .put("mediaType", "application/vnd.oci.image.index.v1+json");
        index.putArray("manifests").addAll(entries);
        return index.toString().getBytes(StandardCharsets.UTF_8);
    }

    private VerifiedImage read(ArchiveFiles.Stored manifest, int depth) throws IOException {
        if (depth > DEPTH_MAX || ++manifestCount > MANIFESTS_MAX) {
            throw new IOException(
                    "it has more than " + MANIFESTS_MAX + " manifests or " + DEPTH_MAX + " levels of them");
        }
        JsonNode json = manifest.json();
        if (ManifestTypes.of(json).isEmpty()) {
            throw new IOException(manifest.digest() + " is not an OCI or Docker manifest of schema 2");
        }
        VerifiedImage image = new VerifiedImage(manifest, new LinkedHashSet<>(List.of(manifest)), new TreeSet<>());
        if (json.has("manifests")) {
            addPlatforms(json, image, depth);
        } else {
            addBlob(json.path("config"), image);
            for (JsonNode layer : json.path("layers")) {
                addBlob(layer, image);
            }
        }
        return image;
    }

    /** Docker saves the whole index, but only the platforms and attestations that it has pulled. */
    private void addPlatforms(JsonNode index, VerifiedImage image, int depth) throws IOException {
        boolean isRunnable = false;
        for (JsonNode entry : index.path("manifests")) {
            boolean isAttestation = entry.at("/platform/os").asText().equals("unknown");
            try {
                VerifiedImage part = read(blob(entry), depth + 1);
                image.blobs().addAll(part.blobs());
                image.absentPlatforms().addAll(part.absentPlatforms());
                isRunnable |= !isAttestation;
            } catch (AbsentException e) {
                if (!isAttestation) {
                    image.absentPlatforms().add(platform(entry));
                }
            }
        }
        if (!isRunnable) {
            throw new AbsentException(
                    "the content of every platform of " + image.manifest().digest());
        }
    }

    private static String platform(JsonNode entry) {
        String name = Stream.of("os", "architecture", "variant")
                .map(field -> entry.path("platform").path(field).asText())
                .filter(part -> part.matches("[\\w.-]{1,32}"))
                .collect(Collectors.joining("/"));
        return name.isEmpty() ? entry.path("digest").asText() : name;
    }

    private void addBlob(JsonNode descriptor, VerifiedImage image) throws IOException {
        try {
            image.blobs().add(blob(descriptor));
        } catch (AbsentException e) {
            // Runtimes download a foreign layer from its own URL.
            if (descriptor.path("urls").isEmpty()) {
                throw e;
            }
        }
    }

    private ArchiveFiles.Stored blob(JsonNode descriptor) throws IOException {
        String digest = descriptor.path("digest").asText();
        if (!DIGEST.matcher(digest).matches()) {
            throw new IOException("a manifest has a digest that is not SHA-256");
        }
        ArchiveFiles.Stored blob = files.find("blobs/" + digest.replace(':', '/'))
                .orElseThrow(() -> new AbsentException("the blob " + digest));
        if (!blob.digest().equals(digest)
                || blob.bytes() != descriptor.path("size").asLong(-1)) {
            throw new IOException("the blob " + digest + " does not match its digest or size; save the image again");
        }
        return blob;
    }
}
