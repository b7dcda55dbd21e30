package dev.banyan.overlay.group.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A bounded sample of the members that vanished without leaving. They may be on the other side of a partition, so the root polls them.
 *
 * <p>Members that vanish at about the same time form a wave, and a full sample evicts a member of the largest wave. The
 * wave of a partition therefore keeps at least one member until {@link #LIMIT} later waves have occurred.
 */
final class VanishedMembers {
    static final int LIMIT = 16;

    private static final long WAVE_DURATION_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** How long a wave is kept. After a longer partition, only a seed can reunite the group. */
    private static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(24);

    private record Wave(long beganNanos, TreeSet<NodeId> members) {}

    private final Comparator<NodeId> order;
    /** Oldest first; none is empty. */
    private final List<Wave> waves = new ArrayList<>();

    private final Map<String, NodeId> byName = new LinkedHashMap<>();

    VanishedMembers(NodeId self) {
        this.order = ContactSample.byHash(self);
    }

    void add(NodeId member, long nowNanos) {
        if (!member.isDialable() || member.equals(byName.get(member.name()))) {
            return;
        }
        remove(member.name());
        if (waves.isEmpty() || nowNanos - waves.getLast().beganNanos() > WAVE_DURATION_NANOS) {
            waves.add(new Wave(nowNanos, new TreeSet<>(order)));
        }
        Wave latest = waves.getLast();
        latest.members().add(member);
        byName.put(member.name(), member);
        if (byName.size() <= LIMIT) {
            return;
        }
        Wave largest = waves.getFirst();
        for (Wave wave : waves) {
            largest = wave.members().size() > largest.members().size() ? wave : largest;
        }
        remove(largest.members().last().name());
    }

    void remove(String name) {
        NodeId member = byName.remove(name);
        if (member != null) {
            waves.removeIf(
                    wave -> wave.members().remove(member) && wave.members().isEmpty());
        }
    }

    /** Removes the expired members, and returns the others. */
    List<NodeId> members(long nowNanos) {
        while (nextExpiryNanos() <= nowNanos) {
            waves.removeFirst().members().forEach(member -> byName.remove(member.name()));
        }
        return List.copyOf(byName.values());
    }

    long nextExpiryNanos() {
        return waves.isEmpty() ? TreeProtocol.NEVER : waves.getFirst().beganNanos() + RETENTION_NANOS;
    }
}
