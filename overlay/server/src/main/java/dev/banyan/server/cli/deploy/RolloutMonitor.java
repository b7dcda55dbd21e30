package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.DeploymentStatus.MemberState;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.DeploymentReport.Member;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Interruptible;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.transfer.SavingsText;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows a rollout or rollback, and prints its progress and result. Not thread-safe. */
public final class RolloutMonitor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /** The minimum time between progress lines that differ only in their counts. */
    private static final Duration COUNTS_INTERVAL = Duration.ofSeconds(5);

    /** The number of consecutive failed requests after which a local node counts as gone. */
    private static final int ERRORS_MAX = 3;

    /** The maximum number of distinct warnings to print; {@code banyan deployment status NAME} shows the others. */
    private static final int WARNINGS_MAX = 5;

    private final Console console;
    private final Signals signals;
    private final NodeOptions node;
    private final boolean json;
    private final Set<String> membersShownAsFailed = new HashSet<>();
    private String confirmedNote = "";
    /** The node that was last reported to run the rollout. */
    private String driver = "";

    private String shownStateAndReason = "";
    private String shownCounts = "";
    private long countsShownNanos;
    private int shownWaveCount;

    /** Set by {@link #follow}. False during a repair, whose reports describe a rollout that has ended. */
    private boolean showsProgress;

    public RolloutMonitor(Console console, Signals signals, NodeOptions node, boolean json) {
        this.console = console;
        this.signals = signals;
        this.node = node;
        this.json = json;
    }

    /** Prints the result of a dry run. */
    void show(DeploymentPlan plan) {
        plan.notes().forEach(console::notice);
        console.printResult(json, plan, () -> DeploymentText.plan(plan));
    }

    /** Suppresses a note that the operator has already confirmed. */
    void suppressNote(String note) {
        confirmedNote = note;
    }

    /**
     * Waits for the rollout that {@code started} describes, and throws {@link CommandFailedException} if the rollout
     * fails or the wait times out.
     *
     * @param timeout how long to wait; empty for no limit. Zero returns at once, without an error if the rollout is
     *     unfinished
     */
    public void follow(DeploymentClient client, DeploymentReport started, Optional<Duration> timeout) {
        GenerationLine generation = started.generation();
        started.notes().stream().filter(note -> !note.equals(confirmedNote)).forEach(console::notice);
        printProgressLine(DeploymentText.title(started) + ": "
                + (generation.action().equals("rollback")
                        ? "rolling back to"
                        : started.reason().startsWith("was ended") ? "withdrawing" : "deploying")
                + " version " + DeploymentText.shortVersion(generation.version())
                + (started.targets() == 0 ? "" : " on " + Format.count(started.targets(), "member", "members"))
                + " (generation " + generation.number() + ")");
        shownWaveCount = Math.max(0, started.wave() - 1);
        driver = started.driver();
        showsProgress = true;
        boolean detaches = timeout.filter(Duration::isZero).isPresent();
        DeploymentReport report = detaches ? started : await(client, started, timeout);
        if (json) {
            console.printJson(report);
        }
        if (detaches && !report.finished()) {
            return;
        }
        noteWarnings(report);
        noteOfflineAndRefusing(report);
        DeploymentText.otherVersionNotes(report).forEach(console::notice);
        if (!report.succeeded()) {
            throw new CommandFailedException(failureMessage(report));
        }
        if (!json) {
            console.printStyled("fg(green)", DeploymentText.summary(report));
            SavingsText.of(report.savings()).ifPresent(console::notice);
        }
    }

    /** Polls until the rollout, rollback or repair has finished or timed out, and returns the last report. */
    DeploymentReport await(DeploymentClient client, DeploymentReport started, Optional<Duration> timeout) {
        return Interruptible.await(signals, continuationMessage(started), () -> {
            long startNanos = System.nanoTime();
            DeploymentReport report = started;
            show(report);
            while (!report.finished()
                    && timeout.filter(time -> System.nanoTime() - startNanos > time.toNanos())
                            .isEmpty()) {
                report = pollAgain(client, report);
                show(report);
            }
            return report;
        });
    }

    private String continuationMessage(DeploymentReport started) {
        String statusHint = quotedCommand("deployment status", started) + " shows it";
        if (!showsProgress) {
            return "the repair continues; " + statusHint;
        }
        return started.generation().action().equals("rollback")
                ? "the rollback continues; " + statusHint
                : "the rollout continues; " + statusHint + ", and " + quotedCommand("rollback", started) + " undoes it";
    }

    private static DeploymentReport pollAgain(DeploymentClient client, DeploymentReport report) {
        for (int errors = 1; ; errors++) {
            Waiting.pause(POLL_INTERVAL);
            try {
                return client.refresh(report);
            } catch (CommandFailedException e) {
                // Do not retry a request to a remote node, because the connection has already done so.
                if (client.isRemote() || errors == ERRORS_MAX) {
                    throw new CommandFailedException(
                            e.getMessage()
                                    + "; the result is unknown, because the rollout continues without this command, even if the node has failed; 'banyan deployment status "
                                    + DeploymentText.commandArguments(report) + "' on any deployer shows it",
                            e);
                }
            }
        }
    }

    /** Prints the progress since the previous report. */
    private void show(DeploymentReport report) {
        if (!showsProgress) {
            return;
        }
        if (!report.driver().equals(driver)) {
            printProgressLine("  " + report.driver() + " has taken over from " + driver);
            driver = report.driver();
        }
        int firstListedWave = report.wave() - report.waveSizes().size();
        for (shownWaveCount = Math.max(shownWaveCount, firstListedWave);
                shownWaveCount < report.wave();
                shownWaveCount++) {
            printProgressLine("  wave " + (shownWaveCount + 1) + ": activating "
                    + Format.count(report.waveSizes().get(shownWaveCount - firstListedWave), "member", "members"));
        }
        for (DeploymentStatus.Failure failure : report.failures()) {
            if (!failure.detail().isEmpty() && membersShownAsFailed.add(failure.member())) {
                printProgressLine("  " + failure.member() + ": " + failure.detail());
                failure.output().forEach(line -> printProgressLine("    " + line));
            }
        }
        String state = report.generation().state();
        boolean areCountsDue = !shownCounts.equals(DeploymentText.tally(report))
                && System.nanoTime() - countsShownNanos > COUNTS_INTERVAL.toNanos();
        if (!report.finished() && (areCountsDue || !shownStateAndReason.equals(state + report.reason()))) {
            shownStateAndReason = state + report.reason();
            shownCounts = DeploymentText.tally(report);
            countsShownNanos = System.nanoTime();
            printProgressLine("  " + DeploymentText.displayName(state)
                    + (report.reason().isEmpty() || state.equals("ROLLING_BACK") ? "" : " (" + report.reason() + ")")
                    + (shownCounts.isEmpty() ? "" : ": " + shownCounts) + advice(report));
        }
    }

    private String advice(DeploymentReport report) {
        if (report.reason().startsWith("the outcome of the migration")) {
            return "; check it, and run " + quotedCommand("deployment resume --migration retry", report)
                    + " or the same with --migration skip";
        }
        if (report.reason().contains("known targets")) {
            return "; waiting for them, or for " + quotedCommand("deployment resume --ignore-offline", report);
        }
        if (report.generation().state().equals("PAUSED") && report.reason().startsWith("its driver")) {
            return "; waiting for a deployer to take over, or for " + quotedCommand("deployment resume", report);
        }
        return List.of("PAUSED", "AWAITING_PROMOTION")
                        .contains(report.generation().state())
                ? "; waiting for " + quotedCommand("deployment resume", report)
                : "";
    }

    private void printProgressLine(String line) {
        if (json) {
            console.note(line);
        } else {
            console.print(line);
        }
    }

    /** Prints the warnings of the current members, each distinct warning once. */
    private void noteWarnings(DeploymentReport report) {
        report.membersIn(MemberState.CURRENT).stream()
                .filter(member -> !member.detail().isEmpty())
                .collect(Collectors.groupingBy(Member::detail, LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .limit(WARNINGS_MAX)
                .forEach(warning -> console.notice(
                        "on " + DeploymentText.formatNames(warning.getValue()) + ", " + warning.getKey()));
    }

    private void noteOfflineAndRefusing(DeploymentReport report) {
        List<Member> offline = report.membersIn(MemberState.OFFLINE);
        if (!offline.isEmpty()) {
            console.notice("offline, and catching up later: "
                    + Format.names(offline.stream().map(Member::name).toList()));
        }
        List<Member> refusing = report.membersIn(MemberState.REFUSED);
        if (!refusing.isEmpty()) {
            console.notice("refused by " + DeploymentText.formatNames(refusing) + ": "
                    + refusing.getFirst().detail());
        }
    }

    private String failureMessage(DeploymentReport report) {
        GenerationLine generation = report.generation();
        if (!report.finished()) {
            return "timed out (" + DeploymentText.summary(report) + "), and " + continuationMessage(report);
        }
        List<Member> troubled = DeploymentText.troubledMembers(report);
        String troubledText = troubled.isEmpty()
                ? ""
                : DeploymentText.formatNames(troubled) + " (" + DeploymentText.cause(troubled.getFirst()) + ")";
        if (generation.state().equals("SUPERSEDED")) {
            return "the rollout of " + DeploymentText.title(report) + " was " + report.reason();
        }
        List<Member> refusing = report.membersIn(MemberState.REFUSED).stream()
                .filter(member -> !generation.version().startsWith(member.version()))
                .toList();
        if (generation.action().equals("rollback") && troubled.isEmpty() && !refusing.isEmpty()) {
            return "the rollback of " + DeploymentText.title(report) + " is incomplete on "
                    + DeploymentText.formatNames(refusing) + ": "
                    + refusing.getFirst().detail();
        }
        if (generation.action().equals("rollback")) {
            return "the rollback of " + DeploymentText.title(report)
                    + (troubledText.isEmpty()
                            ? " is confirmed by no member yet"
                            : " is incomplete on " + troubledText + "; "
                                    + (troubled.getFirst().state() == MemberState.UNCHANGED
                                            ? "stop the service there, or deploy another version"
                                            : quotedCommand("deployment status --repair", report) + " tries again"));
        }
        List<Member> restored = report.membersIn(MemberState.UNCHANGED).stream()
                .filter(member -> member.detail().isEmpty())
                .toList();
        String outcome = generation.state().equals("ROLLED_BACK")
                ? "rolled back to version " + DeploymentText.shortVersion(generation.stableVersion())
                        + (troubledText.isEmpty() ? "" : ", but incomplete on " + troubledText)
                : report.reason().startsWith("paused")
                        ? quotedCommand("deployment resume", report) + " tries again"
                        : "there is no earlier deployment to return to"
                                + (restored.isEmpty()
                                        ? ""
                                        : ", but the earlier state was kept or restored on "
                                                + DeploymentText.formatNames(restored))
                                + (troubled.isEmpty() ? "" : "; it remains on " + DeploymentText.formatNames(troubled));
        return "the rollout of " + DeploymentText.title(report) + " " + report.reason() + "; " + outcome;
    }

    private String quotedCommand(String subcommand, DeploymentReport report) {
        return "'banyan " + subcommand + " " + DeploymentText.commandArguments(report) + node.asArguments() + "'";
    }
}
