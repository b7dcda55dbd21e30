package dev.banyan.server.mirror.common;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The origin's last response to a request without credentials, kept so that it can be served during an outage. Its cache entry is one
 * line of JSON, followed by the body unless the body has an entry of its own.
 *
 * @param url the URL that responded, without its query
 * @param fields the HTTP header fields
 * @param contentKey the cache key of the body; empty if the body follows the JSON line
 */
public record StoredResponse(
        int format,
        long receivedMillis,
        Freshness freshness,
        String url,
        int status,
        Map<String, List<String>> fields,
        String contentKey) {
    public static final int LINE_BYTES_MAX = 32 * 1024;

    private static final int FORMAT = 1;

    /** Creates the record of a response; {@code receivedMillis} is in milliseconds since the epoch. */
    public static StoredResponse of(ResponseHead head, long receivedMillis, Freshness freshness, String contentKey) {
        return new StoredResponse(
                FORMAT, receivedMillis, freshness, head.url().toString(), head.status(), head.headers(), contentKey);
    }

    /** Returns a marker that replaces a response which must not be served, so that another member's older copy is not served either. */
    static StoredResponse tombstone(long receivedMillis) {
        return new StoredResponse(FORMAT, receivedMillis, Freshness.UNUSABLE, "", 0, Map.of(), "");
    }

    /**
     * Parses the first bytes of a cache entry.
     *
     * @throws IOException if the bytes are not the start of an entry in this format
     */
    public static StoredResponse parse(byte[] start) throws IOException {
        JsonNode line = JSON.readTree(start, 0, bodyOffset(start));
        if (line.path("format").asInt() != FORMAT) {
            throw new IOException("the stored response does not have format " + FORMAT);
        }
        return JSON.treeToValue(line, StoredResponse.class);
    }

    /** Returns the offset of the body, given the first bytes of an entry. */
    public static int bodyOffset(byte[] start) {
        return new String(start, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
    }

    public byte[] toCacheEntry(byte[] body) throws IOException {
        byte[] line = JSON.writeValueAsBytes(this);
        return ByteBuffer.allocate(line.length + 1 + body.length)
                .put(line)
                .put((byte) '\n')
                .put(body)
                .array();
    }

    /** The status and header fields, with {@code Age} as of {@code nowMillis}. */
    public ResponseHead headAt(long nowMillis) {
        Map<String, List<String>> aged = new TreeMap<>(fields);
        aged.put("Age", List.of(Long.toString(freshness.ageSeconds(nowMillis))));
        return new ResponseHead(HttpUrl.parse(url), status, aged, Map.of());
    }

    /** Returns whether the status and header fields of a later response show that this response is still valid. */
    public boolean isConfirmedBy(ResponseHead later) {
        boolean isNotModified = later.status() == Status.NOT_MODIFIED;
        if (status != (isNotModified || later.status() == Status.PARTIAL_CONTENT ? Status.OK : later.status())) {
            return false;
        }
        ResponseHead head = headAt(receivedMillis);
        List<String> validators = Stream.of("ETag", "Last-Modified", "X-Linked-Etag")
                .filter(name -> later.header(name).isPresent())
                .toList();
        boolean hasSameCacheControl = later.headerLines("Cache-Control").isEmpty()
                || later.headerElements("Cache-Control").equals(head.headerElements("Cache-Control"));
        return hasSameCacheControl
                && (!validators.isEmpty() || isNotModified || status != Status.OK)
                && validators.stream()
                        .allMatch(name -> later.header(name)
                                .map(MirroredHeaders::opaqueTag)
                                .equals(head.header(name).map(MirroredHeaders::opaqueTag)));
    }
}
