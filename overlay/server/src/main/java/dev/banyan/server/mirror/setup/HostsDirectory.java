package dev.banyan.server.mirror.setup;

import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * containerd's {@code config_path}: a directory with a folder of settings for each registry. containerd looks for {@code HOST_PORT_},
 * {@code HOST:PORT} and {@code _default}, and uses only the first folder that exists, even if it is empty. Blocking.
 */
record HostsDirectory(Path root) {
    private static final String DEFAULT = "_default";

    HostsDirectory {
        root = root.toAbsolutePath();
    }

    private List<Path> candidates(Registry registry) {
        return Stream.of(registry.name().replaceFirst(":(\\d+)$", "_$1_"), registry.name(), DEFAULT)
                .map(root::resolve)
                .toList();
    }

    /** The folder that containerd uses now. */
    Optional<Path> current(Registry registry) {
        return candidates(registry).stream()
                .filter(path -> !Files.notExists(path))
                .findFirst();
    }

    /** The folder that containerd would use without Banyan's changes. */
    Optional<HostsFolder> original(Registry registry) throws IOException {
        for (Path path : candidates(registry)) {
            HostsFolder folder = HostsFolder.read(path);
            if (!folder.isCreatedByBanyan()) {
                return Optional.of(folder);
            }
        }
        return Optional.empty();
    }

    /** The folder to add the mirror to; never {@code _default}, which other registries share. It need not exist. */
    HostsFolder target(Registry registry) throws IOException {
        Optional<HostsFolder> registryFolder =
                original(registry).filter(folder -> !folder.path().endsWith(DEFAULT));
        return registryFolder.isPresent()
                ? registryFolder.get()
                : HostsFolder.read(candidates(registry).getFirst());
    }

    /**
     * Whether the folder's {@code hosts.toml} names TLS files in one of the registry's folders, but below another root
     * and at a path that does not exist here. That suggests that containerd sees this directory at another path, and
     * would not find the paths that this process writes.
     */
    boolean isMountedElsewhere(Registry registry, HostsFolder folder) throws IOException {
        return HostsFile.parse(folder.path(), folder.text().orElse("")).routes(registry).stream()
                .flatMap(route -> route.tls().paths().stream())
                .map(Path::getParent)
                .anyMatch(parent -> parent != null
                        && !parent.startsWith(root)
                        && Files.notExists(parent)
                        && candidates(registry).stream()
                                .anyMatch(registryFolder -> parent.endsWith(root.relativize(registryFolder))));
    }

    List<Path> folders() throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(root)) {
            return entries.filter(Files::isDirectory).sorted().toList();
        }
    }
}
