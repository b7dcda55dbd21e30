package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.live.MessageFormat;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.BatchRequest;
import dev.banyan.server.admin.request.RequestReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;

/** A message in the body of a POST request. */
record PostedMessage(ByteString value, Headers headers) {
    private static final int BYTES_PER_HEADER = 8;
    private static final String HEADER_PREFIX = "banyan-header-";

    /** The whole body is the message. */
    static List<PostedMessage> single(HttpRequest request, ByteString body) {
        return List.of(new PostedMessage(body, headersOf(request)));
    }

    /** The body lists the messages. The headers of the request apply to each. */
    static List<PostedMessage> batch(HttpRequest request, ByteString body) {
        List<BatchRequest.Entry> entries =
                RequestReader.read(body.toArray(), BatchRequest.class).entries();
        Headers common = headersOf(request);
        List<PostedMessage> messages = new ArrayList<>();
        for (BatchRequest.Entry entry : entries) {
            Headers headers = common;
            for (Map.Entry<String, String> header :
                    new TreeMap<>(entry.headers().orElse(Map.of())).entrySet()) {
                headers = with(headers, header.getKey(), header.getValue());
            }
            messages.add(new PostedMessage(ByteString.fromArrayUnsafe(entry.payload()), headers));
        }
        return messages;
    }

    /** Names are lower case, because HTTP clients do not preserve their case. */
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
            headers = with(headers, header.getKey(), header.getValue());
        }
        return headers;
    }

    private static Headers with(Headers headers, String name, String value) {
        // Such names are reserved for the node's own headers.
        if (name.chars().anyMatch(Character::isISOControl)) {
            throw new BadRequestException("the name of a header must not contain control characters");
        }
        try {
            return headers.with(name, value);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    /** An upper bound on the encoded size, without a list of recipients. */
    int bytes() {
        return MessageFormat.HEADER_BYTES
                + value.size()
                + headers.names().stream()
                        .mapToInt(name -> BYTES_PER_HEADER
                                + name.getBytes(StandardCharsets.UTF_8).length
                                + headers.bytes(name).orElseThrow().length)
                        .sum();
    }
}
