package dev.banyan.server.mirror.http;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.CacheEntries;
import dev.banyan.overlay.files.fetch.FetchResult;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.HubFiles;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one request to the HTTP mirror. First <i>probes</i> the origin: requests the first byte with the client's credentials and
 * preconditions, to obtain the response header. The body of that version is then fetched through the group. If that is
 * not possible or not worthwhile, the request is relayed to the origin. For a file on a Hugging Face hub, a HEAD
 * request replaces the probe. If the origin is down, a stored response (the <i>outage copy</i>) is served. Used by the
 * handler's thread only.
 */
final class MirroredRequest {
    private static final Logger LOG = LoggerFactory.getLogger(MirroredRequest.class);

    /** A smaller file, except a hub's, is not worth a transfer in the group. A shorter range is not worth a probe. */
    private static final int SHARED_BYTES_MIN = 64 * 1024;

    /**
     * Limits the wait for content of unknown length, which the group supplies only when complete. Some clients wait
     * only 10 s for the header.
     */
    private static final Duration UNKNOWN_LENGTH_TIMEOUT = Duration.ofSeconds(5);

    /** A shorter range is relayed to the origin, rather than waiting for the shared download to reach it. */
    private static final int AWAITED_BYTES_MIN = 512 * 1024;

    /** The open-ended range of a resumed download. */
    private static final Pattern OPEN_ENDED_RANGE = Pattern.compile("bytes=\\d+-");

    private static final Map<String, String> FIRST_BYTE = Map.of("Range", new ByteRange(0, 1).rangeHeader());

    /**
     * The probe's statuses that are relayed. Any other error might be caused by the probe's range, so after one the
     * client's own request is sent.
     */
    private static final Set<Integer> FINAL_STATUSES =
            Set.of(Status.NOT_MODIFIED, Status.UNAUTHORIZED, Status.NOT_FOUND, Status.TOO_MANY_REQUESTS);

    private static final RangeDemand DEMAND = new RangeDemand();

    private final HttpExchange exchange;
    private final HttpMirrorHandler mirror;
    private final OriginClient origin;
    private final OriginRequest request;
    private final MirroredResponse response;
    private final Optional<OutageCopy> outageCopy;

    /** Whether a hub's response to HEAD has authorized the download and given a cache key, so no probe is needed. */
    private boolean isHubFile;

    MirroredRequest(HttpExchange exchange, URI uri, HttpMirrorHandler mirror) {
        this.exchange = exchange;
        this.mirror = mirror;
        this.origin = mirror.resources().origin();
        this.request = new OriginRequest(HttpUrl.of(uri), MirroredHeaders.selectors(exchange), Optional.empty());
        this.response =
                new MirroredResponse(exchange, mirror.links(), PackageIndex.requestedBy(exchange, request.url()));
        this.outageCopy =
                exchange.method().equals("POST") ? Optional.empty() : OutageCopy.of(request, response, mirror);
    }

    @FunctionalInterface
    private interface ResponseHandler {
        void accept(OriginResponse originResponse) throws IOException;
    }

    /** @throws IOException if the origin does not respond, or the response must be aborted */
    void serve() throws IOException {
        try {
            if (isWorthProbing() && HubFiles.isHubFileUrl(request.url())) {
                askOrigin("HEAD", Map.of(), this::onHubHead);
            }
            if (isWorthProbing() && !isHubFile && !exchange.isCommitted()) {
                askOrigin("GET", FIRST_BYTE, this::onProbe);
            }
            if (!exchange.isCommitted()) {
                askOrigin(exchange.method(), rangeOrGzipFields(), this::onResponseToClientRequest);
            }
        } catch (OriginException e) {
            if (exchange.isCommitted() || !e.isOutage() || !serveOutageCopy()) {
                throw e;
            }
        }
    }

    private boolean serveOutageCopy() throws IOException {
        return outageCopy.isPresent() && (outageCopy.get().serve() || serveFullMetadata());
    }

    /**
     * Serves the stored full metadata, which {@code npm install} requests, to {@code npm ci}, which prefers the
     * abbreviated form but accepts both.
     */
    private boolean serveFullMetadata() throws IOException {
        String accept = request.headers().getOrDefault("Accept", "");
        // Do not fall back if this request has its own stored entry: that entry could not be served because the origin
        // denied access or forbade caching.
        if (!accept.contains(PackageIndex.NPM_ABBREVIATED_TYPE)
                || !accept.contains(PackageIndex.NPM_FULL_TYPE)
                || mirror.stored().readLocal(request).isPresent()) {
            return false;
        }
        OriginRequest full =
                new OriginRequest(request.url(), Map.of("Accept", PackageIndex.NPM_FULL_TYPE), Optional.empty());
        return new OutageCopy(full, response, mirror).serve();
    }

