package dev.banyan.overlay.group.core;

import dev.banyan.overlay.state.core.Entry;
import dev.banyan.overlay.state.core.StateCore;
import dev.banyan.overlay.state.core.Value;
import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A member's value in the member table: its fields in this order, separated by spaces. Later versions may append fields.
 *
 * @param id the member, whose name is that of the entry's owner
 * @param linkAddress {@code host:port} of its link port; {@code outbound} if it only dials out
 * @param version the newest protocol version that it supports
 */
public record MemberEntry(NodeId id, String linkAddress, int version) {
    /** The name of the reserved state table. */
    public static final String TABLE = StateCore.MEMBER_TABLE;

    private static final int FIELDS = 4;
    private static final int BYTES_MAX = 1024;

    /** Returns the value to write to the table. */
    public Value encode() {
        String text = id.incarnation() + " " + id.address() + " " + linkAddress + " " + version;
        return new Value(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the value that {@code owner} wrote; empty if it is malformed. */
    public static Optional<MemberEntry> decode(String owner, Value value) {
        if (value.bytes().length > BYTES_MAX) {
            return Optional.empty();
        }
        String text = new String(value.bytes(), StandardCharsets.UTF_8);
        String[] fields = text.split(" ", FIELDS + 1);
        if (fields.length < FIELDS || hasControlCharacter(text)) {
            return Optional.empty();
        }
        try {
            NodeId id = new NodeId(owner, Long.parseLong(fields[0]), fields[1]);
            return Optional.of(new MemberEntry(id, fields[2], Integer.parseInt(fields[3])));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the member that an entry of the table names; empty if the entry is a removal or malformed. */
    public static Optional<NodeId> idOf(Entry entry) {
        return entry.value().flatMap(value -> decode(entry.owner(), value)).map(MemberEntry::id);
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }
}
