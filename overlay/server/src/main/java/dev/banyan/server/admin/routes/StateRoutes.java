package dev.banyan.server.admin.routes;

import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.StateTable;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.admin.request.PutValueRequest;
import dev.banyan.server.admin.request.RequestReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;

/** The routes for members and state tables. */
final class StateRoutes extends AllDirectives {
    private final AdminBackend backend;
    private final OpenStreams streams;
    private final Duration keepAlive;

    StateRoutes(AdminSettings settings, AdminBackend backend, OpenStreams streams) {
        this.backend = backend;
        this.streams = streams;
        this.keepAlive = HttpSettings.keepAlive(settings);
    }

    Route members() {
        return members(member -> true);
    }

    Route members(Predicate<MemberLine> isShown) {
        // A node that has left the group cannot measure, but can still list the members.
        CompletionStage<SortedMap<String, RoundTrip>> roundTrips =
                backend.roundTrips().exceptionally(failure -> new TreeMap<>());
        return onSuccess(roundTrips, found -> {
            Instant now = Instant.now();
            Set<String> labelled = backend.membersWithKnownLabels();
            Map<String, NodeRole> roles = backend.roles();
            Map<String, String> sites = backend.sites();
            Map<String, String> versions = backend.memberVersions();
            Map<String, Reachability> reachability = backend.reachability();
            List<MemberLine> members = backend.groupMembers().stream()
                    .map(member -> MemberLine.of(
                            member,
                            now,
                            found.get(member.name()),
                            labelled.contains(member.name()),
                            roles.get(member.name()),
                            sites.get(member.name()),
                            versions.get(member.name()),
                            reachability.get(member.name())))
                    .filter(isShown)
                    .toList();
            return complete(Responses.json(StatusCodes.OK, Map.of("members", members)));
        });
    }

    Route tables() {
        return complete(Responses.json(StatusCodes.OK, Map.of("tables", backend.tables())));
    }

    Route values(String table) {
        List<ValueLine> values =
                backend.state(table).all().stream().map(ValueLine::of).toList();
        return complete(Responses.json(StatusCodes.OK, Map.of("values", values)));
    }

    Route put(String table, byte[] body) {
        byte[] value = RequestReader.read(body, PutValueRequest.class).value().getBytes(StandardCharsets.UTF_8);
        return written(backend.state(table).put(value));
    }

    Route remove(String table, byte[] body) {
        RequestReader.requireEmpty(body);
        return written(backend.state(table).remove());
    }

    private Route written(CompletionStage<Done> written) {
        return onSuccess(written, done -> complete(Responses.json(StatusCodes.OK, Map.of())));
    }

    /** Streams the current values and then every change. */
    Route changes(String table) {
        StateTable<byte[]> open = backend.state(table);
        return streams.ifBelowLimit(() -> {
            Source<ValueLine, NotUsed> lines = open.changes()
                    .watchTermination(streams::counted)
                    .map(ValueLine::of)
                    .recover(OpenStreams.failed(ValueLine::error));
            return complete(Responses.lines(lines, keepAlive));
        });
    }
}
