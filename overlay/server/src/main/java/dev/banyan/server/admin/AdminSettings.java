package dev.banyan.server.admin;

import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings of {@code banyan.admin}.
 *
 * @param host address to listen on
 * @param port port to listen on; 0 for any free port
 * @param requestLimitBytes maximum size of a request body; uploads have their own limits
 * @param requestTimeout timeout that applies separately to reading a request and to responding to it
 * @param streamLimit maximum number of concurrent long-lived requests, except those under {@code subscriberLimit}
 * @param readToken the read-only token, if one is configured
 * @param subscriberLimit maximum number of subscriptions that use Server-Sent Events or a topic token
 * @param topicTokens the tokens that allow only publishing and subscribing
 */
public record AdminSettings(
        String host,
        int port,
        int requestLimitBytes,
        Duration requestTimeout,
        int streamLimit,
        Optional<AdminToken> readToken,
        int subscriberLimit,
        List<TopicToken> topicTokens) {
    /** Upper bound of {@code stream-limit}. Each stream occupies a connection, and other requests need connections too. */
    public static final int STREAM_LIMIT_MAX = 48;

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    /** Reads and checks the section {@code banyan.admin}. */
    public static AdminSettings from(Section section) {
        return new AdminSettings(
                section.text("host"),
                section.intBetween(0, 65_535, "port"),
                (int) section.bytesBetween(KIB, 16 * MIB, "request-limit", 64 * KIB),
                section.positiveDuration("request-timeout"),
                section.intBetween(1, STREAM_LIMIT_MAX, "stream-limit"),
                ReadTokenFile.read(section, "read-token-file"),
                section.intBetween(1, 100_000, "subscriber-limit", TopicSettings.HTTP_SUBSCRIBER_LIMIT),
                TopicTokensFile.read(section, "topic-tokens-file"));
    }
}
