package dev.banyan.server.admin.registry;

import dev.banyan.server.http.Exchange;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.QueueOfferResult;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Adapts a Pekko HTTP request to {@link Exchange}, so that a blocking handler can respond to it. */
final class PekkoExchange implements Exchange {
    private static final String CONTENT_TYPE = "Content-Type";
    private static final int QUEUED_PARTS_MAX = 4;

    private final HttpRequest request;
    private final Materializer materializer;
    private final Duration stallTimeout;
    private final PekkoBody requestBody;
    private final HttpHeaders headers = new DefaultHttpHeaders();
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private @Nullable SourceQueueWithComplete<ByteString> responseQueue;
    private long remainingBytes;

    /** Whether Pekko has begun to send the body. Before that, it reports no disconnect, so writes need a timeout. */
    private volatile boolean isSending;

    /** @param stallTimeout limits each wait for request data, and each write while {@link #isSending} is false */
    PekkoExchange(HttpRequest request, Materializer materializer, Duration stallTimeout) {
        this.request = request;
        this.materializer = materializer;
        this.stallTimeout = stallTimeout;
        this.requestBody = new PekkoBody(request.entity(), materializer, stallTimeout);
    }

    RequestBody body() {
        return requestBody;
    }

    /** Completes as soon as the status and headers are known, possibly before the body has been written. */
    CompletionStage<HttpResponse> response() {
        return response;
    }

    @Override
    public boolean isHead() {
        return request.method().equals(HttpMethods.HEAD);
    }

    @Override
    public URI uri() {
        // Re-encode the query, because Pekko accepts characters in it that java.net.URI rejects.
        return URI.create(request.getUri().getPathString() + "?"
                + request.getUri().query().render(HttpCharsets.UTF_8));
    }

    @Override
    public Optional<String> header(String name) {
        return name.equalsIgnoreCase(CONTENT_TYPE)
                ? Optional.of(request.entity().getContentType().toString())
                : request.getHeader(name).map(HttpHeader::value);
    }

    @Override
    public HttpHeaders responseHeaders() {
        return headers;
    }

    @Override
    public boolean isCommitted() {
        return response.isDone();
    }

    @Override
    public void respond(int status, long bodyBytes) throws IOException {
        if (bodyBytes == 0) {
            respond(status, new byte[0]);
        } else if (isHead()) {
            commit(status, HttpEntities.create(contentType(), bodyBytes, Source.empty()));
        } else {
            Pair<SourceQueueWithComplete<ByteString>, Source<ByteString, NotUsed>> stream = Source.<ByteString>queue(
                            QUEUED_PARTS_MAX, OverflowStrategy.backpressure())
                    .preMaterialize(materializer);
            responseQueue = stream.first();
            remainingBytes = bodyBytes;
            commit(
                    status,
                    HttpEntities.create(
                            contentType(), bodyBytes, stream.second().mapMaterializedValue(unused -> {
                                isSending = true;
                                return unused;
                            })));
        }
    }

    @Override
    public void respond(int status, byte[] content) throws IOException {
        commit(
                status,
                headers.contains(CONTENT_TYPE) ? HttpEntities.create(contentType(), content) : HttpEntities.EMPTY);
    }

    private ContentType contentType() {
        return ContentTypes.parse(headers.get(CONTENT_TYPE));
    }

    private void commit(int status, ResponseEntity entity) throws IOException {
        requestBody.drainIfSmall();
        HttpResponse result = HttpResponse.create().withStatus(status).withEntity(entity);
        for (Map.Entry<String, String> header : headers) {
            if (!header.getKey().equalsIgnoreCase(CONTENT_TYPE)) {
                result = result.addHeader(RawHeader.create(header.getKey(), header.getValue()));
            }
        }
        response.complete(requestBody.isUnfinished() ? result.addHeader(Connection.create("close")) : result);
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        if (responseQueue == null) {
            return;
        }
        try {
            QueueOfferResult result = await(
                    responseQueue.offer(ByteString.fromArray(bytes, 0, length)).toCompletableFuture());
            if (!result.isEnqueued()) {
                throw new IOException("the client has disconnected");
            }
            remainingBytes -= length;
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the client has disconnected", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private QueueOfferResult await(CompletableFuture<QueueOfferResult> offer)
            throws ExecutionException, InterruptedException, TimeoutException {
        try {
            return offer.get(stallTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            if (!isSending) {
                throw e;
            }
            return offer.get();
        }
    }

    /** Ends the response, and aborts it if it is missing or incomplete. */
    void finish() {
        IOException incomplete = new IOException("the response is incomplete");
        if (response.completeExceptionally(incomplete)) {
            // No response was sent, so end the request body here. After a response, Pekko ends it with the connection.
            requestBody.close();
        }
        if (responseQueue != null && remainingBytes == 0) {
            responseQueue.complete();
        } else if (responseQueue != null) {
            responseQueue.fail(incomplete);
        }
    }
}
