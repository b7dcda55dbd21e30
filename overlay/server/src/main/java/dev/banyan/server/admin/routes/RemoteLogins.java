package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;

import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Grant;
import dev.banyan.server.access.GrantReport;
import dev.banyan.server.access.IssuerUnavailableException;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.LoginBodies.ConsoleCodeRequest;
import dev.banyan.server.admin.request.LoginBodies.ConsoleLoginRequest;
import dev.banyan.server.admin.request.LoginBodies.SessionRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.SetCookie;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the logins on the remote port: OIDC sessions, and the web console with its files. */
final class RemoteLogins {
    private record SessionStarted(String token, long expiresMillis) {}

    private record ConsoleStarted(GrantReport access, String key) {}

    private RemoteLogins() {}

    static Route describeAccess(RemoteRequest request) {
        return ok(GrantReport.of(request.caller()));
    }

    static Route openOidcSession(RemoteRequest request) {
        SessionRequest given = request.body(SessionRequest.class);
        // This field is written to the audit log, so reject anything but a name: it could be a misplaced token.
        if (!Grant.isName(given.grant())) {
            throw new BadRequestException("'grant' must be the name of a grant, as 'banyan access list' shows it");
        }
        CompletionStage<HttpResponse> response = request.gateway()
                .authenticator()
                .openSession(given.grant(), given.jwt())
                .thenApply(session -> {
                    request.setCaller(session.caller());
                    return Responses.json(
                            StatusCodes.OK,
                            new SessionStarted(session.token(), session.caller().expiresMillis()));
                })
                .exceptionallyCompose(
                        failure -> ErrorResponses.unwrap(failure) instanceof IssuerUnavailableException unavailable
                                ? CompletableFuture.completedStage(Responses.error(
                                        StatusCodes.SERVICE_UNAVAILABLE, String.valueOf(unavailable.getMessage())))
                                : CompletableFuture.failedStage(failure));

        return withoutRequestTimeout(() -> completeWithFuture(response));
    }

    static Route indexPage(RemoteRequest request) {
        return ConsoleRoutes.FILES.file("index.html");
    }

    static Route newLoginCode(RemoteRequest request) {
        if (request.http.getHeader("Authorization").isEmpty()) {
            throw new ForbiddenException("a console session cannot extend itself; run 'banyan console' again");
        }
        boolean readOnly = request.body(ConsoleCodeRequest.class).readOnly().orElse(false);
        Caller caller = readOnly ? request.caller().readOnly() : request.caller();
        return ok(new ConsoleCode(
                "/console#" + request.port().consoleSessions.newLoginCode(caller),
                ConsoleSessions.CODE_LIFETIME.toSeconds(),
                caller.grant().permissions().verbs().equals(List.of(Verb.READ))));
    }

    static Route openConsole(RemoteRequest request) {
        RemoteConsoles.Login login = request.port()
                .consoleSessions
                .open(request.body(ConsoleLoginRequest.class).code())
                .orElseThrow(() -> new UnauthenticatedException(
                        null, "this login URL was already used or has expired; run 'banyan console' for a new one"));
        request.setCaller(request.gateway().authenticator().revalidate(login.caller()));
        return complete(Responses.json(StatusCodes.OK, new ConsoleStarted(GrantReport.of(login.caller()), login.key()))
                .addHeader(SetCookie.create(login.cookie())));
    }

    static Route describeConsoleSession(RemoteRequest request) {
        return ok(Map.of("access", GrantReport.of(request.caller())));
    }

    static Route endConsole(RemoteRequest request) {
        request.requireEmptyBody();
        request.port().consoleSessions.end(request.http);
        return ok(Map.of());
    }
}
