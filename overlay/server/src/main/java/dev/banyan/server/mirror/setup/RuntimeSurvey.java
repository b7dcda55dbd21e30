package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the configuration of a machine's container runtimes, and reports where they bypass the mirror. Blocking. */
public final class RuntimeSurvey {
    public enum Kind {
        /** A runtime pulls from a registry through the mirror. */
        USES,
        /** A runtime bypasses the mirror, or may do so in some of its versions. */
        BYPASSES,
        /** The runtime is meant to use the mirror, but is misconfigured. */
        BROKEN,
        /** The configuration is unreadable, its effect is uncertain, or images or layers might not be shared. */
        UNKNOWN
    }

    /**
     * One result of the survey.
     *
     * @param text one line with the problem and its remedy; for {@link Kind#USES}, the name of the runtime
     */
    public record Observation(Kind kind, String text) {}

    private interface RuntimeCheck {
        void examine() throws IOException;
    }

    private static final String CONTAINERD_CONFIG = "etc/containerd/config.toml";

    private final MirrorSettings settings;
    private final Path root;
    private final List<Observation> observations = new ArrayList<>();

    private RuntimeSurvey(MirrorSettings settings, Path root) {
        this.settings = settings;
        this.root = root;
    }

    /**
     * Examines the machine whose file system starts at {@code root}. Skips a runtime that is absent and unconfigured.
     */
    public static List<Observation> examineAll(MirrorSettings settings, Path root) {
        RuntimeSurvey survey = new RuntimeSurvey(settings, root);
        survey.examine("Docker", survey::examineDocker);
        if (!settings.containerdPorts().isEmpty()) {
            survey.examine("containerd", survey::examineContainerd);
            survey.examine("podman", survey::examinePodman);
        }
        return List.copyOf(survey.observations);
    }

    /** Returns a warning if containerd's configuration is unreadable, or does not name this hosts directory first. */
    public static Optional<String> warningIfUnused(Path directory, Path root) {
        Path file = root.resolve(CONTAINERD_CONFIG);
        try {
            ContainerdConfig config = ContainerdConfig.read(root, file);
            Path containerdDirectory = config.hostsDirectory(root);
            if (Files.notExists(file)
                    || !config.hasCri()
                    || (Files.exists(containerdDirectory) && Files.isSameFile(containerdDirectory, directory))) {
                return Optional.empty();
            }
            return Optional.of("Kubernetes may not read " + directory + ": config_path in " + file + " is "
                    + (config.configPath().isEmpty() ? "not set" : config.configPath()));
        } catch (IOException e) {
            return Optional.of("cannot check containerd's config_path: " + ContainerdSetup.describeFailure(e));
        }
    }

    private void examine(String runtime, RuntimeCheck check) {
        try {
            check.examine();
        } catch (IOException e) {
            add(
                    Kind.UNKNOWN,
                    "cannot read the configuration of " + runtime + ": " + ContainerdSetup.describeFailure(e));
        }
    }

    private void add(Kind kind, String text) {
        observations.add(new Observation(kind, text));
    }

    private boolean isInstalled(String program) {
        return Stream.of("usr/bin", "usr/sbin", "usr/local/bin")
                .anyMatch(path -> Files.exists(root.resolve(path).resolve(program)));
    }

    private void examineContainerd() throws IOException {
        Path file = root.resolve(CONTAINERD_CONFIG);
        Optional<Path> configuredHostsDirectory = settings.hostsDirectory();
        boolean servesOnlyDocker = isInstalled("dockerd") && !isInstalled("kubelet");
        boolean shouldReadConfig = (Files.exists(file) || isInstalled("containerd")) && !servesOnlyDocker;
        ContainerdConfig config =
                shouldReadConfig ? ContainerdConfig.read(root, file) : new ContainerdConfig(false, "", false);
        settings.contentStore()
                .flatMap(store -> new ContainerdStore(store).problem())
                .ifPresent(text -> add(Kind.UNKNOWN, text));
        if (settings.contentStore().isPresent() && config.discardsLayers()) {
            add(Kind.UNKNOWN, "containerd keeps no layers to share; set discard_unpacked_layers = false in " + file);
        }
        Kind bypassKind = configuredHostsDirectory.isPresent() ? Kind.BROKEN : Kind.BYPASSES;
        if (!config.hasCri()) {
            configuredHostsDirectory.ifPresent(directory -> examineHosts(directory, bypassKind));
        } else if (config.configPath().isEmpty()) {
            add(
                    bypassKind,
                    "containerd may bypass the mirror: " + file
                            + " has no config_path, which containerd 1 needs; set it"
                            + " to /etc/containerd/certs.d in the registry section of the CRI plugin, move any"
                            + " registry.mirrors and TLS settings from there into that directory, and restart containerd. In containerd 1, the last imported file with a CRI section replaces all others");
        } else {
            if (config.configPath().contains(":")) {
                add(
                        Kind.UNKNOWN,
                        "some versions of containerd 2 bypass the mirror, because config_path in " + file
                                + " is a list, as it is by default; name one directory");
            }
            examineHosts(config.hostsDirectory(root), bypassKind);
        }
    }

    private void examineHosts(Path path, Kind bypassKind) {
        settings.containerdPorts()
                .forEach((registry, port) -> examine(
                        "containerd", () -> examineHosts(new HostsDirectory(path), registry, port, bypassKind)));
    }

