package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.live.MessageFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;

/** A message in the body of a POST request. */
record PostedMessage(ByteString value, Headers headers) {
    private static final int BATCH_MAX = 10_000;
    private static final int BYTES_PER_HEADER = 8;
    private static final String HEADER_PREFIX = "banyan-header-";
    private static final Set<String> FIELDS = Set.of("value", "base64", "headers");
    private static final String FORM =
            "; send {\"messages\": [{\"value\": \"any text\", \"headers\": {\"name\": \"text\"}}, {\"base64\": \"/w==\"}]}";

    /** The whole body is the message. */
    static List<PostedMessage> single(HttpRequest request, ByteString body) {
        return List.of(new PostedMessage(body, headersOf(request)));
    }

    /** The body lists the messages. The headers of the request apply to each. */
    static List<PostedMessage> batch(HttpRequest request, ByteString body) {
        JsonNode list =
                RequestBody.object(body.toArray(), Set.of("messages"), FORM).path("messages");
        if (!list.isArray() || list.isEmpty() || list.size() > BATCH_MAX) {
            throw new BadRequestException("'messages' must be a list of 1 to " + BATCH_MAX + " messages" + FORM);
        }
        Headers common = headersOf(request);
        List<PostedMessage> messages = new ArrayList<>();
        for (JsonNode entry : list) {
            Headers headers = common;
            for (Map.Entry<String, String> header :
                    new TreeMap<>(RequestBody.headers(entry.path("headers"), FORM)).entrySet()) {
                headers = with(headers, header.getKey(), header.getValue());
            }
            messages.add(new PostedMessage(valueOf(entry), headers));
        }
        return messages;
    }

    private static ByteString valueOf(JsonNode entry) {
        if (entry.has("value") == entry.has("base64")
                || FIELDS.stream().filter(entry::has).count() < entry.size()) {
            throw new BadRequestException(
                    "a message must have either 'value' or 'base64', and may have 'headers'" + FORM);
        }
        if (entry.has("value")) {
            return ByteString.fromString(RequestBody.text(entry, "value", FORM));
        }
        try {
            return ByteString.fromArrayUnsafe(Base64.getDecoder().decode(RequestBody.text(entry, "base64", FORM)));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("the field 'base64' is invalid: " + e.getMessage());
        }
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
