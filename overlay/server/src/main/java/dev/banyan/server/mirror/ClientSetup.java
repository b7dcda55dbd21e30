package dev.banyan.server.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the configuration files that make a container client pull through the mirror. */
public final class ClientSetup {
    /** A client of a mirror. */
    public enum Client {
        /** Also under Kubernetes. */
        CONTAINERD,
        /** The Docker engine. */
        DOCKER,
        /** Also CRI-O, buildah and skopeo. */
        PODMAN,
        /** The huggingface_hub library and the programs that use it. */
        HUGGINGFACE,
        /** Debian's package manager. */
        APT,
        /** Apache Maven. */
        MAVEN,
        /** Also any other HTTP client. */
        CURL,
        /** Python's package installer. */
        PIP,
        /** The package manager of Node.js. */
        NPM;

        /** Whether this client uses the registry mirror, as opposed to the HTTP mirror. */
        public boolean pullsImages() {
            return this == CONTAINERD || this == DOCKER || this == PODMAN;
        }
    }

    private final MirrorSettings settings;
    private final Optional<Path> caFile;
    private final Path etc;
    private final List<String> lines = new ArrayList<>();
    private final Map<Path, String> hostsFiles = new LinkedHashMap<>();

    private ClientSetup(MirrorSettings settings, Optional<Path> caFile, Path etc) {
        this.settings = settings;
        this.caFile = caFile;
        this.etc = etc;
    }

    /**
     * Returns the lines of all files. A comment with its path precedes each file.
     *
     * @param caFile the additional certificate authorities that the node trusts; the client needs them when it bypasses the mirror
     * @param etc the machine's {@code /etc}, which is searched for certificates that the client uses already
     */
    public static List<String> of(Client client, MirrorSettings settings, Optional<Path> caFile, Path etc) {
        ClientSetup setup = new ClientSetup(settings, caFile, etc);
        switch (client) {
            case CONTAINERD -> setup.containerd();
            case DOCKER -> setup.docker();
            case PODMAN -> setup.podman();
            case HUGGINGFACE -> setup.eachOrigin(HttpClientSetup::huggingFace);
            case APT -> setup.eachOrigin(HttpClientSetup::apt);
            case MAVEN -> setup.eachOrigin(HttpClientSetup::maven);
            case CURL -> setup.eachOrigin(HttpClientSetup::curl);
            case PIP -> setup.eachOrigin(HttpClientSetup::pip);
            case NPM -> setup.eachOrigin(HttpClientSetup::npm);
        }
        return List.copyOf(setup.lines);
    }

    /** Returns the content of each {@code hosts.toml} below containerd's {@code config_path}. */
    public static Map<Path, String> containerdFiles(MirrorSettings settings, Optional<Path> caFile, Path directory) {
        ClientSetup setup = new ClientSetup(settings, caFile, directory);
        setup.hostsFiles(directory);
        return setup.hostsFiles;
    }

    private void add(String... more) {
        lines.addAll(List.of(more));
    }

    private void eachOrigin(Function<HttpClientSetup, List<String>> snippet) {
        settings.http().forEach((port, origin) -> lines.addAll(snippet.apply(new HttpClientSetup(port, origin))));
    }

    private void containerd() {
        Path directory = etc.resolve("containerd/certs.d");
        hostsFiles(directory);
        add(
                "# For Kubernetes, set this in the registry section of the CRI plugin in config.toml:",
                "#   config_path = " + quoted(directory),
                "# Remove any registry.mirrors from that section: containerd refuses to have both.");
    }

    private void hostsFiles(Path directory) {
        if (settings.port() == 0) {
            settings.ports().forEach((port, registry) -> hostsFile(directory, registry, port));
        } else {
            settings.registries().values().forEach(registry -> hostsFile(directory, registry, settings.port()));
            settings.ports().forEach((port, registry) -> {
                if (!settings.registries().containsKey(registry.name())) {
                    hostsFile(directory, registry, port);
                }
            });
        }
        add(
                "# Each file replaces the _default directory, and any *.crt, *.cert and *.key files, for its registry.",
                "# Carry over what you need from them, such as ca = \"PATH\" below the server line.");
    }

