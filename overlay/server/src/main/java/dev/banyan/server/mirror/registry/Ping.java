package dev.banyan.server.mirror.registry;

import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.net.URI;

/** Serves a registry's API version check at {@code /v2/}, from which clients learn how to authenticate. */
record Ping(Pull pull) implements Resource {
    /** Reports the number of requests for this registry since the node started, excluding version checks. */
    static final String REQUEST_COUNT_HEADER = "Banyan-Request-Count";

    @Override
    public URI uri() {
        return pull.registry().pingUrl();
    }

    @Override
    public boolean serveCached() throws IOException {
        pull.exchange().responseHeaders().set("Content-Type", "application/json");
        pull.exchange().respond(Status.OK, 0);
        return true;
    }

    @Override
    public boolean servePublic() throws IOException {
        return serveCached();
    }
}
