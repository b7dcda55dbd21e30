package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.server.access.GrantShares;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.json.UploadState;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.UploadRequest;
import dev.banyan.server.admin.upload.ChunkBatch;
import dev.banyan.server.admin.upload.ChunkIndex;
import dev.banyan.server.admin.upload.UploadCommands;
import dev.banyan.server.admin.upload.UploadDescription;
import dev.banyan.server.admin.upload.UploadDescription.Purpose;
import dev.banyan.server.admin.upload.UploadException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests on the remote port that begin an upload, append chunks to it, or delete it. */
final class UploadRoutes {
    private static final String ID = "id";

    /** The size limit of a description, with room for the largest chunk index in Base64 and the client's warnings. */
    private static final int DESCRIPTION_BYTES_MAX = 2 << 20;

    /** A body that trickles in is dropped after this time. A silent connection is closed sooner. */
    private static final Duration BODY_TIMEOUT = Duration.ofMinutes(2);

    /** The limit on the memory of all bodies that are being received or stored. One grant may use half of it. */
    static final int BUFFERED_BYTES_MAX = 48 << 20;

    /** A smaller body still reserves this much of the memory limit, because handling it occupies a thread. */
    private static final int RESERVED_BYTES_MIN = 1 << 20;

    private UploadRoutes() {}

    static Route begin(RemoteRequest request) {
        return withBody(request, DESCRIPTION_BYTES_MAX, body -> {
            UploadDescription description =
                    description(RequestReader.read(ByteBufUtil.getBytes(body), UploadRequest.class));
            Verb verb = UploadCommands.verb(description.purpose());
            request.caller().require(verb);
            // If a push lists several names, it might not push them all, so they are checked only when the push runs.
            if (description.purpose() != Purpose.PUSH || description.names().size() == 1) {
                description.names().forEach(name -> request.require(verb, name));
            }
            if (description.purpose() == Purpose.DEPLOY) {
                request.caller().requireEnvironment(request.environment());
            }
            return request.gateway()
                    .uploads()
                    .begin(request.caller(), description)
                    .thenApply(upload ->
                            UploadState.of(upload.id(), description.index().chunkBytes(), upload.missingChunks()));
        });
    }

    private static UploadDescription description(UploadRequest request) {
        Purpose purpose = switch (request.purpose()) {
            case "deploy" -> Purpose.DEPLOY;
            case "send" -> Purpose.SEND;
            case "push" -> Purpose.PUSH;
            default ->
                throw new BadRequestException("the field 'purpose' must be deploy, send or push, was "
                        + BadRequestException.quoted(request.purpose()));
        };
        try {
            return new UploadDescription(
                    purpose,
                    request.names(),
                    ChunkIndex.decode(request.bytes(), request.chunks()),
                    request.manifestBytes().orElse(0L),
                    request.singleFile(),
                    new FileMetadata(
                            request.mode().orElse(FileMetadata.UNKNOWN.mode()),
                            request.modifiedNanos().orElse(FileMetadata.UNKNOWN.modifiedNanos())),
                    request.notes());
        } catch (IllegalArgumentException e) {
            throw UploadException.invalid(String.valueOf(e.getMessage()));
        }
    }

    static Route append(RemoteRequest request) {
        UploadCommands uploads = request.gateway().uploads();
        // The body is read even for an unknown upload, because a client that is still sending would miss the response.
        return withBody(
                request,
                ChunkBatch.ENCODED_BYTES_MAX,
                body -> uploads.append(
                                uploads.get(request.caller(), request.variable(ID)), new ByteBufInputStream(body))
                        .thenApply(nextBatchBytes -> Map.of("batchBytes", nextBatchBytes)));
    }

    static Route remove(RemoteRequest request) {
        UploadCommands uploads = request.gateway().uploads();
        return defer(
                request,
                uploads.remove(uploads.get(request.caller(), request.variable(ID)))
                        .thenApply(_ -> Map.of()));
    }

    private static Route defer(RemoteRequest request, CompletionStage<?> work) {
        return completeWithFuture(
                request.port().deferredResponses.responseFor(work, StatusCodes.OK, ErrorResponses::ofFailure));
    }

    /**
     * Reads the body and passes it to the handler, enforcing {@code bytesMax}, {@link #BODY_TIMEOUT} and {@link
     * #BUFFERED_BYTES_MAX}. The buffer is valid until the handler's stage completes.
     */
    private static Route withBody(RemoteRequest request, int bytesMax, Function<ByteBuf, CompletionStage<?>> handler) {
        long contentLength = request.http.entity().getContentLengthOption().orElse(bytesMax);
        if (contentLength > bytesMax) {
            return complete(Responses.error(StatusCodes.CONTENT_TOO_LARGE, "the body exceeds " + bytesMax + " bytes"));
        }
        GrantShares buffers = request.port().uploadMemoryShares;
        String grant = request.caller().grant().name();
        long reserved = Math.max(contentLength, RESERVED_BYTES_MIN);
        if (!buffers.tryAdd(grant, reserved)) {
            return complete(Responses.error(
                    StatusCodes.TOO_MANY_REQUESTS, "the node is receiving too many uploads at once; retry later"));
        }
        // Use direct memory. On the heap, bodies would survive young garbage collections and cause full ones.
        ByteBuf bytes = BufferPools.FILES.directBuffer((int) contentLength, bytesMax);
        CompletableFuture<ByteBuf> body = request.http
                .entity()
                .withSizeLimit(bytesMax)
                .getDataBytes()
                .completionTimeout(BODY_TIMEOUT)
                .runForeach(part -> part.getByteBuffers().forEach(bytes::writeBytes), request.port().system)
                .thenApplyAsync(_ -> bytes, ListenerThreads.POOL)
                .toCompletableFuture();
        // A failure of the body or of the handler's checks is thrown into the route, which answers and audits it.
        CompletableFuture<CompletionStage<?>> work = body.thenApply(handler);
        var _ = work.thenCompose(started -> started.thenApply(Object.class::cast))
                .whenComplete((_, _) -> {
                    bytes.release();
                    buffers.release(grant, reserved);
                });
        return onSuccess(work, started -> defer(request, started));
    }
}
