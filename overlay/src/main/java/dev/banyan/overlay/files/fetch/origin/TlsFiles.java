package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.net.url.HttpUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CA files and client certificates that apply to one origin server only.
 *
 * @param authorities CA files, which are trusted in addition to those for all origins
 * @param clients the client certificates to offer if the server requests one
 */
public record TlsFiles(List<Path> authorities, List<ClientCertificate> clients) {
    /** The {@code Cache-Control} directive with which this node marks responses obtained with a client certificate. */
    public static final String CLIENT_CERTIFICATE_DIRECTIVE = "client-certificate";

    public static final TlsFiles NONE = new TlsFiles(List.of(), List.of());

    /** The PEM files of a certificate chain and of its key, which may be the same file. */
    public record ClientCertificate(Path certificate, Path key) {}

    /** Finds the current files of a server. Blocking; any thread. */
    @FunctionalInterface
    public interface Source {
        TlsFiles of(HttpUrl server);
    }

    /** A directory with one subdirectory for each {@code HOST[:PORT]}, like Docker's {@code certs.d}. */
    record Directory(Optional<Path> root) implements Source {
        @Override
        public TlsFiles of(HttpUrl server) {
            // Windows does not allow a colon in a file name; Docker omits it there too.
            String name = OperatingSystem.current() == OperatingSystem.WINDOWS
                    ? server.authority().replace(":", "")
                    : server.authority();
            return root.map(path -> findIn(path.resolve(name))).orElse(NONE);
        }
    }

    public TlsFiles {
        authorities = List.copyOf(authorities);
        clients = List.copyOf(clients);
    }

    /** Finds CAs ({@code *.crt}) and client certificates ({@code *.cert}, {@code *.key}) in a directory, if it can be listed. */
    public static TlsFiles findIn(Path directory) {
        String[] listed = directory.toFile().list();
        List<String> names = Stream.of(listed == null ? new String[0] : listed)
                .filter(name -> !Files.isDirectory(directory.resolve(name)))
                .sorted()
                .toList();
        List<Path> authorities = new ArrayList<>();
        List<ClientCertificate> clients = new ArrayList<>();
        for (String name : names) {
            if (name.endsWith(".crt")) {
                authorities.add(directory.resolve(name));
            } else if (name.endsWith(".cert")) {
                String key = name.replaceFirst("cert$", "key");
                clients.add(new ClientCertificate(
                        directory.resolve(name), directory.resolve(names.contains(key) ? key : name)));
            }
        }
        return new TlsFiles(authorities, clients);
    }

    public TlsFiles mergedWith(TlsFiles other) {
        return new TlsFiles(
                Stream.concat(authorities.stream(), other.authorities.stream())
                        .distinct()
                        .toList(),
                Stream.concat(clients.stream(), other.clients.stream())
                        .distinct()
                        .toList());
    }

    public List<Path> paths() {
        return Stream.concat(
                        authorities.stream(),
                        clients.stream().flatMap(client -> Stream.of(client.certificate(), client.key())))
                .distinct()
                .toList();
    }
}
