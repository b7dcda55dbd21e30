package dev.banyan.server.mirror.http;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.MirroredOrigin;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rewrites the links in the responses of one HTTP mirror port, so that links to configured origins lead to the mirror. Thread-safe. */
final class MirrorLinks {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorLinks.class);
    private static final int REPORTED_SERVERS_MAX = 32;
    private static final int HASH_CHARS = 8;

    private final int port;

    /**
     * The origins' base URLs by port, each with a trailing slash. The origin of {@link #port} comes first, so that it
     * is preferred if several origins match a link: the client's login is valid for that port.
     */
    private final Map<Integer, HttpUrl> bases = new LinkedHashMap<>();

    private final String configHash;
    private final Set<String> reportedServers = new HashSet<>();

    MirrorLinks(SortedMap<Integer, MirroredOrigin> origins, int port) {
        this.port = port;
        origins.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey() != port))
                .forEachOrdered(entry ->
                        bases.put(entry.getKey(), HttpUrl.parse(entry.getValue().base() + "/")));
        this.configHash = Sha256.hex(bases.toString()).substring(0, HASH_CHARS);
    }

    /** A hash of the configured origins. Entity tags include it, so that clients drop pages with outdated links. */
    String configHash() {
        return configHash;
    }

    /** Resolves a link of a page; empty if the result is not an HTTP URL. */
    static Optional<HttpUrl> resolve(HttpUrl page, String link) {
        try {
            return Optional.of(
                    page.resolve(new String(link.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a link as an absolute URL, on the mirror if possible. A link is returned unchanged if it is only a
     * fragment, has a login, or is not HTTP.
     *
     * @param host the {@code Host} field of the client's request
     */
    String translate(String host, HttpUrl page, String link) {
        int fragmentStart = link.indexOf('#');
        return resolve(page, link)
                .filter(url -> fragmentStart != 0 && url.credentials().isEmpty())
                .map(url -> mirrorUrlOf(host, url).orElseGet(() -> warnAndLinkDirectly(url))
                        + (fragmentStart < 0 ? "" : link.substring(fragmentStart)))
                .orElse(link);
    }

    /** Returns the URL at which the mirror serves {@code url}; empty if it belongs to no configured origin. */
    Optional<String> mirrorUrlOf(String host, HttpUrl url) {
        for (Map.Entry<Integer, HttpUrl> entry : bases.entrySet()) {
            HttpUrl base = entry.getValue();
            if (base.sharesCredentialsWith(url) && url.path().startsWith(base.path())) {
                String server = entry.getKey() == port ? host : "127.0.0.1:" + entry.getKey();
                return Optional.of(
                        "http://" + server + url.target().substring(base.path().length() - 1));
            }
        }
        return Optional.empty();
    }

    private synchronized String warnAndLinkDirectly(HttpUrl url) {
        if (reportedServers.size() < REPORTED_SERVERS_MAX && reportedServers.add(url.server())) {
            LOG.warn(
                    "an index of {} links to {}, which bypasses the mirror; to share such files, add {} to banyan.mirror.http",
                    bases.get(port),
                    url,
                    url.server());
        }
        return url.server() + url.target();
    }
}
