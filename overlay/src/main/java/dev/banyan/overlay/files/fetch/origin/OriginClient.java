package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.core.HubFiles;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.RangeRules;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.NoHttpResponseException;

/** The HTTP client for origin servers. {@link SharingRules} decides from a response whether its content can be shared. Blocking; any thread. */
public final class OriginClient implements AutoCloseable {
    /** Some servers never answer HEAD. A server that is merely slow gets the full timeout on the GET that follows. */
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(5);

    /** The wait for a parallel range's response. The fallback to one connection then has the full timeout. */
    private static final Duration RANGE_TIMEOUT = Duration.ofSeconds(10);

    /** Buffered ranges occupy at most the maximum heap size divided by this number. */
    private static final int RANGE_HEAP_DIVISOR = 8;

    private final Semaphore rangePermits = new Semaphore((int) Math.min(
            RangeRules.CONNECTIONS_MAX,
            Runtime.getRuntime().maxMemory() / RANGE_HEAP_DIVISOR / RangeRules.RANGE_BYTES_MAX));
    private final RangeRules rangeRules;
    private final HttpTransport transport;
    private final Routes routes;
    private final SharingRules sharingRules;
    private final Duration timeout;
    private final Function<String, Optional<String>> logins;
    private volatile Predicate<OriginContent> hasTrustedDigest = _ -> false;

    /**
     * Content, and its body if that has been requested.
     *
     * @param body starts at the first byte; the caller that obtains this record must close it
     */
    public record ContentAndBody(OriginContent content, Optional<InputStream> body) {
        /** Closes the body, and returns the content. */
        public OriginContent discardBody() {
            body.ifPresent(OriginClient::close);
            return content;
        }
    }

    public OriginClient(
            HttpTransport transport, Routes routes, HttpSettings settings, Function<String, Optional<String>> logins) {
        this.transport = transport;
        this.routes = routes;
        this.sharingRules = settings.sharing();
        this.rangeRules = settings.ranges();
        this.timeout = settings.firstByteTimeout();
        this.logins = logins;
    }

    /** A client with these settings. It holds connections until it is closed. */
    public static OriginClient of(OriginSettings settings) {
        return of(settings, _ -> Optional.empty());
    }

    /**
     * Like {@link #of(OriginSettings)}, with logins.
     *
     * @param logins maps any host of a redirect chain to the {@code user:password} for a request without credentials
     */
    public static OriginClient of(OriginSettings settings, Function<String, Optional<String>> logins) {
        HttpSettings http = settings.http();
        return new OriginClient(
                new ApacheTransport(http, settings.tls()), new Routes(Routes.Resolver.SYSTEM, http), http, logins);
    }

    /**
     * Selects the content for which the digest stated by a Hugging Face hub is trusted as the cache key. An untrusted
     * server could state the digest of any cached content, and its client would then receive that content.
     */
    public void trustHubDigests(Predicate<OriginContent> selection) {
        hasTrustedDigest = selection;
    }

    /**
     * Parses a URL as a user types it. {@link URI#getHost} of the result is null if the host has an underscore.
     *
     * @throws IllegalArgumentException if it is not an HTTP URL; the message contains no password and no query
     */
    public static URI requireUri(String text) {
        return HttpUrl.parse(text).toUri();
    }

    /**
     * The request for a URL.
     *
     * @throws IllegalArgumentException if it is not an HTTP URL
     */
    public static OriginRequest request(URI uri, FetchOptions options) {
        return new OriginRequest(HttpUrl.of(uri), options.headers(), options.digest());
    }

    /** Whether credentials for the first URL may be sent to the second. */
    public static boolean isSameServer(URI one, URI other) {
        return HttpUrl.of(one).sharesCredentialsWith(HttpUrl.of(other));
    }

