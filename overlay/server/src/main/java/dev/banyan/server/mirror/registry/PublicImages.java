package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.common.Freshness;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.common.StoredResponse;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.RegistryPath;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the tags, manifests and blobs that one registry has served without credentials, so that they may be served during an outage.
 * A record is valid for only one URL, because the cache is shared by all repositories. Blocking; any thread.
 *
 * <p>A bearer token does not show whether the client has logged in. The node therefore repeats a request with such a
 * token in the background, with an anonymous token. A refusal withdraws all records of the repository: clients stop at
 * their first refusal, so the repository's other URLs would never be checked.
 */
final class PublicImages {

    private static final Logger LOG = LoggerFactory.getLogger(PublicImages.class);

    /** Records are renewed, and private repositories checked again, after {@code lifetime / REFRESH_DIVISOR}. */
    private static final int REFRESH_DIVISOR = 24;

    /** Checks beyond this limit are dropped. */
    private static final int QUEUED_CHECKS_MAX = 256;

    private static final int REPOSITORIES_MAX = 256;

    /** A fake header that no client can send. It keeps record keys apart from an HTTP mirror's for the same URL. */
    private static final Map<String, String> KEY_HEADERS = Map.of("Accept", "\npublic image");

    private final Registry registry;
    private final long lifetimeMillis;
    private final boolean resolvesTags;
    private final FetchResources resources;
    private final StoredResponses stored;
    private final Function<String, CompletionStage<FetchedContent>> cache;
    private final Executor checker = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_CHECKS_MAX),
            new DefaultThreadFactory("banyan-mirror-public", true),
            new ThreadPoolExecutor.DiscardPolicy());

    /** The last result of an anonymous check, by the URL of the repository. Used only on the thread of {@link #checker}. */
    private final Map<String, AnonymousAccess> accessByRepository = new BoundedMap<>(REPOSITORIES_MAX);

    /** @param tokenHeaders the headers of an anonymous client; empty if the registry has refused anonymous access */
    private record AnonymousAccess(long sinceMillis, Optional<Map<String, String>> tokenHeaders) {}

    /**
     * Content to which the registry has granted access. If the response did not confirm the digest, {@code length} is
     * the size that the cached content must have; otherwise it is empty.
     */
    private record Grant(String digest, String type, String length) {}

    /**
     * @param lifetime how long a record is valid; zero disables recording
     * @param resolvesTags whether to trust the records of tags. They are unsigned, and content can be verified against
     *     a digest, but not against a tag
     */
    PublicImages(
            Registry registry,
            Duration lifetime,
            boolean resolvesTags,
            FetchResources resources,
            StoredResponses stored,
            Function<String, CompletionStage<FetchedContent>> cache) {
        this.registry = registry;
        this.lifetimeMillis = lifetime.toMillis();
        this.resolvesTags = resolvesTags;
        this.resources = resources;
        this.stored = stored;
        this.cache = cache;
    }

    boolean isEnabled() {
        return lifetimeMillis > 0;
    }

    /**
     * Records the registry's response to a client. For a request by digest, a successful response must prove read
     * access: it must come from a GET or from {@link CheckedDownloads#checkAccess}.
     */
    void observe(OriginRequest request, OriginResponse response) {
        if (!isEnabled()
                || Status.isOutage(response.status())
                || request.url().query().isPresent()) {
            return;
        }
        String authorization = request.headers().getOrDefault("Authorization", "");
        Optional<Grant> granted = grantInResponse(request, response);
        // Any forwarded header except Accept may be a credential, so the request might not be anonymous.
        if (request.headers().keySet().stream().anyMatch(name -> !name.equalsIgnoreCase("Accept"))) {
            boolean needsUpdate =
                    !isLatestTag(request) && recentRecord(request, granted).isEmpty();
            if (needsUpdate && stored.readLocal(key(request.url())).isPresent()) {
                withdraw(request);
            }
            if (isRefusal(response) || (needsUpdate && granted.isPresent() && authorization.matches("(?i)bearer .*"))) {
                checker.execute(() -> checkAnonymously(request));
            }
        } else if (!hasBearerChallenge(response)) {
            recordAnonymous(request, response);
        } else if (isDueForRenewal(request.url())) {
            // Check now, because the node sees no further request if the token server refuses the client.
            checker.execute(() -> checkAnonymously(request));
        }
    }

    /** Returns what this node, or else another member, has recorded for a path. */
    Optional<Tags.Resolution> find(RegistryPath path) {
        if (!resolvesTags && !path.hasDigest()) {
            return Optional.empty();
        }
        HttpUrl url = HttpUrl.of(registry.apiUrl(path.toString()));
        try (InputStream entry = cached(StoredResponses.keyOf(key(url))).stream(0)) {
            return grantInRecord(url, StoredResponse.parse(entry.readNBytes(StoredResponse.LINE_BYTES_MAX)))
                    .filter(this::matchesCachedLength)
                    .map(grant -> new Tags.Resolution(grant.digest(), grant.type()));
        } catch (IOException | CompletionException | OverlayException e) {
            LOG.debug("{} is not known to be public", path, e);
            return Optional.empty();
        }
    }

    /** Returns false if the length shows that the grant's 200 response was not the content but, say, a login page. */
    private boolean matchesCachedLength(Grant grant) {
        return grant.length().isEmpty()
                || grant.length().equals(Long.toString(cached(grant.digest()).bytes()));
    }

    private FetchedContent cached(String key) {
        return cache.apply(key).toCompletableFuture().join();
    }

    /** The tag 'latest' is never recorded: clients use it to get the current image, so an earlier digest would be a wrong result. */
    private static boolean isLatestTag(OriginRequest request) {
        return request.url().lastSegment().equals("latest");
    }

    private static boolean isRefusal(OriginResponse response) {
        return response.status() == Status.UNAUTHORIZED || response.status() == Status.FORBIDDEN;
    }

    private static boolean hasBearerChallenge(OriginResponse response) {
        return response.status() == Status.UNAUTHORIZED
                && Challenge.parse(response.headers("WWW-Authenticate")).stream()
                        .anyMatch(one -> one.scheme().equals("bearer"));
    }

    private static HttpUrl repository(HttpUrl url) {
        return HttpUrl.parse(url.toString().replaceFirst("/[^/]*/[^/]*$", "/"));
    }

    private static OriginRequest key(HttpUrl url) {
        return new OriginRequest(url, KEY_HEADERS, Optional.empty());
    }

    /** Uses the absolute difference, because the clock of another member may be ahead. */
    private static boolean isYounger(long sinceMillis, long ageMillis) {
        return Math.abs(System.currentTimeMillis() - sinceMillis) < ageMillis;
    }

    private boolean isRecent(long sinceMillis) {
        return isYounger(sinceMillis, lifetimeMillis / REFRESH_DIVISOR);
    }

    /** Returns the grant in a stored record; empty if the record has expired or was withdrawn. */
    private Optional<Grant> grantInRecord(HttpUrl url, StoredResponse known) {
        boolean isValid = known.freshness().isUsableAt(System.currentTimeMillis())
                && isYounger(known.receivedMillis(), lifetimeMillis)
                && !stored.isWithdrawn(key(url), known)
                && !stored.isWithdrawn(key(repository(url)), known);
        return isValid
                ? Optional.of(
                        new Grant(known.contentKey(), field(known, "Content-Type"), field(known, "Content-Length")))
                : Optional.empty();
    }

    private static String field(StoredResponse known, String name) {
        return String.join("", known.fields().getOrDefault(name, List.of()));
    }

    private Optional<Grant> grantInResponse(OriginRequest request, OriginResponse response) {
        Optional<String> digestHeader = response.header(Relay.DIGEST_HEADER);
        Optional<String> digest = request.digest().or(() -> digestHeader).filter(RegistryPath::isDigest);
        if (digest.isEmpty()
                || !CheckedDownloads.isGranted(response)
                || response.responses().stream().anyMatch(this::mayNeedCertificate)) {
            return Optional.empty();
        }
        String type = response.header("Content-Type")
                .filter(text -> text.startsWith("application/vnd."))
                .orElse("");
        return digest.equals(digestHeader)
                ? Optional.of(new Grant(digest.get(), type, ""))
                : resources.origin().describe(request, response).length().stream()
                        .mapToObj(bytes -> new Grant(digest.get(), type, Long.toString(bytes)))
                        .findAny();
    }

    /**
     * Whether the response might depend on a client certificate. Both tests are needed: a server can request the
     * certificate after the handshake, and a connection can outlive the certificate's file.
     */
    private boolean mayNeedCertificate(ResponseHead response) {
        return resources.hasClientCertificate(response.url())
                || response.headerElements("Cache-Control").contains(TlsFiles.CLIENT_CERTIFICATE_DIRECTIVE);
    }

    /** Returns this node's record if it is recent and matches the grant. An empty grant matches an expired or withdrawn record. */
    private Optional<StoredResponse> recentRecord(OriginRequest request, Optional<Grant> granted) {
        return stored.readLocal(key(request.url()))
                .filter(known -> isRecent(known.receivedMillis())
                        && grantInRecord(request.url(), known).equals(granted));
    }

    private boolean isDueForRenewal(HttpUrl url) {
        return stored.readLocal(key(url))
                .filter(known -> !isRecent(known.receivedMillis()))
                .flatMap(known -> grantInRecord(url, known))
                .isPresent();
    }

    /** Records the response to an anonymous request. */
    private void recordAnonymous(OriginRequest request, OriginResponse response) {
        long now = System.currentTimeMillis();
        if (isRefusal(response)) {
            stored.withdraw(key(repository(request.url())), now);
        }
        // To compute the expiry, treat the registry's redirect as a 200 response: the content is the same anywhere.
        List<ResponseHead> registryResponses = response.responses().stream()
                .filter(head -> request.url().sharesCredentialsWith(head.url()))
                .map(head -> head.withStatus(Status.OK))
                .toList();
        long expiry = Math.min(
                now + lifetimeMillis, Freshness.of(registryResponses, now).expiryMillis());
        Optional<Grant> granted = grantInResponse(request, response);
        if (granted.isEmpty() || expiry <= now || isLatestTag(request)) {
            withdraw(request);
        } else if (recentRecord(request, granted)
                .filter(known -> known.freshness().expiryMillis() <= expiry)
                .isEmpty()) {
            Grant grant = granted.get();
            Map<String, List<String>> fields =
                    Map.of("Content-Type", List.of(grant.type()), "Content-Length", List.of(grant.length()));
            ResponseHead head = new ResponseHead(request.url(), Status.OK, fields, Map.of());
            stored.put(
                    key(request.url()),
                    StoredResponse.of(head, now, new Freshness(now, now, expiry), grant.digest()),
                    new byte[0]);
        }
    }

    private void withdraw(OriginRequest request) {
        if (recentRecord(request, Optional.empty()).isEmpty()) {
            stored.withdraw(key(request.url()), System.currentTimeMillis());
        }
    }

    private void checkAnonymously(OriginRequest request) {
        String repository = repository(request.url()).toString();
        AnonymousAccess lastAccess = accessByRepository.get(repository);
        if (lastAccess != null && lastAccess.tokenHeaders().isEmpty() && isRecent(lastAccess.sinceMillis())) {
            withdraw(request);
            return;
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Optional.ofNullable(lastAccess).flatMap(AnonymousAccess::tokenHeaders).ifPresent(headers::putAll);
        headers.put("Accept", request.headers().getOrDefault("Accept", "*/*"));
        try {
            OriginResponse response = checkWithToken(request, headers);
            accessByRepository.put(
                    repository,
                    new AnonymousAccess(
                            System.currentTimeMillis(), isRefusal(response) ? Optional.empty() : Optional.of(headers)));
            if (!Status.isOutage(response.status())) {
                recordAnonymous(request, response);
            }
        } catch (OriginException | OverlayException e) {
            LOG.debug("cannot check whether {} is public", request, e);
        }
    }

    /** Checks access. If the registry refuses, puts a new anonymous token into {@code headers}, and checks again. */
    private OriginResponse checkWithToken(OriginRequest request, Map<String, String> headers) throws OriginException {
        OriginResponse response = check(request, headers);
        // A registry may answer an expired token with 403 and no challenge, so retry without the token.
        if (response.status() == Status.FORBIDDEN && headers.remove("Authorization") != null) {
            response = check(request, headers);
        }
        if (hasBearerChallenge(response) && OriginClient.isSameServer(registry.base(), response.uri())) {
            Optional<String> token = RegistrySession.anonymousToken(resources, registry, response);
            if (token.isPresent()) {
                headers.put("Authorization", token.get());
                return check(request, headers);
            }
        }
        return response;
    }

    private OriginResponse check(OriginRequest request, Map<String, String> headers) throws OriginException {
        return CheckedDownloads.checkAccess(
                resources.origin(), new OriginRequest(request.url(), headers, request.digest()));
    }
}
