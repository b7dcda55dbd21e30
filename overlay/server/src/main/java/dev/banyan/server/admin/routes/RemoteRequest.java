package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.DeploymentRoutes.ENVIRONMENT;

import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.deploy.DeploymentBusyException;
import dev.banyan.overlay.deploy.Requester;
import dev.banyan.server.access.AuditEntry;
import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.json.SendReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request on the remote port, from its arrival to its entry in the audit log. Thread-safe. */
final class RemoteRequest extends ApiRequest {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    private final RemoteRoutes port;
    private volatile @Nullable Caller caller;

    // Guarded by this object.
    private final Set<String> resourceNames = new LinkedHashSet<>();
    private boolean isAuditDeferred;
    private boolean isAuditDone;

    RemoteRequest(RemoteRoutes port, HttpRequest http, ApiRoute route, Map<String, String> variables) {
        super(http, route, variables);
        this.port = port;
    }

    @Override
    RemoteRoutes port() {
        return port;
    }

    @Override
    boolean callerSatisfies(Predicate<Caller> test) {
        return test.test(caller());
    }

    RemoteGateway gateway() {
        return port.gateway;
    }

    /** Attributes the request to an authenticated client. A login route has no caller until its handler calls this. */
    void setCaller(Caller known) {
        caller = known;
    }

    Caller caller() {
        return Objects.requireNonNull(caller, "an open route has no caller");
    }

    /** Returns the environment in the query; empty if the query names none. */
    String environment() {
        return query().text(ENVIRONMENT).orElse("");
    }

    /**
     * Requires the caller's grant (its set of permissions) to allow the verb on the named resource, and adds the name
     * to the request's entry in the audit log.
     *
     * @throws ForbiddenException if the grant does not allow it; thrown by a handler, it becomes status 403
     */
    void require(Verb verb, String name) {
        synchronized (this) {
            resourceNames.add(name);
        }
        caller().require(verb, name);
    }

    /**
     * Returns the client for {@link ClientDeployments#onBehalfOf}. Throws if the request's {@code Idempotency-Key} has been used with another body.
     *
     * @param canonicalBody maps the body to a text that is the same for all repetitions of the request
     */
    Requester requester(UnaryOperator<String> canonicalBody) {
        Caller client = caller();
        String key = header("Idempotency-Key")
                .filter(given -> !given.isEmpty())
                .map(given -> port.idempotencyKeys.bind(
                        List.of(
                                client.grant().id(),
                                client.subject(),
                                http.getUri().getPathString(),
                                environment(),
                                given),
                        body(),
                        () -> canonicalBody.apply(new String(body(), StandardCharsets.UTF_8))))
                .orElse("");
        return new Requester(client.subject(), client.job(), key, client.grantSelector());
    }

    /**
     * Audits the result of {@code work} instead of the response, for work that continues after the status is sent.
     * Until it ends, the work counts against the grant's limit of operations. WebSocket handlers must call this.
     */
    void trackAndAuditResultOf(CompletionStage<?> work) {
        synchronized (this) {
            isAuditDeferred = true;
        }
        String grant = caller().grant().name();
        port.operations.add(grant, 1);
        work.whenComplete((result, failure) -> {
            port.operations.release(grant, 1);
            if (failure == null) {
                auditIfRequired(AuditEntry.OK, summary(result));
            } else {
                auditFailure(ErrorResponses.unwrap(failure));
            }
        });
    }

    private static String summary(@Nullable Object result) {
        if (result instanceof DeploymentReport report) {
            return "generation " + report.generation().number()
                    + (report.environment().isEmpty() ? "" : " in " + report.environment())
                    + (report.generation().version().isEmpty()
                            ? ""
                            : ", version " + report.generation().version());
        }
        if (result instanceof PushReport report) {
            return report.images().stream()
                    .map(image -> image.repository() + ":" + image.tag() + "@" + image.digest())
                    .collect(Collectors.joining(", "));
        }
        if (result instanceof SendReport report) {
            return "transfer " + report.id();
        }
        return result instanceof DeploymentPlan ? "dry run" : "";
    }

