package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.DeploymentRoutes.ENVIRONMENT;

import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Verb;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The authorization rule of a handler on the remote port. Every rule but {@link #open} requires valid credentials.
 *
 * @param condition throws a {@link ForbiddenException} to refuse the request
 */
record RemoteRule(boolean isOpen, Consumer<RemoteRequest> condition) {
    /** Needs no credentials. Only for logins and static files. */
    static RemoteRule open() {
        return new RemoteRule(true, _ -> {});
    }

    /** Needs one of the verbs. Checks no name, so the handler or an added check must enforce the grant's names. */
    static RemoteRule can(Verb verb, Verb... alternatives) {
        return new RemoteRule(false, request -> {
            if (List.of(alternatives).stream().noneMatch(request.caller()::can)) {
                request.caller().require(verb);
            }
        });
    }

    /** Needs a grant that allows the verb (action) on the resource named in the path. */
    static RemoteRule named(Verb verb) {
        return named(verb, ApiRequest::name);
    }

    /** Needs the verb for a name that the function takes from the request. */
    static RemoteRule named(Verb verb, Function<RemoteRequest, String> name) {
        return new RemoteRule(false, request -> request.require(verb, name.apply(request)));
    }

    /** Needs the verb for the deployment in the path, and checks the environment as {@link #inEnvironmentIfGiven} does. */
    static RemoteRule deployment(Verb verb) {
        return named(verb).inEnvironmentIfGiven().and(request -> {
            // Deployments also accept NAME/ENVIRONMENT, which would evade the check of the environment.
            if (request.name().contains("/")) {
                throw new ForbiddenException("a remote request must name its environment with --environment");
            }
        });
    }

    /** Also requires the grant to cover the environment in the query. If the query names none, the handler must choose one within the grant. */
    RemoteRule inEnvironmentIfGiven() {
        return and(request -> request.query().text(ENVIRONMENT).ifPresent(request.caller()::requireEnvironment));
    }

    /** Also requires the grant to cover the environment in the query, or the default one if the query names none. */
    RemoteRule inEnvironmentOrDefault() {
        return and(request -> request.caller().requireEnvironment(request.environment()));
    }

    /** Adds a check, which throws a {@link ForbiddenException} to refuse the request. */
    RemoteRule and(Consumer<RemoteRequest> check) {
        return new RemoteRule(isOpen, condition.andThen(check));
    }
}
