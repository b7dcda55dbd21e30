package dev.banyan.server.admin.routes;

import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.AllowField;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Accepts uploads, so that the node needs no access to the file. They have no time limit, because piped input can pause for
 * hours. A request body takes a fraction of the CPU time of a WebSocket, but browsers cannot stream one.
 */
final class SendRoutes {
    static final String NAME = "name";
    private static final String LIMIT = "limit";
    private static final String TO = "to";
    private static final String ALLOW = "allow";
    private static final String MODE = "mode";
    static final List<String> PARAMETERS = List.of(NAME, LIMIT, TO, RequestValues.WHERE, ALLOW, MODE);

    private final AdminBackend backend;
    private final OpenStreams streams;

    SendRoutes(AdminBackend backend, OpenStreams streams) {
        this.backend = backend;
        this.streams = streams;
    }

    /** Sends the concatenated binary messages as a file. */
    Route content(Map<String, List<String>> parameters) {
        return socket(backend.transfers().send(name(parameters), options(parameters)));
    }

    /** Sends the body of the request as a file. */
    Route body(Map<String, List<String>> parameters) {
        return streams.bodyUpload(
                backend.transfers().send(name(parameters), options(parameters)), StatusCodes.ACCEPTED);
    }

    static String name(Map<String, List<String>> parameters) {
        if (!parameters.containsKey(NAME)) {
            throw new BadRequestException("the parameter '" + NAME
                    + "' is missing; set it to the file name under which recipients store the content");
        }
        return parameters.get(NAME).get(0);
    }

    static SendOptions options(Map<String, List<String>> parameters) {
        long limit = parameters.containsKey(LIMIT)
                ? RequestValues.rate(LIMIT, parameters.get(LIMIT).get(0))
                : 0;
        SendOptions limited = AllowField.apply(
                Optional.ofNullable(parameters.get(ALLOW))
                        .map(values -> List.of(values.get(0).split(",", -1))),
                withMode(parameters).withLimit(limit));
        SendOptions toAll =
                RequestValues.selector(parameters).map(limited::withSelector).orElse(limited);
        return parameters.containsKey(TO)
                ? toAll.withReceivers(RequestValues.receivers(
                        List.of(parameters.get(TO).get(0).split(",", -1))))
                : toAll;
    }

    private static SendOptions withMode(Map<String, List<String>> parameters) {
        if (!parameters.containsKey(MODE)) {
            return SendOptions.defaults();
        }
        String mode = parameters.get(MODE).get(0);
        if (!mode.matches("0?[0-7]{1,3}")) {
            throw new BadRequestException("the parameter '" + MODE + "' must be octal permissions such as 600, was "
                    + BadRequestException.quoted(mode));
        }
        return SendOptions.defaults().withStreamMode(Integer.parseInt(mode, 8));
    }

    /** Upgrades to a WebSocket whose messages are the input of a transfer. */
    Route socket(Flow<ByteString, SendReport, NotUsed> transfer) {
        return streams.socketUpload(transfer.<Object>map(UploadReport::sent));
    }
}
