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
    /** Authenticated connections that fit beside a flood of unauthenticated ones: all streams, and ordinary requests. */
    private static final int CONNECTIONS_MAX = AdminSettings.STREAM_LIMIT_MAX + 16;

    /** Added to the request timeout to give the idle timeout. Short, because idle connections occupy slots. */
    private static final Duration IDLE_TIME = Duration.ofSeconds(2);

    private HttpSettings() {}

    /** @param config of the ActorSystem */
    static ServerSettings of(AdminSettings settings, Config config) {
        Config ours = ConfigFactory.parseMap(Map.of(
                        "server-header",
                        "",
                        "enable-http2",
                        "off",
                        "request-timeout",
                        millis(settings.requestTimeout()),
                        "idle-timeout",
                        // The PortGate closes idle connections. Pekko would count a pause of this process as idle time.
                        "infinite",
                        "websocket.periodic-keep-alive-max-idle",
                        // WebSocketPings sends them.
                        "infinite",
                        "parsing.max-content-length",
                        settings.requestLimitBytes(),
                        "parsing.error-handler",
                        ParsingErrors.class.getName(),
                        // A header that Pekko cannot read may hold the token.
                        "parsing.illegal-header-warnings",
                        "off"))
                .atPath("pekko.http.server")
                // Browsers send the cookies of all ports of a host, and one that is malformed would hide the others.
                .withValue("pekko.http.server.parsing.cookie-parsing-mode", ConfigValueFactory.fromAnyRef("raw"));
        return ServerSettings.create(ours.withFallback(config))
                // Some monitoring tools use HEAD.
                .withTransparentHeadRequests(true)
                .withRemoteAddressAttribute(true)
                .withTerminationDeadlineExceededResponse(Responses.error(
                        StatusCodes.SERVICE_UNAVAILABLE, "the node is stopping; retry after it has restarted"));
    }

    static int connectionsMax(AdminSettings settings) {
        return CONNECTIONS_MAX + PendingConnections.LIMIT + restrictedConnectionsMax(settings);
    }

    /** The quota of topic tokens and the read-only token. A subscriber may have a second connection for its acknowledgements. */
    static int restrictedConnectionsMax(AdminSettings settings) {
        return 2 * settings.subscriberLimit() + PublishRoutes.REQUESTS_MAX;
    }

    /** Longest time for which a connection may be idle, or an unauthenticated one go without a complete request. */
    static Duration idleTimeout(AdminSettings settings) {
        return settings.requestTimeout().plus(IDLE_TIME);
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