    private boolean readsToEnd() {
        return exchange.header("Range")
                .map(range -> OPEN_ENDED_RANGE.matcher(range).matches())
                .orElse(true);
    }

    /**
     * Only a GET is probed. A package index is not, because it is better relayed compressed. Nor is a short range,
     * which is as cheap as a probe, unless the outage copy shows that the group has the file.
     */
    private boolean isWorthProbing() {
        if (!exchange.method().equals("GET") || response.index().isPresent()) {
            return false;
        }
        return readsToEnd()
                || exchange.header("Range")
                        .flatMap(text -> ByteRange.parse(text, Long.MAX_VALUE))
                        .filter(range -> range.bytes() >= SHARED_BYTES_MIN
                                || outageCopy.filter(OutageCopy::hasSharedBody).isPresent())
                        .isPresent();
    }

    /**
     * Returns the client's range fields (except for a package index), or else asks for gzip if the client accepts it.
     * Ranges and HEAD never use gzip: they must refer to the uncompressed file, which is what the group stores.
     */
    private Map<String, String> rangeOrGzipFields() {
        if (response.index().isEmpty() && exchange.header("Range").isPresent()) {
            return MirroredHeaders.ofRequest(exchange, MirroredHeaders.RANGE_FIELDS);
        }
        return !exchange.isHead() && MirroredHeaders.acceptsGzip(exchange)
                ? Map.of("Accept-Encoding", "gzip")
                : Map.of();
    }

    /** Sends a request and passes the response to {@code next}, unless the origin is slow and a stored response is served instead. */
    private void askOrigin(String method, Map<String, String> fields, ResponseHandler next) throws IOException {
        Map<String, String> extra = response.conditions();
        extra.putAll(fields);
        extra.putAll(MirroredHeaders.ofRequest(exchange, List.of("Via")));
        extra.merge("Via", MirroredHeaders.VIA, (earlier, own) -> earlier + ", " + own);
        OriginWait.Call call = () -> callOrigin(method, extra);
        Optional<OriginResponse> received =
                outageCopy.isPresent() ? mirror.originWait().await(call, outageCopy.get()) : Optional.of(call.send());
        if (received.isPresent()) {
            try (OriginResponse originResponse = received.get()) {
                // The handler has checked the requested server, but not the targets of redirects.
                if (!mirror.rejectIfForbidden(
                        exchange, originResponse.responses().stream().skip(1).map(ResponseHead::url))) {
                    next.accept(originResponse);
                }
            }
        }
    }

    private OriginResponse callOrigin(String method, Map<String, String> extra) throws OriginException {
        if (method.equals("POST")) {
            extra.putAll(MirroredHeaders.ofRequest(exchange, List.of("Content-Type", "Content-Encoding")));
            return origin.post(request, extra, exchange.requestBody());
        }
        if (!method.equals("HEAD")) {
            return origin.send(request, method, extra);
        }
        OriginWait.Call head = () -> origin.headUntil(request, extra, HubRedirect::hasFileMetadata);
        boolean mayUseHeadCache = extra.keySet().equals(Set.of("Via"));
        OriginResponse originResponse = mayUseHeadCache
                ? mirror.hubHeadCache().head(request, HubHeadCache.RequestKind.of(exchange), head)
                : head.send();
        if (!HubRedirect.isRedirectToFile(originResponse) || HubRedirect.sufficesFor(exchange)) {
            return originResponse;
        }
        originResponse.close();
        OriginResponse redirected = origin.followRedirect(request, originResponse, "HEAD", extra);
        if (redirected.status() != Status.FORBIDDEN || exchange.isHead()) {
            return redirected;
        }
        redirected.close();
        extra.putAll(FIRST_BYTE);
        return origin.followRedirect(request, originResponse, "GET", extra);
    }

    /** Serves a hub's file from the group, however small: a repository's files belong together, and the hub limits the request rate. */
    private void onHubHead(OriginResponse originResponse) throws IOException {
        isHubFile = (originResponse.status() == Status.OK || originResponse.status() == Status.PARTIAL_CONTENT)
                && HubFiles.isHubResponse(request, originResponse.responses());
        if (isHubFile) {
            originResponse.close();
            outageCopy.ifPresent(copy -> copy.invalidateIfOutdated(originResponse));
            OriginContent offered = offeredContent(originResponse);
            isHubFile = offered.cacheKey().isPresent();
            if (isHubFile && offered.bytes() > 0) {
                serveShared(originResponse, offered, offered.cacheKey().orElseThrow());
            }
        }
    }

