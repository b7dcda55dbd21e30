package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.core.Driver;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.core.Verification;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.files.release.store.StoredImages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Computes the status of deployments from this node's records and from surveys. Thread-safe; no method blocks. */
final class StatusQueries {
    /** The maximum number of deployments for which the time of the last change is remembered. */
    private static final int HEAD_CHANGES_MAX = 1000;

    /** The {@code Generation.token} of a deployment's head, and when a status query on this node first saw it. */
    private record HeadChange(String token, long sinceNanos) {}

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Map<DeploymentKey, HeadChange> lastHeadChanges = new ConcurrentHashMap<>();

    StatusQueries(DeployContext context, MemberSurveys surveys) {
        this.context = context;
        this.surveys = surveys;
    }

    /** Returns the ledger to display, or throws {@link OverlayException} if it is empty. */
    Ledger ledger(DeploymentKey key) {
        Ledger ledger = context.displayedLedger(key);
        if (ledger.head().isEmpty()) {
            throw new OverlayException("there is no deployment named " + key + "; 'banyan deployment list' lists them");
        }
        return ledger;
    }

    private DeployMessages.Probe headProbe(DeploymentKey key, boolean verify) {
        return MemberSurveys.probe(key, ledger(key).head().orElseThrow(), verify);
    }

    CompletableFuture<DeploymentStatus> status(DeploymentKey key) {
        return CompletableFuture.completedFuture(key).thenCompose(_ -> {
            DeployMessages.Probe probe = headProbe(key, false);
            return surveys.ask(probe)
                    .thenCompose(survey -> !survey.silent().isEmpty()
                                    && view(key, survey).status().finished()
                            ? surveys.awaitLateMembers(probe, survey)
                            : CompletableFuture.completedFuture(survey))
                    .thenCompose(survey -> probe.equals(headProbe(key, false))
                            ? CompletableFuture.completedFuture(
                                    view(key, survey).status())
                            : status(key));
        });
    }

    CompletableFuture<DeploymentStatus> status(DeploymentKey key, String generationId) {
        return status(key).thenApply(current -> {
            if (current.generation().id().equals(generationId)) {
                return current;
            }
            Ledger ledger = ledger(key);
            return StatusView.pastStatus(
                    key,
                    ledger,
                    ledger.find(generationId)
                            .orElseThrow(() -> new OverlayException(
                                    "generation " + generationId + " is not in the history of " + key)));
        });
    }

    CompletableFuture<List<DeploymentStatus>> list(Predicate<DeploymentKey> keyFilter) {
        List<DeployMessages.Probe> probes = context.records().displayedKeys(context.group()).stream()
                .filter(keyFilter.and(key -> !StoredImages.isRepositoryName(key.name())))
                .flatMap(key ->
                        context
                                .displayedLedger(key)
                                .liveHead()
                                .map(head -> MemberSurveys.probe(key, head, false))
                                .stream())
                .toList();
        CompletableFuture<List<DeploymentStatus>> all = CompletableFuture.completedFuture(List.of());
        for (int from = 0; from < probes.size(); from += DeployMessages.PROBES_MAX) {
            List<DeployMessages.Probe> part =
                    probes.subList(from, Math.min(probes.size(), from + DeployMessages.PROBES_MAX));
            all = all.thenCombine(
                    surveys.ask(part),
                    (earlier, answers) -> Stream.concat(
                                    earlier.stream(),
                                    IntStream.range(0, part.size())
                                            .mapToObj(index -> view(
                                                            part.get(index).key(), answers.get(index))
                                                    .status()))
                            .toList());
        }
        return all;
    }

    /** Builds the view, and records when the head was first seen: a recent head may not have reached all members. */
    private StatusView view(DeploymentKey key, Survey survey) {
        Ledger ledger = ledger(key);
        String token = ledger.head().orElseThrow().token();
        long nowNanos = context.nowNanos();
        if (lastHeadChanges.size() > HEAD_CHANGES_MAX) {
            lastHeadChanges.clear();
        }
        HeadChange change = lastHeadChanges.merge(
                key,
                new HeadChange(token, nowNanos),
                (known, fresh) -> known.token().equals(token) ? known : fresh);
        return StatusView.of(key, ledger, survey, nowNanos - change.sinceNanos() < Driver.SILENCE_TIMEOUT.toNanos());
    }

    CompletableFuture<DeploymentStatus> verify(DeploymentKey key) {
        Verification verification = new Verification(context.nowNanos());
        return CompletableFuture.completedFuture(key)
                .thenCompose(_ -> surveys.ask(headProbe(key, true)))
                .thenAccept(responses -> verification.recordResponses(relativeToHead(key, responses)))
                .thenCompose(_ -> poll(() -> advanceVerification(key, verification), Optional::isPresent))
                .thenApply(survey -> view(key, survey.orElseThrow()).status());
    }

    /**
     * Surveys the members, and repeats the verification request for members that have missed it. Returns the survey if
     * the verification has finished, and otherwise empty.
     */
    private CompletableFuture<Optional<Survey>> advanceVerification(DeploymentKey key, Verification verification) {
        return surveys.ask(headProbe(key, false))
                .thenCompose(survey -> surveys.awaitLateMembers(headProbe(key, false), survey))
                .thenApply(survey -> relativeToHead(key, survey))
                .thenCompose(survey -> {
                    long nowNanos = context.nowNanos();
                    if (verification.isFinished(nowNanos, survey)) {
                        return CompletableFuture.completedFuture(
                                Optional.of(verification.withUnverifiedAsSilent(survey)));
                    }
                    return surveys.askOnly(verification.membersToAskAgain(nowNanos, survey), headProbe(key, true))
                            .thenApply(responses -> {
                                responses.ifPresent(
                                        received -> verification.recordResponses(relativeToHead(key, received)));
                                return Optional.empty();
                            });
                });
    }

    private Survey relativeToHead(DeploymentKey key, Survey survey) {
        return survey.relativeTo(ledger(key).head().orElseThrow());
    }

    /** Repeats a query at the survey interval until its result is final. */
    <T> CompletableFuture<T> poll(Supplier<CompletableFuture<T>> query, Predicate<T> isFinal) {
        CompletableFuture<T> result = new CompletableFuture<>();
        poll(query, isFinal, result);
        return result;
    }

    /** Polls into a single future, because a chain of composed futures would grow without bound while a rollout is paused. */
    private <T> void poll(Supplier<CompletableFuture<T>> query, Predicate<T> isFinal, CompletableFuture<T> result) {
        var _ = context.thread()
                .call(MemberSurveys.interval(context.host()), () -> query)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (isFinal.test(value)) {
                        result.complete(value);
                    } else {
                        poll(query, isFinal, result);
                    }
                });
    }
}
