package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.WireBytes;

/** Identifies an owner's entry in a table or, if the table is {@link #PRESENCE_TABLE}, the owner's presence. */
public record Key(String owner, String table) implements Comparable<Key> {
    /** The table name in the key of a presence. No real table has this name. */
    static final String PRESENCE_TABLE = "";

    /** The approximate size of one item in a message (a version, a presence or a response), excluding its names and values. */
    static final int OVERHEAD_BYTES = 48;

    static Key presence(String owner) {
        return new Key(owner, PRESENCE_TABLE);
    }

    boolean isPresence() {
        return table.isEmpty();
    }

    int wireBytes() {
        return OVERHEAD_BYTES + WireBytes.of(owner) + WireBytes.of(table);
    }

    @Override
    public int compareTo(Key other) {
        int byOwner = owner.compareTo(other.owner);
        return byOwner != 0 ? byOwner : table.compareTo(other.table);
    }
}
