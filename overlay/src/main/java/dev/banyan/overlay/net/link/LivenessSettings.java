package dev.banyan.overlay.net.link;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of {@code banyan.link.liveness}, which configure the failure detector of each link.
 *
 * @param pingAfterNanos the time without sending after which this end pings; positive
 * @param pingEveryNanos the maximum time between two pings, even while data is sent, so that the round-trip time stays
 *     known
 * @param suspectAfterNanos the minimum silence after which the peer is suspected of having failed
 * @param suspectRoundTrips the minimum silence before suspicion, in round trips; the longer of this and
 *     {@code suspectAfterNanos} applies
 * @param deadAfterNanos the silence of the peer after which the link is closed
 * @param rttWindow the number of recent samples over which the minimum round-trip time is taken
 */
public record LivenessSettings(
        long pingAfterNanos,
        long pingEveryNanos,
        long suspectAfterNanos,
        int suspectRoundTrips,
        long deadAfterNanos,
        int rttWindow) {
    private static final int SUSPECT_ROUND_TRIPS = 4;
    private static final int RTT_WINDOW = 8;

    public LivenessSettings {
        if (pingAfterNanos <= 0 || pingEveryNanos < pingAfterNanos) {
            throw new IllegalArgumentException("ping-after must be positive and at most ping-every, were "
                    + pingAfterNanos + " and " + pingEveryNanos + " ns");
        }
        if (suspectAfterNanos <= pingAfterNanos || deadAfterNanos <= suspectAfterNanos) {
            throw new IllegalArgumentException(
                    "ping-after, suspect-after and dead-after must be in ascending order, were " + pingAfterNanos + ", "
                            + suspectAfterNanos + " and " + deadAfterNanos + " ns");
        }
        if (suspectRoundTrips < 1 || rttWindow < 1) {
            throw new IllegalArgumentException("suspectRoundTrips and rttWindow must be positive, were "
                    + suspectRoundTrips + " and " + rttWindow);
        }
    }

    /** Reads and checks the section. */
    public static LivenessSettings from(Section section) {
        Duration pingAfter = section.positiveDuration("ping-after", Duration.ofMillis(250));
        Duration pingEvery = section.positiveDuration("ping-every", Duration.ofSeconds(1));
        Duration suspectAfter = section.positiveDuration("suspect-after", Duration.ofSeconds(1));
        Duration deadAfter = section.positiveDuration("dead-after");
        if (pingEvery.compareTo(pingAfter) < 0) {
            throw section.invalid(
                    "ping-every",
                    "must not be shorter than ping-after (" + Durations.format(pingAfter) + "), was "
                            + Durations.format(pingEvery));
        }
        if (suspectAfter.compareTo(pingAfter) <= 0) {
            throw section.invalid(
                    "suspect-after",
                    "must be longer than ping-after (" + Durations.format(pingAfter) + "), was "
                            + Durations.format(suspectAfter));
        }
        if (deadAfter.compareTo(suspectAfter) <= 0) {
            throw section.invalid(
                    "dead-after",
                    "must be longer than suspect-after (" + Durations.format(suspectAfter) + "), was "
                            + Durations.format(deadAfter));
        }
        return new LivenessSettings(
                pingAfter.toNanos(),
                pingEvery.toNanos(),
                suspectAfter.toNanos(),
                SUSPECT_ROUND_TRIPS,
                deadAfter.toNanos(),
                RTT_WINDOW);
    }
}
