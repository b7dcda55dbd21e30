package dev.banyan.server.mirror.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The plan for adding the mirror to containerd's configuration of one registry. All routes that apply without Banyan
 * remain as fallbacks.
 *
 * @param target the folder that gets the mirror's entry
 * @param source the folder that applies without Banyan; the target if there is none
 * @param configured the operator's file in the source, which may have no content
 */
record HostsPlan(Registry registry, int port, HostsFolder target, HostsFolder source, HostsFile configured) {
    /** @throws IOException with the reason if the mirror cannot be added safely */
    static HostsPlan of(HostsDirectory directory, Registry registry, int port) throws IOException {
        if (registry.name().matches("[._].*")) {
            throw new IOException("'" + registry.name() + "' is not a host name");
        }
        HostsFolder target = directory.target(registry);
        HostsFolder source = directory.original(registry).orElse(target);
        HostsFile configured = HostsFile.parse(source.path(), source.original().orElse(""));
        configured.checkValues();
        HostsPlan plan = new HostsPlan(registry, port, target, source, configured);
        if (!plan.hasMirror()) {
            plan.requireSafe();
        }
        return plan;
    }

    private void requireSafe() throws IOException {
        if (target.isLinked()) {
            throw new IOException(target.file() + " or its directory is a symbolic link; add the mirror at its source");
        }
        if (!source.isCreatedByBanyan() && !Files.isReadable(source.path())) {
            throw new IOException("cannot list " + source.path());
        }
        if (registry.isCanonicalServer() && configured.routeTo(registry).isEmpty()) {
            throw new IOException(source.file() + " does not permit pulls from " + registry.base() + upstreamAdvice());
        }
        if (configured
                .routeTo(registry)
                .filter(route -> route.settings().has("dial_addr"))
                .isPresent()) {
            // The node ignores dial_addr, so it would send the client's credentials to whatever host DNS returns.
            throw new IOException(
                    source.file() + " reaches " + registry.base()
                            + " through dial_addr, which the node cannot; configure a TCP address as NAME=URL in banyan.mirror");
        }
        List<Path> namedTlsFiles = firstRoute().tls().paths();
        if (!configured.text().isEmpty()
                && !configured.hasHostTable()
                && !namedTlsFiles.containsAll(TlsFiles.findIn(source.path()).paths())) {
            throw new IOException(source.file() + " has no [host] table, so some versions of containerd use the"
                    + " certificates beside it; name them in the file with 'ca' and 'client'");
        }
        for (Path path : namedTlsFiles) {
            if (!configured.hasHostTable() && Files.notExists(path)) {
                throw new IOException(source.file() + " names " + path + ", which does not exist here; some versions of"
                        + " containerd ignore the file only until it has a [host] table");
            }
        }
    }

    private HostsFile.Route firstRoute() {
        return configured.routes(registry).getFirst();
    }

    private String upstreamAdvice() {
        return "; to download through " + firstRoute().url() + ", write \"" + registry.name() + "="
                + firstRoute().url() + "\" in banyan.mirror";
    }

    String mirrorUrl() {
        return "http://127.0.0.1:" + port;
    }

    /** Whether the operator has added the mirror already. */
    boolean hasMirror() {
        return configured.routes(registry).stream().anyMatch(route -> route.leadsTo(HttpUrl.parse(mirrorUrl())));
    }

    /** Whether Banyan generates the target's whole file, rather than only the mirror's entry in it. */
    boolean isGenerated() {
        return target.isGenerated();
    }

    /** The operator's certificates for the server from which the node downloads. */
    TlsFiles tls() {
        return configured.text().isEmpty()
                ? TlsFiles.findIn(source.path())
                : configured.routeTo(registry).map(HostsFile.Route::tls).orElse(TlsFiles.NONE);
    }

    /** Whether the routes in a file that Banyan generated earlier still match the operator's settings. */
    boolean isUpToDateIn(HostsFolder generated) throws IOException {
        String text = generated.text().orElse("");
        List<HostsFile.Route> allRoutes =
                HostsFile.parse(generated.path(), text).routes(registry);
        if (!HostsEntry.isPresentIn(text) && configured.text().isEmpty()) {
            // An earlier release wrote this file, with different routes, so compare only the certificates.
            return allRoutes.getLast().tls().paths().containsAll(tls().paths());
        }
        List<HostsFile.Route> routes = allRoutes.subList(1, allRoutes.size());
        Path caCopy = target.path().resolve(HostsFolder.CA_COPY);
        return routes.equals(fallbackFile(Optional.empty()).routes(registry))
                || routes.equals(fallbackFile(Optional.of(caCopy)).routes(registry));
    }

