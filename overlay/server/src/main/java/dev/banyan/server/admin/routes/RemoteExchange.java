package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeploymentBusyException;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.Requester;
import dev.banyan.server.access.AuditEntry;
import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.RemoteRoute;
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
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request on the remote port, from its arrival to its entry in the audit log. Thread-safe. */
final class RemoteExchange implements RemoteRequest {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    private final HttpRequest http;
    private final RemoteRoute route;
    private final Map<String, String> variables;

    private final RemoteGateway remote;
    private volatile @Nullable Caller caller;
    private volatile byte[] body = {};

    // Guarded by this object.
    private final Set<String> names = new LinkedHashSet<>();
    private boolean hasLaterResult;
    private boolean isRecorded;

    RemoteExchange(HttpRequest http, RemoteRoute route, Map<String, String> variables, RemoteGateway remote) {
        this.http = http;
        this.route = route;
        this.variables = variables;

        this.remote = remote;
    }

    RemoteRoute route() {
        return route;
    }

    @Override
    public void loggedIn(Caller known) {
        caller = known;
    }

    void received(byte[] bytes) {
        body = bytes;
    }

    @Override
    public HttpRequest http() {
        return http;
    }

    @Override
    public Caller caller() {
        return Objects.requireNonNull(caller, "an open route has no caller");
    }

    @Override
    public String variable(String name) {
        return Objects.requireNonNull(variables.get(name), name);
    }

    @Override
    public Map<String, List<String>> parameters() {
        return http.getUri().query().toMultiMap();
    }

    @Override
    public byte[] body() {
        return body;
    }

    @Override
    public void require(Verb verb, String name) {
        synchronized (this) {
            names.add(name);
        }
        caller().require(verb, name);
    }

    @Override
    public Requester requester(UnaryOperator<String> meaning) {
        Caller client = caller();
        String key = http.getHeader("Idempotency-Key")
                .map(HttpHeader::value)
                .filter(given -> !given.isEmpty())
                .map(given -> remote.keys()
                        .bind(
                                List.of(
                                        client.grant().id(),
                                        client.subject(),
                                        http.getUri().getPathString(),
                                        environment(),
                                        given),
                                body,
                                () -> meaning.apply(new String(body, StandardCharsets.UTF_8))))
                .orElse("");
        return new Requester(client.subject(), client.job(), key, client.limit());
    }

    @Override
    public void resultFrom(CompletionStage<?> work) {
        synchronized (this) {
            hasLaterResult = true;
        }
        String grant = caller().grant().name();
        remote.operations().add(grant, 1);
        work.whenComplete((result, failure) -> {
            remote.operations().release(grant, 1);
            if (failure == null) {
                record(AuditEntry.OK, summary(result));
            } else {
                failed(ErrorResponses.cause(failure));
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

    @Override
    public void started(String transferId) {
        remote.transfers().add(caller(), transferId);
    }

    /** Records a failure before it becomes a response, which has less detail. */
    void failed(Throwable cause) {
        if (cause instanceof UnauthenticatedException unknown && caller == null) {
            // Registry clients ask without credentials to learn how to authenticate.
            if (http.getHeader("Authorization").isPresent()
                    || !http.getUri().path().equals("/v2/")) {
                write(AuditLog.Part.ANONYMOUS, unknown.grant().orElse(""), AuditEntry.REFUSED, cause.getMessage());
            }
        } else if (cause instanceof DeploymentBusyException) {
            // The client repeats the request until it has its turn.
            synchronized (this) {
                isRecorded = true;
            }
        } else {
            boolean isRefusal = ErrorResponses.isForbidden(cause) || cause instanceof UnauthenticatedException;
            record(isRefusal ? AuditEntry.REFUSED : AuditEntry.FAILED, cause.getMessage());
        }
    }

    /** Records the response, unless the result is already recorded or yet to come. */
    synchronized HttpResponse responded(HttpResponse response) {
        if (hasLaterResult || response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)) {
            return response;
        }
        if (response.status().isFailure()) {
            String detail = response.entity() instanceof HttpEntity.Strict strict
                    ? strict.getData().utf8String()
                    : response.status().toString();
            record(response.status().equals(StatusCodes.FORBIDDEN) ? AuditEntry.REFUSED : AuditEntry.FAILED, detail);
        } else {
            record(AuditEntry.OK, variables.size() > 1 ? http.getUri().path() : "");
        }
        return response;
    }

    private void record(String result, @Nullable String detail) {
        Caller known = caller;
        boolean isRefusal = result.equals(AuditEntry.REFUSED);
        if (known != null && (isRefusal || route.action().isPresent())) {
            write(
                    isRefusal ? AuditLog.Part.REFUSALS : AuditLog.Part.ACTIONS,
                    known.grant().name(),
                    result,
                    detail);
        }
    }

    private synchronized void write(AuditLog.Part part, String grant, String result, @Nullable String detail) {
        if (isRecorded) {
            return;
        }
        isRecorded = true;
        Optional<Caller> known = Optional.ofNullable(caller);
        AuditEntry entry = new AuditEntry(
                System.currentTimeMillis(),
                grant,
                known.map(Caller::subject).orElse(""),
                known.map(Caller::job).orElse(""),
                AdminRoutes.peer(http)
                        .map(peer -> peer.getAddress().getHostAddress())
                        .orElse(""),
                route.action().orElseGet(route::toString),
                names.isEmpty() ? variables.getOrDefault("name", "") : String.join(",", names),
                environment(),
                result,
                Objects.requireNonNullElse(detail, ""));
        try {
            remote.audit().append(part, entry);
        } catch (IOException e) {
            // A full disk must not prevent a rollback. Anonymous clients must not be able to fill the node's log.
            if (part != AuditLog.Part.ANONYMOUS) {
                LOG.warn("cannot write to the audit log ({}): {}", e.getMessage(), entry);
            }
        }
    }
}
