package dev.banyan.server.mirror;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.OriginAnswer;
import dev.banyan.overlay.fetch.origin.OriginException;
import dev.banyan.overlay.fetch.origin.TlsFiles;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.overlay.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.fetch.origin.core.ResponseHead;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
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
 * Records the tags, manifests and blobs that one registry has served without credentials, so that they may be served during an outage. A
 * record holds for one URL, because the cache is shared by all repositories. A client's token does not show whether it is anonymous, so the
 * node repeats such requests in the background with an anonymous token. Blocking; any thread.
 */
final class PublicImages {
    private static final Logger LOG = LoggerFactory.getLogger(PublicImages.class);

    /** A record is renewed after its lifetime divided by this, and a private repository is checked again. */
    private static final int REFRESH_DIVISOR = 24;

    /** Further checks are dropped. */
    private static final int QUEUED_MAX = 256;

    private static final int REPOSITORIES_MAX = 256;

    /** Keeps the records apart from those of an HTTP mirror of the same server. */
    private static final Map<String, String> VARIANT = Map.of("Accept", "(public image)");

    private final Registry registry;
    private final long lifetimeMillis;
    private final FetchResources origins;
    private final StoredResponses stored;
    private final Function<String, CompletionStage<FetchedContent>> kept;
    private final Executor checker = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            new DefaultThreadFactory("banyan-mirror-public", true),
            new ThreadPoolExecutor.DiscardPolicy());

    /** By the URL of the repository; only the checker uses it. */
    private final Map<String, Access> access = new LinkedHashMap<>();

    /** @param token the headers of an anonymous client; empty if the registry has refused one */
    private record Access(long sinceMillis, Optional<Map<String, String>> token) {}

    /** @param lifetime of a record; zero keeps none */
    PublicImages(
            Registry registry,
            Duration lifetime,
            FetchResources origins,
            StoredResponses stored,
            Function<String, CompletionStage<FetchedContent>> kept) {
        this.registry = registry;
        this.lifetimeMillis = lifetime.toMillis();
        this.origins = origins;
        this.stored = stored;
        this.kept = kept;
    }

    boolean areKept() {
        return lifetimeMillis > 0;
    }

    /** Takes note of the registry's response to a client. For a digest, a success must be that of {@link CheckedDownloads#check}. */
    void observe(OriginRequest request, OriginAnswer answer) {
        // Clients use 'latest' to get what is current, so an earlier digest would be a wrong result.
        if (!areKept()
                || Status.isOutage(answer.status())
                || request.url().query().isPresent()
                || request.url().lastSegment().equals("latest")) {
            return;
        }
        String login = request.headers().getOrDefault("Authorization", "");
        boolean offersToken = answer.status() == Status.UNAUTHORIZED
                && Challenge.parse(answer.headers("WWW-Authenticate")).stream()
                        .anyMatch(one -> one.scheme().equals("bearer"));
        Optional<Tags.Resolution> granted = granted(request, answer);
        if (offersToken && login.isEmpty()) {
            return;
        }
        if (login.isEmpty()) {
            update(request, granted);
        } else if (!isRecorded(request, granted)) {
            if (stored.local(key(request.url())).isPresent()) {
                update(request, Optional.empty());
            }
            if (granted.isPresent() && login.matches("(?i)bearer .*")) {
                checker.execute(() -> update(request, checkAnonymously(request)));
            }
        }
    }

    /** Returns what this node, or else another member, has recorded for a path. */
    Optional<Tags.Resolution> find(RegistryPath path) {
        String key = StoredResponses.keyOf(key(HttpUrl.of(registry.at(path.toString()))));
        try (InputStream entry = kept.apply(key).toCompletableFuture().join().stream(0)) {
            return Optional.of(StoredResponse.parse(entry.readNBytes(StoredResponse.LINE_BYTES_MAX)))
                    .filter(known -> isYounger(known.receivedMillis(), lifetimeMillis))
                    .flatMap(PublicImages::resolution);
        } catch (IOException | CompletionException | OverlayException e) {
            LOG.debug("{} is not known to be public", path, e);
            return Optional.empty();
        }
    }

    private static OriginRequest key(HttpUrl url) {
        return new OriginRequest(url, VARIANT, Optional.empty());
    }

    /** The clock of another member may be ahead. */
    private static boolean isYounger(long sinceMillis, long ageMillis) {
        return Math.abs(System.currentTimeMillis() - sinceMillis) < ageMillis;
    }

    private static Optional<Tags.Resolution> resolution(StoredResponse known) {
        return Optional.of(new Tags.Resolution(
                        known.contentKey(), String.join("", known.fields().getOrDefault("Content-Type", List.of()))))
                .filter(any -> known.freshness().isUsableAt(System.currentTimeMillis()));
    }

    private static Optional<Tags.Resolution> granted(OriginRequest request, OriginAnswer answer) {
        boolean hasCertificate = answer.responses().stream()
                .anyMatch(head -> head.elements("Cache-Control").contains(TlsFiles.AUTHENTICATED));
        String type = answer.header("Content-Type")
                .filter(text -> text.startsWith("application/vnd."))
                .orElse("");
        return request.digest()
                .or(() -> answer.header(Relay.DIGEST))
                .filter(digest ->
                        digest.matches("sha256:[0-9a-f]{64}") && CheckedDownloads.isGranted(answer) && !hasCertificate)
                .map(digest -> new Tags.Resolution(digest, type));
    }

    private boolean isRecorded(OriginRequest request, Optional<Tags.Resolution> resolution) {
        return stored.local(key(request.url()))
                .filter(known -> resolution(known).equals(resolution)
                        && isYounger(known.receivedMillis(), lifetimeMillis / REFRESH_DIVISOR))
                .isPresent();
    }

    /** @param resolution empty withdraws the record */
    private void update(OriginRequest request, Optional<Tags.Resolution> resolution) {
        if (isRecorded(request, resolution)) {
            return;
        }
        long now = System.currentTimeMillis();
        StoredResponse entry = resolution
                .map(found -> StoredResponse.of(
                        new ResponseHead(
                                request.url(), Status.OK, Map.of("Content-Type", List.of(found.type())), Map.of()),
                        now,
                        new Freshness(now, now, now + lifetimeMillis),
                        found.digest()))
                .orElse(StoredResponse.tombstone(now));
        stored.put(key(request.url()), entry, new byte[0]);
    }

    private Optional<Tags.Resolution> checkAnonymously(OriginRequest request) {
        String repository = request.url().toString().replaceFirst("/[^/]*/[^/]*$", "");
        Access known = access.get(repository);
        if (known != null
                && known.token().isEmpty()
                && isYounger(known.sinceMillis(), lifetimeMillis / REFRESH_DIVISOR)) {
            return Optional.empty();
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Optional.ofNullable(known).flatMap(Access::token).ifPresent(headers::putAll);
        headers.put("Accept", request.headers().getOrDefault("Accept", "*/*"));
        try {
            OriginAnswer answer = CheckedDownloads.check(
                    origins.origin(), new OriginRequest(request.url(), headers, request.digest()));
            if (answer.status() == Status.UNAUTHORIZED && Origin.isSameServer(registry.base(), answer.uri())) {
                Optional<String> token = RegistrySession.anonymousToken(origins.origin(), registry, answer);
                if (token.isPresent()) {
                    headers.put("Authorization", token.get());
                    answer = CheckedDownloads.check(
                            origins.origin(), new OriginRequest(request.url(), headers, request.digest()));
                }
            }
            boolean isRefused = answer.status() == Status.UNAUTHORIZED || answer.status() == Status.FORBIDDEN;
            access.put(
                    repository,
                    new Access(System.currentTimeMillis(), isRefused ? Optional.empty() : Optional.of(headers)));
            if (access.size() > REPOSITORIES_MAX) {
                access.remove(access.keySet().iterator().next());
            }
            return granted(request, answer);
        } catch (OriginException | OverlayException e) {
            LOG.debug("cannot check whether {} is public", request, e);
            return Optional.empty();
        }
    }
}
