package dev.banyan.server.admin.registry;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** The body of a request, as it arrives. Not thread-safe. */
interface RequestBody {
    /** The announced length in bytes; empty if the body is streamed. */
    OptionalLong length();

    /**
     * Blocks until the next part arrives, and returns it; returns empty at the end of the body.
     *
     * @throws RegistryException if the client has stalled or disconnected
     */
    Optional<byte[]> next() throws IOException;
}
