package dev.banyan.server.mirror.config;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings of {@code banyan.mirror}.
 *
 * @param port the port for clients that name the registry in each request, and for pushed images; 0 for none
 * @param registries the registries served on that port, by name
 * @param ports the registries that have a dedicated port, by port
 * @param withoutOrigin whether, during a registry outage, all cached images are served to the users who may read
 *     private content, without the registry's authorization; tags then resolve to their last known digests
 * @param http the origins of the HTTP mirror, by port
 * @param pushedNames the registries, namespaces and repositories in which pushed images override the registry's
 * @param hostsDirectory containerd's {@code config_path}, in which the node reads certificates and updates its entries
 * @param publicMaxAge an image is served during an outage if it was found to be public within this time; zero for never
 * @param publicTags whether {@code publicMaxAge} also applies to tags, although any member can forge a tag's digest
 * @param users the local users, besides root and the node's user, who may read private content; {@code *} for all
 * @param contentStore containerd's content store, whose blobs the node offers to the group
 */
public record MirrorSettings(
        int port,
        SortedMap<String, Registry> registries,
        SortedMap<Integer, Registry> ports,
        boolean withoutOrigin,
        SortedMap<Integer, MirroredOrigin> http,
        List<String> pushedNames,
        Optional<Path> hostsDirectory,
        Duration publicMaxAge,
        boolean publicTags,
        List<String> users,
        Optional<Path> contentStore) {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorSettings.class);

    private static final int PORT_MAX = 65_535;

    public static MirrorSettings from(Section section) {
        TreeMap<String, Registry> registries = new TreeMap<>();
        for (String text : section.texts("registries")) {
            Registry registry = parse(section, "registries", text, Registry::parse);
            Registry other = registries.put(registry.name(), registry);
            if (other != null && !other.base().equals(registry.base())) {
                LOG.warn(
                        "banyan.mirror.registries names {} twice; using {}, not {}. Write NAME=URL to distinguish them",
                        registry.name(),
                        registry.base(),
                        other.base());
            }
        }
        SortedMap<Integer, Registry> ports = byPort(section, "ports", "ghcr.io", Registry::parse);
        // "http" may be absent, because a configuration written for an older Banyan may replace the whole section,
        // including its defaults.
        SortedMap<Integer, MirroredOrigin> http = section.has("http")
                ? byPort(section, "http", "https://huggingface.co", MirroredOrigin::parse)
                : new TreeMap<>();
        int port = section.intBetween(0, PORT_MAX, "port");
        List<String> pushedNames = section.texts("pushed-names", List.of());
        for (String name : pushedNames) {
            if (!name.matches("[a-z0-9_-]+[.:][a-z0-9_.:-]+(/[a-z0-9_.-]+)*")) {
                throw section.invalid(
                        "pushed-names",
                        "must list names with their registry and without a tag, such as docker.io/team, but contains '"
                                + name + "'");
            }
        }
        for (int httpPort : http.keySet()) {
            if (httpPort == port || ports.containsKey(httpPort)) {
                throw section.invalid("http", "port " + httpPort + " already serves a registry; choose another port");
            }
        }
        return new MirrorSettings(
                port,
                registries,
                ports,
                section.flag("serve-without-origin", false),
                http,
                pushedNames,
                section.optionalPath("hosts-directory", ""),
                section.durationBetween(
                        Duration.ZERO, Duration.ofDays(365), "public-image-max-age", Duration.ofDays(1)),
                section.flag("serve-public-tags", false),
                section.texts("users", List.of()),
                section.optionalPath("content-store", ""));
    }

    private static <T> SortedMap<Integer, T> byPort(
            Section section, String key, String example, Function<String, T> parser) {
        TreeMap<Integer, T> values = new TreeMap<>();
        for (Map.Entry<String, String> entry : section.textsByName(key).entrySet()) {
            String port = entry.getKey();
            boolean isPort = port.matches("[1-9][0-9]{0,4}") && Integer.parseInt(port) <= PORT_MAX;
            if (!isPort) {
                throw section.invalid(
                        key,
                        "must have port numbers as keys, such as \"5001\" = \"" + example + "\", was '" + port + "'");
            }
            values.put(Integer.valueOf(port), parse(section, key, entry.getValue(), parser));
        }
        return values;
    }

    private static <T> T parse(Section section, String key, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw section.invalid(key, String.valueOf(e.getMessage()));
        }
    }

    public Optional<Registry> registry(String name) {
        return Stream.concat(registries.values().stream(), ports.values().stream())
                .filter(registry -> registry.name().equals(name))
                .findFirst();
    }

    /**
     * Whether a URL is below the API of a mirrored registry, and has no segment, such as {@code ..}, that the server
     * could resolve to another path.
     */
    public boolean isRegistryUrl(HttpUrl url) {
        return !url.path().matches(".*(/\\.|%(?i:2e|2f|5c|25)|[;\\\\]).*")
                && Stream.concat(registries.values().stream(), ports.values().stream())
                        .anyMatch(registry -> url.toString()
                                .startsWith(HttpUrl.of(registry.apiUrl("/v2/")).toString()));
    }

    /** The port dedicated to Docker Hub. */
    public Optional<Integer> dockerPort() {
        return ports.entrySet().stream()
                .filter(entry -> entry.getValue().name().equals(Registry.DOCKER_HUB))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** The port at which containerd finds each registry. */
    public SortedMap<Registry, Integer> containerdPorts() {
        SortedMap<Registry, Integer> found = new TreeMap<>(Comparator.comparing(Registry::name));
        if (port > 0) {
            registries.values().forEach(registry -> found.put(registry, port));
        }
        ports.forEach((dedicatedPort, registry) -> found.putIfAbsent(registry, dedicatedPort));
        return found;
    }

    public List<Integer> registryPorts() {
        List<Integer> all = new ArrayList<>(ports.keySet());
        if (port > 0) {
            all.add(port);
        }
        return all;
    }

    public boolean hasRegistryPort() {
        return !registryPorts().isEmpty();
    }
}
