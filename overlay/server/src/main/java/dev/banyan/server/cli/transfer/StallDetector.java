package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Detects a stalled transfer and names the recipients that it is waiting for. Not thread-safe. */
final class StallDetector {
    private static final Duration FIRST_WARNING_AFTER = Duration.ofSeconds(5);
    private static final int NAMES_MAX = 5;

    private @Nullable Snapshot lastSnapshot;
    private long lastProgressNanos;
    private long warnAfterNanos = FIRST_WARNING_AFTER.toNanos();

    private record Snapshot(int members, int verified, int failed, long verifiedBytes, int succeeded) {
        static Snapshot of(SendReport report) {
            return new Snapshot(
                    report.members(),
                    report.verified(),
                    report.failed(),
                    report.verifiedBytes(),
                    report.succeededCount());
        }
    }

    /**
     * Records the current progress.
     *
     * @param nowNanos monotonic time; never decreases
     * @return a warning after 5 s without progress, and again whenever the duration of the stall has doubled
     */
    Optional<String> check(long nowNanos, SendReport report) {
        Snapshot snapshot = Snapshot.of(report);
        if (!snapshot.equals(lastSnapshot)) {
            lastSnapshot = snapshot;
            lastProgressNanos = nowNanos;
            warnAfterNanos = FIRST_WARNING_AFTER.toNanos();
            return Optional.empty();
        }
        long stalledNanos = nowNanos - lastProgressNanos;
        if (stalledNanos < warnAfterNanos) {
            return Optional.empty();
        }
        warnAfterNanos = Backoff.doubled(warnAfterNanos, 1);
        return Optional.of("no progress for "
                + Format.duration(Duration.ofNanos(stalledNanos).truncatedTo(ChronoUnit.SECONDS)) + "; "
                + describeWait(report));
    }

    private static String describeWait(SendReport report) {
        if (report.unfinished().isEmpty()
                && report.hooks() != null
                && report.hooks().running() > 0) {
            return "the hook is still running on " + Format.count(report.hooks().running(), "member", "members");
        }
        if (report.unfinished().isEmpty()) {
            return report.members() == 0
                    ? "the send is queued, or no recipient is known yet"
                    : "waiting for the recipients' results";
        }
        int unlistedCount = report.members() - report.verified() - report.failed() - NAMES_MAX;
        return "waiting for "
                + report.unfinished().stream()
                        .limit(NAMES_MAX)
                        .map(recipient -> recipient.member() + " ("
                                + Format.progress(recipient.verifiedBytes(), report.fileBytes()) + ")")
                        .collect(Collectors.joining(", "))
                + (unlistedCount > 0 ? " and " + unlistedCount + " more" : "");
    }
}
