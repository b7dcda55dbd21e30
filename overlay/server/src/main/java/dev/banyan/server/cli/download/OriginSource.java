package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.server.cli.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Downloads content directly from its origin server, without going through a node. */
final class OriginSource implements ContentSource {
    private final OriginClient origin;
    private final OriginRequest request;
    /** The content's metadata, from the origin's response; null before the first response. */
    private @Nullable OriginContent content;

    OriginSource(OriginClient origin, OriginRequest request) {
        this.origin = origin;
        this.request = request;
    }

    @Override
    public Opened open(long position) throws IOException {
        try {
            return position == 0 ? start() : resume(position);
        } catch (OriginException e) {
            if (e.isContentChanged()) {
                throw new ContentChangedException();
            }
            if (e.isWorthRetrying()) {
                throw new OriginUnavailableException(String.valueOf(e.getMessage()), e.status() > 0, e.retryAfter());
            }
            throw new CommandFailedException(e);
        }
    }

    private Opened start() throws OriginException {
        OriginClient.ContentAndBody response = origin.get(request);
        content = response.content();
        return toOpened(response.content(), response.body().orElseThrow());
    }

    private Opened resume(long position) throws OriginException {
        OriginContent known = content;
        if (known == null) {
            // A node or an earlier command supplied the first part, so the metadata must be requested first.
            known = origin.check(request).discardBody();
            content = known;
        }
        return toOpened(known, origin.open(known, position));
    }

    private static Opened toOpened(OriginContent content, InputStream body) {
        String version = content.representation().contentId().map(Sha256::hex).orElse("");
        return new Opened(body, content.bytes(), "ORIGIN", version, false);
    }
}
