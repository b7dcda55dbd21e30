package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.base.text.ProgramOutput;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.core.Targets;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.deploy.records.Tombstone;
import dev.banyan.tree.config.Durations;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a deployment's ledger and a survey of its members to {@link DeploymentStatus} and other types of the public API.
 *
 * @param isRecent whether the head (the current generation) has changed so recently that members may not have received
 *     it yet
 */
record StatusView(DeploymentKey key, Ledger ledger, Generation head, Survey survey, boolean isRecent) {
    static StatusView of(DeploymentKey key, Ledger ledger, Survey survey, boolean isRecent) {
        Generation head = ledger.head().orElseThrow();
        return new StatusView(key, ledger, head, survey.relativeTo(head), isRecent);
    }

    DeploymentStatus status() {
        boolean isSettled = survey.reports().values().stream().noneMatch(this::isStillChanging);
        DeploymentState state = state(ledger, head);
        String reason = reason(head);
        if (head.phase().isAdvancing() && survey.isOutdated()) {
            reason =
                    "the members know a later state; if this persists, list all deployers in banyan.deploy.from on this node";
        } else if (head.phase().isAdvancing() && !isDriverActive()) {
            state = DeploymentState.PAUSED;
            reason = "its driver " + head.progress().turn().driver()
                    + " has stopped or does not respond; another deployer, if there is one, takes over within 30 s";
        } else if (head.reverts() && !isSettled) {
            state = DeploymentState.ROLLING_BACK;
        } else if (head.phase() == Progress.Phase.HELD && !isDriverActive()) {
            reason = "its driver " + head.progress().turn().driver()
                    + " has stopped, so failures count when a deployer takes over";
        } else if (isBaking()) {
            reason = "baking for " + Durations.format(head.intent().strategy().bake());
        }
        Targets targets = head.progress().targets().updated(survey);
        return status(
                key,
                head,
                state,
                reason,
                head.intent().removes() ? List.of() : members(targets),
                targets.unnamed(),
                isSettled || head.intent().removes());
    }

    /** The status of a generation that is no longer current. */
    static DeploymentStatus pastStatus(DeploymentKey key, Ledger ledger, Generation generation) {
        DeploymentState state = state(ledger, generation);
        Intent current = ledger.head().orElseThrow().intent();
        String reason = state == DeploymentState.SUPERSEDED
                ? "superseded by generation " + current.number() + " (" + action(current) + ") from " + current.author()
                : reason(generation);
        return status(key, generation, state, reason, List.of(), 0, true);
    }

    private static DeploymentStatus status(
            DeploymentKey key,
            Generation generation,
            DeploymentState state,
            String reason,
            List<DeploymentStatus.Member> members,
            int unnamedTargets,
            boolean settled) {
        Progress progress = generation.progress();
        List<DeploymentStatus.Failure> failures = progress.failures().stream()
                .map(failure -> new DeploymentStatus.Failure(
                        failure.member(), failure.wave(), failure.detail(), failure.output()))
                .toList();
        return new DeploymentStatus(
                key.encoded(),
                generation(generation, state),
                reason,
                progress.turn().driver(),
                progress.waves().count(),
                progress.waves().sizes(),
                members,
                unnamedTargets,
                failures,
                settled,
                List.of(),
                false);
    }

    static List<DeploymentGeneration> history(Ledger ledger) {
        return ledger.generations().stream()
                .map(one -> generation(one, state(ledger, one)))
                .toList();
    }

    static Map<String, DeployedApplication> applications(Ledger ledger) {
        return ledger.generations().stream()
                .flatMap(one -> Stream.concat(Stream.of(one.intent().desired()), one.lastStable().stream()))
                .filter(Content::hasApplication)
                .collect(Collectors.toUnmodifiableMap(
                        Content::version, content -> application(content.application()), (first, _) -> first));
    }

    private static DeployedApplication application(Application application) {
        return new DeployedApplication(
                application.hooks().entrySet().stream()
                        .collect(Collectors.toMap(hook -> DeployHook.ofKey(hook.getKey()), Map.Entry::getValue)),
                application.images().stream().map(Application.Image::toString).toList());
    }

    private static DeploymentGeneration generation(Generation generation, DeploymentState state) {
        Intent intent = generation.intent();
        return new DeploymentGeneration(
                intent.number(),
                intent.id(),
                action(intent),
                state,
                intent.desired().equals(Tombstone.NO_CONTENT)
                        ? ""
                        : intent.desired().version(),
                generation.lastStable().map(Content::version).orElse(""),
                generation.selector(),
                intent.author(),
                Instant.ofEpochMilli(intent.createdMillis()),
                intent.message());
    }

