package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.okWhenDone;
import static dev.banyan.server.admin.routes.Responses.respond;

import dev.banyan.server.admin.json.PurgeReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.TopicBodies.PurgeRequest;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests that list topics, and those about the stores and subscribers of durable topics. */
final class TopicRoutes {
    private TopicRoutes() {}

    static Route list(LocalRequest request) {
        return okWhenDone(request.backend().topics().list().thenApply(topics -> Map.of("topics", topics)));
    }

    static Route listDurable(LocalRequest request) {
        return okWhenCollected(request, request.backend().topics().durableTopics());
    }

    /** Deletes the stored messages of a topic or pattern. Responds with 202 if any store has yet to confirm. */
    static Route purge(LocalRequest request) {
        PurgeRequest body = request.body(PurgeRequest.class);
        if (!body.pattern() && body.topic().matches("(.*\\.)?[*>](\\..*)?")) {
            throw new BadRequestException(BadRequestException.quoted(body.topic())
                    + " has a wildcard; add --pattern, or the field \"pattern\": true");
        }
        return respond(
                request.backend().topics().purge(body.topic(), body.pattern()).thenApply(PurgeReport::of),
                report -> Responses.json(report.complete() ? StatusCodes.OK : StatusCodes.ACCEPTED, report));
    }

    static Route listPurges(LocalRequest request) {
        return okWhenCollected(
                request,
                request.backend()
                        .topics()
                        .purges()
                        .thenApply(results -> new PurgeReport.History(
                                results.stream().map(PurgeReport::of).toList())));
    }

    /** Responds with a listing of many pages, which can outlast the request timeout. */
    private static Route okWhenCollected(LocalRequest request, CompletionStage<?> listing) {
        return Directives.withoutRequestTimeout(() -> Directives.completeWithFuture(
                request.port().deferredResponses.responseFor(listing, StatusCodes.OK, ErrorResponses::ofFailure)));
    }

    static Route deleteDurableName(LocalRequest request) {
        request.requireEmptyBody();
        return respond(
                request.backend().topics().deleteDurableName(request.name()),
                existed -> existed
                        ? Responses.json(StatusCodes.OK, Map.of())
                        : Responses.error(
                                StatusCodes.NOT_FOUND,
                                "this node has no durable name " + BadRequestException.quoted(request.name())
                                        + "; 'banyan topic list' or GET /v1/durable lists the names and their nodes"));
    }
}
