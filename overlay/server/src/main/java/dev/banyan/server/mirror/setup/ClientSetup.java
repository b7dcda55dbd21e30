package dev.banyan.server.mirror.setup;

import dev.banyan.server.mirror.config.MirrorSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Generates, as text to print, the configuration that makes a container runtime or a package manager use the mirrors. */
public final class ClientSetup {
    public enum Client {
        /** On its own, or as the runtime of Kubernetes. */
        CONTAINERD,
        DOCKER,
        /** Also CRI-O, buildah and skopeo. */
        PODMAN,
        /** The huggingface_hub library and the programs that use it. */
        HUGGINGFACE,
        APT,
        MAVEN,
        /** Also any other HTTP client. */
        CURL,
        PIP,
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

    private ClientSetup(MirrorSettings settings, Optional<Path> caFile, Path etc) {
        this.settings = settings;
        this.caFile = caFile;
        this.etc = etc;
    }

    /**
     * Returns the lines of all configuration files or shell snippets. Each file begins with its path, as a comment.
     *
     * @param caFile the additional certificate authorities that the node trusts; the client needs them when it bypasses the mirror
     * @param etc the machine's {@code /etc}, which is searched for the settings that the client already has
     */
    public static List<String> generate(Client client, MirrorSettings settings, Optional<Path> caFile, Path etc) {
        ClientSetup setup = new ClientSetup(settings, caFile, etc);
        switch (client) {
            case CONTAINERD -> setup.containerd();
            case DOCKER -> setup.docker();
            case PODMAN -> setup.podman();
            case HUGGINGFACE -> setup.addForEachOrigin(HttpClientSetup::huggingFace);
            case APT -> setup.addForEachOrigin(HttpClientSetup::apt);
            case MAVEN -> setup.addForEachOrigin(HttpClientSetup::maven);
            case CURL -> setup.addForEachOrigin(HttpClientSetup::curl);
            case PIP -> setup.addForEachOrigin(HttpClientSetup::pip);
            case NPM -> setup.addForEachOrigin(HttpClientSetup::npm);
        }
        return List.copyOf(setup.lines);
    }

    private void add(String... newLines) {
        lines.addAll(List.of(newLines));
    }

    private void addForEachOrigin(Function<HttpClientSetup, List<String>> snippet) {
        settings.http().forEach((port, origin) -> lines.addAll(snippet.apply(new HttpClientSetup(port, origin))));
    }

    private void containerd() {
        Path directory = etc.resolve("containerd/certs.d");
        addHostsFiles(directory);
        add(
                "# For Kubernetes, set this in the registry section of the CRI plugin in config.toml:",
                "#   config_path = " + Toml.quoted(directory),
                "# Remove any registry.mirrors from that section: containerd refuses to have both.");
    }

    private void addHostsFiles(Path directory) {
        settings.containerdPorts().forEach((registry, port) -> {
            try {
                addHostsFile(HostsPlan.of(new HostsDirectory(directory), registry, port));
            } catch (IOException e) {
                add("# No file for " + registry.name() + ": " + ContainerdSetup.describeFailure(e), "");
            }
        });
        add(
                "# The files include the settings that apply on this machine. Pulls fail if a path in them does not exist.",
                "# 'banyan mirror setup containerd --write " + directory + "' writes them, and --undo reverts that.");
    }

    private void addHostsFile(HostsPlan plan) throws IOException {
        if (plan.hasMirror()) {
            add(
                    "# The mirror of " + plan.registry().name() + " is already in "
                            + plan.source().file(),
                    "");
            return;
        }
        Optional<Path> ca = caFile.filter(_ -> plan.registry().usesTls()).map(Path::toAbsolutePath);
        List<Path> authorities = Stream.concat(plan.tls().authorities().stream(), ca.stream())
                .distinct()
                .toList();
        String text = plan.fallbackFile(ca).withFirstHost(plan.mirrorTable("", authorities));
        add("# " + plan.target().file());
        text.lines().forEach(this::add);
        plan.notes().forEach(note -> add("# Note: " + note));
        plan.sharingWarnings(settings).forEach(note -> add("# Note: " + note));
        add("");
    }

    private void docker() {
        Optional<Integer> port = settings.dockerPort();
        if (port.isPresent()) {
            try {
                DockerDaemonConfig daemon = DockerDaemonConfig.read(etc);
                add("# " + daemon.file() + ", with this machine's other settings; then restart Docker");
                daemon.withMirror(port.get(), settings.registryPorts()).lines().forEach(this::add);
                add("# Docker does not start if its command line has --registry-mirror too.", "");
            } catch (IOException e) {
                add("# No file for Docker Hub: " + ContainerdSetup.describeFailure(e), "");
            }
        } else {
            add(
                    "# For images of Docker Hub, Docker needs a port of its own: banyan.mirror.ports { \"5001\" = \"docker.io\" }");
        }
        add("# For other registries, with the containerd image store:");
        addHostsFiles(etc.resolve("docker/certs.d"));
    }

    private void podman() {
        if (settings.ports().isEmpty()) {
            add(
                    "# Podman does not name the registry to a mirror, so each needs a port: banyan.mirror.ports { \"5001\" = \"ghcr.io\" }");
            return;
        }
        try {
            podman(PodmanRegistries.read(etc));
        } catch (IOException e) {
            add("# No file for podman: " + ContainerdSetup.describeFailure(e));
        }
    }

    private void podman(PodmanRegistries existingConfig) {
        Map<PodmanRegistries.Entry, Integer> mirrorPortByEntry = new LinkedHashMap<>();
        settings.ports().forEach((port, registry) -> {
            for (PodmanRegistries.Entry entry : existingConfig.entriesFor(registry)) {
                if (entry.startsWithMirror(port)) {
                    add("# The mirror of " + entry.prefix() + " is already in " + entry.file());
                } else if (entry.blocksOrRemaps(registry)) {
                    add("# No entry for " + entry.prefix() + ", which is blocked or remapped in " + entry.file());
                } else {
                    mirrorPortByEntry.putIfAbsent(entry, port);
                }
            }
        });
        if (mirrorPortByEntry.isEmpty()) {
            return;
        }
        add("# " + existingConfig.fileAfter(List.copyOf(mirrorPortByEntry.keySet())));
        mirrorPortByEntry.forEach((entry, port) -> add(entry.withMirror(port).split("\n", -1)));
        add(
                "# The node always verifies TLS, and does not read podman's certs.d unless banyan.origin.certificates-directory names it.");
        add(
                "# The entries repeat and override those that apply on this machine. Delete the file to undo the set-up.",
                "# If you verify signatures, repeat the registry's entry in registries.d under the mirror's address.");
    }
}
