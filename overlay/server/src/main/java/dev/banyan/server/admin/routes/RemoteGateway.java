package dev.banyan.server.admin.routes;

import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.RemoteTls;
import dev.banyan.server.access.http.RemoteRoute;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The state of the remote port that outlasts a server, which is replaced with the node's ActorSystem.
 *
 * @param features returns the routes that other packages add to the table; called once per server, at its first connection
 */
public record RemoteGateway(
        RemoteSettings settings,
        RemoteTls tls,
        Authenticator authenticator,
        AuditLog audit,
        Function<ActorSystem<?>, List<RemoteRoute>> features) {}
