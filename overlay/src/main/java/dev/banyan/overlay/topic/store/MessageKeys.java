package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.MessageFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the stored messages by idempotency key ({@link DurableTopics#KEY_HEADER}), so that a repeated publish request is recognized. The
 * index is written with the messages, so every store that has a message knows its key. A key outlives the purge or expiry of its messages,
 * because the request has taken effect nonetheless. Blocks; one thread at a time.
 */
record MessageKeys(Sqlite sql) {
    static final Duration AGE_MAX = Duration.ofHours(24);
    static final int KEYS_MAX = 1_000_000;
    static final int KEY_LENGTH_MAX = 64;

    /** The maximum number of keys that one transaction deletes. */
    private static final int DELETE_BATCH_MAX = 4096;

    private static final ByteBuffer HEADER_NAME = StandardCharsets.UTF_8.encode(DurableTopics.KEY_HEADER);
    private static final Pattern HEADER_VALUE = Pattern.compile("([\\w-]{1," + KEY_LENGTH_MAX + "})\\.(\\d{1,9})");

    /** The first {@code count} messages of one request, which have consecutive numbers from {@code first}. */
    record Publication(PublisherId publisher, long first, int count) {
        boolean isValid() {
            return publisher != null && publisher.node() != null && first > 0 && count > 0;
        }
    }

    /** Adds the keys of a well-formed chunk, in the caller's transaction. If a key was published more than once, its first publication is kept. */
    void add(StreamKey stream, Chunk chunk, long storedMillis) throws SQLException {
        Map<String, Publication> found = new LinkedHashMap<>();
        ByteBuffer messages = ByteBuffer.wrap(chunk.bytes());
        long number = chunk.first();
        for (int at = 0; at < messages.limit(); number++) {
            int lengthWord = messages.getInt(at);
            int bodyBytes = MessageFormat.bodyBytes(lengthWord);
            at += MessageFormat.HEADER_BYTES;
            Matcher value = MessageFormat.hasHeaders(lengthWord) ? matchKeyHeader(messages.slice(at, bodyBytes)) : null;
            int index = value == null ? -1 : Integer.parseInt(value.group(2));
            if (value != null && index < number) {
                found.put(value.group(1), new Publication(stream.publisher(), number - index, index + 1));
            }
            at += bodyBytes;
        }
        for (Map.Entry<String, Publication> key : found.entrySet()) {
            sql.update(
                    """
                    INSERT INTO message_keys VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) ON CONFLICT DO UPDATE SET count = max(count, ?7)
                    WHERE (node, life, number, first) = (?3, ?4, ?5, ?6)""",
                    key.getKey(),
                    stream.topic(),
                    stream.publisher().node(),
                    stream.publisher().life(),
                    stream.publisher().number(),
                    key.getValue().first(),
                    key.getValue().count(),
                    storedMillis);
        }
    }

    /** Matches the key header's value, KEY.INDEX; null if absent or malformed. For speed, decodes no other header. */
    private static @Nullable Matcher matchKeyHeader(ByteBuffer body) {
        int count = body.remaining() < Short.BYTES ? 0 : Short.toUnsignedInt(body.getShort());
        for (; count > 0 && body.remaining() >= Short.BYTES; count--) {
            int nameBytes = Short.toUnsignedInt(body.getShort());
            if (body.remaining() < nameBytes + Integer.BYTES) {
                return null;
            }
            boolean isKey =
                    nameBytes == HEADER_NAME.remaining() && HEADER_NAME.equals(body.slice(body.position(), nameBytes));
            int valueBytes = body.position(body.position() + nameBytes).getInt();
            if (valueBytes < 0 || valueBytes > body.remaining()) {
                return null;
            }
            if (isKey) {
                Matcher value = HEADER_VALUE.matcher(
                        StandardCharsets.ISO_8859_1.decode(body.slice(body.position(), valueBytes)));
                return value.matches() ? value : null;
            }
            body.position(body.position() + valueBytes);
        }
        return null;
    }

    Optional<Publication> find(String topic, String key) throws SQLException {
        return sql.queryFirst(
                "SELECT node, life, number, first, count FROM message_keys WHERE key = ? AND topic = ?",
                row -> new Publication(
                        new PublisherId(row.getString(1), row.getLong(2), row.getInt(3)),
                        row.getLong(4),
                        row.getInt(5)),
                key,
                topic);
    }

    /** Deletes one batch of the oldest keys if they are too old or too many. Returns whether more must be deleted. */
    boolean expire(long nowMillis, int keysMax) throws SQLException {
        String expiredIdsQuery = """
                SELECT id FROM (SELECT id, stored FROM message_keys ORDER BY id LIMIT ?)
                WHERE stored <= ? OR id <= (SELECT max(id) FROM message_keys) - ?""";
        long cutoffMillis = nowMillis - AGE_MAX.toMillis();
        if (sql.queryLong(expiredIdsQuery, 1, cutoffMillis, keysMax) == 0) {
            return false;
        }
        sql.update(
                "DELETE FROM message_keys WHERE id IN (" + expiredIdsQuery + ")",
                DELETE_BATCH_MAX,
                cutoffMillis,
                keysMax);
        return sql.queryLong(expiredIdsQuery, 1, cutoffMillis, keysMax) != 0;
    }
}
