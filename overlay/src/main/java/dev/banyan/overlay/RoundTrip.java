package dev.banyan.overlay;

import java.time.Duration;

/**
 * The round-trip time to a member.
 *
 * @param estimated whether the time is predicted from the network coordinates of the two nodes rather than measured
 */
public record RoundTrip(Duration time, boolean estimated) {}