    private static String action(Intent intent) {
        return intent.removes() ? "remove" : intent.kind().name().toLowerCase(Locale.ROOT);
    }

    /** The state of a generation according to the ledger alone, without a survey. */
    private static DeploymentState state(Ledger ledger, Generation generation) {
        Generation firstWithSameNumber = ledger.generations().stream()
                .filter(one -> one.intent().number() == generation.intent().number())
                .findFirst()
                .orElse(generation);
        boolean isCurrent = ledger.head().filter(generation::equals).isPresent();
        if (!firstWithSameNumber.equals(generation)
                || (!isCurrent && !generation.phase().isFinal() && generation.phase() != Progress.Phase.FAILED)) {
            return DeploymentState.SUPERSEDED;
        }
        return switch (generation.phase()) {
            case RUNNING ->
                generation.progress().waves().count() == 0 ? DeploymentState.STAGING : DeploymentState.ROLLING_OUT;
            case UNREACHABLE, PAUSED -> DeploymentState.PAUSED;
            case HELD -> DeploymentState.AWAITING_PROMOTION;
            case FAILED -> DeploymentState.FAILED;
            case ABORTED ->
                generation.intent().stable().isPresent() ? DeploymentState.ROLLED_BACK : DeploymentState.FAILED;
            case COMPLETE ->
                generation.intent().removes()
                        ? DeploymentState.REMOVED
                        : generation.reverts() ? DeploymentState.ROLLED_BACK : DeploymentState.SUCCEEDED;
        };
    }

    private static String reason(Generation generation) {
        Progress progress = generation.progress();
        Migration migration = progress.migration();
        String firstFailure = progress.failures().stream()
                .findFirst()
                .map(first -> first.member() + ": " + ProgramOutput.appendTo(first.detail(), first.output()))
                .orElse("");
        return switch (generation.phase()) {
            case UNREACHABLE ->
                "fewer than "
                        + Math.max(1, generation.intent().strategy().gate().minReachable())
                        + " % of the known targets respond";
            case PAUSED ->
                migration.state() == Migration.State.UNKNOWN
                        ? "the outcome of the migration on " + migration.member() + " is unknown"
                        : "paused by "
                                + (progress.turn().isTakeover()
                                        ? "an operator"
                                        : progress.turn().driver());
            case FAILED -> "paused after a failure on " + firstFailure;
            case ABORTED ->
                firstFailure.isEmpty() ? "was ended by " + progress.turn().driver() : "failed on " + firstFailure;
            case RUNNING -> migration.state() == Migration.State.RUNNING ? "migrating on " + migration.member() : "";
            case HELD, COMPLETE -> "";
        };
    }

    private boolean isBaking() {
        return head.phase() == Progress.Phase.RUNNING
                && !head.intent().strategy().bake().isZero()
                && survey.targets().values().stream()
                        .allMatch(report -> report.state().hasPassedGate() || report.state() == Report.State.FAILED);
    }

    private boolean isDriverActive() {
        return survey.hasFlag(head.progress().turn().driver(), Report.Flag.DRIVES);
    }

    private boolean isStillChanging(Report report) {
        return report.is(Report.Flag.VERIFYING)
                || switch (report.state()) {
                    case BEHIND -> isRecent;
                    case WAITING, FETCHING, STAGED, ACTIVATING -> !report.is(Report.Flag.STALLED);
                    case OTHER, REFUSED, CURRENT, DRIFTED, FAILED, UNCHANGED -> false;
                };
    }

    private List<DeploymentStatus.Member> members(Targets targets) {
        SortedMap<String, DeploymentStatus.Member> members = new TreeMap<>();
        targets.missed()
                .keySet()
                .forEach(member -> members.put(
                        member,
                        new DeploymentStatus.Member(member, DeploymentStatus.MemberState.OFFLINE, "", "", List.of())));
        survey.reports().forEach((member, report) -> {
            if (report.state() != Report.State.OTHER) {
                members.put(
                        member,
                        new DeploymentStatus.Member(
                                member,
                                DeploymentStatus.MemberState.valueOf(
                                        report.state().name()),
                                report.version(),
                                (report.is(Report.Flag.UNHEALTHY) ? "unhealthy: " : "") + report.detail(),
                                report.output()));
            }
        });
        return List.copyOf(members.values());
    }
}
