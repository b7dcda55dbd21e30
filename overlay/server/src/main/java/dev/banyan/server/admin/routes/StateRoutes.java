package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.StateTable;
import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.admin.request.PutValueRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;

/** Handles the requests about state tables. */
final class StateRoutes {
    private StateRoutes() {}

    private static StateTable<byte[]> table(LocalRequest request) {
        return request.backend().stateTable(request.variable("table"));
    }

    static Route tables(LocalRequest request) {
        return ok(Map.of("tables", request.backend().tables()));
    }

    static Route values(LocalRequest request) {
        return ok(Map.of(
                "values", table(request).all().stream().map(ValueLine::of).toList()));
    }

    static Route put(LocalRequest request) {
        byte[] value = request.body(PutValueRequest.class).value().getBytes(StandardCharsets.UTF_8);
        return onSuccess(table(request).put(value), _ -> ok(Map.of()));
    }

    static Route remove(LocalRequest request) {
        request.requireEmptyBody();
        return onSuccess(table(request).remove(), _ -> ok(Map.of()));
    }

    /** Streams the current values and then every change. */
    static Route changes(LocalRequest request) {
        StateTable<byte[]> table = table(request);
        OpenStreams streams = request.port().streams;
        return streams.ifBelowLimit(() -> {
            Source<ValueLine, NotUsed> lines = table.changes()
                    .watchTermination(streams::counted)
                    .map(ValueLine::of)
                    .recover(OpenStreams.failureAsLastElement(ValueLine::error));
            return complete(Responses.lines(lines, HttpSettings.keepAlive(request.port().settings)));
        });
    }
}
