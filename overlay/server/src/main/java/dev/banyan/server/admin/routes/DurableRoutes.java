package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.TopicBackend;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestReader;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** The routes for the stores and the subscribers of durable topics. */
final class DurableRoutes extends AllDirectives {
    private final TopicBackend backend;

    DurableRoutes(TopicBackend backend) {
        this.backend = backend;
    }

    Route report() {
        return completeWithFuture(backend.durableTopics()
                .thenApply(report -> Responses.json(StatusCodes.OK, report))
                .exceptionally(ErrorResponses::ofFailure));
    }

    Route delete(String name, byte[] body) {
        RequestReader.requireEmpty(body);
        return completeWithFuture(backend.deleteDurableName(name)
                .thenApply(existed -> existed
                        ? Responses.json(StatusCodes.OK, Map.of())
                        : Responses.error(
                                StatusCodes.NOT_FOUND,
                                "this node has no durable name " + BadRequestException.quoted(name)
                                        + "; 'banyan topics' or GET /v1/durable lists the names and their nodes"))
                .exceptionally(ErrorResponses::ofFailure));
    }
}
