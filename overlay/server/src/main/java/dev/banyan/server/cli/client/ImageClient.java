package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.request.ImageBodies.PushUploadRequest;
import dev.banyan.server.admin.request.ImageBodies.RemoveImageRequest;
import dev.banyan.server.admin.upload.UploadDescription;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The admin API calls for pushed images. See {@link AdminClient} for threads and errors. */
public record ImageClient(AdminClient connection) {

    /**
     * A tar archive.
     *
     * @param content the bytes of the archive, which are read once; a read may throw {@link UncheckedIOException}
     * @param file the regular file that has the same bytes, if there is one
     */
    public record Archive(InputStream content, Optional<Path> file) {}

    record Listed(List<ImageLine> images) {}

    /**
     * Uploads an archive, and returns when the node has recorded its tags.
     *
     * @param archiveLabel describes the archive in error messages
     */
    public PushReport push(Archive archive, String archiveLabel, ImageRequest request) {
        if (connection.remote().isPresent()) {
            return pushRemotely(archive, archiveLabel, request);
        }
        String target = "/v1/images/push?pin=" + request.pin()
                + UrlText.parameter("tags", String.join(",", request.tags()))
                + UrlText.parameter("image", request.image())
                + UrlText.parameter("where", request.selector())
                + (request.allMembers() ? "&allMembers=true" : "")
                + (request.keep().isPresent() ? "&keep=" + request.keep().getAsInt() : "")
                + (request.maxFailures() > 0 ? "&maxFailures=" + request.maxFailures() : "");
        return connection.local().upload(target, archive.content(), PushReport.class, "cannot push " + archiveLabel);
    }

    private PushReport pushRemotely(Archive archive, String archiveLabel, ImageRequest request) {
        Function<String, Record> body = id -> new PushUploadRequest(
                id,
                request.tags(),
                Optional.of(request.image()).filter(image -> !image.isEmpty()),
                Optional.of(request.selector()).filter(selector -> !selector.isEmpty()),
                request.allMembers(),
                request.keep().stream().boxed().findFirst(),
                request.pin(),
                Optional.of(request.maxFailures()).filter(count -> count > 0));
        return new Uploader(connection.remote().orElseThrow(), UploadDescription.Purpose.PUSH, "", archiveLabel)
                .execute(
                        () -> UploadSource.archive(archiveLabel, archive),
                        content -> ArchiveRepositories.of(content, request.tags(), connection::nameOnNode),
                        "/v1/images/push",
                        body,
                        PushReport.class);
    }

    public List<ImageLine> list() {
        return connection.get("/v1/images", Listed.class).images();
    }

    /** Asks the members for the status of the push with this ID. With {@code byDigest}, a tag that now names another image is not a failure. */
    public PushReport status(String pushId, boolean byDigest) {
        return connection.poll(
                "/v1/images/pushes/" + UrlText.segment(pushId) + (byDigest ? "?by=digest" : ""), PushReport.class);
    }

    /** Removes an image, or all tags of its repository, and returns the removed images. */
    public List<ImageLine> remove(String image, boolean allTags) {
        return connection
                .postDeferred("/v1/images/remove", new RemoveImageRequest(image, allTags), Listed.class)
                .images();
    }
}
