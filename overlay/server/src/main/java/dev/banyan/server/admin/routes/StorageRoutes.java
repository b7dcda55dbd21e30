package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.server.admin.request.StorageBodies.PinRequest;
import dev.banyan.server.admin.request.StorageBodies.PruneRequest;
import dev.banyan.server.admin.request.StorageBodies.UnpinRequest;
import dev.banyan.server.admin.request.TopicBodies.BackupRequest;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about disk space, pins and backups. They walk or copy files, so responses are deferred. */
final class StorageRoutes {
    /** The body limit of a request to pin cached files. It is high, because each file's URL and headers are listed. */
    static final long PIN_REQUEST_BYTES_MAX = 32 << 20;

    private StorageRoutes() {}

    static Route usage(LocalRequest request) {
        Optional<Selector> selector = request.query().selector();
        boolean isAll = request.query().flag("all");
        return defer(
                request,
                () -> isAll || selector.isPresent()
                        ? request.backend().storage().memberUsage(selector)
                        : request.backend().storage().localUsage());
    }

    static Route prune(LocalRequest request) {
        PruneRequest body = request.body(PruneRequest.class);
        Set<StorageKind> kinds = body.selectedKinds();
        return defer(request, () -> request.backend().storage().prune(kinds, body.dryRun()));
    }

    static Route pin(LocalRequest request) {
        PinRequest body = request.body(PinRequest.class);
        return defer(request, () -> request.backend().storage().pin(body.pin(), body.items(), body.to()));
    }

    static Route unpin(LocalRequest request) {
        UnpinRequest body = request.body(UnpinRequest.class);
        return defer(request, () -> request.backend().storage().unpin(body.name(), body.to()));
    }

    static Route pins(LocalRequest request) {
        String prefix = request.query().text("prefix").orElse("");
        return defer(request, () -> request.backend().storage().pins(prefix));
    }

    static Route backUp(LocalRequest request) {
        Path file = request.body(BackupRequest.class).path();
        return defer(request, () -> request.backend().topics().backUpStore(file));
    }

    private static Route defer(LocalRequest request, Supplier<CompletionStage<?>> work) {
        return request.port().deferredResponses.start(work, StatusCodes.OK, ErrorResponses::ofFailure);
    }
}
