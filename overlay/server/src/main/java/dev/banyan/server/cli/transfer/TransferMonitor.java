package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Interruptible;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.TransferClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.ShellWord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Polls a node for the state of a transfer that the node sends, and prints the progress and the result. Not thread-safe. */
public final class TransferMonitor {
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(200);

    /**
     * The initial poll interval, which is short so that quick transfers are reported promptly. Later intervals are
     * longer by the elapsed time divided by {@link #POLL_DIVISOR}, up to {@link #POLL_INTERVAL_MAX}.
     */
    private static final long POLL_NANOS_MIN = 20_000_000;

    private static final int POLL_DIVISOR = 16;
    /** The upper bound of banyan.bulk.inline-limit. A larger file never travels inside an announcement. */
    private static final int INLINE_BYTES_MAX = 32 << 10;

    private static final int LISTED_FAILURES_MAX = 5;

    /** The outcomes of recipients that are down or have left, and may still come back. */
    private static final List<String> ABSENT_OUTCOMES = List.of("GONE", "LEFT");

    private final Console console;
    private final Signals signals;
    private final NodeOptions node;
    private final WaitTarget waitTarget;
    private final boolean json;
    private Optional<Duration> waitTimeout = Optional.empty();
    private String unreachableAdvice = "; members that return within the source's banyan.bulk.keep still receive it";

    public TransferMonitor(Console console, Signals signals, NodeOptions node, WaitTarget waitTarget, boolean json) {

        this.console = console;
        this.signals = signals;
        this.node = node;
        this.waitTarget = waitTarget;

        this.json = json;
    }

    /** Makes the monitor fail when it has waited this long for a transfer. The transfer continues. */
    public TransferMonitor withTimeout(Optional<Duration> timeout) {
        waitTimeout = timeout;
        return this;
    }

    /** Sets the advice that the error message gives if recipients are down. */
    TransferMonitor withUnreachableAdvice(String text) {
        unreachableAdvice = "; " + text;
        return this;
    }

    /**
     * Waits until the wait target is reached, and prints the result. With {@link WaitTarget#NONE}, does not wait.
     *
     * @throws CommandFailedException if fewer recipients succeed than required, or the time limit passes
     */
    public void follow(AdminClient client, SendReport initial) {
        awaitAndPrintResult(client, initial, () -> watch(client, initial));
    }

    /** As {@link #follow(AdminClient, SendReport)}, but uses the caller's progress display and handles no signals. */
    public void follow(AdminClient client, SendReport initial, Progress progress) {
        awaitAndPrintResult(client, initial, () -> watch(client, initial, progress));
    }

    private void awaitAndPrintResult(AdminClient client, SendReport initial, Supplier<SendReport> watcher) {
        if (initial.rollbackVersion() != null) {
            String line = initial.fileName() + ": rolling back to version " + shortVersion(initial);
            if (json || waitTarget.isNone()) {
                console.notice(line);
            } else {
                console.print(line);
            }
        }
        initial.notes().forEach(console::notice);
        SendReport report = waitTarget.isNone() ? initial : withCrossSite(client, watcher.get());
        printNewNotes(console, initial, report);
        if (json) {
            console.printJson(report);
        } else if (waitTarget.isNone()) {
            console.print(report.id());
        } else {
            printResult(report);
        }
        if (!waitTarget.isNone() && !waitTarget.isReached(report)) {
            throw new CommandFailedException("the transfer of " + report.fileName()
                    + " has not ended within --timeout, and continues; follow it with 'banyan transfer status "
                    + report.id() + node.asArguments() + "'");
        }
        if (waitTarget.isAll()) {
            requireAllSucceeded(report);
        } else if (!waitTarget.isNone()) {
            requireEnoughSucceeded(report);
        }
    }

    /** Prints the notes that were added while the transfer ran. */
    static void printNewNotes(Console console, SendReport initial, SendReport last) {
        last.notes().stream().filter(note -> !initial.notes().contains(note)).forEach(console::notice);
    }

