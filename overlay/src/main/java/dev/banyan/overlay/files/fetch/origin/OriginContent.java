package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes content that an origin server has agreed to serve to one client, with all that is needed to download it.
 *
 * @param request holds the client's credentials
 * @param representation the content as the response described it
 * @param segment the part that is downloaded and cached on its own; empty for the whole content
 * @param target the server that offered the content, if the request was redirected
 */
public record OriginContent(
        OriginRequest request, Representation representation, Optional<Segment> segment, Optional<Target> target) {
    /** The result of {@link #bytes} if the origin does not state the length. */
    public static final long UNKNOWN_LENGTH = -1;

    /**
     * A byte range of content that has a strong validator.
     *
     * @param digest the digest that the client requires of the whole content; part of the cache key, because a replaced file may have kept its validator
     * @param delay how long a download waits before it contacts the origin, so that a member that has the segment can take over
     */
    public record Segment(long offset, int bytes, Optional<String> digest, Duration delay) {}

    /**
     * A request for the target of a redirect, with a route that {@link Routes} has checked.
     *
     * @param request has only the headers that the target was sent when the redirect was followed
     */
    public record Target(OriginRequest request, Routes.Route route) {}

    /** The whole content. */
    public OriginContent(OriginRequest request, Representation representation) {
        this(request, representation, Optional.empty(), Optional.empty());
    }

    public OriginContent withSegment(Segment part) {
        return new OriginContent(request, representation, Optional.of(part), target);
    }

    /** The name of the content or segment in caches; empty if it must not be shared. */
    public Optional<String> cacheKey() {
        return representation
                .cacheKey()
                .map(whole -> segment.map(part -> CacheKeys.ofSegment(
                                whole + part.digest().map(" "::concat).orElse(""), part.offset(), part.bytes()))
                        .orElse(whole));
    }

    /** The length of the content or segment, or {@link #UNKNOWN_LENGTH}. */
    public long bytes() {
        return segment.isPresent()
                ? segment.get().bytes()
                : representation.length().orElse(UNKNOWN_LENGTH);
    }
}
