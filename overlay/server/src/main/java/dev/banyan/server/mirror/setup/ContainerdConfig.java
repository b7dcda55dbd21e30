package dev.banyan.server.mirror.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The settings for Kubernetes' image pulls in containerd's {@code config.toml} and its imports.
 *
 * @param hasCri whether the CRI plugin, through which Kubernetes pulls images, is enabled
 * @param configPath the CRI plugin's {@code config_path}; empty if the plugin reads no hosts.toml
 * @param discardsLayers whether layers are deleted from the content store once they are unpacked
 */
record ContainerdConfig(boolean hasCri, String configPath, boolean discardsLayers) {
    /** The first version of the file format in which config_path has a default. Introduced by containerd 2. */
    private static final int VERSION_WITH_DEFAULT = 3;

    private static final String DEFAULT_PATH = "/etc/containerd/certs.d:/etc/docker/certs.d";

    /** @param root the root of the machine's file system */
    static ContainerdConfig read(Path root, Path file) throws IOException {
        JsonNode main = parse(file);
        List<JsonNode> parts = new ArrayList<>(List.of(main));
        for (JsonNode pattern : main.path("imports")) {
            String text = pattern.asText();
            for (Path imported :
                    expandGlob(text.startsWith("/") ? root.resolve(text.substring(1)) : file.resolveSibling(text))) {
                parts.add(parse(imported));
            }
        }
        boolean hasCri = true;
        boolean isContainerd2Format = main.path("version").asInt() >= VERSION_WITH_DEFAULT;
        String configPath = isContainerd2Format ? DEFAULT_PATH : "";
        for (JsonNode part : parts) {
            hasCri &= part.path("disabled_plugins")
                    .valueStream()
                    .noneMatch(name -> name.asText().endsWith("cri"));
            for (Map.Entry<String, JsonNode> plugin : part.path("plugins").properties()) {
                String pluginConfigPath =
                        plugin.getValue().at("/registry/config_path").asText();
                // In containerd 1, an import replaces the whole section of a plugin, even if it only adds a runtime.
                boolean replaces = !isContainerd2Format && plugin.getKey().endsWith("cri");
                if (replaces
                        || !pluginConfigPath.isEmpty()
                        || !plugin.getValue().at("/registry/mirrors").isEmpty()) {
                    configPath = pluginConfigPath;
                }
            }
        }
        boolean discardsLayers = parts.stream()
                .flatMap(part -> part.findValues("discard_unpacked_layers").stream())
                .reduce((_, later) -> later)
                .filter(JsonNode::asBoolean)
                .isPresent();
        return new ContainerdConfig(hasCri, configPath, discardsLayers);
    }

    /** The first directory of {@link #configPath}. */
    Path hostsDirectory(Path root) {
        return root.resolve(configPath.replaceAll("^/+|:.*", ""));
    }

    private static JsonNode parse(Path file) throws IOException {
        return Toml.parse(file, Toml.readIfExists(file).orElse(""));
    }

    private static NavigableSet<Path> expandGlob(Path pattern) throws IOException {
        NavigableSet<Path> files = new TreeSet<>();
        Path directory = pattern.getParent();
        if (directory != null && Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found =
                    Files.newDirectoryStream(directory, String.valueOf(pattern.getFileName()))) {
                found.forEach(files::add);
            }
        }
        return files;
    }
}
