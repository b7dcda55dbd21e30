package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Waits until the recipients of {@code send --dry-run} have reported how much data they need, and prints the result. Not thread-safe. */
record DryRunMonitor(Console console, boolean json) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** @throws CommandFailedException if the dry run fails, has no recipient, or a recipient would miss the file */
    void follow(AdminClient client, SendReport initial) {
        initial.notes().forEach(console::notice);
        StallDetector stallDetector = new StallDetector();
        SendReport report = initial;
        while (!report.done()) {
            stallDetector.check(System.nanoTime(), report).ifPresent(console::notice);
            Waiting.pause(POLL_INTERVAL);
            report = client.transfers().progress(initial.id());
        }
        TransferMonitor.printNewNotes(console, initial, report);
        if (json) {
            console.printJson(report);
        } else if (report.rehearsal() != null) {
            print(report, report.rehearsal());
        }
        requireSuccess(report, client.isRemote());
    }

    private void print(SendReport report, SendReport.DryRun dryRun) {
        String time = dryRun.seconds() == null
                ? "no time estimate until a transfer has been measured"
                : "about " + Format.estimate(dryRun.seconds());
        console.print(report.fileName() + ", " + Format.bytes(report.fileBytes()) + ": "
                + Format.count(dryRun.lacking().size(), "member", "members") + " would receive it; " + time);
        CrossSiteText.of(report.crossSite()).ifPresent(text -> console.print("  " + text));
        List<List<String>> rows = new ArrayList<>();
        dryRun.lacking()
                .forEach(shortfall -> rows.add(List.of(
                        shortfall.member(),
                        shortfall.bytes() == 0 ? "up to date" : "needs " + Format.bytes(shortfall.bytes()),
                        "")));
        dryRun.older()
                .forEach(member -> rows.add(List.of(
                        member,
                        "OLDER",
                        "this member, or one that relays to it, is too old for dry runs; upgrade it")));
        report.missing().forEach(m -> rows.add(List.of(m.member(), m.outcome(), m.detail())));
        Listing listing = new Listing(console.outIsTerminal());
        if (listing.shortens(rows.size())) {
            // Move the rows with problems to the front, because the listing is truncated.
            Collections.rotate(rows, -dryRun.lacking().size());
            long upToDateCount = dryRun.lacking().stream()
                    .filter(shortfall -> shortfall.bytes() == 0)
                    .count();
            long bytes = dryRun.lacking().stream()
                    .mapToLong(shortfall -> shortfall.bytes())
                    .sum();
            console.print("  " + upToDateCount + " up to date; the others need " + Format.bytes(bytes) + " in total");
        }
        listing.lines(rows, "see --json").forEach(line -> console.print("  " + line));
    }

    private static void requireSuccess(SendReport report, boolean isRemote) {
        if (report.error() != null) {
            throw new CommandFailedException("the dry run of " + report.fileName() + " failed: " + report.error());
        }
        if (report.members() == 0) {
            throw new CommandFailedException("no member would receive " + report.fileName()
                    + ": the node knows no other member of its group; check 'banyan "
                    + (isRemote ? "member list" : "status") + "'");
        }
        if (!report.missing().isEmpty()) {
            throw new CommandFailedException(report.fileName() + " would not reach "
                    + report.missing().size() + " of " + report.members() + " members");
        }
    }
}
