package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.url.HttpUrl;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Decides which responses may be shared between clients and members, under which cache key, and which may continue a partial download.
 *
 * <p>Content is shared only if it is provably the same: it has the digest that the client requires, or the same strong validator for the same
 * resource and variant. Each client's request is still sent to the origin; the response to that request determines the
 * key.
 *
 * @param signatures query parameters that do not select content
 */
public record SharingRules(SignatureParameters signatures) {
    private static final String QUERY_HASH_PREFIX = "?#";
    private static final int QUERY_HASH_CHARS = 32;
    private static final Pattern PASSWORD_PARAMETER = Pattern.compile("(?i)(^|&)(pass(word|wd)?|pwd)=");

    /** Describes the content of a successful response (200 or 206). */
    public Representation describe(OriginRequest request, ResponseHead response) {
        Representation found = describeByHttpRules(request, response);
        return HubFiles.gitBlobValidator(request, response)
                .filter(_ -> request.digest().isEmpty() && isSizedAndUnencoded(request, response))
                .map(blob ->
                        new Representation.ByValidator(address(HubFiles.withRevision(request.url(), "-")), blob, ""))
                .map(found::withIdentity)
                .orElse(found);
    }

    /** Whether the response describes the whole content with its length, and without an encoding. */
    public static boolean isSizedAndUnencoded(OriginRequest request, ResponseHead response) {
        return !request.isConditional()
                && response.totalLength().isPresent()
                && encodings(response).isEmpty();
    }

    private Representation describeByHttpRules(OriginRequest request, ResponseHead response) {
        OptionalLong length = request.isConditional() ? response.contentLength() : response.totalLength();
        Optional<String> unknownLengthRestriction =
                length.isPresent() ? Optional.empty() : Optional.of(unknownLengthRestriction(request, response));
        if (request.isConditional()) {
            return unidentified(length, "the request has a Range header or a precondition");
        }
        if (request.digest().isPresent()) {
            // Ignore Cache-Control: the digest fixes the bytes, so they cannot be specific to another user.
            Optional<String> encodingRestriction = encodings(response).isEmpty()
                    ? Optional.empty()
                    : Optional.of("the origin sends it with a Content-Encoding, to which the digest may not refer");
            return new Representation(
                    length,
                    request.digest().map(Representation.ByDigest::new),
                    encodingRestriction.or(() -> unknownLengthRestriction));
        }
        if (response.headerElements("Vary").contains("*")) {
            return unidentified(length, "the origin marks it 'Vary: *'");
        }
        Optional<String> cacheControlRestriction = forbiddingDirective(response);
        Optional<Validator> validator = Validator.of(response);
        if (validator.isEmpty()) {
            return unidentified(
                    length,
                    unknownLengthRestriction
                            .or(() -> cacheControlRestriction)
                            .orElse("the origin sends neither a strong ETag nor a reliable Last-Modified date"));
        }
        TreeMap<String, String> selectors =
                variantSelectors(request, response, validator.get(), cacheControlRestriction.isPresent());
        // Content that depends on a password is not shared, as members could guess the password from the key's hash.
        boolean hasPassword = selectors.getOrDefault("authorization", "").regionMatches(true, 0, "Basic ", 0, 6)
                || request.url()
                        .query()
                        .filter(PASSWORD_PARAMETER.asPredicate())
                        .isPresent();
        return new Representation(
                length,
                Optional.of(new Representation.ByValidator(
                        address(request.url()), validator.get(), variantHash(request, selectors))),
                cacheControlRestriction
                        .or(() -> Optional.of("it depends on a password").filter(_ -> hasPassword))
                        .or(() -> unknownLengthRestriction),
                formerKey(request, response, validator.get(), selectors));
    }

    /** Returns the key of earlier Banyan versions, if different. That key includes a redirect target's host. */
    private Optional<String> formerKey(
            OriginRequest request, ResponseHead response, Validator validator, TreeMap<String, String> selectors) {
        TreeMap<String, String> former = new TreeMap<>(selectors);
        former.replace(":target", address(response.url()));
        return validator.isContentHash() || former.equals(selectors)
                ? Optional.empty()
                : Optional.of(CacheKeys.of(
                        new Representation.ByValidator(address(request.url()), validator, variantHash(request, former)),
                        response.totalLength().orElse(-1)));
    }

