package dev.banyan.server.mirror.oci;

import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** The conditional requests of RFC 9110, section 13, for content whose entity tag is its digest. */
public final class Preconditions {
    private Preconditions() {}

    /** Whether the request's preconditions allow it to change a resource. {@code digest} is empty if the resource does not exist. */
    public static boolean allowChange(Exchange exchange, Optional<String> digest) {
        return satisfiesIfMatch(exchange, digest) && !matchesIfNoneMatch(exchange, digest);
    }

    /** Sets the ETag and digest headers for GET or HEAD. If a precondition fails, sends 304 or 412 and returns true. */
    public static boolean respondIfUnmet(Exchange exchange, String digest) throws IOException {
        exchange.responseHeaders().set("ETag", quoted(digest)).set("Docker-Content-Digest", digest);
        if (!satisfiesIfMatch(exchange, Optional.of(digest))) {
            ErrorResponse.send(exchange, Status.PRECONDITION_FAILED, "DENIED", "If-Match does not name " + digest);
        } else if (matchesIfNoneMatch(exchange, Optional.of(digest))) {
            exchange.respond(Status.NOT_MODIFIED, 0);
        }
        return exchange.isCommitted();
    }

    /** The {@code Range} header; empty if {@code If-Range} holds anything other than this digest's entity tag. */
    public static Optional<String> range(Exchange exchange, String digest) {
        return exchange.header("Range")
                .filter(_ -> exchange.header("If-Range").stream().allMatch(quoted(digest)::equals));
    }

    private static boolean satisfiesIfMatch(Exchange exchange, Optional<String> digest) {
        return exchange.header("If-Match").stream().allMatch(tags -> includes(tags, digest));
    }

    private static boolean matchesIfNoneMatch(Exchange exchange, Optional<String> digest) {
        return exchange.header("If-None-Match").stream().anyMatch(tags -> includes(tags.replace("W/", ""), digest));
    }

    /** Whether a list of entity tags matches the digest. Ignores quotes, which some clients omit. */
    private static boolean includes(String tags, Optional<String> digest) {
        return digest.isPresent()
                && Stream.of(tags.split(",", -1))
                        .map(tag -> tag.strip().replace("\"", ""))
                        .anyMatch(tag -> tag.equals("*") || tag.equals(digest.get()));
    }

    private static String quoted(String digest) {
        return '"' + digest + '"';
    }
}
