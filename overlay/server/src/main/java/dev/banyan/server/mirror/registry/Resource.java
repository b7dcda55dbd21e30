package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.mirror.common.Relay;
import java.io.IOException;
import java.net.URI;

/** The manifest, blob or other target of a mirrored request, and the ways to serve it. {@link Failover} chooses among them. */
interface Resource {
    Pull pull();

    /** The resource's URL at the registry. */
    URI uri();

    /**
     * Serves the resource from the group, after the registry has authorized this client.
     *
     * @return false if nothing was sent, because this request or this resource is unsuitable for the group
     * @throws GroupException if the group cannot deliver it
     */
    default boolean serveFromGroup() throws IOException {
        return false;
    }

    /** Sends the client the response that the registry gave to the forwarded request. */
    default void relay(OriginResponse response) throws IOException {
        Relay.send(pull().exchange(), response);
    }

    /**
     * Serves the resource without contacting the registry.
     *
     * @return false if nothing was sent, as for a tag without a known digest, or a resource that is never cached
     * @throws GroupException if no member's cache delivers the content
     */
    default boolean serveCached() throws IOException {
        return false;
    }

    /** Like {@link #serveCached}, but only if the registry has served the resource to an anonymous client before. */
    default boolean servePublic() throws IOException {
        return false;
    }
}
