package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A resource that the mirror only proxies: a list of tags or referrers, or a blob with a non-SHA-256 digest. */
record Uncached(Pull pull, RegistryPath path) implements Resource {
    @Override
    public URI uri() {
        return pull.uri(path);
    }

    @Override
    public void relay(OriginResponse response) throws IOException {
        response.headers("Link")
                .forEach(link -> pull.exchange().responseHeaders().add("Link", rewriteLink(link)));
        Relay.send(pull.exchange(), response);
    }

    /** Makes the link to the next page lead to the mirror, by removing the registry's host and path prefix. */
    private String rewriteLink(String link) {
        String linkToSamePath = "<[^>?]*/" + Pattern.quote(path.kind() + "/" + path.reference()) + "\\?";
        String namespace = RegistryQuery.namespace(pull.exchange()).isPresent()
                ? "ns=" + pull.registry().name() + "&"
                : "";
        return link.replaceAll(linkToSamePath, Matcher.quoteReplacement("<" + path + "?" + namespace));
    }
}
