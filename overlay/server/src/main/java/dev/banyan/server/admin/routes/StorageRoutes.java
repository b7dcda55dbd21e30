package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.request.BackupRequest;
import dev.banyan.server.admin.request.PinRequest;
import dev.banyan.server.admin.request.PruneRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.admin.request.UnpinRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about disk space and backups. Their responses are deferred, because they walk or copy files. */
final class StorageRoutes extends AllDirectives {
    static final List<String> PARAMETERS = List.of("all", RequestValues.WHERE);
    static final String PREFIX = "prefix";

    /** A pin lists all its files, with their URLs and headers. */
    static final long PIN_BYTES_MAX = 32 << 20;

    private final AdminBackend backend;
    private final DeferredResponses deferred;
    private final OpenStreams streams;

    StorageRoutes(AdminBackend backend, DeferredResponses deferred, OpenStreams streams) {
        this.backend = backend;
        this.deferred = deferred;
        this.streams = streams;
    }

    Route usage(Map<String, List<String>> parameters) {
        Optional<Selector> selector = RequestValues.selector(parameters);
        boolean isAll = Boolean.parseBoolean(new QueryParameters(parameters).choice("all", "false", "true"));
        return later(() -> isAll || selector.isPresent()
                ? backend.storage().ofMembers(selector)
                : backend.storage().own());
    }

    Route prune(byte[] body) {
        PruneRequest request = RequestReader.read(body, PruneRequest.class);
        Set<StorageKind> kinds = request.selected();
        return later(() -> backend.storage().prune(kinds, request.dryRun()));
    }

    Route pin(byte[] body) {
        PinRequest request = RequestReader.read(body, PinRequest.class);
        return later(() -> backend.storage().pin(request.pin(), request.items(), request.to()));
    }

    Route unpin(byte[] body) {
        UnpinRequest request = RequestReader.read(body, UnpinRequest.class);
        return later(() -> backend.storage().unpin(request.name(), request.to()));
    }

    Route pins(Map<String, List<String>> parameters) {
        return later(() -> backend.storage()
                .pins(new QueryParameters(parameters).text(PREFIX).orElse("")));
    }

    Route backUp(byte[] body) {
        Path file = RequestReader.read(body, BackupRequest.class).path();
        return later(() -> backend.topics().backUpStore(file));
    }

    private Route later(Supplier<CompletionStage<?>> report) {
        return streams.ifBelowLimit(() -> withoutRequestTimeout(
                () -> completeWithFuture(deferred.of(report.get(), StatusCodes.OK, ErrorResponses::ofFailure))));
    }
}