    /** Adds the traffic between sites to the report. The figure is only informative, so a failure to get it does not fail the command. */
    private SendReport withCrossSite(AdminClient client, SendReport report) {
        if (report.crossSite() == null || report.bytesSent() == 0) {
            return report;
        }
        try {
            return report.withCrossSite(client.transfers().links(report.id()).crossSite());
        } catch (CommandFailedException e) {
            console.notice("the traffic between sites is unknown: " + e.getMessage());
            return report;
        }
    }

    private static String shortVersion(SendReport rollback) {
        return VersionId.abbreviate(String.valueOf(rollback.rollbackVersion()));
    }

    /** Returns the command that repeats a rollback. It names the version, because the node may otherwise refuse a second rollback. */
    private static String retryCommand(SendReport rollback) {
        return "'banyan rollback " + ShellWord.of(rollback.fileName()) + " --version-id " + shortVersion(rollback)
                + "'";
    }

    /** Polls with a progress display of its own. A signal ends the wait, but not the transfer. */
    private SendReport watch(AdminClient client, SendReport initial) {
        String interruptNote =
                "the transfer continues; 'banyan transfer cancel " + initial.id() + node.asArguments() + "' stops it";
        return Interruptible.await(signals, interruptNote, () -> {
            try (Progress progress = initial.rollbackVersion() != null
                    ? _ -> {}
                    : console.progressOrLog("sending", initial.fileBytes(), "per recipient")) {
                // Include the time that has already passed: piped input is sent while it is still being read.
                progress.setPriorElapsed(Duration.ofMillis(Math.round(initial.seconds() * 1000)));
                try {
                    return watch(client, initial, progress);
                } finally {
                    // Clear the interrupt, so that closing the progress bar waits for its final redraw.
                    Thread.interrupted();
                }
            }
        });
    }

    /** Polls until the wait target is reached or the timeout has passed, and returns the last report. */
    private SendReport watch(AdminClient client, SendReport initial, Progress progress) {
        StallDetector stallDetector = new StallDetector();
        SendReport report = initial;
        long shownBytes = 0;
        long startNanos = System.nanoTime();
        long nextPollNanos = startNanos;
        while (true) {
            progress.setRemark(report.verified() + " of " + report.members() + " verified" + hookSummary(report));
            shownBytes = Math.max(shownBytes, averageBytes(report));
            // The total changes while piped input is being read.
            progress.setTotal(report.fileBytes());
            progress.advanceTo(shownBytes);
            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            if (waitTarget.isReached(report)
                    || waitTimeout.filter(time -> waited.compareTo(time) >= 0).isPresent()) {
                return report;
            }
            stallDetector.check(System.nanoTime(), report).ifPresent(console::notice);
            Waiting.pause(Duration.ofNanos(Math.max(0, nextPollNanos - System.nanoTime())));
            nextPollNanos = System.nanoTime()
                    + Math.min(POLL_INTERVAL_MAX.toNanos(), POLL_NANOS_MIN + waited.toNanos() / POLL_DIVISOR);
            boolean longPollUntilEnd = waitTarget.members() >= report.members()
                    && waitTimeout
                            .filter(time -> time.minus(waited).compareTo(TransferClient.LONG_POLL_WAIT) < 0)
                            .isEmpty();
            report = client.transfers().progress(initial.id(), longPollUntilEnd);
        }
    }

    private static String hookSummary(SendReport report) {
        return report.hooks() == null
                ? ""
                : ", hook succeeded on " + report.hooks().worked() + " of " + report.hookCount();
    }

    /** Returns the average progress of the recipients that have not failed. */
    private static long averageBytes(SendReport report) {
        int notFailed = report.members() - report.failed();
        return notFailed <= 0 ? 0 : Math.min(report.fileBytes(), report.verifiedBytes() / notFailed);
    }

