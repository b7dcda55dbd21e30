package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CAs and client certificates that containerd uses for the mirrored registries. Blocking; thread-safe. */
public record RegistryCertificates(Path root, Collection<Registry> registries) implements TlsFiles.Source {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryCertificates.class);

    /** Returns the certificates in {@code banyan.mirror.hosts-directory}; none if that is not set. */
    public static TlsFiles.Source from(MirrorSettings settings) {
        return settings.hostsDirectory()
                .<TlsFiles.Source>map(root -> new RegistryCertificates(
                        root, settings.containerdPorts().keySet()))
                .orElse(_ -> TlsFiles.NONE);
    }

    @Override
    public TlsFiles of(HttpUrl server) {
        return registries.stream()
                .filter(registry -> HttpUrl.of(registry.base()).server().equals(server.server()))
                .map(this::filesOf)
                .reduce(TlsFiles.NONE, TlsFiles::mergedWith);
    }

    private TlsFiles filesOf(Registry registry) {
        try {
            Optional<HostsFolder> found = new HostsDirectory(root).original(registry);
            if (found.isEmpty()) {
                return TlsFiles.NONE;
            }
            Path folder = found.get().path();
            String text = found.get().original().orElse("");
            HostsFile file = HostsFile.parse(folder, text);
            TlsFiles namedInFile =
                    file.routeTo(registry).map(HostsFile.Route::tls).orElse(TlsFiles.NONE);
            return file.hasHostTable() ? namedInFile : namedInFile.mergedWith(TlsFiles.findIn(folder));
        } catch (IOException e) {
            LOG.warn("connecting to {} without containerd's certificates: {}", registry.name(), e.toString());
            return TlsFiles.NONE;
        }
    }
}
