package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.notFound;
import static dev.banyan.server.admin.routes.Responses.ok;
import static dev.banyan.server.admin.routes.Responses.okWhenDone;
import static dev.banyan.server.admin.routes.Responses.respond;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.access.Caller;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.NodeBodies.LimitsRequest;
import dev.banyan.server.admin.request.NodeBodies.RevokeRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about the node and the members of its group. */
final class NodeRoutes {
    private static final int JOURNAL_ENTRIES_DEFAULT = 100;
    private static final int JOURNAL_ENTRIES_MAX = 1000;

    private NodeRoutes() {}

    static Route healthResponse(CompletionStage<Health> check) {
        return respond(
                check,
                health -> Responses.json(health.ok() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE, health));
    }

    static Route metrics(LocalRequest request) {
        CompletionStage<NodeStatus> status = request.backend().status();
        request.backend().topics().measureLags();
        return respond(
                status,
                value -> Responses.of(StatusCodes.OK, PrometheusMetrics.CONTENT_TYPE, PrometheusMetrics.of(value)));
    }

    static Route journal(LocalRequest request) {
        Optional<Integer> limit = request.query()
                .parsed(
                        "limit",
                        "a number between 1 and " + JOURNAL_ENTRIES_MAX,
                        text -> Optional.of(text)
                                .filter(digits -> digits.matches("[0-9]{1,4}"))
                                .map(Integer::valueOf)
                                .filter(count -> count >= 1 && count <= JOURNAL_ENTRIES_MAX));
        return ok(Map.of("entries", request.backend().journal(limit.orElse(JOURNAL_ENTRIES_DEFAULT))));
    }

    static Route members(ApiRequest request) {
        return onSuccess(request.backend().members(), all -> {
            List<MemberLine> visible = all.stream()
                    .filter(member -> request.callerSatisfies(caller -> isVisibleTo(caller, member)))
                    .toList();
            return ok(Map.of("members", visible));
        });
    }

    /**
     * Whether the caller's label selector, if any, matches the member. A selector hides a member whose labels are
     * unknown, because that member would otherwise match every negated condition.
     */
    private static boolean isVisibleTo(Caller caller, MemberLine member) {
        return caller.grantSelector().isEmpty() || (member.labelsKnown() && caller.includesMember(member.labels()));
    }

    static Route explainPosition(LocalRequest request) {
        return request.backend()
                .explainParent(request.name())
                .map(Responses::okWhenDone)
                .orElseGet(() -> notFound("unknown member " + BadRequestException.quoted(request.name())
                        + "; 'banyan member list' or GET /v1/members lists the members"));
    }

    static Route limits(LocalRequest request) {
        return ok(LimitsReport.of(request.backend().limits(), request.backend().crossSiteLimit()));
    }

    static Route changeLimits(LocalRequest request) {
        AdminBackend backend = request.backend();
        LimitsRequest body = request.body(LimitsRequest.class);
        UnaryOperator<NodeLimits> change = body.limitsUpdate();
        body.crossSiteBitsPerSecond().ifPresent(backend::crossSiteLimit);
        return ok(LimitsReport.of(backend.limits(change), backend.crossSiteLimit()));
    }

    static Route revocations(LocalRequest request) {
        return ok(Map.of("revocations", request.backend().revocations()));
    }

    static Route revoke(LocalRequest request) {
        return okWhenDone(
                request.backend().revoke(request.body(RevokeRequest.class).record()));
    }

    static Route reload(LocalRequest request) {
        request.requireEmptyBody();
        return okWhenDone(request.backend().reload());
    }

    static Route leave(LocalRequest request) {
        request.requireEmptyBody();
        request.backend().leave();
        return complete(Responses.json(StatusCodes.ACCEPTED, Map.of()));
    }
}
