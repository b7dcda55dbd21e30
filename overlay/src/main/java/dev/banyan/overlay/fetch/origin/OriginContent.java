package dev.banyan.overlay.fetch.origin;

import dev.banyan.overlay.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.fetch.origin.core.Representation;

/**
 * Content that an origin has offered to one client.
 *
 * @param request holds the client's credentials
 * @param representation what the response proved about the content
 */
public record OriginContent(OriginRequest request, Representation representation) {
    /** The result of {@link #bytes} if the origin does not state the length. */
    public static final long UNKNOWN = -1;

    /** The length, or {@link #UNKNOWN}. */
    public long bytes() {
        return representation.length().orElse(UNKNOWN);
    }
}
