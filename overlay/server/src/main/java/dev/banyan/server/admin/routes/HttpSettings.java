package dev.banyan.server.admin.routes;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.net.admission.PendingConnections;
import dev.banyan.server.admin.AdminSettings;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** The Pekko HTTP settings of the admin API, which override those for other servers in the process. */
final class HttpSettings {
    /** Reserved for clients with full rights, even in an anonymous flood: all streams, plus 16 ordinary requests. */
    private static final int RESERVED_CONNECTIONS = AdminSettings.STREAM_LIMIT_MAX + 16;

    /** Added to the request timeout to give the idle timeout. Short, because idle connections occupy slots. */
    private static final Duration IDLE_MARGIN = Duration.ofSeconds(2);

    private HttpSettings() {}

    /** @param config the ActorSystem's configuration, which provides the defaults */
    static ServerSettings of(AdminSettings settings, Config config) {
        Config overrides = ConfigFactory.parseMap(Map.of(
                        "server-header",
                        "",
                        "enable-http2",
                        "off",
                        "request-timeout",
                        millis(settings.requestTimeout()),
                        "idle-timeout",
                        // PortGate closes idle connections instead, because Pekko counts a process pause as idle time.
                        "infinite",
                        "websocket.periodic-keep-alive-max-idle",
                        // AdminHttp sends the keep-alives.
                        "infinite",
                        "parsing.max-content-length",
                        settings.requestLimitBytes(),
                        "parsing.error-handler",
                        ParsingErrors.class.getName(),
                        // The warning would log the malformed header, which may hold the token.
                        "parsing.illegal-header-warnings",
                        "off"))
                .atPath("pekko.http.server")
                // Browsers also send the cookies of this host's other ports; a malformed one must not hide ours.
                .withValue("pekko.http.server.parsing.cookie-parsing-mode", ConfigValueFactory.fromAnyRef("raw"));
        return ServerSettings.create(overrides.withFallback(config))
                // Some monitoring tools use HEAD.
                .withTransparentHeadRequests(true)
                .withRemoteAddressAttribute(true)
                .withTerminationDeadlineExceededResponse(Responses.error(
                        StatusCodes.SERVICE_UNAVAILABLE, "the node is stopping; retry after it has restarted"));
    }

    static int connectionsMax(AdminSettings settings) {
        return RESERVED_CONNECTIONS + PendingConnections.LIMIT + restrictedConnectionsMax(settings);
    }

    /** The connection quota of topic tokens and the read-only token. A subscriber may have a second connection for its acknowledgements. */
    static int restrictedConnectionsMax(AdminSettings settings) {
        return 2 * settings.subscriberLimit() + PublishRoutes.REQUESTS_MAX;
    }

    /** The longest time that a connection may be idle, or an unauthenticated one may take to send its next request. */
    static Duration idleTimeout(AdminSettings settings) {
        return settings.requestTimeout().plus(IDLE_MARGIN);
    }

    /** The keep-alive interval of long-lived connections. */
    static Duration keepAlive(AdminSettings settings) {
        return settings.requestTimeout().dividedBy(2);
    }

    /** Pekko parses these durations in Scala's syntax, not in that of HOCON. */
    private static String millis(Duration duration) {
        return duration.toMillis() + " ms";
    }
}
