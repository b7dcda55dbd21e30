package dev.banyan.server.admin.routes;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.fetch.NotSharedException;
import dev.banyan.overlay.fetch.origin.OriginException;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.admin.json.UploadReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Gives content from outside the group as it comes. Where nothing comes for a while the connection is closed, as every idle one: whoever
 * reads asks for the rest then.
 */
final class FetchRoutes extends AllDirectives {
    private final ActorSystem<?> system;
    private final AdminBackend backend;
    private final OpenStreams streams;
    private final DeferredResponses late;
    private final WaitingFetches waiting = new WaitingFetches();

    FetchRoutes(ActorSystem<?> system, DeferredResponses late, AdminBackend backend, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.streams = streams;
        this.late = late;
    }

    /** Answers when the first bytes are there, so that a failure before them has its reason. */
    Route content(RequestBody.FetchOrder order) {
        return streams.ifRoom(() -> withoutRequestTimeout(() -> optionalHeaderValueByName(
                FetchHeaders.REQUEST,
                id -> completeWithFuture(waiting.join(
                                id.orElse(""),
                                order,
                                () -> backend.fetch(order.uri(), order.options()),
                                content -> begun(content, order.position()))
                        .exceptionally(FetchRoutes::refused)))));
    }

    /** Answers when the content is on its way to the members. That may take as long as its fetch by another member. */
    Route preload(RequestBody.PreloadOrder order) {
        return streams.ifRoom(() -> withoutRequestTimeout(() -> completeWithFuture(late.of(
                backend.preload(order.uri(), order.options(), order.to(), order.members())
                        .thenApply(UploadReport::sent),
                FetchRoutes::refused))));
    }

    /** 411 tells the client to download the content itself, and 502 that it may try again. */
    private static HttpResponse refused(Throwable failure) {
        Throwable cause = ErrorResponses.cause(failure);
        String message = String.valueOf(cause.getMessage());
        if (cause.getCause() instanceof NotSharedException) {
            return Responses.error(StatusCodes.LENGTH_REQUIRED, message);
        }
        OriginException origin = OriginException.in(cause).orElse(null);
        if (origin == null) {
            return ErrorResponses.unanswered(failure);
        }
        List<HttpHeader> headers = new ArrayList<>();
        headers.add(RawHeader.create(FetchHeaders.ORIGIN, outcome(origin)));
        origin.retryAfter()
                .ifPresent(wait -> headers.add(RawHeader.create("Retry-After", Long.toString(wait.toSeconds()))));
        origin.location()
                .filter(target -> origin.status() == StatusCodes.UNAUTHORIZED.intValue())
                .ifPresent(target -> headers.add(RawHeader.create(
                        FetchHeaders.LOGIN_HOST, HttpUrl.of(target).bareHost())));
        return (origin.isOutage()
                        ? Responses.error(StatusCodes.BAD_GATEWAY, message)
                        : ErrorResponses.unanswered(failure))
                .addHeaders(headers);
    }

    private static String outcome(OriginException failure) {
        if (failure.status() > 0) {
            return Integer.toString(failure.status());
        }
        if (failure.isChanged()) {
            return FetchHeaders.CHANGED;
        }
        return failure.isTimeout() ? FetchHeaders.TIMEOUT : FetchHeaders.NO_RESPONSE;
    }

    private CompletionStage<HttpResponse> begun(FetchedContent content, long position) {
        if (position > content.bytes()) {
            throw new BadRequestException(
                    "'position' is " + position + ", and the content has " + content.bytes() + " bytes");
        }
        return content.content(position)
                .prefixAndTail(1)
                .runWith(Sink.head(), system)
                .thenApply(parts -> answer(
                        content,
                        content.bytes() - position,
                        Source.from(parts.first()).concat(parts.second())));
    }

    private HttpResponse answer(FetchedContent content, long length, Source<ByteString, ?> bytes) {
        ResponseEntity entity = length == 0
                ? HttpEntities.EMPTY
                : HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM, length, bytes.watchTermination(streams::counted));
        return HttpResponse.create()
                .withStatus(StatusCodes.OK)
                .addHeader(RawHeader.create(FetchHeaders.FROM, content.from().name()))
                .addHeader(RawHeader.create(FetchHeaders.VERSION, content.version()))
                .addHeader(RawHeader.create(FetchHeaders.BYTES, Long.toString(content.bytes())))
                .addHeaders(content.bypassReason().stream()
                        .<HttpHeader>map(
                                reason -> RawHeader.create(FetchHeaders.BYPASS, reason.replaceAll("[^ -~]", "?")))
                        .toList())
                .withEntity(entity);
    }
}
