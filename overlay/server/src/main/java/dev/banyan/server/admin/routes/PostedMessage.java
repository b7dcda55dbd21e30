package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Headers;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.TopicBodies.BatchRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;

/** A message that a client has sent in the body of a POST request, to be published to a topic. */
record PostedMessage(ByteString value, Headers headers) {
    private static final int HEADER_OVERHEAD_BYTES = 6;

    /** The approximate heap that a message or a header of a batch takes beyond its content. */
    private static final int OBJECT_BYTES = 200;

    /** Limits the headers of a batch, including each copy of the request's own that its messages get. */
    private static final int BATCH_HEADERS_MAX = 100_000;

    private static final String HEADER_PREFIX = "banyan-header-";
    private static final String TRACE_PARENT = "traceparent";
    private static final String TRACE_STATE = "tracestate";

    /** The {@code traceparent} syntax of W3C Trace Context. Versions after 00 may add fields. */
    private static final Pattern VALID_TRACE_PARENT =
            Pattern.compile("(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

    /** Returns the whole body as one message. */
    static List<PostedMessage> single(HttpRequest request, ByteString body) {
        return List.of(new PostedMessage(body, headersWithTrace(request)));
    }

    /** Parses the body as a {@link BatchRequest}. The message headers of the request apply to each message. */
    static List<PostedMessage> batch(HttpRequest request, ByteString body) {
        List<BatchRequest.Entry> entries =
                RequestReader.read(body.toArray(), BatchRequest.class).checkedMessages();
        Headers common = headersWithTrace(request);
        List<PostedMessage> messages = new ArrayList<>();
        if (entries.stream()
                        .mapToInt(entry -> common.names().size()
                                + entry.headers().map(Map::size).orElse(0))
                        .sum()
                > BATCH_HEADERS_MAX) {
            throw new BadRequestException(
                    "the messages have more than " + BATCH_HEADERS_MAX + " headers in total; split the batch");
        }
        for (BatchRequest.Entry entry : entries) {
            Headers headers = common;
            for (Map.Entry<String, String> header :
                    new TreeMap<>(entry.headers().orElse(Map.of())).entrySet()) {
                headers = withCheckedName(headers, header.getKey(), header.getValue());
            }
            messages.add(new PostedMessage(ByteString.fromArrayUnsafe(entry.payload()), headers));
        }
        return messages;
    }

    /** Returns the message headers, and adds the request's trace context if it is valid and they have none. */
    private static Headers headersWithTrace(HttpRequest request) {
        Headers given = headersOf(request);
        String parent = joinedHeader(request, TRACE_PARENT);
        if (given.names().contains(TRACE_PARENT)
                || !VALID_TRACE_PARENT.matcher(parent).matches()) {
            return given;
        }
        Headers headers = withCheckedName(given, TRACE_PARENT, parent);
        String state = joinedHeader(request, TRACE_STATE);
        return state.isEmpty() || given.names().contains(TRACE_STATE)
                ? headers
                : withCheckedName(headers, TRACE_STATE, state);
    }

    private static String joinedHeader(HttpRequest request, String name) {
        return StreamSupport.stream(request.getHeaders().spliterator(), false)
                .filter(header -> header.is(name))
                .map(HttpHeader::value)
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the message headers, which a request gives as {@code banyan-header-NAME} fields. The request's trace
     * context is not added, because it differs when a request is repeated. Names are lower case, because HTTP clients
     * do not preserve their case.
     */
    static Headers headersOf(HttpRequest request) {
        SortedMap<String, String> values = new TreeMap<>();
        for (HttpHeader header : request.getHeaders()) {
            if (header.lowercaseName().startsWith(HEADER_PREFIX)) {
                values.merge(
                        header.lowercaseName().substring(HEADER_PREFIX.length()),
                        header.value(),
                        (first, next) -> first + ", " + next);
            }
        }
        Headers headers = Headers.NONE;
        for (Map.Entry<String, String> header : values.entrySet()) {
            headers = withCheckedName(headers, header.getKey(), header.getValue());
        }
        return headers;
    }

    private static Headers withCheckedName(Headers headers, String name, String value) {
        // Names with control characters are reserved for the node's own headers.
        if (name.chars().anyMatch(Character::isISOControl)) {
            throw new BadRequestException("the name of a header must not contain control characters");
        }
        if (name.equals(KeyedPublication.KEY_HEADER_NAME)) {
            throw new BadRequestException("the header '" + name + "' is reserved; send an Idempotency-Key instead");
        }
        return withAnyName(headers, name, value);
    }

    PostedMessage withReservedHeader(String name, String text) {
        return new PostedMessage(value, withAnyName(headers, name, text));
    }

    private static Headers withAnyName(Headers headers, String name, String value) {
        return BadRequestException.validating(() -> headers.with(name, value));
    }

    /** The size that counts against the limit of a message, without a list of recipients. */
    int bytes() {
        return bytes(value.size(), headers);
    }

    /** The approximate heap of the objects that a batch needs for this message. */
    long objectBytes() {
        return OBJECT_BYTES * (1L + headers.names().size());
    }

    /** The encoded size of a value with its headers. */
    static int bytes(int valueBytes, Headers headers) {
        return valueBytes
                + (headers.isEmpty() ? 0 : Short.BYTES)
                + headers.names().stream()
                        .mapToInt(name -> HEADER_OVERHEAD_BYTES
                                + name.getBytes(StandardCharsets.UTF_8).length
                                + headers.bytes(name).orElseThrow().length)
                        .sum();
    }
}
