package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.records.ImageRecords;
import dev.banyan.overlay.deploy.records.LedgerCodec;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.tree.config.Names;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Asks all members about an image push, and answers such queries, which are unsigned and change nothing. Thread-safe; no method blocks. */
public final class ImageSurveys {
    /**
     * A query about one push.
     *
     * @param push the ID of the push
     * @param tagCount the number of tags in the push; 0 to ask only whether the members would accept a push
     * @param byDigest whether a member is ready even if a later push has moved the tags
     */
    public record Probe(String author, String selector, long push, long tagCount, boolean byDigest) {
        static Probe ofAcceptance(String author, String selector) {
            return new Probe(author, selector, 0, 0, false);
        }
    }

    /**
     * A member's response.
     *
     * @param revision the author's {@link ImageRecords#revision} on the member
     * @param needsCopy whether the member serves an image only after downloading it completely, as Banyan 0.3.0 does
     */
    record Reply(ImageState state, long revision, boolean needsCopy) {}

    private static final TopicCodec<Probe> PROBE = DeployMessages.codec(
            (out, probe) -> out.text(probe.author())
                    .text(probe.selector())
                    .number(probe.push())
                    .number(probe.tagCount())
                    .flag(probe.byDigest()),
            in -> new Probe(in.text(), LedgerCodec.readSelector(in), in.number(), in.number(), in.flag()));
    private static final TopicCodec<Reply> REPLY = DeployMessages.codec(
            (out, reply) -> out.text(reply.state().kind().name())
                    .text(reply.state().detail())
                    .number(reply.revision())
                    // Always true: a deployer that runs Banyan 0.3.0 records AuxiliaryImages in separate repositories
                    // only if all targets send this flag.
                    .flag(true)
                    .flag(reply.needsCopy()),
            in -> new Reply(
                    new ImageState(ImageState.Kind.valueOf(in.text()), in.text()),
                    in.number(),
                    // needsCopy, which is true if an older member has omitted it
                    !(in.hasMore() && in.flag() && in.hasMore()) || in.flag()));

    /** How long a push waits for members that respond but lack its record. They serve no tag meanwhile. */
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final DeployContext context;
    private final Questions<Probe, Reply> query;

    public ImageSurveys(DeployContext context, QueryService queries, Function<Probe, ImageState> responder) {
        this.context = context;
        this.query = queries.reservedQuestions(QueryService.RESERVED_PREFIX + "image-report", PROBE, REPLY);
        query.answer(probe -> new Reply(responder.apply(probe), context.imageRecordRevision(probe.author()), false));
    }

    /**
     * Completes when every later lookup of a tag on any member will reflect this node's pushes so far, or after {@link
     * #RECORD_TIMEOUT}; see {@link TagChecks}.
     *
     * @return the members that follow this node and serve an image only after downloading it completely
     */
    CompletableFuture<List<String>> awaitPushesKnown() {
        long startNanos = System.nanoTime();
        long revision = context.imageRecordRevision(context.self());
        // Also wait for a no-op on the deploy thread; by then, this node's own follower has seen the new images.
        return awaitPushesKnown(revision, startNanos)
                .thenCombine(
                        context.thread().call(Duration.ZERO, () -> true),
                        (membersNeedingCopy, _) -> membersNeedingCopy);
    }

    private CompletableFuture<List<String>> awaitPushesKnown(long revision, long startNanos) {
        return query.query(Probe.ofAcceptance(context.self(), ""), MemberSurveys.timeout(context.host()), List.of())
                .toCompletableFuture()
                .thenCompose(result -> {
                    Map<String, Reply> replies = new TreeMap<>(result.answers().byMember());
                    replies.values()
                            .removeIf(
                                    reply -> reply.needsCopy() && reply.state().kind() != ImageState.Kind.READY);
                    Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                    boolean isKnown = replies.values().stream().allMatch(reply -> reply.revision() >= revision)
                            && (result.answers().silent().isEmpty() || waited.compareTo(TagChecks.CACHE_LIFETIME) > 0);
                    if (isKnown || waited.compareTo(RECORD_TIMEOUT) > 0) {
                        replies.values().removeIf(reply -> !reply.needsCopy());
                        return CompletableFuture.completedFuture(List.copyOf(replies.keySet()));
                    }
                    return CompletableFuture.supplyAsync(
                                    () -> revision,
                                    CompletableFuture.delayedExecutor(
                                            POLL_INTERVAL.toMillis() + replies.size(),
                                            TimeUnit.MILLISECONDS,
                                            Callbacks.POOL))
                            .thenCompose(sameRevision -> awaitPushesKnown(sameRevision, startNanos));
                });
    }

    /** Returns the replies by member, with a placeholder for each target that has not responded. */
    CompletableFuture<SortedMap<String, Reply>> ask(Probe probe) {
        return query.query(probe, MemberSurveys.timeout(context.host()), List.of())
                .thenApply(result -> replies(probe, result))
                .toCompletableFuture();
    }

    private SortedMap<String, Reply> replies(Probe probe, QueryResult<Reply> result) {
        SortedMap<String, Reply> replies = new TreeMap<>(result.answers().byMember());
        BiConsumer<Collection<String>, ImageState> addPlaceholders = (members, state) -> members.stream()
                .filter(member -> context.records().revokedAt(member).isEmpty()
                        && DeployContext.matches(
                                probe.selector(), context.host().labelsOf(member)))
                .forEach(member -> replies.putIfAbsent(member, new Reply(state, 0, false)));
        addPlaceholders.accept(result.answers().without(), ImageState.of(ImageState.Kind.SILENT));
        addPlaceholders.accept(context.host().vanishedMembers(), ImageState.of(ImageState.Kind.OFFLINE));
        addPlaceholders.accept(result.answers().silent(), ImageState.of(ImageState.Kind.SILENT));
        context.host()
                .absentMembers(probe.selector())
                .forEach(member ->
                        replies.putIfAbsent(member, new Reply(ImageState.of(ImageState.Kind.OFFLINE), 0, false)));
        replies.keySet().removeIf(member -> !Names.NODE.matcher(member).matches());
        return replies;
    }
}
