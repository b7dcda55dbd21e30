package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.base.threads.Futures;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Position;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.tree.config.Names;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks all members for their reports on a deployment, and answers such queries on this member. Thread-safe; no method blocks. */
public final class MemberSurveys {
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(8);
    private static final Duration TIME_PER_MEMBER = Duration.ofMillis(8);

    private final DeployContext context;
    private final Function<DeployMessages.Probe, Report> responder;
    private final Questions<List<DeployMessages.Probe>, List<Report>> reportQuery;

    /** The surveys in progress, which concurrent callers with equal probes share. */
    private final Map<List<DeployMessages.Probe>, CompletableFuture<List<Survey>>> surveysInProgress =
            new ConcurrentHashMap<>();

    /** @param responder must not block */
    public MemberSurveys(
            DeployContext context, QueryService queries, Function<DeployMessages.Probe, Report> responder) {
        this.context = context;
        this.responder = responder;
        this.reportQuery = queries.reservedQuestions(
                QueryService.DEPLOYMENT_REPORT_TOPIC, DeployMessages.PROBES, DeployMessages.REPORTS);
        reportQuery.answerLater(probes ->
                CompletableFuture.completedStage(probes.stream().map(responder).toList()));
    }

    /** The timeout of a query to all members, which grows with the size of the group. */
    public static Duration timeout(DeployHost host) {
        return Collections.max(List.of(
                TIMEOUT_MIN,
                Collections.min(List.of(
                        TIMEOUT_MAX, TIME_PER_MEMBER.multipliedBy(host.members().size())))));
    }

    /** The pause between the surveys of a driver, or of a caller that polls for a result. */
    public static Duration interval(DeployHost host) {
        return Duration.ofMillis(150L + host.members().size());
    }

    /** Creates the request by which a survey asks about the generation {@code head}. */
    public static DeployMessages.Probe probe(DeploymentKey key, Generation head, boolean verify) {
        return new DeployMessages.Probe(
                key, head.progress().turn().driver(), head.selector(), verify, head.revertedScope(), Position.of(head));
    }

    public CompletableFuture<Survey> ask(DeployMessages.Probe probe) {
        return ask(List.of(probe)).thenApply(surveys -> surveys.getFirst());
    }

    /** Returns one survey for each probe. At most {@link DeployMessages#PROBES_MAX} probes are allowed. */
    public CompletableFuture<List<Survey>> ask(List<DeployMessages.Probe> probes) {
        CompletableFuture<List<Survey>> result = new CompletableFuture<>();
        CompletableFuture<List<Survey>> shared = surveysInProgress.putIfAbsent(probes, result);
        if (shared != null) {
            return shared;
        }
        var _ = query(probes, timeout(context.host()), List.of()).whenComplete((surveys, failure) -> {
            surveysInProgress.remove(probes);
            Futures.complete(result, surveys, failure);
        });
        return result;
    }

    /**
     * Repeats a survey once if a target that did not respond is still in the group, so that a final result does not
     * report a busy member as offline. The timeout is what the first survey's timeout left of {@link #TIMEOUT_MAX}.
     */
    public CompletableFuture<Survey> awaitLateMembers(DeployMessages.Probe probe, Survey survey) {
        Duration remainingTime = TIMEOUT_MAX.minus(timeout(context.host()));
        if (remainingTime.isZero() || Collections.disjoint(context.host().members(), survey.silent())) {
            return CompletableFuture.completedFuture(survey);
        }
        return query(List.of(probe), remainingTime, List.of())
                .thenApply(surveys -> survey.updatedBy(surveys.getFirst()));
    }

    /** Surveys the given members and this member. The result is empty if none of the given members is in the group. */
    public CompletableFuture<Optional<Survey>> askOnly(List<String> members, DeployMessages.Probe probe) {
        List<String> known =
                members.stream().filter(context.host().members()::contains).toList();
        return known.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : query(List.of(probe), timeout(context.host()), known)
                        .thenApply(surveys -> Optional.of(surveys.getFirst()));
    }

    /** @param members the members to ask; empty to ask all */
    private CompletableFuture<List<Survey>> query(
            List<DeployMessages.Probe> probes, Duration timeout, List<String> members) {
        return CompletableFuture.completedFuture(probes)
                .thenCompose(all -> reportQuery.query(all, timeout, members))
                .thenApply(answers -> IntStream.range(0, probes.size())
                        .mapToObj(index -> toSurvey(probes.get(index), index, answers))
                        .toList());
    }

    private Survey toSurvey(DeployMessages.Probe probe, int index, QueryResult<List<Report>> result) {
        SortedMap<String, Report> reports = new TreeMap<>();
        result.answers().byMember().forEach((member, all) -> {
            if (index < all.size() && Names.NODE.matcher(member).matches()) {
                reports.put(member, all.get(index));
            }
        });
        // This node's own response travels through the root too. If it is late, compute it locally, so that
        // this node does not appear to have stopped being the driver.
        reports.computeIfAbsent(context.self(), _ -> responder.apply(probe));
        Ledger ledger = context.displayedLedger(probe.key());
        ledger.head().ifPresent(head -> excludeRevoked(head, reports));
        // An empty selector also matches deployers that have since left. Do not report them as silent targets.
        Set<String> deployers = probe.selector().isEmpty()
                ? ledger.generations().stream()
                        .map(one -> one.intent().author())
                        .collect(Collectors.toSet())
                : Set.of();
        List<String> silent = Stream.of(
                        result.answers().silent(),
                        result.answers().without(),
                        context.host().vanishedMembers())
                .flatMap(Collection::stream)
                .filter(member -> !reports.containsKey(member)
                        && !deployers.contains(member)
                        && context.records().revokedAt(member).isEmpty()
                        && Names.NODE.matcher(member).matches())
                .filter(member ->
                        DeployContext.matches(probe.selector(), context.host().labelsOf(member)))
                .distinct()
                .sorted()
                .toList();
        return new Survey(
                reports,
                silent,
                context.host().sites(),
                (member, selector) -> DeployContext.matches(
                        selector,
                        member.equals(context.self())
                                ? context.host().labels()
                                : context.host().labelsOf(member)));
    }

    /**
     * Adds a report of {@code OTHER} (not a target) for each absent target that has been revoked. A revocation from before the generation
     * began is ignored, because that member must have been enrolled again.
     */
    private void excludeRevoked(Generation head, SortedMap<String, Report> reports) {
        for (String member : head.progress().targets().missed().keySet()) {
            if (!reports.containsKey(member)
                    && context.records()
                            .revokedAt(member)
                            .filter(at -> at.toEpochMilli() >= head.intent().createdMillis())
                            .isPresent()) {
                reports.put(member, Report.of(Report.State.OTHER, ""));
            }
        }
    }
}