    public static String basicAuthorization(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Checks that the origin serves the content to this client now, and identifies it. Content that can be shared is
     * not downloaded. Other content is returned with its open body, because another response might not match the
     * description.
     *
     * @throws OriginException if the origin does not serve it
     */
    public ContentAndBody check(OriginRequest request) throws OriginException {
        return check(request, true);
    }

    private ContentAndBody check(OriginRequest request, boolean usesHubDigest) throws OriginException {
        if (request.isConditional()) {
            return get(request);
        }
        OriginResponse answer = head(request).orElse(null);
        if (answer == null) {
            return probeWithGet(request, Optional.empty());
        }
        Representation announced = describe(request, answer);
        // Some servers report 0 because the response to HEAD has no body.
        if (announced.length().orElse(0) == 0) {
            return probeWithGet(request, Optional.empty());
        }
        if (isMeteredManifest(request, answer.head())) {
            return new ContentAndBody(new OriginContent(request, announced), Optional.empty());
        }
        if (HubFiles.isHubResponse(request, answer.responses())) {
            OriginContent plain = content(request, announced, answer);
            OriginContent content = usesHubDigest ? identifyByHubDigest(plain, answer) : plain;
            if (content.cacheKey().isPresent()) {
                return new ContentAndBody(content, Optional.empty());
            }
        }
        return announced.restriction().isPresent()
                ? keepBodyIfUnshareable(get(request))
                : probeWithGet(request, Optional.of(answer.head()));
    }

    /**
     * Whether this is a manifest from Docker Hub, or from a proxy that passes on its quota header. Docker Hub counts
     * each GET of a manifest as a pull, so no GET is sent to check access. HEAD suffices, as it is authorized like GET.
     */
    private static boolean isMeteredManifest(OriginRequest request, ResponseHead head) {
        return request.isContentAddressed()
                && request.url().path().matches(".*/manifests/[^/]+")
                && (request.url().host().endsWith(".docker.io")
                        || head.header("Docker-RateLimit-Source").isPresent());
    }

    /** Returns the closed response to HEAD; empty if HEAD fails, since GET may still work. Throws if the origin is unreachable or asks to wait. */
    private Optional<OriginResponse> head(OriginRequest request) throws OriginException {
        boolean isShortened = HEAD_TIMEOUT.compareTo(timeout) < 0;
        try (OriginResponse answer =
                newRedirectChain(request, isShortened ? HEAD_TIMEOUT : timeout).follow("HEAD", Map.of())) {
            if (asksToWait(answer.head())) {
                throw OriginException.unexpectedStatus(request.url(), answer.head());
            }
            return answer.head().isWhole() ? Optional.of(answer) : Optional.empty();
        } catch (OriginException e) {
            if (e.getCause() instanceof NoHttpResponseException
                    || e.getCause() instanceof ClientProtocolException
                    || (isShortened && e.isTimeout())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private ContentAndBody probeWithGet(OriginRequest request, Optional<ResponseHead> head) throws OriginException {
        OriginResponse answer = send(request, "GET", SharingRules.probeHeaders(head));
        ResponseHead response = answer.head();
        // The probe requests one byte. Some servers send that range with status 200, so a single byte is not taken as
        // the whole content.
        if (response.isWhole() && response.contentLength().orElse(Long.MAX_VALUE) > 1) {
            return keepBodyIfUnshareable(toContentAndBody(request, answer));
        }
        answer.close();
        Optional<Representation> found = Optional.empty();
        if (response.status() == ResponseHead.PARTIAL_CONTENT) {
            found = Optional.of(sharingRules.describe(request, response));
        } else if (response.status() == ResponseHead.NOT_MODIFIED && head.isPresent()) {
            found = sharingRules.confirmHead(request, head.get(), response);
            if (found.isEmpty()) {
                return probeWithGet(request, Optional.empty());
            }
        } else if (asksToWait(response) || (request.isContentAddressed() && isRegistryDenial(response.status()))) {
            throw OriginException.unexpectedStatus(request.url(), response);
        }
        return found.filter(known -> known.restriction().isEmpty()).isPresent()
                ? new ContentAndBody(content(request, found.get(), answer), Optional.empty())
                : keepBodyIfUnshareable(get(request));
    }

    private static boolean asksToWait(ResponseHead response) {
        return response.status() == ResponseHead.TOO_MANY_REQUESTS
                || (ResponseHead.isTransient(response.status())
                        && response.header("Retry-After").isPresent());
    }

    /** Whether a plain GET would fail too. Other errors may be due to the probe's headers, so that GET is tried. */
    private static boolean isRegistryDenial(int status) {
        return status == HttpStatus.SC_UNAUTHORIZED || status == HttpStatus.SC_NOT_FOUND;
    }

    private static ContentAndBody keepBodyIfUnshareable(ContentAndBody opened) {
        return opened.content().representation().restriction().isPresent()
                ? opened
                : new ContentAndBody(opened.discardBody(), Optional.empty());
    }

    /** Closes the body of a response without a checked exception. Such bodies do not throw on close. */
    public static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Downloads the content as the origin serves it now. The result has a body.
     *
     * @throws OriginException if the origin does not serve it
     */
    public ContentAndBody get(OriginRequest request) throws OriginException {
        OriginResponse answer = send(request, "GET", Map.of());
        boolean isRequestedRange = answer.status() == ResponseHead.PARTIAL_CONTENT && request.isConditional();
        if (!answer.head().isWhole() && !isRequestedRange) {
            answer.close();
            throw OriginException.unexpectedStatus(request.url(), answer.head());
        }
        return toContentAndBody(request, answer);
    }

    /** Returns the content and the body of a successful response to a plain GET. */
    public ContentAndBody toContentAndBody(OriginRequest request, OriginResponse answer) {
        Representation representation = sharingRules.describe(request, answer.head());
        InputStream body = representation.identity().isPresent() ? answer.resumableBody() : answer.body();
        return new ContentAndBody(content(request, representation, answer), Optional.of(body));
    }

    private static OriginContent content(OriginRequest request, Representation found, OriginResponse answer) {
        return new OriginContent(request, found, Optional.empty(), answer.redirectTargetOf(request));
    }

    /**
     * Identifies the file of a trusted hub by its digest, so that all revisions and {@code hf://} share one copy.
     * Returns other content unchanged. Trust is required because the file's uploader states the digest, so the response
     * does not prove that the client may read content with that digest.
     */
    public OriginContent identifyByHubDigest(OriginContent plain, OriginResponse answer) {
        OriginRequest request = plain.request();
        OriginRequest linked =
                HubFiles.requestWithLinkedDigest(request, answer.responses()).orElse(null);
        if (linked == null
                || !SharingRules.isSizedAndUnencoded(request, answer.head())
                || !hasTrustedDigest.test(plain)) {
            return plain;
        }
        Representation.Identity digest =
                new Representation.ByDigest(linked.digest().orElseThrow());
        return new OriginContent(linked, plain.representation().withIdentity(digest), Optional.empty(), plain.target());
    }

    /**
     * Returns the content that a successful response to the request offers. If the response is a range without a total length, further requests find the length.
     *
     * @param answer may already be closed
     */
    public OriginContent contentOfferedBy(OriginRequest request, OriginResponse answer) throws OriginException {
        Representation found = describe(request, answer);
        if (!answer.head().isWhole()
                && found.length().isEmpty()
                && found.identity().isPresent()) {
            OriginContent checked = check(request).discardBody();
            if (checked.representation().isSameAs(found)) {
                return checked;
            }
        }
        return content(request, found, answer);
    }

    /**
     * Downloads exactly this content from an offset on.
     *
     * @throws OriginException if the origin does not serve it; {@link OriginException#isContentChanged} if it cannot prove that it serves the same bytes
     */
    public InputStream open(OriginContent content, long offset) throws OriginException {
        RangeRequests requests = rangeRequests(content, timeout);
        return content.segment().isPresent()
                ? requests.open(offset, (int) (content.bytes() - offset))
                : requests.openRest(offset);
    }

    /**
     * Like {@link #open}, but over several connections. A read fails if any range fails; {@link #open} may then still
     * succeed. Only the thread that reads the stream may close it.
     *
     * @param threads runs each range on a thread of its own
     * @return empty if {@link RangeRules} excludes the content, or other downloads occupy the buffers
     */
    public Optional<InputStream> openParallel(OriginContent content, long offset, Executor threads) {
        // A file's segments are downloaded in sequence, so use the length of the whole file, not of this segment.
        long remainingBytes = content.representation().length().orElse(0) - offset;
        // One range at a time would be slower than one response.
        if (!rangeRules.allowsParallelDownload(content.request(), content.representation(), remainingBytes)
                || rangePermits.availablePermits() < 2
                || !rangePermits.tryAcquire()) {
            return Optional.empty();
        }
        int rangeBytes = Math.min(
                rangeRules.rangeBytes(remainingBytes),
                content.segment()
                        .map(part -> rangeRules.segmentRangeBytes(part.bytes()))
                        .orElse(Integer.MAX_VALUE));
        Duration responseTimeout = RANGE_TIMEOUT.compareTo(timeout) < 0 ? RANGE_TIMEOUT : timeout;
        return Optional.of(new ParallelBody(
                rangeRequests(content, responseTimeout),
                offset,
                new ParallelBody.Resources(rangeRules.connections(), rangeBytes, rangePermits, threads)));
    }

    private RangeRequests rangeRequests(OriginContent content, Duration responseTimeout) {
        return new RangeRequests(content, sharingRules, routes, request -> newRedirectChain(request, responseTimeout));
    }

    private RedirectChain newRedirectChain(OriginRequest request, Duration responseTimeout) {
        return new RedirectChain(transport, routes, request, logins, responseTimeout);
    }

    /**
     * Checks that content can be downloaded in segments, and returns the content identified by its HTTP validator,
     * because a digest cannot identify a segment.
     *
     * @throws OriginException with the reason if segments cannot be used
     */
    public OriginContent checkSegments(OriginContent content) throws OriginException {
        if (rangeRules.connections() == 1) {
            throw OriginException.permanent("banyan.origin.connections = 1 disables range requests");
        }
        OriginContent whole = content;
        if (content.request().digest().isPresent()) {
            OriginRequest request =
                    new OriginRequest(content.request().url(), content.request().headers(), Optional.empty());
            whole = check(request, false).discardBody();
        }
        Optional<String> obstacle = whole.representation().restriction();
        if (obstacle.isPresent() || whole.bytes() != content.bytes()) {
            throw OriginException.permanent(obstacle.orElse("the origin reports different lengths for it"));
        }
        try {
            close(rangeRequests(whole, timeout).open(0, 1));
            return whole;
        } catch (OriginException e) {
            throw e.isOutage() ? e : OriginException.permanent("the origin does not serve ranges of it", e);
        }
    }

    /**
     * Sends one request, follows redirects, and returns the response whatever its status.
     *
     * @param method GET or HEAD
     * @throws OriginException if there is no response
     */
    public OriginResponse sendToUri(URI uri, FetchOptions options, String method) throws OriginException {
        return send(request(uri, options), method, Map.of());
    }

    /**
     * As {@link #sendToUri} with GET, for a URL that a response named, such as a token service. Its address is checked like a redirect's.
     *
     * @param namingResponse the response that named the URL; may already be closed
     */
    public OriginResponse getUriNamedBy(OriginResponse namingResponse, URI uri, FetchOptions options)
            throws OriginException {
        OriginRequest request = request(uri, options);
        return newRedirectChain(request, timeout)
                .follow("GET", Map.of(), routes.routeForServerNamedUrl(request.url(), namingResponse.route()));
    }

    /** Returns the representation that a successful response to the request describes. */
    public Representation describe(OriginRequest request, OriginResponse answer) {
        return sharingRules.describe(request, answer.head());
    }

    /**
     * Sends one request with additional headers, such as a range. Follows redirects, and returns the response whatever its status.
     *
     * @param extraHeaders sent to every server of a redirect chain, so they must not contain credentials
     */
    public OriginResponse send(OriginRequest request, String method, Map<String, String> extraHeaders)
            throws OriginException {
        return newRedirectChain(request, timeout).follow(method, extraHeaders);
    }

    /** Like {@link #send} with HEAD, but stops at a redirect that satisfies {@code stopsAt}, and returns it. */
    public OriginResponse headUntil(
            OriginRequest request, Map<String, String> extraHeaders, Predicate<ResponseHead> stopsAt)
            throws OriginException {
        return newRedirectChain(request, timeout).stoppingAt(stopsAt).follow("HEAD", extraHeaders);
    }

    /** Follows a redirect that {@link #headUntil} has returned. The redirect may already be closed. */
    public OriginResponse followRedirect(
            OriginRequest request, OriginResponse redirect, String method, Map<String, String> extraHeaders)
            throws OriginException {
        return newRedirectChain(request, timeout).resume(redirect, method, extraHeaders);
    }

    /** Like {@link #send}, for a POST that changes nothing on the server. */
    public OriginResponse post(OriginRequest request, Map<String, String> extraHeaders, byte[] body)
            throws OriginException {
        return newRedirectChain(request, timeout).post(body, extraHeaders);
    }

    /** Closes all connections; requests in progress fail. */
    @Override
    public void close() {
        transport.close();
    }
}