    private void examineHosts(HostsDirectory directory, Registry registry, int port, Kind bypassKind)
            throws IOException {
        Optional<Path> current = directory.current(registry);
        HostsFolder folder = current.isPresent() ? HostsFolder.read(current.get()) : directory.target(registry);
        List<HostsFile.Route> routes;
        try {
            HostsFile file = HostsFile.parse(folder.path(), folder.text().orElse(""));
            file.checkValues();
            routes = file.routes(registry);
        } catch (IOException e) {
            add(bypassKind, "containerd bypasses the mirror for " + registry.name() + ": " + e.getMessage());
            return;
        }
        String advice = "; run 'banyan mirror setup containerd --write " + directory.root() + "'";
        boolean isOutdated = folder.isGenerated();
        try {
            HostsPlan plan = HostsPlan.of(directory, registry, port);
            plan.sharingWarnings(settings).forEach(text -> add(Kind.UNKNOWN, text));
            isOutdated = isOutdated && !plan.isUpToDateIn(folder);
            if (plan.hasMirror() && !folder.isGenerated()) {
                advice = "; edit that file";
            }
        } catch (AccessDeniedException e) {
            throw e;
        } catch (IOException e) {
            advice += " after resolving this: " + ContainerdSetup.describeFailure(e);
        }
        if (portsOf(registry, port)
                .noneMatch(mirrorPort -> routes.getFirst().leadsTo(HttpUrl.parse("http://127.0.0.1:" + mirrorPort)))) {
            add(
                    bypassKind,
                    "containerd bypasses the mirror for " + registry.name() + ": " + folder.file()
                            + (folder.text().isEmpty()
                                    ? " does not exist"
                                    : " leads to "
                                            + HttpUrl.redact(routes.getFirst().url()) + " first, not to 127.0.0.1:"
                                            + port)
                            + advice);
            return;
        }
        add(Kind.USES, "containerd");
        // Check only paths in the hosts directory: others may exist on the host but not in this container.
        List<Path> missing = routes.stream()
                .flatMap(route -> route.tls().paths().stream())
                .filter(path -> path.startsWith(directory.root()) && Files.notExists(path))
                .distinct()
                .toList();
        for (Path path : missing) {
            add(
                    Kind.BROKEN,
                    "containerd cannot pull from " + registry.name() + ": " + folder.file() + " names " + path
                            + ", which does not exist" + advice);
        }
        if (isOutdated && missing.isEmpty()) {
            add(Kind.BROKEN, folder.file() + " hides other settings or certificates of " + registry.name() + advice);
        }
    }

    private Stream<Integer> portsOf(Registry registry, int extraPort) {
        return settings.registryPorts().stream()
                .filter(port ->
                        port == extraPort || registry.equals(settings.ports().get(port)));
    }

    private void examineDocker() throws IOException {
        if (!isInstalled("dockerd")) {
            return;
        }
        DockerDaemonConfig daemon = DockerDaemonConfig.read(root.resolve("etc"));
        String advice = "; see 'banyan mirror setup docker'";
        if (daemon.mirrors().stream().anyMatch(mirror -> Loopback.isLocalPort(settings.port(), mirror))) {
            add(
                    Kind.BROKEN,
                    "registry-mirrors in " + daemon.file() + " names banyan.mirror.port, which serves pushed images"
                            + " to Docker and not those of Docker Hub" + advice);
        }
        HostsDirectory hosts = new HostsDirectory(root.resolve("etc/docker/certs.d"));
        String firstMirror = daemon.mirrors().stream().findFirst().orElse("");
        for (Map.Entry<Registry, Integer> entry : settings.containerdPorts().entrySet()) {
            Registry registry = entry.getKey();
            boolean isHub = registry.name().equals(Registry.DOCKER_HUB);
            if (isHub
                    && settings.dockerPort()
                            .filter(port -> Loopback.isLocalPort(port, firstMirror))
                            .isPresent()) {
                add(Kind.USES, "Docker");
            } else if (daemon.settings().at("/features/containerd-snapshotter").asBoolean()) {
                examineHosts(hosts, registry, entry.getValue(), Kind.BYPASSES);
            } else {
                add(
                        Kind.BYPASSES,
                        "Docker bypasses the mirror for " + registry.name() + ": " + daemon.file()
                                + (isHub
                                        ? " does not name it first in registry-mirrors"
                                        : " does not enable the containerd image store")
                                + advice);
            }
        }
    }

    private void examinePodman() throws IOException {
        if (!isInstalled("podman") && !isInstalled("crio")) {
            return;
        }
        PodmanRegistries podmanConfig = PodmanRegistries.read(root.resolve("etc"));
        for (Registry registry : settings.containerdPorts().keySet()) {
            for (PodmanRegistries.Entry entry : podmanConfig.entriesFor(registry)) {
                if (portsOf(registry, 0).anyMatch(entry::startsWithMirror)) {
                    add(Kind.USES, "podman");
                } else if (!entry.blocksOrRemaps(registry)) {
                    add(
                            Kind.BYPASSES,
                            "podman and CRI-O bypass the mirror for " + entry.prefix() + ": " + entry.file()
                                    + " does not name its port in banyan.mirror.ports as the first mirror; see 'banyan mirror setup podman'");
                }
            }
        }
    }
}