    /**
     * Returns the restriction for a missing length. Without a digest or chunked encoding, truncation would go
     * unnoticed, so the text then differs and the content gets no {@link Representation#unsizedCacheKey}.
     */
    private static String unknownLengthRestriction(OriginRequest request, ResponseHead response) {
        boolean hasEnd = request.digest().isPresent()
                || response.headerElements("Transfer-Encoding").contains("chunked");
        return Representation.UNKNOWN_LENGTH + (hasEnd ? "" : " or mark its end");
    }

    private static String variantHash(OriginRequest request, TreeMap<String, String> selectors) {
        StringJoiner lines = new StringJoiner("\n").add(request.url().toString());
        selectors.forEach((name, value) -> lines.add(name + ": " + value));
        return selectors.isEmpty() ? "" : Sha256.hex(lines.toString());
    }

    private static Representation unidentified(OptionalLong length, String reason) {
        return new Representation(length, Optional.empty(), Optional.of(reason));
    }

    /** Returns why {@code Cache-Control} forbids sharing (RFC 9111, 5.2.2.5 and 5.2.2.7). As in most caches, {@code private=FIELDS} forbids it too. */
    private static Optional<String> forbiddingDirective(ResponseHead response) {
        if (isGcsDefaultPrivate(response)) {
            return Optional.empty();
        }
        return response.headerElements("Cache-Control").stream()
                .map(directive -> directive.split("=", 2)[0].strip())
                .filter(name -> name.equals("private") || name.equals("no-store"))
                .findFirst()
                .map(name -> "the origin marks it 'Cache-Control: " + name + "'");
    }

    /**
     * Google Cloud Storage marks every object that is not public as {@code private, max-age=0}. All authorized clients get the same bytes, as from other object
     * stores, and each one is checked at the origin.
     */
    private static boolean isGcsDefaultPrivate(ResponseHead response) {
        return response.header("x-goog-generation").isPresent()
                && response.headerElements("Cache-Control").equals(List.of("private", "max-age=0"))
                && Validator.of(response).filter(known -> !known.isDate()).isPresent();
    }

    private static List<String> encodings(ResponseHead response) {
        return response.headerElements("Content-Encoding").stream()
                .filter(encoding -> !encoding.equals("identity"))
                .toList();
    }

    /** Returns everything besides URL and validator that determines which bytes are sent: the redirect target, encoding and request headers. */
    private TreeMap<String, String> variantSelectors(
            OriginRequest request, ResponseHead response, Validator validator, boolean isPrivate) {
        TreeMap<String, String> selectors = new TreeMap<>();
        // A validator holds for one resource only, and a redirect leads to another.
        if (!address(response.url()).equals(address(request.url()))) {
            selectors.put(":target", redirectSelector(request, response, validator));
        }
        List<String> encodings = encodings(response);
        if (!encodings.isEmpty()) {
            selectors.put(":encoding", String.join(",", encodings));
        }
        // Responses for different users can have the same date and no Vary header (RFC 9111, 3.5).
        boolean allHeadersSelect = isPrivate || validator.isDate();
        if (isPrivate) {
            selectors.put(":private", "");
        }
        if (allHeadersSelect && isSigned(request.url())) {
            selectors.put(":query", request.url().query().orElseThrow());
        }
        List<String> varies = response.headerElements("Vary");
        response.sent().forEach((name, value) -> {
            String field = name.toLowerCase(Locale.ROOT);
            if (allHeadersSelect || varies.contains(field)) {
                selectors.put(field, value);
            }
        });
        return selectors;
    }

