package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.notFound;
import static dev.banyan.server.admin.routes.Responses.ok;
import static dev.banyan.server.admin.routes.Responses.okWhenDone;
import static dev.banyan.server.admin.routes.Responses.respond;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;

import dev.banyan.server.admin.backend.TransferBackend;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.TransferBodies.ReleaseRollbackRequest;
import dev.banyan.server.admin.request.TransferBodies.TransferLimitRequest;
import dev.banyan.tree.config.Names;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about transfers and sent directories on the admin port. */
final class TransferRoutes {
    /** Bounds the time for which a request is held. */
    private static final int WAIT_SECONDS_MAX = 5;

    private static final Pattern PREFERRED_WAIT = Pattern.compile("(?i)(?:^|,)\\s*wait\\s*=\\s*\"?(\\d{1,9})");

    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,18}");
    private static final int LONG_VALUE_BITS = 63;
    private static final String LIST_HINT = "; GET /v1/transfers lists the known transfers";

    private TransferRoutes() {}

    /** Returns the validated ID of the transfer in the path. */
    static String id(ApiRequest request) {
        String source = request.variable("source");
        if (!Names.NODE.matcher(source).matches()) {
            throw new BadRequestException(
                    "the source of a transfer must be a node name, was " + BadRequestException.quoted(source));
        }
        return source + "/" + number(request, "incarnation") + "/" + number(request, "number");
    }

    private static String number(ApiRequest request, String variable) {
        String text = request.variable(variable);
        if (!NUMBER.matcher(text).matches() || new BigInteger(text).bitLength() > LONG_VALUE_BITS) {
            throw new BadRequestException("the " + variable + " of a transfer must be a number between 0 and "
                    + Long.MAX_VALUE + ", was " + BadRequestException.quoted(text));
        }
        return text;
    }

    static Route list(LocalRequest request) {
        return ok(Map.of("transfers", request.backend().transfers().reports()));
    }

    /**
     * Reports a transfer's progress. With the {@code wait} preference of RFC 7240, first waits up to that long for its
     * end. The RFC requires a server to ignore an invalid preference.
     */
    static Route progress(LocalRequest request) {
        String id = id(request);
        TransferBackend transfers = request.backend().transfers();
        Matcher preference = PREFERRED_WAIT.matcher(request.header("Prefer").orElse(""));
        Duration wait = Duration.ofSeconds(
                preference.find() ? Math.min(WAIT_SECONDS_MAX, Integer.parseInt(preference.group(1))) : 0);
        return withoutRequestTimeout(
                () -> onSuccess(transfers.whenEnded(id, wait), _ -> reportOr404(id, transfers.sendReport(id))));
    }

    static Route setLimit(LocalRequest request) {
        String id = id(request);
        long bitsPerSecond = request.body(TransferLimitRequest.class).bitsPerSecond();
        return reportOr404(id, request.backend().transfers().limitRate(id, bitsPerSecond));
    }

    static Route cancel(LocalRequest request) {
        String id = id(request);
        request.requireEmptyBody();
        return reportOr404(id, request.backend().transfers().cancel(id));
    }

    private static Route reportOr404(String id, Optional<SendReport> report) {
        return report.map(Responses::ok)
                .orElseGet(
                        () -> notFound("transfer " + id + " was not started on this node, or has expired" + LIST_HINT));
    }

    static Route members(LocalRequest request) {
        return handleIfTransferKnown(request, Responses::ok);
    }

    static Route links(LocalRequest request) {
        return handleIfTransferKnown(
                request, _ -> okWhenDone(request.backend().transfers().links(id(request))));
    }

    static Route bottleneck(LocalRequest request) {
        return handleIfTransferKnown(
                request, _ -> okWhenDone(request.backend().transfers().bottleneck(id(request))));
    }

    private static Route handleIfTransferKnown(LocalRequest request, Function<TransferMembers, Route> handler) {
        String id = id(request);
        return request.backend()
                .transfers()
                .recipientProgress(id)
                .map(handler)
                .orElseGet(() -> notFound("unknown transfer " + id + LIST_HINT));
    }

    static Route releases(LocalRequest request) {
        Optional<String> name = request.query().text(SendRoutes.NAME);
        return okWhenDone(request.backend().transfers().releases(name).thenApply(ReleasesReport::of));
    }

    static Route rollback(LocalRequest request) {
        ReleaseRollbackRequest body = request.body(ReleaseRollbackRequest.class);
        return respond(
                request.backend().transfers().rollback(request.name(), body.version(), body.options()),
                report -> Responses.json(StatusCodes.ACCEPTED, report));
    }
}
