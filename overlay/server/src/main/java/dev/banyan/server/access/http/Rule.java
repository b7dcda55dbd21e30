package dev.banyan.server.access.http;

import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Verb;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The condition under which a route's handler runs. Every rule but {@link #open} requires valid credentials. */
public record Rule(boolean isOpen, Consumer<RemoteRequest> condition) {
    /** The path variable that {@link #named(Verb)} and {@link #deployment} check. */
    public static final String NAME = "name";

    /** The query parameter that {@link #deployment} checks. */
    public static final String ENVIRONMENT = "environment";

    /** Needs no credentials. Only for logins and static files. */
    public static Rule open() {
        return new Rule(true, request -> {});
    }

    /** Needs any of the verbs. The request names nothing, so the handler must confine its response to the grant. */
    public static Rule can(Verb verb, Verb... alternatives) {
        return new Rule(false, request -> {
            if (List.of(alternatives).stream().noneMatch(request.caller()::can)) {
                request.caller().require(verb);
            }
        });
    }

    /** Needs the verb for the name in the path. */
    public static Rule named(Verb verb) {
        return named(verb, request -> request.variable(NAME));
    }

    /** Needs the verb for a name that the function takes from the request. */
    public static Rule named(Verb verb, Function<RemoteRequest, String> name) {
        return new Rule(false, request -> request.require(verb, name.apply(request)));
    }

    /** Needs the verb for the deployment in the path, as {@link #inNamedEnvironment} describes. */
    public static Rule deployment(Verb verb) {
        return named(verb).inNamedEnvironment().and(request -> {
            // Deployments also accept NAME/ENVIRONMENT, which would evade the check of the environment.
            if (request.variable(NAME).contains("/")) {
                throw new ForbiddenException("a remote request must name its environment with --environment");
            }
        });
    }

    /** Also needs the environment in the query. If it names none, the handler must choose one within the grant. */
    public Rule inNamedEnvironment() {
        return and(request -> request.parameter(ENVIRONMENT).ifPresent(request.caller()::requireEnvironment));
    }

    /** Also needs the environment in the query, or the default one if the query names none. */
    public Rule inEnvironment() {
        return and(request -> request.caller().requireEnvironment(request.environment()));
    }

    /** Adds a check, which throws a {@link ForbiddenException} to refuse the request. */
    public Rule and(Consumer<RemoteRequest> further) {
        return new Rule(isOpen, condition.andThen(further));
    }

    /** Throws a {@link ForbiddenException} unless the request is allowed. */
    public void check(RemoteRequest request) {
        condition.accept(request);
    }
}
