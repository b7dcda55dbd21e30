package dev.banyan.server.cli.client;

import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.request.AllowField;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.admin.request.TransferBodies.ReleaseRollbackRequest;
import dev.banyan.server.admin.request.TransferBodies.SendRequest;
import dev.banyan.server.admin.request.TransferBodies.SendUploadRequest;
import dev.banyan.server.admin.request.TransferBodies.TransferLimitRequest;
import dev.banyan.server.admin.upload.UploadDescription;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The admin API calls for transfers and releases. See {@link AdminClient} for threads and errors. */
public record TransferClient(AdminClient connection) {
    /** How long the node may delay a progress response. Recipients report once a second, so polling faster would only cost CPU time. */
    public static final Duration LONG_POLL_WAIT = Duration.ofSeconds(1);

    record Transfers(List<TransferReport> transfers) {
        Transfers {
            transfers = List.copyOf(transfers);
        }
    }

    /** Returns the node's transfers, oldest first. */
    public List<TransferReport> list() {
        return connection.get("/v1/transfers", Transfers.class).transfers();
    }

    /** Returns the progress of each recipient, as far as the node knows it. */
    public TransferMembers recipients(String id) {
        return connection.get("/v1/transfers/" + id + "/members", TransferMembers.class);
    }

    /** Measures what limits the transfer's speed, which takes a few seconds. */
    public BottleneckReport bottleneck(String id) {
        return connection.get("/v1/transfers/" + id + "/bottleneck", BottleneckReport.class);
    }

    /** Queries the members for the links that have carried the transfer's content. */
    public TransferLinks links(String id) {
        return connection.get("/v1/transfers/" + id + "/links", TransferLinks.class);
    }

    /**
     * Starts sending a file or a directory. A local node reads the path directly, and a remote node receives the content as an upload.
     *
     * @param file an absolute path
     * @param name the name under which recipients store the content; empty for the last element of the path
     */
    public SendReport send(Path file, Optional<String> name, SendOptions options) {
        if (connection.remote().isEmpty()) {
            return connection.postDeferred("/v1/send", SendRequest.of(file, name, options), SendReport.class);
        }
        if (name.isEmpty() && file.getFileName() == null) {
            throw new CommandFailedException("cannot send " + file + ": it has no name; specify one with --name");
        }
        return upload(
                () -> UploadSource.forTransfer(file, options.directory()),
                name.orElse(String.valueOf(file.getFileName())),
                options);
    }

    private SendReport upload(UploadSource.Opener source, String name, SendOptions options) {
        return new Uploader(connection.remote().orElseThrow(), UploadDescription.Purpose.SEND, "", name)
                .execute(
                        source,
                        _ -> List.of(name),
                        "/v1/send",
                        id -> SendUploadRequest.of(id, options),
                        SendReport.class);
    }

    /**
     * Uploads a stream to the node, and returns when the stream has ended. A local node forwards the content while it is still arriving.
     */
    public SendReport send(InputStream content, String name, SendOptions options) {
        if (connection.remote().isPresent()) {
            return upload(() -> UploadSource.spooled(name, content, options.streamMode()), name, options);
        }
        long limit = options.limitBitsPerSecond();
        String target = "/v1/send?name=" + UrlText.encoded(name)
                + (limit == 0 ? "" : "&limit=" + UrlText.encoded(new BitRate(limit).toString()))
                + UrlText.parameter("to", String.join(",", options.receivers()))
                + AllowField.of(options)
                        .map(names -> "&allow=" + String.join(",", names))
                        .orElse("")
                + (options.streamMode().isEmpty()
                        ? ""
                        : "&mode=" + Integer.toOctalString(options.streamMode().getAsInt()));
        return connection.local().upload(target, content, SendReport.class, "the transfer failed");
    }

    /** Returns the progress of a transfer whose source is the node. */
    public SendReport progress(String id) {
        return progress(id, false);
    }

    /** As {@link #progress(String)}. With {@code longPolls}, the node waits up to {@link #LONG_POLL_WAIT} for the transfer to end. */
    public SendReport progress(String id, boolean longPolls) {
        try {
            return connection.read(
                    connection.longPoll("/v1/transfers/" + id, longPolls ? LONG_POLL_WAIT : Duration.ZERO),
                    SendReport.class);
        } catch (IOException e) {
            throw connection.unreachable(e);
        }
    }

    /** Sets each member's upload limit for a transfer whose source is the node; 0 removes the limit. */
    public SendReport setLimit(String id, BitRate limit) {
        return connection.post(
                "/v1/transfers/" + id + "/limit", new TransferLimitRequest(limit.toString()), SendReport.class);
    }

    /** Cancels, on all members, a transfer whose source is the node. */
    public SendReport cancel(String id) {
        return connection.post("/v1/transfers/" + id + "/cancel", new EmptyRequest(), SendReport.class);
    }

    /** Returns the versions that each member stores of one directory, or of all directories. */
    public ReleasesReport releases(Optional<String> directory) {
        if (directory.isEmpty() && connection.remote().isPresent()) {
            throw new CommandFailedException("with an access token, name the directory: 'banyan release list NAME'");
        }
        return connection.get(
                "/v1/releases"
                        + directory
                                .map(name -> "?name=" + UrlText.encoded(name))
                                .orElse(""),
                ReleasesReport.class);
    }

    /**
     * Starts a rollback.
     *
     * @param version the leading digits of the version ID; empty for the previous version
     * @param options only {@link SendOptions#receivers} and {@link SendOptions#allowed} apply
     */
    public SendReport rollback(String directory, Optional<String> version, SendOptions options) {
        ReleaseRollbackRequest request =
                new ReleaseRollbackRequest(version, RecipientFields.of(options.receivers()), AllowField.of(options));
        return connection.post("/v1/releases/" + UrlText.segment(directory) + "/rollback", request, SendReport.class);
    }
}
