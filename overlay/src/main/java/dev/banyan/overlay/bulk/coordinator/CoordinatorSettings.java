package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * How the transfers of a group are announced and their results gathered; {@code banyan.bulk}.
 *
 * @param transfersMax most transfers a node takes part in at a time; 1..10000
 * @param membersMax most members whose results are kept per transfer; 1..1000000
 * @param endedMax ended transfers that are remembered, so that a late announcement does not start them again
 * @param keep how long a finished transfer stays offered to late members; not negative
 * @param orphanKeep least time that a transfer goes on after its source left the roster, and after the last progress since then; not negative
 * @param returnedKeep how long a member that was struck from the roster counts by a later report of its own; above {@code
 *     progressInterval}
 * @param lostPatience how long a member that lost its way to the root and may live is waited for; not negative
 * @param resultInterval how long results are gathered before they are passed on; positive
 * @param progressInterval how often a node reports mere progress; positive
 * @param resultsPerMessage most results in one message; 1..1000
 * @param redialMin wait before a bulk link is dialled again the first time; doubled each time; positive
 * @param redialMax longest wait before a bulk link is dialled again; at least {@code redialMin}
 * @param planInterval least time between two plans of the stripes of one transfer; positive
 * @param inlineMax most bytes of a file that goes out with its announcement; 0..32768, 0 for never
 * @param inlineBytesPerSecond most bytes of such files that go out on each tree link in a second; 0..8388608
 * @param leaveTimeout how long a node that leaves waits until the sources know how their transfers ended there; not negative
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
        Duration redialMin,
        Duration redialMax,
        Duration planInterval,
        int inlineMax,
        long inlineBytesPerSecond,

        Duration leaveTimeout) {
    /** Reads {@code banyan.bulk}; errors name the full key. */
    public static CoordinatorSettings from(Section bulk) {
        Duration redialMin = bulk.positiveDuration("redial-min", Duration.ofMillis(20));
        Duration redialMax = bulk.positiveDuration("redial-max", Duration.ofSeconds(2));
        if (redialMax.compareTo(redialMin) < 0) {
            throw bulk.bad(
                    "redial-max",
                    "must not be below redial-min (" + Durations.text(redialMin) + "), was "
                            + Durations.text(redialMax));
        }
        Duration progressInterval = bulk.positiveDuration("progress-interval", Duration.ofSeconds(1));
        // Five reports. Longer: a returned member may be slower; shorter: a late report of a dead one delays the
        // result less.
        Duration returnedKeep = bulk.positiveDuration("returned-keep", Duration.ofSeconds(5));
        if (returnedKeep.compareTo(progressInterval) <= 0) {
            throw bulk.bad(
                    "returned-keep",
                    "must be above progress-interval (" + Durations.text(progressInterval) + "), was "
                            + Durations.text(returnedKeep));
        }
        // Has no effect; read so that configurations of earlier releases stay valid.
        bulk.intBetween(0, 1000, "max-chain", 64);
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
                bulk.intBetween(1, 1000, "results-per-message", 200),
                redialMin,
                redialMax,
                bulk.positiveDuration("plan-interval", Duration.ofSeconds(1)),
                (int) bulk.bytesBetween(0, 32 * 1024, "inline-limit", 16 * 1024),
                // A quarter of what a link may have unsent.
                bulk.bytesBetween(0, 8 * 1024 * 1024, "inline-bytes-per-second", 256 * 1024),
                bulk.duration("leave-timeout"));
    }
}
