package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.request.PushUploadRequest;
import dev.banyan.server.admin.request.RemoveImageRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.mirror.pushed.PushedName;
import dev.banyan.server.upload.UploadDescription;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The admin API calls for pushed images. See {@link AdminClient} for threads and errors. */
public final class ImageClient {
    private static final int PART_BYTES = 256 * 1024;

    private final AdminConnection connection;

    /**
     * A tar archive.
     *
     * @param content is read once. It may throw {@link UncheckedIOException}
     * @param file has the same bytes, if they are in a regular file
     */
    public record Archive(InputStream content, Optional<Path> file) {}

    record Listed(List<ImageLine> images) {}

    record Uploaded(@Nullable PushReport pushed, @Nullable String error) {}

    ImageClient(AdminConnection connection) {
        this.connection = connection;
    }

    /**
     * Uploads an archive, and returns when the node has recorded its tags.
     *
     * @param name describes the archive in error messages
     */
    public PushReport push(Archive archive, String name, ImageRequest request) {
        if (connection.remote().isPresent()) {
            return pushRemotely(archive, name, request);
        }
        String target = "/v1/images/push?pin=" + request.pin()
                + parameter("tags", String.join(",", request.tags()))
                + parameter("image", request.image())
                + parameter("where", request.selector())
                + (request.allMembers() ? "&allMembers=true" : "")
                + (request.keep().isPresent() ? "&keep=" + request.keep().getAsInt() : "")
                + (request.maxFailures() > 0 ? "&maxFailures=" + request.maxFailures() : "");
        try {
            PlainHttp.Response response = connection.put(target, archive.content());
            return switch (response.status()) {
                case HttpURLConnection.HTTP_BAD_METHOD -> pushToPreviousRelease(target, archive.content(), name);
                case HttpURLConnection.HTTP_CONFLICT ->
                    throw new IOException(Json.read(response.body(), AdminConnection.ErrorBody.class)
                            .error());
                default -> connection.read(response, PushReport.class);
            };
        } catch (IOException e) {
            throw new CommandFailedException("cannot push " + name + ": " + e.getMessage(), e);
        }
    }

    /** A node of 0.3.0, which has not been restarted since the upgrade, accepts only a WebSocket. */
    private PushReport pushToPreviousRelease(String target, InputStream content, String name) {
        MessageSocket.Messages parts = sink -> {
            for (byte[] part = content.readNBytes(PART_BYTES); part.length > 0; part = content.readNBytes(PART_BYTES)) {
                sink.accept(part);
            }
        };
        return MessageSocket.send(connection, target, parts, ImageClient::result, "cannot push " + name);
    }

    private PushReport pushRemotely(Archive archive, String name, ImageRequest request) {
        Function<String, Record> body = id -> new PushUploadRequest(
                id,
                request.tags(),
                Optional.of(request.image()).filter(image -> !image.isEmpty()),
                Optional.of(request.selector()).filter(selector -> !selector.isEmpty()),
                request.allMembers(),
                request.keep().stream().boxed().findFirst(),
                request.pin(),
                Optional.of(request.maxFailures()).filter(count -> count > 0));
        return new Uploader(connection.remote().orElseThrow(), UploadDescription.Purpose.PUSH, "", name)
                .execute(
                        () -> UploadSource.archive(name, archive),
                        content -> ArchiveRepositories.of(content, request.tags(), this::name),
                        "/v1/images/push",
                        body,
                        PushReport.class);
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + UrlText.encoded(value);
    }

    private static @Nullable PushReport result(String json) throws IOException {
        Uploaded report = Json.read(json, Uploaded.class);
        if (report.error() != null) {
            throw new IOException(report.error());
        }
        return report.pushed();
    }

    /** The name under which the node knows an image. */
    public PushedName name(PushedName typed) {
        return connection.imageName(typed);
    }

    public List<ImageLine> list() {
        return connection.get("/v1/images", Listed.class).images();
    }

    /** Asks the members about a push. With {@code byDigest}, a tag that has moved is no failure. */
    public PushReport status(String push, boolean byDigest) {
        return connection.poll(
                "/v1/images/pushes/" + UrlText.segment(push) + (byDigest ? "?by=digest" : ""), PushReport.class);
    }

    /** Returns the removed images. */
    public List<ImageLine> remove(String image, boolean allTags) {
        return connection
                .postDeferred("/v1/images/remove", new RemoveImageRequest(image, allTags), Listed.class)
                .images();
    }
}