    /**
     * Describes the content that the response offers. Anyone can create a hub repository that claims the digest of
     * private content. A hub's digest is therefore the cache key only for users who may read the cache, or if a preload
     * of the same commit has pinned the content.
     */
    private OriginContent offeredContent(OriginResponse originResponse) throws IOException {
        OriginContent plain = origin.contentOfferedBy(request, originResponse);
        OriginContent byDigest = origin.identifyByHubDigest(plain, originResponse);
        String digest = byDigest.request().digest().orElse(null);
        if (digest == null) {
            return plain;
        }
        String commit = HubFiles.commitOf(byDigest.request().url()).orElseThrow();
        boolean isPinned = mirror.resources()
                .contentCache()
                .filter(cache -> cache.pins().isPinned(cache.path(digest), commit))
                .isPresent();
        return isPinned || mirror.users().refusal(exchange, "cached files are").isEmpty() ? byDigest : plain;
    }

    private void onResponseToClientRequest(OriginResponse originResponse) throws IOException {
        if (exchange.isHead() && HubRedirect.isRedirectToFile(originResponse)) {
            outageCopy.ifPresent(copy -> copy.invalidateIfLinkChanged(originResponse));
            HubRedirect.send(originResponse, response);
            return;
        }
        // Signed URLs are often valid for GET only, so answer the HEAD request from a probe.
        if (exchange.isHead() && originResponse.status() == Status.FORBIDDEN) {
            askOrigin("GET", FIRST_BYTE, this::onProbe);
        }
        boolean isOutage =
                originResponse.status() >= ResponseHead.SERVER_ERROR && Status.isOutage(originResponse.status());
        if (!exchange.isCommitted() && !(isOutage && serveOutageCopy())) {
            relay(originResponse, originResponse.body());
        }
    }

    private void relay(OriginResponse originResponse, InputStream body) throws IOException {
        exchange.responseHeaders().set("Content-Range", originResponse.headers("Content-Range"));
        try (InputStream relayedBody =
                outageCopy.isPresent() ? outageCopy.get().storeWhileRelaying(originResponse, body) : body) {
            response.send(MirroredHeaders.ofResponse(originResponse), Relay.length(originResponse), relayedBody);
        }
    }

    /** Responds to the client if the probe's result allows that. Otherwise sends nothing, and the client's own request is relayed. */
    private void onProbe(OriginResponse probe) throws IOException {
        if (FINAL_STATUSES.contains(probe.status())) {
            relay(probe, probe.body());
        } else if (probe.status() == Status.OK || probe.status() == Status.PARTIAL_CONTENT) {
            outageCopy.ifPresent(copy -> copy.invalidateIfOutdated(probe));
            serveProbed(probe, offeredContent(probe));
        }
    }

    private static ResponseHead wholeFileHead(OriginResponse probe) {
        return MirroredHeaders.ofResponse(probe).withStatus(Status.OK);
    }

    private void serveProbed(OriginResponse probe, OriginContent offered) throws IOException {
        if (exchange.isHead()) {
            response.send(
                    wholeFileHead(probe),
                    offered.representation().length().orElse(HttpExchange.UNKNOWN_LENGTH),
                    InputStream.nullInputStream());
        } else if (offered.cacheKey().isPresent() && offered.bytes() >= SHARED_BYTES_MIN) {
            probe.close();
            serveShared(probe, offered, offered.cacheKey().orElseThrow());
        } else if (probe.status() == Status.OK && !isSmallerCompressed(probe, offered)) {
            InputStream body = new BufferedInputStream(probe.body());
            Optional<String> unknownLengthKey = offered.representation().unsizedCacheKey();
            if (unknownLengthKey.isPresent() && MirroredResponse.peek(body, SHARED_BYTES_MIN) == SHARED_BYTES_MIN) {
                serveShared(probe, offered, unknownLengthKey.get());
            }
            // Do not relay a one-byte body: it might be only the probe's range, sent with status 200.
            if (!exchange.isCommitted() && MirroredResponse.peek(body, 2) != 1) {
                relay(probe, body);
            }
        }
    }

    private boolean isSmallerCompressed(OriginResponse probe, OriginContent offered) {
        return rangeOrGzipFields().containsKey("Accept-Encoding")
                && wholeFileHead(probe).headerElements("Vary").contains("accept-encoding")
                && offered.bytes() >= SHARED_BYTES_MIN;
    }

