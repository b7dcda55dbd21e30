package dev.banyan.server.admin.registry;

import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import dev.banyan.server.mirror.pushed.PushedPull;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the requests below {@code /v2/NAME/blobs/}. Blocking; thread-safe. */
public final class BlobRequests {
    /** Accepts the form of the OCI specification, {@code 0-99}, and that of HTTP, {@code bytes 0-99/100}, which some clients send. */
    private static final Pattern CONTENT_RANGE =
            Pattern.compile("(?:bytes[ =])?(\\d{1,18})-(\\d{1,18})(?:/(?:\\d+|\\*))?");

    private BlobRequests() {}

    public static void pull(RegistryCall call) throws IOException {
        VisibleContent.Blob blob = call.content().blob(call.reference()).orElseThrow(() -> unknownBlob(call));
        new PushedPull(call.exchange(), call.path(RegistryPath.BLOBS), List.of()).serveBlob(blob.file(), blob.repair());
    }

    public static void delete(RegistryCall call) throws IOException {
        if (call.content().storedBlob(call.reference()).isPresent()) {
            throw call.deleteNotAllowed(
                    "GET, HEAD", "the blob is part of an image, and is deleted with it; delete the manifest instead");
        }
        call.content().blob(call.reference()).ifPresent(_ -> call.requirePreconditions(Optional.of(call.reference())));
        if (!call.registry().staging.remove(call.content().owner(), call.reference())) {
            throw unknownBlob(call);
        }
        call.exchange().respond(Status.ACCEPTED, 0);
    }

    private static RegistryException unknownBlob(RegistryCall call) {
        return Code.BLOB_UNKNOWN.because(call.name() + " has no blob " + call.reference());
    }

    /**
     * Starts an upload, receives a whole blob, or mounts (reuses) a blob. A mount searches all repositories to which
     * the caller may push, and ignores the query parameter {@code from}.
     */
    public static void startUpload(RegistryCall call) throws IOException {
        String algorithm =
                RegistryQuery.value(call.exchange(), "digest-algorithm").orElse("sha256");
        if (!algorithm.equals("sha256")) {
            throw Code.DIGEST_INVALID.because("'" + algorithm + "' is not a supported digest algorithm; use sha256");
        }
        Optional<String> mountDigest = RegistryQuery.value(call.exchange(), "mount")
                .filter(digest -> !digest.isEmpty())
                .map(RegistryCall::requireDigest);
        if (mountDigest.isPresent() && tryMount(call.content(), mountDigest.get())) {
            call.respondCreated(RegistryPath.BLOBS, mountDigest.get());
            return;
        }
        Optional<String> digest = RegistryQuery.value(call.exchange(), "digest").map(RegistryCall::requireDigest);
        BlobUpload upload = call.registry().staging.startUpload(call.content().owner());
        if (digest.isEmpty()) {
            respondWithUploadState(call, upload, Status.ACCEPTED);
            return;
        }
        try {
            call.registry().staging.append(upload, OptionalLong.empty(), call.body());
            call.registry().staging.complete(upload, digest.get());
        } finally {
            // The client was never told the upload's ID, so it cannot resume the upload.
            call.registry().staging.cancel(upload);
        }
        call.respondCreated(RegistryPath.BLOBS, digest.get());
    }

    private static boolean tryMount(VisibleContent content, String digest) throws IOException {
        return content.blob(digest).isPresent()
                || content.intactBlob(digest)
                        .filter(file -> content.staging().mount(content.owner(), digest, file))
                        .isPresent();
    }

    public static void uploadStatus(RegistryCall call) throws IOException {
        respondWithUploadState(call, findUpload(call), Status.NO_CONTENT);
    }

    public static void appendChunk(RegistryCall call) throws IOException {
        BlobUpload upload = findUpload(call);
        writeChunk(call, upload);
        respondWithUploadState(call, upload, Status.ACCEPTED);
    }

    public static void completeUpload(RegistryCall call) throws IOException {
        BlobUpload upload = findUpload(call);
        String digest = RegistryCall.requireDigest(
                RegistryQuery.value(call.exchange(), "digest").orElse(""));
        writeChunk(call, upload);
        call.registry().staging.complete(upload, digest);
        call.respondCreated(RegistryPath.BLOBS, digest);
    }

    public static void cancelUpload(RegistryCall call) throws IOException {
        call.registry().staging.cancel(findUpload(call));
        call.exchange().respond(Status.NO_CONTENT, 0);
    }

    private static BlobUpload findUpload(RegistryCall call) {
        return call.registry().staging.requireUpload(call.content().owner(), call.reference());
    }

    private static void writeChunk(RegistryCall call, BlobUpload upload) throws IOException {
        try {
            call.registry().staging.append(upload, chunkOffset(call), call.body());
        } catch (RegistryException e) {
            if (e.status() == Status.RANGE_NOT_SATISFIABLE) {
                setUploadHeaders(call, upload);
            }
            throw e;
        }
    }

    private static OptionalLong chunkOffset(RegistryCall call) {
        String header =
                call.exchange().header("Content-Range").map(String::strip).orElse(null);
        OptionalLong length = call.body().length();
        if (header == null || length.equals(OptionalLong.of(0))) {
            return OptionalLong.empty();
        }
        Matcher range = CONTENT_RANGE.matcher(header);
        long bytes = range.matches() ? Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1 : 0;
        if (bytes <= 0 || length.orElse(bytes) != bytes) {
            throw Code.BLOB_UPLOAD_INVALID.because(
                    "the Content-Range '" + header + "' does not name the first and the last byte of the chunk");
        }
        return OptionalLong.of(Long.parseLong(range.group(1)));
    }

    private static void respondWithUploadState(RegistryCall call, BlobUpload upload, int status) throws IOException {
        setUploadHeaders(call, upload);
        call.exchange().respond(status, 0);
    }

    private static void setUploadHeaders(RegistryCall call, BlobUpload upload) {
        call.exchange()
                .responseHeaders()
                .set("Location", "/v2/" + call.name() + "/blobs/uploads/" + upload.id())
                .set("Docker-Upload-UUID", upload.id())
                .set("Range", "0-" + Math.max(0, upload.bytes() - 1));
    }
}
