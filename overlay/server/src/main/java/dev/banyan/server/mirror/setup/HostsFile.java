package dev.banyan.server.mirror.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A parsed {@code hosts.toml}, the file that tells containerd which servers to try for a registry.
 *
 * @param folder the folder against which relative paths are resolved
 */
record HostsFile(Path folder, String text, ObjectNode root) {
    static final String NAME = "hosts.toml";

    private static final String HOST = "host";
    private static final Pattern TABLE_OR_END = Pattern.compile("(?m)^[ \\t]*\\[|\\z");

    /** A server that containerd tries, and its settings, in which all paths are absolute. */
    record Route(String url, JsonNode settings) {
        boolean leadsTo(HttpUrl server) {
            try {
                return HttpUrl.parse(url.contains("://") ? url : "https://" + url)
                        .authority()
                        // Many files refer to Docker Hub's server as docker.io or index.docker.io.
                        .replaceFirst("^(index\\.)?docker\\.io$", "registry-1.docker.io")
                        .replaceFirst("^localhost:", "127.0.0.1:")
                        .equals(server.authority().replaceFirst("^localhost:", "127.0.0.1:"));
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        boolean hasCapability(String capability) {
            JsonNode listed = settings.path("capabilities");
            return listed.isEmpty()
                    || listed.valueStream().anyMatch(one -> one.asText().equalsIgnoreCase(capability));
        }

        boolean skipsVerification() {
            return settings.path("skip_verify").asBoolean() && !url.startsWith("http://");
        }

        TlsFiles tls() {
            return new TlsFiles(
                    elements(settings.path("ca"))
                            .map(file -> Path.of(file.asText()))
                            .toList(),
                    elements(settings.path("client")).map(Route::client).toList());
        }

        private static TlsFiles.ClientCertificate client(JsonNode entry) {
            String certificate = (entry.isArray() ? entry.path(0) : entry).asText();
            String key = entry.path(1).asText();
            return new TlsFiles.ClientCertificate(Path.of(certificate), Path.of(key.isEmpty() ? certificate : key));
        }

        private static Stream<JsonNode> elements(JsonNode value) {
            return value.isTextual() ? Stream.of(value) : value.valueStream();
        }
    }

    static HostsFile parse(Path folder, String text) throws IOException {
        HostsFile file = new HostsFile(folder, text, Toml.parse(folder.resolve(NAME), text));
        try {
            file.tables().forEach(file::withAbsolutePaths);
        } catch (InvalidPathException e) {
            throw new IOException(folder.resolve(NAME) + " has an unusable path: " + e.getReason(), e);
        }
        return file;
    }

    private Stream<JsonNode> tables() {
        return Stream.concat(Stream.of(root), root.path(HOST).valueStream());
    }

    /** Throws if an invalid value would make containerd ignore the whole file. */
    void checkValues() throws IOException {
        Optional<String> invalid = tables().flatMap(JsonNode::propertyStream)
                .filter(entry -> !isValid(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        if (invalid.isPresent()) {
            throw new IOException(
                    folder.resolve(NAME) + " has an invalid '" + invalid.get() + "', so containerd ignores the file");
        }
    }

    private static boolean isValid(String key, JsonNode value) {
        return switch (key) {
            case "capabilities" ->
                value.isArray()
                        && value.valueStream().allMatch(one -> one.asText().matches("(?i)pull|resolve|push|referrers"));
            case "skip_verify", "override_path" -> value.isBoolean();
            case "ca", "client" -> value.isTextual() || value.isArray();
            case "header" -> value.isObject();
            default -> true;
        };
    }

    static String tableHeader(Object url) {
        return "[host." + Toml.quoted(url) + "]";
    }

    /**
     * Whether the file has a {@code host} table. If not, containerd 1 ignores the file, and finds the certificates in
     * its folder by their file name extensions.
     */
    boolean hasHostTable() {
        return root.has(HOST);
    }

    /** The routes in the order in which containerd tries them. The last one is the file's top-level {@code server}. */
    List<Route> routes(Registry registry) {
        String server = root.path("server").asText();
        Route last = new Route(server.isEmpty() ? registry.name() : server, withAbsolutePaths(root));
        return Stream.concat(hosts().stream(), Stream.of(last)).toList();
    }

    /** The first route that allows pulls and leads to the registry's base URL, which the node downloads from. */
    Optional<Route> routeTo(Registry registry) {
        return routes(registry).stream()
                .filter(route -> route.leadsTo(HttpUrl.of(registry.base())) && route.hasCapability("pull"))
                .findFirst();
    }

    private List<Route> hosts() {
        return root.path(HOST).properties().stream()
                .map(host -> new Route(host.getKey(), withAbsolutePaths(host.getValue())))
                .toList();
    }

    /** Returns the file's text with absolute paths, so that it has the same meaning in another folder. */
    String portableText() {
        return Toml.keyValueLines(withAbsolutePaths(root), "")
                + hosts().stream()
                        .map(host -> tableHeader(host.url()) + "\n" + Toml.keyValueLines(host.settings(), "  "))
                        .collect(Collectors.joining());
    }

    /** Copies a table without its {@code host} subtables, and makes its certificate and key paths absolute. */
    private JsonNode withAbsolutePaths(JsonNode table) {
        ObjectNode copy = root.objectNode();
        table.forEachEntry((key, value) -> copy.set(key, key.matches("ca|client") ? resolve(value) : value));
        return copy.without(HOST);
    }

    private JsonNode resolve(JsonNode paths) {
        if (paths.isArray()) {
            return root.arrayNode()
                    .addAll(paths.valueStream().map(this::resolve).toList());
        }
        return paths.asText().isEmpty()
                ? paths
                : TextNode.valueOf(folder.resolve(paths.asText()).toString());
    }

    /**
     * Returns the text with a host inserted as the first. Other bytes are unchanged; no final line break is added.
     *
     * @param table the lines of the host's table, without the last line break
     * @throws IOException if the table cannot be inserted without changing the meaning of the other lines
     */
    String withFirstHost(String table) throws IOException {
        Matcher position = TABLE_OR_END.matcher(text);
        while (position.find()) {
            String before = text.substring(0, position.start());
            String changed = before.isEmpty() || before.endsWith("\n")
                    ? before + table + "\n" + text.substring(position.start())
                    : before + "\n" + table;
            if (addsOnlyAFirstHost(changed)) {
                return changed;
            }
        }
        throw new IOException(folder.resolve(NAME) + " does not list its hosts as [host.\"URL\"] tables");
    }

    /** Verifies the insertion by parsing, because a line that looks like a table header may be part of an array or a string. */
    private boolean addsOnlyAFirstHost(String changed) {
        try {
            HostsFile other = parse(folder, changed);
            List<Route> hosts = other.hosts();
            return !hosts.isEmpty()
                    && hosts.subList(1, hosts.size()).equals(hosts())
                    && withAbsolutePaths(other.root).equals(withAbsolutePaths(root));
        } catch (IOException e) {
            return false;
        }
    }
}
