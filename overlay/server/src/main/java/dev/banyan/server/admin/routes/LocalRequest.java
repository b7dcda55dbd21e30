package dev.banyan.server.admin.routes;

import dev.banyan.server.access.Caller;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** A request on the admin port. */
final class LocalRequest extends ApiRequest {
    private final AdminRoutes routes;
    private final Optional<TopicAccess> topicAccess;

    LocalRequest(
            AdminRoutes routes,
            HttpRequest http,
            ApiRoute route,
            Map<String, String> variables,
            Optional<TopicAccess> topicAccess) {
        super(http, route, variables);
        this.routes = routes;
        this.topicAccess = topicAccess;
    }

    @Override
    AdminRoutes port() {
        return routes;
    }

    @Override
    boolean callerSatisfies(Predicate<Caller> test) {
        return true;
    }

    /** Returns the client's topic permissions. Throws unless the client has a topic token or full rights. */
    TopicAccess topicAccess() {
        return topicAccess.orElseThrow();
    }
}
