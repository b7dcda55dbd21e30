package dev.banyan.server.admin.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads an OCI layout, as saved by Docker 25 and later, without converting manifests or blobs. Not thread-safe. */
final class OciLayout {
    private final ArchiveFiles files;
    private final ManifestReader manifests;

    OciLayout(ArchiveFiles files) {
        this.files = files;
        this.manifests = ManifestReader.ofArchive(files);
    }

    /** Returns the images in {@code index.json}; empty if that file is missing. {@code notes} receives warnings about skipped entries. */
    List<ListedImage> images(Consumer<String> notes) throws IOException {
        ArchiveFiles.Stored index = files.find("index.json").orElse(null);
        if (index == null) {
            return List.of();
        }
        List<List<JsonNode>> groups = new ArrayList<>();
        Map<List<String>, List<JsonNode>> groupsByName = new HashMap<>();
        for (JsonNode entry : index.json().path("manifests")) {
            if (ManifestTypes.isOther(entry)) {
                notes.accept("entries of the archive that are neither manifests nor indexes are not pushed");
                continue;
            }
            if (imageName(entry).isEmpty() && entry.path("annotations").has("io.containerd.manifest.subject")) {
                notes.accept("signatures and other artifacts that refer to an image are not pushed");
                continue;
            }
            // Some tools list the platforms of one image directly in index.json, all with the same name or with none.
            List<JsonNode> group = entry.has("platform")
                    ? groupsByName.computeIfAbsent(List.of(imageName(entry), refName(entry)), _ -> new ArrayList<>())
                    : new ArrayList<>();
            if (group.isEmpty()) {
                groups.add(group);
            }
            group.add(entry);
        }
        List<ListedImage> images = new ArrayList<>();
        for (List<JsonNode> group : groups) {
            boolean isUnnamed = imageName(group.getFirst()).isEmpty()
                    && refName(group.getFirst()).isEmpty();
            if (group.size() > 1 && isUnnamed && groups.size() == 1) {
                images.add(new ListedImage(index.digest(), List.of(), "", () -> manifests.read(index)));
            } else if (group.size() > 1 && !isUnnamed && haveDistinctPlatforms(group)) {
                ArchiveFiles.Stored generatedIndex = files.store(new ByteArrayInputStream(buildIndex(group)));
                images.add(
                        toListedImage(generatedIndex.digest(), group.getFirst(), () -> manifests.read(generatedIndex)));
            } else {
                group.forEach(entry -> images.add(toListedImage(
                        entry.path("digest").asText(), entry, () -> manifests.read(manifests.verifiedBlob(entry)))));
            }
        }
        return List.copyOf(images);
    }

    private static String refName(JsonNode entry) {
        return entry.path("annotations")
                .path("org.opencontainers.image.ref.name")
                .asText();
    }

    private static String imageName(JsonNode entry) {
        String refName = refName(entry);
        return entry.path("annotations")
                .path("io.containerd.image.name")
                .asText(refName.contains("/") || refName.contains(":") ? refName : "");
    }

    private static ListedImage toListedImage(String id, JsonNode entry, ListedImage.Reader reader) {
        String imageName = imageName(entry);
        return new ListedImage(
                id,
                imageName.isEmpty() || imageName.contains("@") ? List.of() : List.of(imageName),
                refName(entry),
                reader);
    }

    /** Whether no platform occurs twice, ignoring attestations. Two entries for one platform would be different images. */
    private static boolean haveDistinctPlatforms(List<JsonNode> entries) {
        List<JsonNode> platforms = entries.stream()
                .map(entry -> entry.path("platform"))
                .filter(platform -> !platform.path("os").asText().equals("unknown"))
                .toList();
        return Set.copyOf(platforms).size() == platforms.size();
    }

    private static byte[] buildIndex(List<JsonNode> entries) {
        ObjectNode index =
                JsonNodeFactory.instance.objectNode().put("schemaVersion", 2).put("mediaType", ManifestTypes.OCI_INDEX);
        index.putArray("manifests").addAll(entries);
        return index.toString().getBytes(StandardCharsets.UTF_8);
    }
}
