package dev.banyan.server.admin.routes;

import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Grant;
import dev.banyan.server.access.GrantReport;
import dev.banyan.server.access.IssuerUnavailableException;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.admin.console.ConsoleFiles;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.ConsoleCodeRequest;
import dev.banyan.server.admin.request.ConsoleLoginRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.SessionRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.SetCookie;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the logins on the remote port: OIDC sessions, and the console with its files. */
final class RemoteLogins extends AllDirectives {
    private final Authenticator authenticator;
    private final RemoteConsoles consoles;
    private final ConsoleFiles files = new ConsoleFiles();

    private record SessionStarted(String token, long expiresMillis) {}

    private record ConsoleStarted(GrantReport access, String key) {}

    RemoteLogins(RemoteGateway remote) {
        this.authenticator = remote.authenticator();
        this.consoles = remote.consoles();
    }

    Route access(RemoteRequest request) {
        return complete(Responses.json(StatusCodes.OK, GrantReport.of(request.caller())));
    }

    Route openSession(RemoteRequest request) {
        SessionRequest given = RequestReader.read(request.body(), SessionRequest.class);
        // The name goes into the audit log, and must not be a misplaced token.
        if (!Grant.isName(given.grant())) {
            throw new BadRequestException("'grant' must be the name of a grant, as 'banyan access list' shows it");
        }
        CompletionStage<HttpResponse> response = authenticator
                .openSession(given.grant(), given.jwt())
                .thenApply(session -> {
                    request.loggedIn(session.caller());
                    return Responses.json(
                            StatusCodes.OK,
                            new SessionStarted(session.token(), session.caller().expiresMillis()));
                })
                .exceptionallyCompose(
                        failure -> ErrorResponses.cause(failure) instanceof IssuerUnavailableException down
                                ? CompletableFuture.completedStage(Responses.error(
                                        StatusCodes.SERVICE_UNAVAILABLE, String.valueOf(down.getMessage())))
                                : CompletableFuture.failedStage(failure));

        return withoutRequestTimeout(() -> completeWithFuture(response));
    }

    Route file(String name) {
        return files.file(name);
    }

    Route newCode(RemoteRequest request) {
        if (request.http().getHeader("Authorization").isEmpty()) {
            throw new ForbiddenException("a console session cannot extend itself; run 'banyan console' again");
        }
        boolean readOnly = RequestReader.read(request.body(), ConsoleCodeRequest.class)
                .readOnly()
                .orElse(false);
        Caller caller = readOnly ? request.caller().readOnly() : request.caller();
        return complete(Responses.json(
                StatusCodes.OK,
                new ConsoleCode(
                        "/console#" + consoles.newCode(caller),
                        ConsoleSessions.CODE_LIFETIME.toSeconds(),
                        caller.grant().permissions().verbs().equals(List.of(Verb.READ)))));
    }

    Route openConsole(RemoteRequest request) {
        RemoteConsoles.Login login = consoles.open(RequestReader.read(request.body(), ConsoleLoginRequest.class)
                        .code())
                .orElseThrow(() -> new UnauthenticatedException(
                        null, "this login URL was already used or has expired; run 'banyan console' for a new one"));
        request.loggedIn(authenticator.confirm(login.caller()));
        return complete(Responses.json(StatusCodes.OK, new ConsoleStarted(GrantReport.of(login.caller()), login.key()))
                .addHeader(SetCookie.create(login.cookie())));
    }

    Route consoleSession(RemoteRequest request) {
        return complete(Responses.json(StatusCodes.OK, Map.of("access", GrantReport.of(request.caller()))));
    }

    Route endConsole(RemoteRequest request) {
        RequestReader.requireEmpty(request.body());
        consoles.end(request.http());
        return complete(Responses.json(StatusCodes.OK, Map.of()));
    }
}