    /** Describes settings that containerd has for the registry but the node lacks. If the registry needs them, pulls bypass the mirror. */
    List<String> sharingWarnings(MirrorSettings settings) {
        List<String> warnings = new ArrayList<>();
        Optional<HostsFile.Route> upstreamRoute = configured.routeTo(registry);
        String prefix = "images of " + registry.name() + " are not shared ";
        if (registry.usesTls()
                && upstreamRoute.filter(HostsFile.Route::skipsVerification).isPresent()) {
            warnings.add(prefix + "unless the node trusts its certificate: skip_verify in " + source.file()
                    + " does not apply to the node; add the registry's CA to banyan.origin.ca-file");
        }
        if (!tls().paths().isEmpty() && settings.hostsDirectory().isEmpty()) {
            warnings.add(prefix + "unless the node has the certificates that containerd uses; set"
                    + " banyan.mirror.hosts-directory = \"" + source.path().getParent() + "\"");
        }
        upstreamRoute.stream()
                .flatMap(route -> route.settings().path("header").propertyStream())
                .filter(header -> !MirroredHeaders.isSelector(header.getKey()))
                .forEach(header -> warnings.add(prefix + "if it requires the header " + header.getKey() + " of "
                        + source.file() + ", which the node does not send"));
        return warnings;
    }

    /** Notes for the operator about the result. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (configured.text().isEmpty()) {
            if (!tls().paths().isEmpty()) {
                notes.add("it names the certificates in " + source.path()
                        + "; repeat the set-up after adding, renaming or removing one");
            }
            return notes;
        }
        if (isGenerated()) {
            notes.add("it repeats the settings of " + source.file() + "; repeat the set-up after changing them");
        }
        if (registry.isCanonicalServer() && !firstRoute().leadsTo(HttpUrl.of(registry.base()))) {
            notes.add("the other hosts remain as fallbacks, but the node downloads from " + registry.base()
                    + upstreamAdvice());
        }
        return notes;
    }

    /**
     * The target's file without the mirror's entry.
     *
     * @param caFile the node's additional CAs, which apply only where the operator has no file
     */
    HostsFile fallbackFile(Optional<Path> caFile) throws IOException {
        if (!isGenerated()) {
            return configured;
        }
        return HostsFile.parse(
                target.path(), configured.text().isEmpty() ? generate(caFile) : configured.portableText());
    }

    /** Generates a hosts.toml. It must name the certificates: containerd searches for none once the file exists. */
    private String generate(Optional<Path> caFile) {
        TlsFiles tlsWithNodeCas = registry.usesTls()
                ? tls().mergedWith(new TlsFiles(caFile.stream().toList(), List.of()))
                : TlsFiles.NONE;
        if (registry.isCanonicalServer() && registry.base().getRawPath().isEmpty()) {
            // Omit 'server' for a local registry: only then does containerd skip verification or TLS for it.
            boolean isLocal = registry.usesTls() && Loopback.isLoopbackAuthority(registry.name());
            return (isLocal ? "" : "server = " + Toml.quoted(registry.base()) + "\n")
                    + certificateLines(tls().mergedWith(tlsWithNodeCas), "") + "\n";
        }
        // The registry itself remains the last resort, and the destination of pushes.
        return certificateLines(tls(), "") + HostsFile.tableHeader(registry.base()) + "\n"
                + (registry.hasApiPath() ? "  override_path = true\n" : "")
                + "  capabilities = [\"pull\", \"resolve\"]\n" + certificateLines(tlsWithNodeCas, "  ");
    }

    /**
     * The mirror's TOML table, with the comment {@code mark} after its header, and no final line break.
     *
     * @param authorities the CAs to trust, which the table needs because containerd requests tokens with the TLS
     *     settings of the host that sent the challenge
     */
    String mirrorTable(String mark, List<Path> authorities) {
        Optional<HostsFile.Route> upstreamRoute = configured.routeTo(registry);
        boolean resolves =
                upstreamRoute.map(route -> route.hasCapability("resolve")).orElse(true);
        ObjectNode headers = configured.root().objectNode();
        upstreamRoute.stream()
                .flatMap(route -> route.settings().path("header").propertyStream())
                .filter(header -> MirroredHeaders.isSelector(header.getKey()))
                .forEach(header -> headers.set(
                        header.getKey().replaceFirst("(?i)^authorization$", "Authorization"), header.getValue()));
        // Name the headers that the node must forward. The node does not store their values, so other local users
        // cannot use them through the mirror.
        if (headers.size() > (headers.has("Authorization") ? 1 : 0)) {
            headers.put(
                    MirroredHeaders.FORWARD,
                    headers.propertyStream().map(Map.Entry::getKey).collect(Collectors.joining(", ")));
        }
        return HostsFile.tableHeader(mirrorUrl()) + mark + "\n"
                + "  capabilities = " + Toml.array(resolves ? List.of("pull", "resolve") : List.of("pull")) + "\n"
                + certificateLines(new TlsFiles(authorities, isGenerated() ? tls().clients() : List.of()), "  ")
                + (headers.isEmpty() ? "" : "  header = " + Toml.formatValue(headers) + "\n")
                + "  dial_timeout = \"1s\"";
    }

    private static String certificateLines(TlsFiles files, String indent) {
        String pairs = files.clients().stream()
                .map(client -> Toml.array(List.of(client.certificate(), client.key())))
                .collect(Collectors.joining(", "));
        return (files.authorities().isEmpty() ? "" : indent + "ca = " + Toml.array(files.authorities()) + "\n")
                + (pairs.isEmpty() ? "" : indent + "client = [" + pairs + "]\n");
    }
}
