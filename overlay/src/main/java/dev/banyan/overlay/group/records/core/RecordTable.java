package dev.banyan.overlay.group.records.core;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds the newest durable record for each key and author. An author over its quota evicts only its own records. Not thread-safe. */
public final class RecordTable {
    /** Maximum number of records that one node has authored, including tombstones but not image records. */
    public static final int NODE_QUOTA = 64;

    /** The prefix of the keys of pushed images. */
    public static final String IMAGE_KEY_PREFIX = "images/";

    /** Maximum number of image records that one node has authored. */
    public static final int IMAGE_QUOTA = 64;

    /** Maximum number of records of one CA, which writes one per revocation and one per endorsed node. */
    public static final int CA_QUOTA = 100_000;

    /** Maximum number of authors. CAs are admitted beyond it. */
    private static final int AUTHORS_MAX = 4096;

    private final TreeMap<String, TreeMap<String, DurableRecord>> byAuthor = new TreeMap<>();
    private @Nullable String digest;

    /** The stored version of the record with this author and key. */
    public Optional<DurableRecord> get(RecordId id) {
        return Optional.ofNullable(byAuthor.get(id.author())).map(records -> records.get(id.key()));
    }

    /** All records, in the order of their IDs. */
    public List<DurableRecord> all() {
        return byAuthor.values().stream()
                .flatMap(records -> records.values().stream())
                .toList();
    }

    /** The records of one author, in the order of their keys. */
    public List<DurableRecord> recordsBy(String author) {
        TreeMap<String, DurableRecord> records = byAuthor.get(author);
        return records == null ? List.of() : List.copyOf(records.values());
    }

    /** The key's record with the highest sequence among the authorised authors; the author's name breaks a tie. It may be a tombstone. */
    public Optional<DurableRecord> winner(String key, Predicate<String> authorised) {
        return byAuthor.entrySet().stream()
                .filter(author -> authorised.test(author.getKey()))
                .flatMap(author -> Stream.ofNullable(author.getValue().get(key)))
                .max(Comparator.comparingLong(
                                (DurableRecord record) -> record.stamp().sequence())
                        .thenComparing(DurableRecord::id));
    }

    /**
     * Returns the sequence number that makes a new record the {@link #winner} for its key.
     *
     * @throws IllegalStateException if the author's quota or the sequence is exhausted
     */
    public long nextSequence(RecordId id, Predicate<String> authorised) {
        if (get(id).isEmpty() && countInQuota(id) >= quota(id)) {
            throw new IllegalStateException(id.author() + " has reached its quota of " + quota(id) + " records");
        }
        Optional<DurableRecord> winner = winner(id.key(), authorised.or(id.author()::equals));
        long last = winner.map(record -> record.stamp().sequence()).orElse(0L);
        if (last == Long.MAX_VALUE) {
            throw new IllegalStateException(
                    "the record " + winner.orElseThrow() + " has the maximum sequence; revoke its author");
        }
        return last + 1;
    }

    private static int quota(RecordId id) {
        return id.isAuthoredByCa() ? CA_QUOTA : isImage(id.key()) ? IMAGE_QUOTA : NODE_QUOTA;
    }

    private static boolean isImage(String key) {
        return key.startsWith(IMAGE_KEY_PREFIX);
    }

    /** The author's keys that count towards the same quota as this ID (images, or all others), in ascending order. */
    private List<String> keysInQuota(RecordId id) {
        return byAuthor.getOrDefault(id.author(), new TreeMap<>()).keySet().stream()
                .filter(key -> isImage(key) == isImage(id.key()))
                .toList();
    }

    private int countInQuota(RecordId id) {
        return id.isAuthoredByCa()
                ? byAuthor.getOrDefault(id.author(), new TreeMap<>()).size()
                : keysInQuota(id).size();
    }

    private String lastKeyInQuota(RecordId id) {
        List<String> keys = keysInQuota(id);
        return keys.getLast();
    }

    /**
     * Whether {@link #put} would store this version. An author over its quota keeps the records with the lowest keys,
     * so that all nodes keep the same ones. A CA's records are never evicted; further ones are refused.
     */
    boolean admits(RecordStamp stamp) {
        RecordId id = stamp.id();
        TreeMap<String, DurableRecord> records = byAuthor.get(id.author());
        if (records == null) {
            return id.isAuthoredByCa() || byAuthor.size() < AUTHORS_MAX;
        }
        DurableRecord known = records.get(id.key());
        return known != null
                ? stamp.supersedes(known.stamp())
                : countInQuota(id) < quota(id)
                        || (!id.isAuthoredByCa() && id.key().compareTo(lastKeyInQuota(id)) < 0);
    }

    /** Stores a record that the table {@link #admits}, and returns the ID of the record that this evicts, if any. */
    Optional<RecordId> put(DurableRecord record) {
        digest = null;
        TreeMap<String, DurableRecord> records =
                byAuthor.computeIfAbsent(record.id().author(), _ -> new TreeMap<>());
        records.put(record.id().key(), record);
        return countInQuota(record.id()) > quota(record.id())
                ? Optional.of(Objects.requireNonNull(records.remove(lastKeyInQuota(record.id())))
                        .id())
                : Optional.empty();
    }

    void remove(RecordId id) {
        digest = null;
        TreeMap<String, DurableRecord> records = byAuthor.get(id.author());
        if (records != null && records.remove(id.key()) != null && records.isEmpty()) {
            byAuthor.remove(id.author());
        }
    }

    boolean isEmpty() {
        return byAuthor.isEmpty();
    }

    /** Returns a hash of all records, which is equal for tables with the same records. */
    public String digest() {
        if (digest == null) {
            digest = Sha256.hex(new FieldWriter()
                    .list(all(), (out, record) -> out.text(record.stamp().digest()))
                    .toBytes());
        }
        return digest;
    }
}
