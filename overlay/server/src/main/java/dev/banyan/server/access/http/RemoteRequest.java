package dev.banyan.server.access.http;

import dev.banyan.overlay.Requester;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Verb;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** A request to a {@link RemoteRoute}, as its rule and its handler see it. Thread-safe. */
public interface RemoteRequest {
    /** Returns the request, whose entity is unread only if the route is streamed. */
    HttpRequest http();

    /** Returns the authenticated client. A route with {@link Rule#open} has none. */
    Caller caller();

    /** Attributes a request on an open route to the caller that its handler has authenticated. */
    void loggedIn(Caller caller);

    /** Returns the decoded value of a variable in the route's path. */
    String variable(String name);

    /** Returns the query parameters. */
    Map<String, List<String>> parameters();

    /** Returns the body; empty if the route is streamed. */
    byte[] body();

    /**
     * Requires a verb for a name, and adds the name to the request's entry in the audit log.
     *
     * @throws ForbiddenException if the grant does not allow it; thrown by a handler, it becomes status 403
     */
    void require(Verb verb, String name);

    /** Takes the result for the audit log from this stage, for work that outlasts the status of the response. A WebSocket must call this. */
    void resultFrom(CompletionStage<?> work);

    /** Lets the caller's grant follow and cancel a transfer that this request has started. */
    void started(String transferId);

    /** Returns the client for {@link dev.banyan.overlay.Deployments#onBehalfOf}. Throws if the request's key has been used with another body. */
    default Requester requester() {
        return requester(UnaryOperator.identity());
    }

    /** As {@link #requester()}, for a body that can differ between repetitions. The function maps it to a text that does not. */
    Requester requester(UnaryOperator<String> meaning);

    /** Returns the first value of a query parameter. */
    default Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters().get(name)).map(values -> values.get(0));
    }

    /** Returns the environment in the query; empty for the default one. */
    default String environment() {
        return parameter(Rule.ENVIRONMENT).orElse("");
    }
}
