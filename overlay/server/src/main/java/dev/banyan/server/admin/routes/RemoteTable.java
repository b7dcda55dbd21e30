package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;

import dev.banyan.server.access.GrantReport;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;

/**
 * All routes of the remote port, each with its rule. The first match serves a request. No route may take a path on the
 * node or a URL for the node to fetch.
 */
final class RemoteTable extends AllDirectives {
    private final List<RemoteRoute> routes = new ArrayList<>();

    RemoteTable(
            ActorSystem<?> system,
            AdminSettings settings,
            RemoteGateway remote,
            AdminBackend backend,
            OpenStreams streams) {
        routes.add(RemoteRoute.of(
                GET,
                "/v1/access",
                Rule.can(Verb.READ),
                request -> complete(Responses.json(StatusCodes.OK, GrantReport.of(request.caller())))));
        routes.addAll(remote.features().apply(system));
    }

    List<RemoteRoute> routes() {
        return List.copyOf(routes);
    }
}
