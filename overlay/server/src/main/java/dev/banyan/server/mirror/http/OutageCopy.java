package dev.banyan.server.mirror.http;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.Freshness;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.common.StoredResponse;
import dev.banyan.server.mirror.common.StoredResponses;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the {@link StoredResponse} of one anonymous request, and serves it during an origin outage. Blocking. */
record OutageCopy(OriginRequest request, MirroredResponse response, HttpMirrorHandler mirror) {
    private static final Logger LOG = LoggerFactory.getLogger(OutageCopy.class);

    /** 404 and 410 are stored too, because clients that try several names or repositories need to know that a file is absent. */
    private static final Set<Integer> STORED_STATUSES = Set.of(Status.OK, Status.NOT_FOUND, Status.GONE);

    private static final Set<Integer> CONFIRMING_STATUSES = Set.of(Status.PARTIAL_CONTENT, Status.NOT_MODIFIED);

    /** These errors concern the request, and say nothing about the resource. */
    private static final Set<Integer> REQUEST_ERRORS = Set.of(
            Status.BAD_REQUEST, Status.METHOD_NOT_ALLOWED, Status.PRECONDITION_FAILED, Status.RANGE_NOT_SATISFIABLE);

    /** An unchanged response with a shared body is rewritten only this often, unless it is about to expire. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    /** The query string with which Hugging Face's client lists a repository. */
    private static final Pattern LISTING_FLAGS = Pattern.compile("(?i)((recursive|expand)=(true|false)&?){1,2}");

    /**
     * Returns empty if the node has no cache, or if the request might carry credentials because it has a client
     * certificate, a query other than {@link #LISTING_FLAGS}, or a header other than Accept.
     */
    static Optional<OutageCopy> of(OriginRequest request, MirroredResponse response, HttpMirrorHandler mirror) {
        boolean isAnonymous = request.url().query().stream().allMatch(LISTING_FLAGS.asMatchPredicate())
                && request.headers().keySet().stream().allMatch("Accept"::equalsIgnoreCase)
                && !mirror.resources().hasClientCertificate(request.url());
        return isAnonymous && mirror.resources().contentCache().isPresent()
                ? Optional.of(new OutageCopy(request, response, mirror))
                : Optional.empty();
    }

    private Optional<StoredResponse> readStored() {
        return mirror.stored().readLocal(request);
    }

    /** Whether the stored response's body is a file that the group shares, rather than stored inline. */
    boolean hasSharedBody() {
        return readStored().filter(stored -> !stored.contentKey().isEmpty()).isPresent();
    }

    /**
     * Withdraws the stored response, unless {@code answer} confirms it or is inconclusive. If this node has stored
     * none, an answer that must not be stored still withdraws those of other members. Thread-safe.
     */
    void invalidateIfOutdated(OriginResponse answer) {
        int status = answer.status();
        if (ResponseHead.isTransient(status) || REQUEST_ERRORS.contains(status)) {
            return;
        }
        long now = System.currentTimeMillis();
        boolean isStorable = (STORED_STATUSES.contains(status) || CONFIRMING_STATUSES.contains(status))
                && freshness(answer, now).isUsableAt(now);
        boolean invalidates = readStored()
                .map(stored -> stored.freshness().isUsableAt(now)
                        && !(isStorable && stored.isConfirmedBy(MirroredHeaders.ofResponse(answer))))
                .orElse(!isStorable);
        if (invalidates) {
            mirror.stored().withdraw(request, now);
        }
    }

    /** Like {@link #invalidateIfOutdated}, for a {@link HubRedirect} that was not followed. */
    void invalidateIfLinkChanged(OriginResponse redirect) {
        if (readStored()
                .filter(stored -> !redirect.headers("X-Linked-Etag")
                        .equals(stored.fields().get("X-Linked-Etag")))
                .isPresent()) {
            invalidateIfOutdated(redirect);
        }
    }

    private Freshness freshness(OriginResponse answer, long now) {
        // Only redirect targets are checked: of() has excluded a client certificate for the requested server.
        boolean hasCertificate = answer.responses().stream()
                .skip(1)
                .map(ResponseHead::url)
                .anyMatch(mirror.resources()::hasClientCertificate);
        return hasCertificate ? Freshness.UNUSABLE : Freshness.of(answer.responses(), now);
    }

    /** Stores the headers of a successful response, whose body is in the group's cache under {@code contentKey}. */
    void storeShared(OriginResponse answer, String contentKey) {
        prepareUpdate(answer, Status.OK, contentKey)
                .ifPresent(update -> mirror.stored().put(request, update, new byte[0]));
    }

    /** Returns the body to relay. If the response may be stored, reading the whole body stores it. */
    InputStream storeWhileRelaying(OriginResponse answer, InputStream body) {
        // If only the closing of the connection ends the body, truncation cannot be detected.
        boolean hasFraming = answer.contentLength().isPresent()
                || answer.header("Transfer-Encoding").isPresent();
        // Some servers send a range with the status 200 and no Content-Range.
        boolean mayBePart = response.exchange().header("Range").isPresent();
        return prepareUpdate(answer, answer.status(), "")
                .filter(_ -> hasFraming && !mayBePart && !response.exchange().isHead())
                .map(update -> mirror.stored().putWhenRead(request, update, body, Relay.length(answer)))
                .orElse(body);
    }

