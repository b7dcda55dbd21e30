package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployHost;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.core.RecordStaleness;
import dev.banyan.overlay.deploy.records.ImageRecords;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.net.security.CertificateNames;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that this member has the records of all acknowledged image pushes before its registry mirror resolves a tag.
 * A member asks the root for the latest revision of each author's records, and the root asks the authors. Thread-safe.
 */
public final class TagChecks {
    /**
     * How long the root caches the authors' responses. If some member is silent after a push, the acknowledgement of
     * the push is delayed by this time, so that no response from before the push is still cached.
     */
    static final Duration CACHE_LIFETIME = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(TagChecks.class);
    private static final Duration AUTHOR_TIMEOUT = Duration.ofSeconds(1);

    /** How long an image pull waits for the root's response and for the missing records. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(2);

    /**
     * The {@link ImageRecords#revision}s that a node knows of.
     *
     * @param isSettled whether they include every acknowledged push, as far as the node can determine
     */
    private record Revisions(boolean isSettled, Map<String, Long> byAuthor) {}

    private static final TopicCodec<Revisions> REVISIONS = DeployMessages.codec(
            (out, known) -> out.flag(known.isSettled())
                    .list(
                            List.copyOf(known.byAuthor().entrySet()),
                            (field, one) -> field.text(one.getKey()).number(one.getValue())),
            in -> new Revisions(
                    in.flag(),
                    in.list(Integer.MAX_VALUE, field -> Map.entry(field.text(), field.number())).stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Math::max))));

    private final DeployContext context;
    private final DeployHost host;
    private final Questions<String, Revisions> rootQuery;
    private final Questions<String, Revisions> memberQuery;

    // Guarded by this object.
    private final RecordStaleness staleness;
    private @Nullable CompletableFuture<Revisions> cachedSurvey;
    private long surveyStartNanos;
    private boolean isRecheckPending;

    public TagChecks(DeployContext context, QueryService queries) {
        this.context = context;
        this.host = context.host();
        this.staleness = new RecordStaleness(host.nowNanos(), pausedNanos(), host.rootSinceNanos());
        this.rootQuery = queries.reservedQuestions(
                StateMessage.Asked.TO_ROOT_PREFIX + "deploy-images", TopicCodec.text(), REVISIONS);
        this.memberQuery = queries.reservedQuestions(
                QueryService.RESERVED_PREFIX + "image-revisions", TopicCodec.text(), REVISIONS);
        rootQuery.answerLater(
                any -> CompletableFuture.completedFuture(any).thenComposeAsync(_ -> revisionsAsRoot(), Callbacks.POOL));
        memberQuery.answerLater(_ -> CompletableFuture.completedStage(new Revisions(isSettled(), localRevisions())));
    }

    /**
     * Returns a value that grows by the length of each pause: wall time minus the node's clock, which stops in pauses.
     * A monotonic clock in place of wall time would miss a machine suspend.
     */
    private long pausedNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - host.nowNanos();
    }

    private Map<String, Long> localRevisions() {
        return context.records().images().revisions(host.group());
    }

    /** Updates {@link #staleness}, and returns whether this node may rely on its own records. */
    private synchronized boolean isSettled() {
        if (staleness.observe(host.nowNanos(), pausedNanos(), host.rootSinceNanos())) {
            cachedSurvey = null;
        }
        return staleness.mayRelyOnRecords(host.nowNanos());
    }

    /**
     * Polls the root while the records may be stale, so that {@link RecordStaleness#CONFIRMATION_TIMEOUT} starts when
     * they become stale, not at the next image pull.
     */
    synchronized void recheckWhileStale() {
        isSettled();
        if (staleness.mayBeStale() && !isRecheckPending) {
            isRecheckPending = true;
            context.thread().schedule(RECHECK_INTERVAL.toNanos(), () -> {
                var _ = requiredRevisions().thenRun(() -> {
                    synchronized (this) {
                        isRecheckPending = false;
                    }
                    recheckWhileStale();
                });
            });
        }
    }

    /** Waits up to a few seconds until this member's tags are current. Returns empty if they are, or else the reason. */
    Optional<String> awaitCurrent() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        Optional<Map<String, Long>> required = Optional.empty();
        do {
            required = required.or(() -> requiredRevisions().join());
            if (required.filter(this::hasRevisions).isPresent()) {
                return Optional.empty();
            }
            Thread.sleep(RETRY_DELAY);
        } while (System.nanoTime() - deadlineNanos < 0);
        recheckWhileStale();
        return Optional.of(
                required.isPresent()
                        ? "the record of a recent push has not reached this member"
                        : "this member has no contact with its group, and may have missed a push");
    }

    private boolean hasRevisions(Map<String, Long> required) {
        Map<String, Long> own = localRevisions();
        return context.settings().from().stream()
                .allMatch(author -> own.getOrDefault(author, 0L) >= required.getOrDefault(author, 0L));
    }

    /** Completes with the revisions that this member must have, or with nothing if it cannot know them. Never fails. */
    private CompletableFuture<Optional<Map<String, Long>>> requiredRevisions() {
        isSettled();
        return CompletableFuture.completedFuture(host)
                .thenCompose(DeployHost::root)
                .thenComposeAsync(this::askRoot, Callbacks.POOL)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.debug("cannot check the image records", failure);
                    return updateStalenessFrom(new Revisions(false, Map.of()));
                })
                .thenApply(
                        known -> Optional.of(known).filter(Revisions::isSettled).map(Revisions::byAuthor));
    }

    private CompletionStage<Revisions> askRoot(Optional<String> root) {
        if (root.isEmpty()) {
            updateStalenessFrom(new Revisions(false, Map.of()));
            return CompletableFuture.completedStage(new Revisions(isSettled(), Map.of()));
        }
        return root.get().equals(context.self())
                ? revisionsAsRoot()
                : rootQuery
                        .query("", TIMEOUT, List.of(root.get()))
                        .thenApply(result -> updateStalenessFrom(responseOfRoot(result)));
    }

    /** A root on Banyan 0.3.0 has no responder for the query. That counts as settled, with no required revisions. */
    private static Revisions responseOfRoot(QueryResult<Revisions> result) {
        return result.answers().byMember().values().stream()
                .findAny()
                .orElseGet(() -> new Revisions(!result.answers().without().isEmpty(), Map.of()));
    }

    private synchronized Revisions updateStalenessFrom(Revisions result) {
        staleness.recordConfirmation(host.nowNanos(), result.isSettled());
        return result;
    }

    private synchronized CompletableFuture<Revisions> revisionsAsRoot() {
        boolean isSettled = isSettled();
        CompletableFuture<Revisions> current = cachedSurvey;
        if (current == null || System.nanoTime() - surveyStartNanos >= CACHE_LIFETIME.toNanos()) {
            surveyStartNanos = System.nanoTime();
            current = startSurvey(isSettled).thenApply(this::updateStalenessFrom);
            cachedSurvey = current;
        }
        return current.thenApply(known -> mergedWithLocal(known.isSettled(), List.of(known)));
    }

    /**
     * Asks the authors for their revisions. A root that may be stale asks all members, since any member whose records
     * are current can stand in for an author.
     */
    private CompletableFuture<Revisions> startSurvey(boolean isSettled) {
        Set<String> authors = localRevisions().keySet();
        List<String> onlineAuthors = host.members().stream()
                .filter(member -> !member.equals(context.self())
                        && (authors.contains(CertificateNames.normalized(member))
                                || context.settings().follows(member)))
                .toList();
        if (isSettled && onlineAuthors.isEmpty()) {
            return CompletableFuture.completedFuture(new Revisions(true, Map.of()));
        }
        return memberQuery
                .query("", AUTHOR_TIMEOUT, isSettled ? onlineAuthors : List.of())
                .thenApply(result -> {
                    Map<String, Revisions> replies = result.answers().byMember();
                    Set<String> responded = replies.keySet().stream()
                            .map(CertificateNames::normalized)
                            .collect(Collectors.toSet());
                    return mergedWithLocal(
                            isSettled
                                    || responded.containsAll(authors)
                                    || replies.values().stream().anyMatch(Revisions::isSettled)
                                    || !result.answers().without().isEmpty(),
                            replies.values());
                })
                .toCompletableFuture();
    }

    private Revisions mergedWithLocal(boolean isSettled, Collection<Revisions> others) {
        Map<String, Long> highest = new HashMap<>(localRevisions());
        others.forEach(one -> one.byAuthor().forEach((author, number) -> highest.merge(author, number, Math::max)));
        return new Revisions(isSettled, highest);
    }
}
