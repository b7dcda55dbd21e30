package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Supervises content that arrives over a WebSocket of the remote port. */
final class RemoteContent {
    /** A local pipe may pause for hours, but a remote client must not hold disk space and a stream for that long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    private RemoteContent() {}

    /** Fails the upload if it stalls, and takes the result for the audit log from its only report. */
    static <T> Flow<ByteString, T, NotUsed> supervised(RemoteRequest request, Flow<ByteString, T, NotUsed> upload) {
        CompletableFuture<T> result = new CompletableFuture<>();
        return Flow.<ByteString>create()
                .idleTimeout(STALL_TIMEOUT)
                .mapError(new PFBuilder<Throwable, Throwable>()
                        .match(
                                TimeoutException.class,
                                e -> new OverlayException(
                                        "the upload has stalled for " + Durations.text(STALL_TIMEOUT), e))
                        .build())
                .via(upload)
                .map(report -> {
                    result.complete(report);
                    return report;
                })
                .watchTermination((value, ended) -> {
                    request.resultFrom(result);
                    ended.whenComplete((done, failure) -> result.completeExceptionally(
                            failure == null ? new OverlayException("the client has closed the connection") : failure));
                    return value;
                });
    }
}