    private RangeDemand.FileRequests recordDemand(String key, ByteRange range, long bytes) {
        String client = exchange.headers("User-Agent") + " at " + exchange.headers("Host");
        RangeDemand.FileRequests demand = DEMAND.of(client, key, bytes, System.nanoTime());
        // Do not count open-ended ranges: clients that seek, such as media players, abandon them.
        if (exchange.header("Range").isEmpty() || !readsToEnd()) {
            demand.add(range);
        }
        return demand;
    }

    private boolean isWorthFetching(OriginContent offered, String key, ByteRange range, RangeDemand.FileRequests demand)
            throws InterruptedException {
        return readsToEnd()
                || range.bytes() == offered.representation().length().orElse(Long.MAX_VALUE)
                || new CacheEntries(mirror.group().get()).holds(key)
                || (demand.wantsWholeFile() && fitsIntoCache(offered))
                || isWorthAwaiting(offered, range, demand);
    }

    private boolean fitsIntoCache(OriginContent offered) {
        return mirror.resources()
                .contentCache()
                .filter(cache -> cache.space().fitsLimit(offered.bytes()))
                .isPresent();
    }

    /**
     * Whether to wait for the shared download to reach the range. Not if the file both exceeds the cache and has a
     * digest, because such a file can be read only from its start.
     */
    private boolean isWorthAwaiting(OriginContent offered, ByteRange range, RangeDemand.FileRequests demand)
            throws InterruptedException {
        return range.bytes() >= AWAITED_BYTES_MIN
                && (fitsIntoCache(offered) || offered.representation().digest().isEmpty())
                && demand.awaitWantsWholeFile(System.nanoTime());
    }

    private byte[] requestLead(long from) throws IOException {
        ByteRange lead = new ByteRange(from, from + AwaitedRange.LEAD_BYTES);
        try (OriginResponse originResponse = origin.send(request, "GET", Map.of("Range", lead.rangeHeader()))) {
            if (originResponse.status() != Status.PARTIAL_CONTENT
                    || !originResponse.header("Content-Range").orElse("").startsWith("bytes " + from + "-")) {
                throw new IOException("the shared download has not reached the range");
            }
            return originResponse.body().readNBytes(AwaitedRange.LEAD_BYTES);
        }
    }

    /** Serves the body from the group. Sends nothing if that is not possible or not worthwhile. */
    private void serveShared(OriginResponse probe, OriginContent offered, String key) throws IOException {
        ResponseHead head = wholeFileHead(probe);
        long bytes = offered.representation().length().orElse(Long.MAX_VALUE);
        ByteRange range = response.range(head, bytes).orElse(new ByteRange(0, bytes));
        RangeDemand.FileRequests demand = recordDemand(key, range, bytes);
        try {
            if (!range.isSatisfiable() || !isWorthFetching(offered, key, range, demand)) {
                return;
            }
            FetchedContent content = fetch(offered);
            // Content of unknown length needs no comparison, because it can come only from its own cache entry.
            boolean matchesOffered = offered.bytes() == OriginContent.UNKNOWN_LENGTH
                    || FetchResult.matches(content, offered.representation());
            if (content.bypassReason().isPresent() || !matchesOffered) {
                return;
            }
            long from =
                    response.range(head, content.bytes()).map(ByteRange::from).orElse(0L);
            boolean isAheadOfDownload = from > content.available();
            if (!isAheadOfDownload || isWorthAwaiting(offered, range, demand)) {
                outageCopy.ifPresent(copy -> copy.storeShared(probe, key));
                response.send(
                        head,
                        content,
                        0,
                        body -> isAheadOfDownload
                                ? new AwaitedRange(body, () -> requestLead(from), AwaitedRange.BYTE_INTERVAL)
                                : body);
            }
        } catch (IOException | ExecutionException | OverlayException e) {
            if (exchange.isCommitted()
                    || exchange.disconnected().toCompletableFuture().isDone()) {
                throw new IOException("the response for " + request + " was aborted", e);
            }
            LOG.warn("relaying {} from its origin, because the group cannot supply it: {}", request, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    private FetchedContent fetch(OriginContent offered) throws IOException, ExecutionException, InterruptedException {
        CompletableFuture<FetchedContent> content =
                mirror.group().get().fetchAuthorized(offered).toCompletableFuture();
        try {
            CompletableFuture.anyOf(content, exchange.disconnected().toCompletableFuture())
                    .get(
                            offered.bytes() == OriginContent.UNKNOWN_LENGTH
                                    ? UNKNOWN_LENGTH_TIMEOUT.toNanos()
                                    : Long.MAX_VALUE,
                            TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IOException("its length is unknown, and its shared download is not complete yet", e);
        }
        if (!content.isDone()) {
            throw new IOException("the client has disconnected");
        }
        return content.get();
    }
}
