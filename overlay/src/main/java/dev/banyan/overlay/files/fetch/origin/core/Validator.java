package dev.banyan.overlay.files.fetch.origin.core;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A strong validator (RFC 9110, 8.8.1): two responses for one resource that have the same validator have the same bytes.
 *
 * @param entityTag the {@code ETag}; it can be weak only if {@code modified} is present
 * @param modified {@code Last-Modified}; present only if there is no strong entity tag, and the date is strong
 */
public record Validator(Optional<String> entityTag, Optional<String> modified) {
    /** Earlier dates are fixed by reproducible builds (Nix 1970, ZIP 1980, npm 1985), as are {@link #BAZEL_DATES}. */
    private static final Instant FIRST_REAL_DATE = Instant.parse("1991-01-01T00:00:00Z");

    private static final List<Instant> BAZEL_DATES =
            List.of(Instant.parse("2000-01-01T00:00:00Z"), Instant.parse("2010-01-01T00:00:00Z"));

    /** At least 128 bits in hexadecimal, as object stores derive from the content; S3 appends the number of parts. */
    private static final Pattern CONTENT_HASH = Pattern.compile("\"?(sha\\d+[:-])?\\p{XDigit}{32,}(-\\d+)?\"?");

    /** The strong validator of a response; empty if it has none. */
    static Optional<Validator> of(ResponseHead response) {
        Optional<String> tag = response.header("ETag").filter(value -> !value.equals("\"\""));
        if (tag.isPresent() && !tag.get().regionMatches(true, 0, "W/", 0, 2)) {
            return Optional.of(new Validator(tag, Optional.empty()));
        }
        return hasStrongDate(response)
                ? Optional.of(new Validator(tag, response.header("Last-Modified")))
                : Optional.empty();
    }

    /**
     * Whether Last-Modified is not a build tool's fixed date, and precedes Date. If the two are equal, the file could
     * change again within the same second and keep its date (RFC 9110, 8.8.2.2).
     */
    static boolean hasStrongDate(ResponseHead response) {
        Optional<Instant> responseDate = response.date("Date");
        return response.date("Last-Modified")
                .filter(date -> !date.isBefore(FIRST_REAL_DATE) && !BAZEL_DATES.contains(date))
                .filter(date -> responseDate.isPresent() && responseDate.get().isAfter(date))
                .isPresent();
    }

    /** Whether this validator is a date, which unlike an entity tag does not distinguish a resource's variants. */
    boolean isDate() {
        return modified.isPresent();
    }

    /** Whether the entity tag is a hash, which identifies the bytes on every server that has them. */
    boolean isContentHash() {
        return !isDate() && entityTag.filter(CONTENT_HASH.asMatchPredicate()).isPresent();
    }

    /** The value for {@code If-Range}. Empty if the entity tag is weak, because neither that tag nor the date may then be used (RFC 9110, 13.1.5). */
    Optional<String> ifRange() {
        if (isDate()) {
            return entityTag.isPresent() ? Optional.empty() : modified;
        }
        return entityTag;
    }

    /** The header that makes the origin answer 304 if the content is unchanged. */
    Map.Entry<String, String> revalidationHeader() {
        return entityTag
                .map(tag -> Map.entry("If-None-Match", tag))
                .orElseGet(() -> Map.entry("If-Modified-Since", modified.orElseThrow()));
    }

    String toKeyText() {
        Optional<String> tag = entityTag.map(value -> "etag " + value);
        return modified.map(
                        date -> "modified " + date + tag.map(weak -> " " + weak).orElse(""))
                .orElseGet(tag::orElseThrow);
    }
}