    /** Invalidates an outdated response. Returns the one to store; empty if storing is forbidden or unnecessary. */
    private Optional<StoredResponse> prepareUpdate(OriginResponse answer, int status, String contentKey) {
        invalidateIfOutdated(answer);
        long now = System.currentTimeMillis();
        Freshness freshness = freshness(answer, now);
        if (!STORED_STATUSES.contains(status) || !freshness.isUsableAt(now) || clientDemands("no-store")) {
            return Optional.empty();
        }
        ResponseHead head = MirroredHeaders.ofResponse(answer).withStatus(status);
        // Only a cache key proves that the body is unchanged.
        boolean isCurrent = !contentKey.isEmpty()
                && readStored()
                        .filter(stored -> stored.contentKey().equals(contentKey)
                                && stored.freshness().isUsableAt(now + REFRESH_INTERVAL.toMillis())
                                && now - stored.receivedMillis() < REFRESH_INTERVAL.toMillis())
                        .isPresent();
        return isCurrent ? Optional.empty() : Optional.of(StoredResponse.of(head, now, freshness, contentKey));
    }

    private boolean clientDemands(String directive) {
        return MirroredHeaders.hasCacheDirective(response.exchange(), directive);
    }

    /** Like {@link #serve}, but only if the response is fresh. For an origin that might be slow rather than down. */
    boolean serveFresh() throws IOException {
        return !clientDemands("max-age")
                && !clientDemands("min-fresh")
                && readStored()
                        .filter(stored -> stored.freshness().isFreshAt(System.currentTimeMillis()))
                        .isPresent()
                && serve();
    }

    /** Sends this node's stored response, or else another member's. Returns false if nothing was sent. */
    boolean serve() throws IOException {
        Map<String, String> conditions = response.conditions();
        if (clientDemands("no-cache")
                || conditions.containsKey("If-Match")
                || conditions.containsKey("If-Unmodified-Since")) {
            return false;
        }
        try {
            return send(fetchCachedAndWait(StoredResponses.keyOf(request)), conditions);
        } catch (IOException | CompletionException | OverlayException e) {
            if (response.exchange().isCommitted()) {
                throw new IOException("the response for " + request + " was aborted", e);
            }
            LOG.debug("the group has no stored response of {}", request, e);
            response.exchange().responseHeaders().clear();
            return false;
        }
    }

    private FetchedContent fetchCachedAndWait(String key) {
        return mirror.group().get().fetchCached(key).toCompletableFuture().join();
    }

    private boolean send(FetchedContent entry, Map<String, String> conditions) throws IOException {
        byte[] firstBytes;
        try (InputStream in = entry.stream(0)) {
            firstBytes = in.readNBytes(StoredResponse.LINE_BYTES_MAX);
        }
        StoredResponse stored = StoredResponse.parse(firstBytes);
        long now = System.currentTimeMillis();
        if (!stored.freshness().isUsableAt(now) || mirror.stored().isWithdrawn(request, stored)) {
            return false;
        }
        ResponseHead head = stored.headAt(now);
        boolean isInline = stored.contentKey().isEmpty();
        boolean isDecodable = (MirroredHeaders.acceptsGzip(response.exchange())
                        && response.exchange().header("Range").isEmpty())
                || response.index().filter(index -> index.hasFormatOf(head)).isPresent();
        if (isInline && head.headerElements("Content-Encoding").contains("gzip") && !isDecodable) {
            return false;
        }
        response.exchange().responseHeaders().set("Cache-Status", "banyan; hit; detail=origin-unavailable");
        if (head.isWhole() && isUnchanged(head, conditions)) {
            response.send(
                    head.withStatus(Status.NOT_MODIFIED), HttpExchange.UNKNOWN_LENGTH, InputStream.nullInputStream());
        } else if (isInline) {
            response.send(head, entry, StoredResponse.bodyOffset(firstBytes));
        } else {
            FetchedContent body = fetchCachedAndWait(stored.contentKey());
            if (body.bytes() == 0) {
                throw new IOException("the empty entry of a failed download has replaced the body");
            }
            response.send(head, body, 0);
        }
        LOG.info(
                "served {} from the cache because its origin is unavailable; it is {} s old",
                request,
                stored.freshness().ageSeconds(now));
        return true;
    }

    /** Whether the client's preconditions show that its copy is current (RFC 9111, 4.3.2). */
    private static boolean isUnchanged(ResponseHead head, Map<String, String> conditions) {
        String tags = conditions.get("If-None-Match");
        if (tags != null) {
            return tags.equals("*")
                    || head.header("ETag")
                            .filter(tag -> Stream.of(tags.split(",", -1))
                                    .map(MirroredHeaders::opaqueTag)
                                    .anyMatch(MirroredHeaders.opaqueTag(tag)::equals))
                            .isPresent();
        }
        return Optional.ofNullable(conditions.get("If-Modified-Since"))
                .flatMap(ResponseHead::parseDate)
                .flatMap(since -> head.date("Last-Modified").filter(modified -> !modified.isAfter(since)))
                .isPresent();
    }
}
