package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.files.fetch.BlockChecksums;
import dev.banyan.overlay.files.fetch.FetchResult;
import dev.banyan.overlay.files.fetch.NotSharedException;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.admin.backend.TransferBackend;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.DownloadBodies.FetchRequest;
import dev.banyan.server.admin.request.DownloadBodies.PreloadRequest;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Handles {@code /v1/fetch}, which streams a download to the client, and {@code /v1/preload}. If a download stalls, the
 * idle timeout closes its connection; the client then resumes the download.
 */
final class FetchRoutes {
    /**
     * From this size, a client that can read the cache file is sent only checksums. For less content, that saves no
     * time.
     */
    private static final long CACHE_READ_BYTES_MIN = 8 << 20;

    private static final Pattern OUTPUT_FILE = Pattern.compile("(?s)/(.*/)?\\.banyan-[0-9a-f]+\\.part");

    private FetchRoutes() {}

    /** Does not respond until the first bytes have arrived, so that an earlier failure gets an error status. */
    static Route streamContent(LocalRequest request) {
        FetchRequest body = request.body(FetchRequest.class);
        long position = body.offset();
        FetchOptions options = body.options();
        URI uri = body.uri();
        return request.port()
                .streams
                .ifBelowLimit(() -> withoutRequestTimeout(() -> {
                    Optional<Path> output = request.header(FetchHeaders.OUTPUT).flatMap(FetchRoutes::outputFile);
                    CompletionStage<HttpResponse> response = request.port()
                            .fetches
                            .join(
                                    request.header(FetchHeaders.REQUEST_ID).orElse(""),
                                    body,
                                    () -> request.backend().transfers().fetch(uri, options, output),
                                    content -> respondWithContent(request, content, position));
                    return completeWithFuture(response.exceptionally(FetchRoutes::errorResponse));
                }));
    }

    /** Parses the path of the client's output file. It is only a hint, so an invalid path is ignored. */
    private static Optional<Path> outputFile(String header) {
        try {
            return Optional.of(URLDecoder.decode(header, StandardCharsets.UTF_8))
                    .filter(OUTPUT_FILE.asMatchPredicate())
                    .map(Path::of);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Responds once the transfer has started, which may have to wait for another member's download. */
    static Route preload(LocalRequest request) {
        PreloadRequest body = request.body(PreloadRequest.class);
        FetchOptions options = body.options();
        URI uri = body.uri();
        SendOptions sendOptions = body.sendOptions();
        TransferBackend transfers = request.backend().transfers();
        return request.port()
                .deferredResponses
                .start(
                        () -> transfers
                                .preload(uri, options, sendOptions, body.memberCount())
                                .thenApply(UploadReport::sent),
                        StatusCodes.ACCEPTED,
                        FetchRoutes::errorResponse);
    }

    /** Status 411 tells the client to download the content itself, and status 502 that it may retry. */
    private static HttpResponse errorResponse(Throwable failure) {
        Throwable cause = ErrorResponses.unwrap(failure);
        String message = String.valueOf(cause.getMessage());
        if (cause.getCause() instanceof NotSharedException) {
            return Responses.error(StatusCodes.LENGTH_REQUIRED, message);
        }
        OriginException originFailure = OriginException.findIn(cause).orElse(null);
        if (originFailure == null) {
            return ErrorResponses.ofFailure(failure);
        }
        List<HttpHeader> headers = new ArrayList<>();
        headers.add(RawHeader.create(FetchHeaders.ORIGIN_STATUS, originStatus(originFailure)));
        originFailure
                .retryAfter()
                .ifPresent(wait -> headers.add(RawHeader.create("Retry-After", Long.toString(wait.toSeconds()))));
        originFailure
                .redirectTarget()
                .filter(_ -> originFailure.status() == StatusCodes.UNAUTHORIZED.intValue())
                .ifPresent(target -> headers.add(RawHeader.create(
                        FetchHeaders.LOGIN_HOST, HttpUrl.of(target).bareHost())));
        return (originFailure.isOutage()
                        ? Responses.error(StatusCodes.BAD_GATEWAY, message)
                        : ErrorResponses.ofFailure(failure))
                .addHeaders(headers);
    }

    private static String originStatus(OriginException failure) {
        if (failure.status() > 0) {
            return Integer.toString(failure.status());
        }
        if (failure.isContentChanged()) {
            return FetchHeaders.CONTENT_CHANGED;
        }
        return failure.isTimeout() ? FetchHeaders.TIMEOUT : FetchHeaders.NO_RESPONSE;
    }

    private static CompletionStage<HttpResponse> respondWithContent(
            LocalRequest request, FetchedContent content, long position) {
        if (position > content.bytes()) {
            throw new BadRequestException(
                    "'position' is " + position + ", but the content has only " + content.bytes() + " bytes");
        }
        if (request.header(FetchHeaders.VERIFIES_DIGEST).isPresent() && content instanceof FetchResult result) {
            result.leaveDigestToClient();
        }
        boolean readsCache = request.header(FetchHeaders.READS_CACHE).isPresent();
        long length = content.bytes() - position;
        if (readsCache && length >= CACHE_READ_BYTES_MIN && content instanceof FetchResult result) {
            Optional<String> entry = result.cacheEntryName();
            if (entry.isPresent()) {
                return respondAfterFirstPart(
                                request.port(), content, BlockChecksums.lengthFor(length), result.checksums(position))
                        .thenApply(response ->
                                response.addHeader(RawHeader.create(FetchHeaders.CACHE_ENTRY, entry.get())));
            }
        }
        return respondAfterFirstPart(request.port(), content, length, content.content(position));
    }

    private static CompletionStage<HttpResponse> respondAfterFirstPart(
            PortRoutes port, FetchedContent content, long length, Source<ByteString, NotUsed> body) {
        return body.prefixAndTail(1)
                .runWith(Sink.head(), port.system)
                .thenApplyAsync(
                        parts -> response(
                                port.streams,
                                content,
                                length,
                                Source.from(parts.first()).concat(parts.second())),
                        port.system.executionContext());
    }

    private static HttpResponse response(
            OpenStreams streams, FetchedContent content, long length, Source<ByteString, ?> bytes) {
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
                .addHeaders(
                        content instanceof FetchResult result && result.isSegmented()
                                ? List.of(RawHeader.create(FetchHeaders.SEGMENTED, "true"))
                                : List.of())
                .withEntity(entity);
    }
}
