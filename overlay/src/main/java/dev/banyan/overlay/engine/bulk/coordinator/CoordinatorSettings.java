package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings for announcing a group's transfers and collecting their results, from {@code banyan.bulk}.
 *
 * @param transfersMax maximum number of concurrent transfers on a node, not counting downloads; 1..10000
 * @param membersMax maximum number of members in a transfer's plan, and in its results; 1..1000000
 * @param endedMax number of ended transfers that are remembered, so that a late announcement does not restart them
 * @param keep how long a finished transfer stays available to members that join later; not negative
 * @param orphanKeep how long a transfer continues after its source has left the roster; progress by the recipients
 *     restarts this time; not negative
 * @param returnedKeep how long a member that was evicted from the roster still counts as receiving the file after
 *     each progress report from it; above {@code progressInterval}
 * @param lostPatience how long a member that has lost its path to the root, but may still be running, is waited for
 *     before it counts as gone; also bounds the waits for joining members and for a split tree to merge; not negative
 * @param resultInterval how long results are batched before they are forwarded; positive
 * @param progressInterval how often a node reports its progress; positive
 * @param resultsPerMessage maximum number of results in one message; also bounds its seats, routes or members
 * @param planInterval minimum time between two plans of one transfer; positive
 * @param inlineMax maximum size in bytes of a file that is sent inside its announcement; 0..32768, 0 for never
 * @param inlineBytesPerSecond maximum bytes of inline files per second on each tree link; 0..8388608
 * @param leaveTimeout how long a leaving node waits for the sources of its transfers to acknowledge the results that it
 *     has reported; not negative
 */
public record CoordinatorSettings(
        int transfersMax,
        int membersMax,
        int endedMax,
        Duration keep,
        Duration orphanKeep,
        Duration returnedKeep,
        Duration lostPatience,
        Duration resultInterval,
        Duration progressInterval,
        int resultsPerMessage,
        Duration planInterval,
        int inlineMax,
        long inlineBytesPerSecond,
        Duration leaveTimeout) {
    private static final int RESULTS_PER_MESSAGE = 200;
    /** The delays before the redials of a bulk link. */
    static final Backoff REDIAL = Backoff.of(Duration.ofMillis(20), Duration.ofSeconds(2));

    /** Reads {@code banyan.bulk}; errors name the full key. */
    public static CoordinatorSettings from(Section bulk) {
        Duration progressInterval = bulk.positiveDuration("progress-interval", Duration.ofSeconds(1));
        // The default is five progress intervals. A longer time tolerates slower reports from an evicted member that
        // has returned. A shorter time lets the transfer finish sooner if a delayed report arrives from a member that
        // has died.
        Duration returnedKeep = bulk.positiveDuration("returned-keep", Duration.ofSeconds(5));
        if (returnedKeep.compareTo(progressInterval) <= 0) {
            throw bulk.invalid(
                    "returned-keep",
                    "must be above progress-interval (" + Durations.format(progressInterval) + "), was "
                            + Durations.format(returnedKeep));
        }
        return new CoordinatorSettings(
                bulk.intBetween(1, 10_000, "max-transfers"),
                bulk.intBetween(1, 1_000_000, "max-members", 100_000),
                bulk.intBetween(1, 100_000, "max-ended", 1024),
                bulk.duration("keep"),
                bulk.duration("orphan-keep", Duration.ofMinutes(1)),
                returnedKeep,
                bulk.duration("lost-patience"),
                bulk.positiveDuration("result-interval", Duration.ofMillis(200)),
                progressInterval,
                RESULTS_PER_MESSAGE,
                bulk.positiveDuration("plan-interval", Duration.ofSeconds(1)),
                (int) bulk.bytesBetween(0, 32 * 1024, "inline-limit", 16 * 1024),
                // The default is a quarter of the number of unsent bytes above which a link is closed.
                bulk.bytesBetween(0, 8 * 1024 * 1024, "inline-bytes-per-second", 256 * 1024),
                bulk.duration("leave-timeout"));
    }
}