    /** Lets the caller's grant follow and cancel a transfer that this request has started. */
    SendReport registerOwner(SendReport transfer) {
        port.transferOwners.add(caller(), transfer.id());
        return transfer;
    }

    /** Audits a failure before it is converted to a response, which has less detail. */
    void auditFailure(Throwable cause) {
        if (cause instanceof UnauthenticatedException unauthenticated && caller == null) {
            // Do not audit a request for /v2/ without credentials: registry clients send it to learn how to log in.
            if (http.getHeader("Authorization").isPresent()
                    || !http.getUri().path().equals("/v2/")) {
                writeAuditEntryOnce(
                        AuditLog.Part.ANONYMOUS,
                        unauthenticated.grant().orElse(""),
                        AuditEntry.REFUSED,
                        cause.getMessage());
            }
        } else if (cause instanceof DeploymentBusyException) {
            // The client repeats the request until it has its turn, so do not audit each attempt.
            synchronized (this) {
                isAuditDone = true;
            }
        } else {
            boolean isRefusal = ErrorResponses.isForbidden(cause) || cause instanceof UnauthenticatedException;
            auditIfRequired(isRefusal ? AuditEntry.REFUSED : AuditEntry.FAILED, cause.getMessage());
        }
    }

    /** Audits the response and returns it unchanged. Does nothing if the result is already audited or yet to come. */
    synchronized HttpResponse auditResponse(HttpResponse response) {
        if (isAuditDeferred || response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)) {
            return response;
        }
        if (response.status().isFailure()) {
            String detail = response.entity() instanceof HttpEntity.Strict strict
                    ? strict.getData().utf8String()
                    : response.status().toString();
            auditIfRequired(
                    response.status().equals(StatusCodes.FORBIDDEN) ? AuditEntry.REFUSED : AuditEntry.FAILED, detail);
        } else {
            auditIfRequired(
                    AuditEntry.OK, pathVariables.size() > 1 ? http.getUri().path() : "");
        }
        return response;
    }

    /** Audits the request of an authenticated caller if it was refused, or if its route is an audited one. */
    private void auditIfRequired(String result, @Nullable String detail) {
        Caller known = caller;
        boolean isRefusal = result.equals(AuditEntry.REFUSED);
        if (known != null && (isRefusal || route.auditAction.isPresent())) {
            writeAuditEntryOnce(
                    isRefusal ? AuditLog.Part.REFUSALS : AuditLog.Part.ACTIONS,
                    known.grant().name(),
                    result,
                    detail);
        }
    }

    private synchronized void writeAuditEntryOnce(
            AuditLog.Part part, String grant, String result, @Nullable String detail) {
        if (isAuditDone) {
            return;
        }
        isAuditDone = true;
        Optional<Caller> known = Optional.ofNullable(caller);
        AuditEntry entry = new AuditEntry(
                System.currentTimeMillis(),
                grant,
                known.map(Caller::subject).orElse(""),
                known.map(Caller::job).orElse(""),
                PortRoutes.peer(http)
                        .map(peer -> peer.getAddress().getHostAddress())
                        .orElse(""),
                route.auditAction.orElseGet(route::toString),
                resourceNames.isEmpty() ? pathVariables.getOrDefault("name", "") : String.join(",", resourceNames),
                environment(),
                result,
                Objects.requireNonNullElse(detail, ""));
        try {
            gateway().audit().append(part, entry);
        } catch (IOException e) {
            // Do not fail the request: a full disk must not block a rollback. Do not warn about anonymous requests,
            // which could flood the node's log.
            if (part != AuditLog.Part.ANONYMOUS) {
                LOG.warn("cannot write to the audit log ({}): {}", e.getMessage(), entry);
            }
        }
    }
}
