package dev.banyan.server.cli.client;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.storage.PruneReport;
import dev.banyan.server.admin.json.StorageReport;
import dev.banyan.server.admin.request.PruneRequest;
import java.util.Optional;

/** The admin API calls for disk space. See {@link AdminClient} for threads and errors. */
public final class StorageClient {
    private final AdminConnection connection;

    StorageClient(AdminConnection connection) {
        this.connection = connection;
    }

    /** The usage of the members that match a selector, of all members, or else of the node. */
    public StorageReport usage(boolean all, Optional<Selector> selector) {
        String query = selector.map(where -> "?where=" + UrlText.encoded(where.toString()))
                .orElse(all ? "?all=true" : "");
        return connection.getDeferred("/v1/storage" + query, StorageReport.class);
    }

    public PruneReport prune(PruneRequest request) {
        return connection.postDeferred("/v1/storage/prune", request, PruneReport.class);
    }
}
