package dev.banyan.overlay.engine.state.core;

/**
 * Names what members have of one owner.
 *
 * @param owner name of the member that writes it
 * @param table with {@link #PRESENCE} the {@link Presence} of the owner, else the {@link Entry} in that table
 */
public record Key(String owner, String table) implements Comparable<Key> {
    /** No table has this name. */
    static final String PRESENCE = "";

    static Key presence(String owner) {
        return new Key(owner, PRESENCE);
    }

    boolean isPresence() {
        return table.isEmpty();
    }

    @Override
    public int compareTo(Key other) {
        int byOwner = owner.compareTo(other.owner);
        return byOwner != 0 ? byOwner : table.compareTo(other.table);
    }
}
