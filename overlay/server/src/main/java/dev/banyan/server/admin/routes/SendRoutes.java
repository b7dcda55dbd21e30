package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;

import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.AllowField;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.admin.request.TransferBodies.SendRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Starts the transfer of a file that is on the node, or that the client uploads. Uploads have no time limit, because piped input can
 * pause for hours. An upload arrives as a request body or over a WebSocket. The WebSocket needs much more CPU time, but
 * browsers cannot stream a body.
 */
final class SendRoutes {
    static final String NAME = "name";
    private static final String LIMIT = "limit";
    private static final String TO = "to";
    private static final String ALLOW = "allow";
    private static final String MODE = "mode";
    static final List<String> PARAMETERS = List.of(NAME, LIMIT, TO, RequestValues.WHERE, ALLOW, MODE);

    private SendRoutes() {}

    /**
     * Sends a file or directory that is on the node. Starting the transfer may block until the node is attached to the
     * tree, so it runs on the blocking dispatcher. For a directory the response is deferred, because scanning it can
     * outlast the request timeout.
     */
    static Route sendLocalFile(LocalRequest request) {
        SendRequest body = request.body(SendRequest.class);
        Path file = body.path();
        SendOptions options = body.options();
        Supplier<CompletionStage<?>> begin = () -> CompletableFuture.supplyAsync(
                () -> request.backend().transfers().send(file, body.name(), options),
                request.port().system.dispatchers().lookup(DispatcherSelector.blocking()));
        return Files.isDirectory(file)
                ? request.port().deferredResponses.start(begin)
                : completeWithFuture(begin.get().thenApply(begun -> Responses.json(StatusCodes.ACCEPTED, begun)));
    }

    /** Sends the body of the request as a file. */
    static Route sendBody(LocalRequest request) {
        return request.port().streams.bodyUpload(transferFlow(request), StatusCodes.ACCEPTED);
    }

    /** Sends the concatenated binary messages of a WebSocket as a file. */
    static Route sendFromSocket(LocalRequest request) {
        return request.port().streams.socketUpload(transferFlow(request).map(UploadReport::sent));
    }

    private static Flow<ByteString, SendReport, NotUsed> transferFlow(LocalRequest request) {
        return request.backend().transfers().send(name(request), options(request.query()));
    }

    static String name(ApiRequest request) {
        return request.query()
                .text(NAME)
                .orElseThrow(() -> new BadRequestException("the parameter '" + NAME
                        + "' is missing; set it to the file name under which recipients store the content"));
    }

    static SendOptions options(QueryParameters query) {
        long limit = query.text(LIMIT)
                .map(rate -> RequestValues.parseRate(LIMIT, rate))
                .orElse(0L);
        SendOptions options = query.parsed(MODE, "octal permissions such as 600", SendRoutes::parseMode)
                .map(SendOptions.defaults()::withStreamMode)
                .orElse(SendOptions.defaults());
        options = AllowField.apply(query.list(ALLOW), options.withLimit(limit));
        options = query.selector().map(options::withSelector).orElse(options);
        return query.list(TO)
                .map(RequestValues::requireNonBlankNames)
                .map(options::withReceivers)
                .orElse(options);
    }

    private static Optional<Integer> parseMode(String text) {
        return text.matches("0?[0-7]{1,3}") ? Optional.of(Integer.parseInt(text, 8)) : Optional.empty();
    }
}
