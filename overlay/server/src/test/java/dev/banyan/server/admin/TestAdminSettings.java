package dev.banyan.server.admin;

import dev.banyan.overlay.topic.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Settings without topic tokens, and with the default limit on subscribers. */
public final class TestAdminSettings {
    private TestAdminSettings() {}

    public static AdminSettings of(String host, int port, int requestLimitBytes, Duration timeout, int streamLimit) {
        return of(host, port, requestLimitBytes, timeout, streamLimit, Optional.empty());
    }

    public static AdminSettings of(
            String host,
            int port,
            int requestLimitBytes,
            Duration timeout,
            int streamLimit,
            Optional<AdminToken> readToken) {
        return new AdminSettings(
                host,
                port,
                requestLimitBytes,
                timeout,
                streamLimit,
                readToken,
                TopicSettings.HTTP_SUBSCRIBER_LIMIT,
                List.of());
    }
}