    private void hostsFile(Path directory, Registry registry, int port) {
        String folder = registry.name().replaceFirst(":(\\d+)$", "_$1_");
        Path file = directory.resolve(folder).resolve("hosts.toml");
        add("# " + file);
        int first = lines.size();
        add("server = \"" + registry.base() + "\"");
        if (registry.hasApiPath()) {
            add("override_path = true");
        }
        if (registry.usesTls()) {
            // containerd reads the first of these that exists.
            certificates(Stream.of(folder, registry.name(), "_default")
                    .map(directory::resolve)
                    .filter(Files::isDirectory)
                    .findFirst()
                    .map(this::list)
                    .orElse(List.of()));
        }
        add(
                "",
                "[host.\"http://127.0.0.1:" + port + "\"]",
                "  capabilities = [\"pull\", \"resolve\"]",
                "  dial_timeout = \"1s\"",
                "");
        hostsFiles.put(file, String.join("\n", lines.subList(first, lines.size())));
    }

    /** containerd finds certificates by their extension only while there is no hosts.toml. */
    private void certificates(List<Path> present) {
        List<String> authorities = Stream.concat(
                        present.stream().filter(file -> file.toString().endsWith(".crt")),
                        caFile.map(Path::toAbsolutePath).stream())
                .distinct()
                .map(ClientSetup::quoted)
                .toList();
        if (!authorities.isEmpty()) {
            add("ca = " + authorities);
        }
        String pairs = present.stream()
                .filter(file -> file.toString().endsWith(".cert"))
                .map(certificate -> {
                    Path key = Path.of(certificate.toString().replaceFirst("\\.cert$", ".key"));
                    return "[" + quoted(certificate) + ", " + (present.contains(key) ? quoted(key) : "\"\"") + "]";
                })
                .collect(Collectors.joining(", "));
        if (!pairs.isEmpty()) {
            add("client = [" + pairs + "]");
        }
    }

    private List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException e) {
            add("# Cannot read " + directory + "; run this command as root to include the certificates there.");
            return List.of();
        }
    }

    private static String quoted(Path path) {
        return "\"" + path.toString().replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** Docker uses mirrors for Docker Hub only, and does not name the registry to them. */
    private void docker() {
        Optional<Integer> port = settings.ports().entrySet().stream()
                .filter(entry -> entry.getValue().name().equals(Registry.DOCKER_HUB))
                .map(Map.Entry::getKey)
                .findFirst();
        if (port.isPresent()) {
            add(
                    "# " + etc.resolve("docker/daemon.json") + ", then restart Docker",
                    "{ \"registry-mirrors\": [\"http://127.0.0.1:" + port.get() + "\"] }",
                    "");
        } else {
            add(
                    "# For images of Docker Hub, Docker needs a port of its own: banyan.mirror.ports { \"5001\" = \"docker.io\" }");
        }
        add("# For other registries, with the containerd image store:");
        hostsFiles(etc.resolve("docker/certs.d"));
    }

    private void podman() {
        if (settings.ports().isEmpty()) {
            add(
                    "# Podman does not name the registry to a mirror, so each needs a port: banyan.mirror.ports { \"5001\" = \"ghcr.io\" }");
            return;
        }
        add("# " + etc.resolve("containers/registries.conf.d/50-mirror.conf"));
        settings.ports().forEach((port, registry) -> {
            add("[[registry]]", "location = \"" + registry.name() + "\"");
            if (!registry.usesTls() && registry.isAtItsName()) {
                add("insecure = true");
            }
            add("[[registry.mirror]]", "location = \"127.0.0.1:" + port + "\"", "insecure = true", "");
        });
        add(
                "# Each entry replaces an earlier one for the same registry, including its mirrors and its blocked flag.",
                "# If registries.conf has one, add the [[registry.mirror]] table there instead.",
                "# If you verify signatures, repeat the registry's entry in registries.d under the mirror's address.");
    }
}
