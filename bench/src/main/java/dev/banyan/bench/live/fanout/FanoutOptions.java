package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Bounds;
import dev.banyan.bench.live.MessageLayout;
import java.time.Duration;
import java.util.List;

/**
 * What {@code bench fanout} measures.
 *
 * @param contestants in the order of their turns
 * @param subscribers processes beside the publisher's, 1 to 64
 * @param sizeBytes of a message, 16 bytes to 1 MiB
 * @param pace of the publisher
 * @param fanOut most children of a member in trees, 1 to 16
 * @param rounds turns of each contestant; 1 or more
 * @param warmUps before each window
 * @param window what is measured in each turn; 100 ms or more
 * @param conditions the JVM options and the network
 */
public record FanoutOptions(
        List<Contestant> contestants,
        int subscribers,
        int sizeBytes,
        Pace pace,
        int fanOut,
        int rounds,
        WarmUps warmUps,
        Duration window,
        Conditions conditions) {
    private static final int SUBSCRIBERS_MAX = 64;
    private static final int SIZE_MAX = 1 << 20;
    private static final int FAN_OUT_MAX = 16;
    private static final long RATE_MAX = 10_000_000;
    /** Numbers that one subscriber tells apart while an earlier one is missing. */
    private static final int AHEAD_MAX = 1 << 24;

    private static final Duration WINDOW_MIN = Duration.ofMillis(100);

    public FanoutOptions {
        contestants = List.copyOf(contestants);
        Bounds.requireBetween("--subscribers", 1, SUBSCRIBERS_MAX, subscribers);
        Bounds.requireBetween("--size", MessageLayout.BYTES_MIN, SIZE_MAX, sizeBytes);
        Bounds.requireBetween("--fan-out", 1, FAN_OUT_MAX, fanOut);
        Bounds.requireBetween("--rate", 0, RATE_MAX, pace.perSecond());
        Bounds.requireBetween("--warm-up-rate", 0, RATE_MAX, warmUps.ratePerSecond());
        Bounds.requireBetween("--window", 0, AHEAD_MAX, pace.aheadMax());
        Bounds.requireBetween("--rounds", 1, Integer.MAX_VALUE, rounds);
        if (window.compareTo(WINDOW_MIN) < 0) {
            throw new IllegalArgumentException("--seconds must be at least 0.1, was " + window.toMillis() / 1e3);
        }
        if (warmUps.compilersRestMax().isNegative()) {
            throw new IllegalArgumentException("--first-warm-up must not be negative, was "
                    + warmUps.compilersRestMax().toMillis() / 1e3);
        }
        if (contestants.isEmpty() || contestants.stream().distinct().count() < contestants.size()) {
            throw new IllegalArgumentException("--contestants must name at least one system, without duplicates");
        }
    }
}
