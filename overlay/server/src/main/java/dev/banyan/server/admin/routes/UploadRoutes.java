package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.model.HttpMethods.DELETE;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** The routes of the remote port that receive uploads. */
final class UploadRoutes extends AllDirectives {
    private static final String ID = "id";

    /** For the largest index in Base64, and the notes. */
    private static final int DESCRIPTION_BYTES_MAX = 2 << 20;

    /** A body that trickles in is dropped after this time. A silent connection is closed sooner. */
    private static final Duration BODY_TIMEOUT = Duration.ofMinutes(2);

    /** The memory of the bodies that are being received or stored. */
    private static final int BUFFERED_BYTES_MAX = 48 << 20;

    /** Small bodies count as this size, because the work on each occupies a thread. */
    private static final int RESERVED_BYTES_MIN = 1 << 20;

    private final ActorSystem<?> system;
    private final UploadCommands uploads;
    private final DeferredResponses deferred;
    private final GrantShares buffers = new GrantShares(BUFFERED_BYTES_MAX / 2, BUFFERED_BYTES_MAX);

    UploadRoutes(ActorSystem<?> system, UploadCommands uploads, DeferredResponses deferred) {
        this.system = system;
        this.uploads = uploads;
        this.deferred = deferred;
    }

    List<RemoteRoute> routes() {
        Rule mayUpload = Rule.can(Verb.DEPLOY, Verb.SEND, Verb.PUSH);
        return List.of(
                RemoteRoute.of(POST, "/v1/uploads", mayUpload, this::begin)
                        .withParameters(Rule.ENVIRONMENT)
                        .streamed(),
                RemoteRoute.of(PUT, "/v1/uploads/{id}/chunks", mayUpload, this::append)
                        .streamed(),
                RemoteRoute.of(DELETE, "/v1/uploads/{id}", mayUpload, this::remove));
    }

    private Route begin(RemoteRequest request) {
        return withBody(request, DESCRIPTION_BYTES_MAX, body -> {
            UploadDescription description =
                    description(RequestReader.read(ByteBufUtil.getBytes(body), UploadRequest.class));
            Verb verb = UploadCommands.verb(description.purpose());
            request.caller().require(verb);
            // The names of a push are only hints, and may include images of the archive that are not pushed.
            if (description.purpose() != Purpose.PUSH || description.names().size() == 1) {
                description.names().forEach(name -> request.require(verb, name));
            }
            if (description.purpose() == Purpose.DEPLOY) {
                request.caller().requireEnvironment(request.environment());
            }
            return uploads.begin(request.caller(), description)
                    .thenApply(upload ->
                            UploadState.of(upload.id(), description.index().chunkBytes(), upload.missing()));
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

    private Route append(RemoteRequest request) {
        // The body is read even for an unknown upload, because a client that is still sending would miss the response.
        return withBody(
                request,
                ChunkBatch.BYTES_MAX,
                body -> uploads.append(
                                uploads.get(request.caller(), request.variable(ID)), new ByteBufInputStream(body))
                        .thenApply(next -> Map.of("batchBytes", next)));
    }

    private Route remove(RemoteRequest request) {
        return respond(uploads.remove(uploads.get(request.caller(), request.variable(ID)))
                .thenApply(removed -> Map.of()));
    }

    private Route respond(CompletionStage<?> work) {
        return completeWithFuture(deferred.of(work, StatusCodes.OK, ErrorResponses::ofFailure));
    }

    /** Reads a body within the limits of its size, its duration and the memory of all bodies. It is valid until the handler's stage completes. */
    private Route withBody(RemoteRequest request, int bytesMax, Function<ByteBuf, CompletionStage<?>> handler) {
        long announced = request.http().entity().getContentLengthOption().orElse(bytesMax);
        if (announced > bytesMax) {
            return complete(Responses.error(StatusCodes.CONTENT_TOO_LARGE, "the body exceeds " + bytesMax + " bytes"));
        }
        String grant = request.caller().grant().name();
        long reserved = Math.max(announced, RESERVED_BYTES_MIN);
        if (!buffers.tryAdd(grant, reserved)) {
            return complete(Responses.error(
                    StatusCodes.TOO_MANY_REQUESTS, "the node is receiving too many uploads at once; retry later"));
        }
        // On the heap, bodies would outlive young collections and cause full ones.
        ByteBuf bytes = BufferPools.FILES.directBuffer((int) announced, bytesMax);
        CompletableFuture<ByteBuf> body = request.http()
                .entity()
                .withSizeLimit(bytesMax)
                .getDataBytes()
                .completionTimeout(BODY_TIMEOUT)
                .runForeach(part -> part.getByteBuffers().forEach(bytes::writeBytes), system)
                .thenApply(done -> bytes)
                .toCompletableFuture();
        // A failure of the body or of the handler's checks is thrown into the route, which answers and audits it.
        CompletableFuture<CompletionStage<?>> work = body.thenApply(handler);
        var unused = work.thenCompose(started -> started.thenApply(Object.class::cast))
                .whenComplete((result, failure) -> {
                    bytes.release();
                    buffers.release(grant, reserved);
                });
        return onSuccess(work, this::respond);
    }
}
