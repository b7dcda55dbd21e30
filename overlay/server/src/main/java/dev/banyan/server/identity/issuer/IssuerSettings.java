package dev.banyan.server.identity.issuer;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of {@code banyan.issuer}.
 *
 * @param renewalGrace how long after its expiry a certificate can be renewed
 */
public record IssuerSettings(Duration certificateLifetime, Duration renewalGrace) {
    public static final Duration LIFETIME_MIN = Duration.ofSeconds(10);

    public static final Duration LIFETIME_MAX = Duration.ofDays(3650);

    public static IssuerSettings from(Section issuer) {
        return new IssuerSettings(
                issuer.durationBetween(LIFETIME_MIN, LIFETIME_MAX, "certificate-lifetime"),
                issuer.duration("renewal-grace"));
    }
}
