package dev.banyan.server.admin.routes;

import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.console.SessionKey;
import dev.banyan.server.admin.json.UploadReport;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Takes the content of a file over a WebSocket, so that the sender needs no directory that the node can read. The body of a request would
 * not do: a connection on which nothing comes for a while is closed, and what is piped into a command may take hours to begin.
 */
final class SendRoutes extends AllDirectives {
    static final String NAME = "name";
    static final String LIMIT = "limit";
    static final String TO = "to";
    /** Longest part of the content; some of them wait in memory for the disk. */
    private static final int PART_BYTES_MAX = 1 << 20;

    private final AdminBackend backend;
    private final OpenStreams streams;

    SendRoutes(AdminBackend backend, OpenStreams streams) {
        this.backend = backend;
        this.streams = streams;
    }

    /** Sends what the binary messages bring, one behind the other, once a text says that this is all. */
    Route content(Map<String, List<String>> parameters) {
        if (!parameters.containsKey(NAME)) {
            throw new BadRequestException(
                    "the parameter '" + NAME + "' is missing; it says under which name the others receive the content");
        }
        long limit = parameters.containsKey(LIMIT)
                ? RequestBody.rate(LIMIT, parameters.get(LIMIT).get(0))
                : 0;
        SendOptions limited = SendOptions.defaults().withLimit(limit);
        SendOptions toAll =
                RequestBody.selector(parameters).map(limited::withSelector).orElse(limited);
        SendOptions options = parameters.containsKey(TO)
                ? toAll.withReceivers(
                        RequestBody.receivers(List.of(parameters.get(TO).get(0).split(",", -1))))
                : toAll;
        Flow<Message, Message, NotUsed> flow = streams.wholeMessages(SendRoutes::checked)
                .via(backend.send(parameters.get(NAME).get(0), options))
                .map(UploadReport::sent)
                .recover(OpenStreams.failed(UploadReport::error))
                .<Message>map(report -> TextMessage.create(new String(Responses.bytes(report), StandardCharsets.UTF_8)))
                .watchTermination(streams::counted);
        return streams.ifRoom(() -> extractOfferedWsProtocols(offered -> offered.contains(SessionKey.PROTOCOL)
                ? handleWebSocketMessagesForProtocol(flow, SessionKey.PROTOCOL)
                : handleWebSocketMessages(flow)));
    }

    private static ByteString checked(ByteString part) {
        if (part.size() > PART_BYTES_MAX) {
            throw new BadRequestException(
                    "a message is longer than " + PART_BYTES_MAX + " bytes; send the content in shorter ones");
        }
        return part;
    }
}
