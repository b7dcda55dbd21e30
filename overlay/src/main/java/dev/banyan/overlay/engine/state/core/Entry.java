package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.WireBytes;
import java.util.Optional;

/**
 * One version of a member's value in a state table. Versions are ordered by {@code life}, then by {@code number}.
 *
 * @param table 1 to {@value #TABLE_CHARS_MAX} characters
 * @param life starts as the owner's incarnation. The owner raises it to override its former entries, or a notice that
 *     it has departed
 * @param number counts the owner's writes
 * @param writtenMillis the time of the write by the owner's clock, since the Unix epoch
 * @param value empty for a tombstone
 * @param seal empty if the entry is unsigned
 */
public record Entry(
        String owner,
        String table,
        long life,
        long number,
        long writtenMillis,
        Optional<Value> value,
        Optional<Seal> seal) {
    public static final int TABLE_CHARS_MAX = 200;

    /** The approximate size of an entry without its names and its value. */
    private static final int OVERHEAD_BYTES = 48;

    public Entry {
        requireValidTableName(table);
        if (owner.isBlank() || life < 0 || number < 1) {
            throw new IllegalArgumentException(
                    "invalid entry: owner '" + owner + "', life " + life + ", number " + number);
        }
    }

    public Entry(String owner, String table, long life, long number, long writtenMillis, Optional<Value> value) {
        this(owner, table, life, number, writtenMillis, value, Optional.empty());
    }

    /** Returns the name, or throws {@link IllegalArgumentException} if it is not a valid table name. */
    public static String requireValidTableName(String table) {
        if (table.isBlank() || table.length() > TABLE_CHARS_MAX || table.equals(".") || table.equals("..")) {
            throw new IllegalArgumentException("a table name must have 1 to " + TABLE_CHARS_MAX
                    + " characters and must not be blank, '.' or '..', was '" + table + "'");
        }
        return table;
    }

    boolean isOfMemberTable() {
        return table.equals(StateCore.MEMBER_TABLE);
    }

    Key key() {
        return new Key(owner, table);
    }

    boolean isNewerThan(Entry other) {
        return life != other.life ? life > other.life : number > other.number;
    }

    Entry withSeal(Seal newSeal) {
        return new Entry(owner, table, life, number, writtenMillis, value, Optional.of(newSeal));
    }

    /** Whether both entries have the same version, and only this one is signed. */
    boolean isSignedFormOf(Entry other) {
        return seal.isPresent() && other.seal.isEmpty() && life == other.life && number == other.number;
    }

    Optional<Author> author() {
        return seal.map(signed -> new Author(owner, signed.certificates()));
    }

    /** The approximate size in memory and in a message, without the seal. */
    int bytes() {
        return OVERHEAD_BYTES
                + WireBytes.of(owner)
                + WireBytes.of(table)
                + value.map(held -> held.bytes().length).orElse(0);
    }

    int bytesWithSeal() {
        return bytes() + seal.map(Seal::bytes).orElse(0);
    }

    long digest() {
        return Digest.of(owner, table, life, number);
    }
}
