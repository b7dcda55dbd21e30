package dev.banyan.server.cli.client;

import dev.banyan.overlay.Selector;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.admin.json.StorageReport;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.admin.request.StorageBodies.PinRequest;
import dev.banyan.server.admin.request.StorageBodies.UnpinRequest;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;

/** The admin API calls for disk space. See {@link AdminClient} for threads and errors. */
public record StorageClient(AdminClient connection) {

    /** The disk usage of the members that match the selector. Without a selector: of all members if {@code all}, else of this node. */
    public StorageReport usage(boolean all, Optional<Selector> selector) {
        String query = selector.map(where -> "?where=" + UrlText.encoded(where.toString()))
                .orElse(all ? "?all=true" : "");
        return connection.getDeferred("/v1/storage" + query, StorageReport.class);
    }

    /** Pins cached files on members, which protects the files from eviction. Returns empty if the node runs an earlier release, which has no pins. */
    public Optional<PinReport.Added> pin(PinRequest request) {
        Response response = connection.send("/v1/pins", request);
        return response.status() == HttpURLConnection.HTTP_NOT_FOUND
                ? Optional.empty()
                : Optional.of(connection.readDeferred(response, PinReport.Added.class));
    }

    /** Removes a pin from the selected members, or from all members if {@code to} is empty. */
    public PinReport.Removed unpin(String name, List<String> to) {
        return connection.postDeferred(
                "/v1/pins/remove", new UnpinRequest(name, RecipientFields.of(to)), PinReport.Removed.class);
    }

    /** The pins whose names start with the prefix, on all members. */
    public PinReport.Listed pins(String prefix) {
        return connection.getDeferred("/v1/pins?prefix=" + UrlText.encoded(prefix), PinReport.Listed.class);
    }
}