    private void printResult(SendReport report) {
        String line = report.fileName() + ": " + report.verified() + " of " + report.members() + " verified"
                + hookSummary(report) + " in " + Format.seconds(report.seconds()) + " (" + report.id() + ")";
        boolean enough = (allVerified(report) && report.succeededCount() == report.members())
                || report.succeededCount() >= waitTarget.members();
        console.printStyled(enough ? "fg(green)" : "fg(red)", line);
        CrossSiteText.of(report.crossSite()).ifPresent(console::notice);
        if (allVerified(report) && report.fileBytes() > INLINE_BYTES_MAX && allHadContent(report)) {
            console.notice("no data was sent: the recipients already had this content");
        } else {
            SavingsText.of(report.savings()).ifPresent(console::notice);
        }
        List<List<String>> rows = new ArrayList<>();
        report.missing().forEach(m -> rows.add(List.of(m.member(), m.outcome(), m.detail())));
        if (report.hooks() != null) {
            report.hooks().failures().forEach(f -> rows.add(List.of(f.member(), "HOOK", HookText.of(f.hook()))));
        }
        Listing listing = new Listing(console.outIsTerminal());
        if (listing.shortens(rows.size())) {
            console.print(
                    "  " + Listing.tally(rows.stream().map(row -> row.get(1)).toList()));
        }
        listing.lines(
                        rows,
                        node.isRemote()
                                ? "--json lists all"
                                : "see 'banyan transfer status " + report.id() + node.asArguments() + " --all'")
                .forEach(missing -> console.print("  " + missing));
    }

    /**
     * Whether all recipients reused their own copies. That the source sent nothing does not prove this, because peers
     * or a patch may have supplied data.
     */
    private static boolean allHadContent(SendReport report) {
        return report.bytesSent() == 0 && report.savings().reuseBytes() >= report.members() * report.fileBytes();
    }

    private static boolean allVerified(SendReport report) {
        return report.error() == null && report.members() > 0 && report.verified() == report.members();
    }

    private void requireEnoughSucceeded(SendReport report) {
        if (report.succeededCount() < waitTarget.members()) {
            requireAllSucceeded(report);
            throw new CommandFailedException(report.fileName() + " reached all recipients (" + report.verified()
                    + "), but " + waitTarget.members() + " were required");
        }
    }

    private static void requireHooksSucceeded(SendReport report) {
        if (report.succeededCount() == report.members() || report.hooks() == null) {
            return;
        }
        List<String> failedMembers = report.hooks().failures().stream()
                .map(f -> f.member() + " (" + HookText.of(f.hook()) + ")")
                .toList();
        throw new CommandFailedException("the hook for " + report.fileName() + " failed on "
                + Format.names(failedMembers, LISTED_FAILURES_MAX)
                + (report.rollbackVersion() == null
                        ? rerunAdvice(report.hooks().failures())
                        : "; to run it again, use " + retryCommand(report)
                                + " with the same members, on a node that hook-from names"));
    }

    private static String rerunAdvice(List<SendReport.HookFailure> failures) {
        return "; send it again to rerun the hook"
                + (failures.stream()
                                .anyMatch(failure -> HookText.of(failure.hook()).contains("hook-from"))
                        ? " once hook-from names this node, or add --allow-skipped-hook"
                        : "");
    }

    private void requireAllSucceeded(SendReport report) {
        if (report.error() != null) {
            throw new CommandFailedException("the node could not send " + report.fileName() + ": " + report.error());
        }
        if (report.members() == 0) {
            throw new CommandFailedException("no member received " + report.fileName()
                    + ": the node knows no other member of its group; check 'banyan "
                    + (node.isRemote() ? "member list" : "status") + "'");
        }
        int missing = report.members() - report.verified();
        boolean mayReturn = report.missing().stream().anyMatch(member -> ABSENT_OUTCOMES.contains(member.outcome()));
        if (missing > 0 && report.rollbackVersion() != null) {
            throw new CommandFailedException("the rollback of " + report.fileName() + " is not verified on " + missing
                    + " of " + report.members() + " members; to repeat it, use " + retryCommand(report)
                    + " with the same members"
                    + (mayReturn ? "; --allow-unreachable ignores those that are down" : ""));
        }
        if (missing > 0) {
            throw new CommandFailedException(report.fileName() + " is missing on " + missing + " of " + report.members()
                    + " members"
                    + (mayReturn ? unreachableAdvice : ""));
        }
        requireHooksSucceeded(report);
    }
}
