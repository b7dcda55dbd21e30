package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.base.json.Mappers.JSON;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.extractExecutionContext;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.CacheControl;
import org.apache.pekko.http.javadsl.model.headers.CacheDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Builds the responses of the admin API. All of them forbid caching. */
final class Responses {
    static final ByteString LINE_END = ByteString.fromString("\n");
    static final ContentType NDJSON =
            MediaTypes.customBinary("application", "x-ndjson", true).toContentType();
    private static final HttpHeader NO_STORE = CacheControl.create(CacheDirectives.NO_STORE);

    private Responses() {}

    /** @param report a record or an ordered map */
    static HttpResponse json(StatusCode status, Object report) {
        return of(status, ContentTypes.APPLICATION_JSON, toJson(report));
    }

    /** Responds with status 200 and a report. */
    static Route ok(Object report) {
        return complete(json(StatusCodes.OK, report));
    }

    static Route notFound(String message) {
        return complete(error(StatusCodes.NOT_FOUND, message));
    }

    /** Responds with status 200 and the result of the stage, or with {@link ErrorResponses#ofFailure} if it fails. */
    static Route okWhenDone(CompletionStage<?> report) {
        return respond(report, value -> json(StatusCodes.OK, value));
    }

    /** As {@link #okWhenDone}, but the given function builds the response, on Pekko's dispatcher instead of the thread that completes the stage. */
    static <T> Route respond(CompletionStage<T> stage, Function<T, HttpResponse> toResponse) {
        return extractExecutionContext(dispatcher -> completeWithFuture(stage.handleAsync(
                (value, failure) -> failure == null ? toResponse.apply(value) : ErrorResponses.ofFailure(failure),
                dispatcher)));
    }

    /** Builds a response of any content type. */
    static HttpResponse of(StatusCode status, ContentType type, byte[] body) {
        return uncached(HttpResponse.create().withStatus(status).withEntity(HttpEntities.create(type, body)));
    }

    /** Streams one JSON object per line, with an empty line as a keep-alive. */
    static HttpResponse lines(Source<?, NotUsed> reports, Duration keepAlive) {
        return encodedLines(reports.map(Responses::line).keepAlive(keepAlive, () -> LINE_END));
    }

    /** As {@link #lines}, for encoded lines that already include the keep-alives. */
    static HttpResponse encodedLines(Source<ByteString, NotUsed> lines) {
        return uncached(HttpResponse.create().withEntity(HttpEntities.create(NDJSON, lines)));
    }

    static ByteString line(Object report) {
        return ByteString.fromArrayUnsafe(toJson(report)).concat(LINE_END);
    }

    /** Adds {@code Cache-Control: no-store}. */
    static HttpResponse uncached(HttpResponse response) {
        return response.addHeader(NO_STORE);
    }

    /** Serializes a report as one line of JSON, without a line terminator. */
    static byte[] toJson(Object report) {
        try {
            return JSON.writeValueAsBytes(report);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("cannot serialize " + report.getClass(), e);
        }
    }

    /** As {@link #toJson}, in small arrays, so that nothing is copied twice and a slice retains little else. */
    static ByteString toSegmentedJson(Object report) {
        ByteStringBuilder segments = ByteString.createBuilder();
        try {
            JSON.writeValue(
                    new OutputStream() {
                        @Override
                        public void write(int value) {
                            segments.putByte((byte) value);
                        }

                        @Override
                        public void write(byte[] bytes, int offset, int length) {
                            segments.append(ByteString.fromArray(bytes, offset, length));
                        }
                    },
                    report);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot serialize " + report.getClass(), e);
        }
        return segments.result();
    }

    /** Builds the response {@code {"error": message}}. */
    static HttpResponse error(StatusCode status, String message) {
        return json(status, Map.of("error", message));
    }

    /** Returns the message in the body of an {@link #error}, or the whole body if it is not JSON. */
    static String errorMessageIn(ByteString body) {
        try {
            return JSON.readTree(body.toArray()).path("error").asText();
        } catch (IOException e) {
            return body.utf8String();
        }
    }

    /** Converts one of Pekko's plain-text errors to JSON, keeping its headers. */
    static HttpResponse asJson(HttpResponse plain) {
        boolean isAlreadyJson = plain.entity().getContentType().equals(ContentTypes.APPLICATION_JSON);
        if (isAlreadyJson) {
            return plain;
        }
        String message = plain.entity() instanceof HttpEntity.Strict strict
                ? strict.getData().utf8String()
                : plain.status().defaultMessage();
        return error(plain.status(), message).addHeaders(plain.getHeaders());
    }
}
