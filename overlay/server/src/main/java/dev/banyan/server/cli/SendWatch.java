package dev.banyan.server.cli;

import dev.banyan.server.admin.json.SendReport;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Notices when a transfer does not move and names those that hold it up. Used by one thread. */
final class SendWatch {
    private static final Duration FIRST_AFTER = Duration.ofSeconds(5);
    private static final int NAMES_MAX = 5;

    private @Nullable Stand last;
    private long movedNanos;
    private long tellAfterNanos = FIRST_AFTER.toNanos();

    private record Stand(int members, int verified, int failed, long verifiedBytes, int through) {
        static Stand of(SendReport report) {
            return new Stand(
                    report.members(), report.verified(), report.failed(), report.verifiedBytes(), report.through());
        }
    }

    /**
     * Looks at how far it is.
     *
     * @param nowNanos monotonic time; never decreases
     * @return what to tell: after 5 s without a move, then each time the time without one has doubled
     */
    Optional<String> look(long nowNanos, SendReport report) {
        Stand stand = Stand.of(report);
        if (!stand.equals(last)) {
            last = stand;
            movedNanos = nowNanos;
            tellAfterNanos = FIRST_AFTER.toNanos();
            return Optional.empty();
        }
        long stillNanos = nowNanos - movedNanos;
        if (stillNanos < tellAfterNanos) {
            return Optional.empty();
        }
        tellAfterNanos *= 2;
        return Optional.of("no progress for "
                + Format.duration(Duration.ofNanos(stillNanos).truncatedTo(ChronoUnit.SECONDS)) + "; "
                + waitsFor(report));
    }

    private static String waitsFor(SendReport report) {
        if (report.unfinished().isEmpty()
                && report.hooks() != null
                && report.hooks().running() > 0) {
            return "the hook is still running on " + Format.count(report.hooks().running(), "member", "members");
        }
        if (report.unfinished().isEmpty()) {
            return report.members() == 0 ? "no recipient is known yet" : "waiting for the recipients' results";
        }
        int more = report.members() - report.verified() - report.failed() - NAMES_MAX;
        return "waiting for "
                + report.unfinished().stream()
                        .limit(NAMES_MAX)
                        .map(u -> u.member() + " (" + Format.share(u.verifiedBytes(), report.fileBytes()) + ")")
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