    /**
     * The part of a redirect's target that selects the bytes. The host is omitted if the validator is a content hash,
     * and for public mirrors, so that mirrors with the same path and date share a key. Otherwise it is kept: with
     * credentials, the host could identify a tenant.
     */
    private String redirectSelector(OriginRequest request, ResponseHead response, Validator validator) {
        HttpUrl target = response.url();
        if (validator.isContentHash()) {
            return target.path();
        }
        boolean isPublicReplica = !request.url().sharesCredentialsWith(target)
                && Credentials.areAbsent(request.url(), request.headers())
                && Credentials.areAbsent(target, response.sent())
                && Validator.hasStrongDate(response);
        return isPublicReplica
                ? target.scheme() + " " + target.path() + " "
                        + response.date("Last-Modified").orElseThrow()
                : address(target);
    }

    /** The URL as it appears in cache keys: without credentials and signature, and with the query hashed. */
    public String address(HttpUrl url) {
        String query = url.query().map(signatures::removeFrom).orElse("");
        return url
                + (query.isEmpty()
                        ? ""
                        : QUERY_HASH_PREFIX + Sha256.hex(url + "?" + query).substring(0, QUERY_HASH_CHARS));
    }

    /** Whether the URL carries a signature, which origins refuse to accept together with other credentials. */
    public boolean isSigned(HttpUrl url) {
        return url.query()
                .filter(query -> !signatures.removeFrom(query).equals(query))
                .isPresent();
    }

    /** The current key of content that an earlier Banyan version cached under a key with the query in clear text. Other keys are unchanged. */
    public String upgradeKey(String key) {
        String[] parts = key.split(" ", 2);
        if (!key.startsWith("http") || parts.length < 2 || parts[0].contains(QUERY_HASH_PREFIX)) {
            return key;
        }
        try {
            return CacheKeys.isShortened(key)
                    ? withQueryHidden(key)
                    : CacheKeys.shortenIfTooLong(address(HttpUrl.parse(parts[0])) + " " + parts[1]);
        } catch (IllegalArgumentException e) {
            return withQueryHidden(key);
        }
    }

    /** Hides the query of a key that cannot be upgraded. No request will match the result. */
    private static String withQueryHidden(String key) {
        int query = key.indexOf('?');
        return query < 0 ? key : key.substring(0, query) + QUERY_HASH_PREFIX + " " + Sha256.hex(key);
    }

    /**
     * The headers of the probe, a GET that checks a request without downloading the content. HEAD alone is not enough:
     * origins authorize it differently, and omit or misreport headers in the response.
     *
     * @param head the response to HEAD, if it succeeded
     */
    public static Map<String, String> probeHeaders(Optional<ResponseHead> head) {
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("Range", "bytes=0-0");
        // Make the request conditional, or an origin that ignores ranges would start to send the whole content.
        head.flatMap(Validator::of)
                .map(Validator::revalidationHeader)
                .ifPresent(condition -> headers.put(condition.getKey(), condition.getValue()));
        return headers;
    }

    /** Returns the representation from HEAD, if a 304 to the probe confirms its resource and validator. */
    public Optional<Representation> confirmHead(OriginRequest request, ResponseHead head, ResponseHead notModified) {
        ResponseHead confirmed = head.updatedBy(notModified);
        boolean isSameResource = address(head.url()).equals(address(notModified.url()));
        boolean isSameVersion = Validator.of(confirmed).equals(Validator.of(head));
        return isSameResource && isSameVersion ? Optional.of(describe(request, confirmed)) : Optional.empty();
    }

    /** The headers that request content from an offset on; none for offset 0. */
    public static Map<String, String> resumeHeaders(Representation content, long offset) {
        return offset > 0 ? conditionalRange(content, offset + "-") : new TreeMap<>();
    }

    public static Map<String, String> rangeHeaders(Representation content, long offset, int bytes) {
        return conditionalRange(content, offset + "-" + (offset + bytes - 1));
    }

    private static Map<String, String> conditionalRange(Representation content, String range) {
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("Range", "bytes=" + range);
        content.validator().flatMap(Validator::ifRange).ifPresent(value -> headers.put("If-Range", value));
        return headers;
    }
}
