package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.WireBytes;
import java.util.Optional;

/**
 * The value of one member in one table, as its owner wrote it last. Only the owner writes, so of two entries the newer one counts.
 *
 * @param owner name of the member
 * @param table 1 to {@value #TABLE_CHARS_MAX} characters
 * @param life grows with each life of the owner that knew of the ones before
 * @param number grows with each value
 * @param writtenMillis when it was written by the owner's clock, since 1970
 * @param value empty if the owner has removed it
 * @param seal empty if the owner has no certificate
 */
public record Entry(
        String owner,
        String table,
        long life,
        long number,
        long writtenMillis,
        Optional<Value> value,
        Optional<Seal> seal) {
    /** Longest name of a table. */
    public static final int TABLE_CHARS_MAX = 200;

    /** About what an entry takes besides its names and its value, in bytes. */
    private static final int OVERHEAD_BYTES = 48;

    public Entry {
        requireTable(table);
        if (owner.isBlank() || life < 0 || number < 1) {
            throw new IllegalArgumentException(
                    "invalid entry: owner '" + owner + "', incarnation " + life + ", number " + number);
        }
    }

    /** An unsigned entry. */
    public Entry(String owner, String table, long life, long number, long writtenMillis, Optional<Value> value) {
        this(owner, table, life, number, writtenMillis, value, Optional.empty());
    }

    /**
     * Returns the name if a table can have it.
     *
     * @throws IllegalArgumentException if not
     */
    public static String requireTable(String table) {
        if (table.isBlank() || table.length() > TABLE_CHARS_MAX || table.equals(".") || table.equals("..")) {
            throw new IllegalArgumentException("a table name must have 1 to " + TABLE_CHARS_MAX
                    + " characters and must not be blank, was '" + table + "'");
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

    Entry with(Seal other) {
        return new Entry(owner, table, life, number, writtenMillis, value, Optional.of(other));
    }

    /** Whether this is the signed form of a version that {@code other} has without a signature. */
    boolean signs(Entry other) {
        return seal.isPresent() && other.seal.isEmpty() && life == other.life && number == other.number;
    }

    Optional<Author> author() {
        return seal.map(signed -> new Author(owner, signed.certificates()));
    }

    /** About what it takes in memory and in a message, without its seal. */
    int bytes() {
        return OVERHEAD_BYTES
                + WireBytes.of(owner)
                + WireBytes.of(table)
                + value.map(held -> held.bytes().length).orElse(0);
    }

    long digest() {
        return Digest.of(owner, table, life, number);
    }
}
