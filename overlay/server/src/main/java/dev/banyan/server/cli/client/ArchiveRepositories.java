package dev.banyan.server.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.server.admin.upload.ContentStream;
import dev.banyan.server.admin.upload.UploadDescription;
import dev.banyan.server.cli.Json;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Finds the repositories that an image archive is pushed to, so that the node can reuse chunks of the images that it
 * already has in them. Unreadable parts of the archive are ignored, because the node validates the archive.
 */
final class ArchiveRepositories {
    private static final int JSON_BYTES_MAX = 4 << 20;

    private ArchiveRepositories() {}

    /** @param tags the values of {@code --tag}; empty to use the names in the archive */
    static List<String> of(SourceContent archive, List<String> tags, UnaryOperator<PushedName> toNameOnNode) {
        return (tags.isEmpty() ? namesIn(archive) : tags)
                .stream()
                        .flatMap(ArchiveRepositories::parseIfValid)
                        .map(name -> toNameOnNode.apply(name).repository())
                        .distinct()
                        .limit(UploadDescription.NAMES_MAX)
                        .toList();
    }

    private static Stream<PushedName> parseIfValid(String name) {
        try {
            return Stream.of(PushedName.parse(name));
        } catch (IllegalArgumentException e) {
            return Stream.empty();
        }
    }

    private static List<String> namesIn(SourceContent archive) {
        List<String> names = new ArrayList<>();
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new ContentStream(archive))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                if (entry.getName().matches("(\\./)?(index|manifest)\\.json")) {
                    JsonNode json = Json.read(
                            new String(tar.readNBytes(JSON_BYTES_MAX), StandardCharsets.UTF_8), JsonNode.class);
                    json.findValues("RepoTags").forEach(list -> list.forEach(name -> names.add(name.asText())));
                    names.addAll(json.findValuesAsText("io.containerd.image.name"));
                    json.findValuesAsText("org.opencontainers.image.ref.name").stream()
                            .filter(refName -> refName.contains("/") || refName.contains(":"))
                            .forEach(names::add);
                }
            }
            return names;
        } catch (IOException | RuntimeException e) {
            // The library reports some malformed headers with unchecked exceptions.
            return names;
        }
    }
}
