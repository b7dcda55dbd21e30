package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.server.admin.upload.UploadLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supervises the commands and WebSocket uploads of the remote port, whose results come after their handlers have returned. */
final class RemoteWork {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    /** A local upload from a pipe may pause for hours, but a stalled remote upload must release its resources. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    private RemoteWork() {}

    /** Starts a command, defers its response, and records its result in the audit log. */
    static Route start(RemoteRequest request, Supplier<CompletionStage<?>> command) {
        return request.port().deferredResponses.start(() -> {
            CompletionStage<?> result = command.get()
                    .exceptionallyCompose(failure -> CompletableFuture.failedStage(replaceDiskFullFailure(failure)));
            request.trackAndAuditResultOf(result);
            return result;
        });
    }

    /** Replaces a disk-full failure, whose message can name stored content that the client is not allowed to see. */
    static Throwable replaceDiskFullFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoSpaceException) {
                LOG.warn("a remote request failed: {}", cause.getMessage());
                return new OverlayException("the node's disk is full; see 'banyan store usage' there");
            }
        }
        return failure;
    }

    /** Fails the upload if it stalls or exceeds the size limit, and records its single report in the audit log. */
    static <T> Flow<ByteString, T, NotUsed> supervised(RemoteRequest request, Flow<ByteString, T, NotUsed> upload) {
        long bytesMax = request.gateway().settings().uploadBytesMax();
        CompletableFuture<T> result = new CompletableFuture<>();
        return Flow.<ByteString>create()
                .limitWeighted(bytesMax, part -> (long) part.size())
                .mapError(
                        StreamLimitReachedException.class,
                        _ -> new OverlayException("the node accepts uploads of up to " + bytesMax + " bytes ("
                                + UploadLimits.SETTING + ")"))
                .via(new StallTimeout(STALL_TIMEOUT))
                .via(upload)
                .mapError(new PFBuilder<Throwable, Throwable>()
                        .matchAny(RemoteWork::replaceDiskFullFailure)
                        .build())
                .map(report -> {
                    result.complete(report);
                    return report;
                })
                .watchTermination((value, ended) -> {
                    request.trackAndAuditResultOf(result);
                    ListenerThreads.detach(ended)
                            .whenComplete((_, failure) -> result.completeExceptionally(
                                    failure == null
                                            ? new OverlayException("the client has closed the connection")
                                            : failure));
                    return value;
                });
    }
}
