package dev.banyan.overlay.node.member;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.Tables;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Remembers the members that an OS signal has stopped, as in a reboot. Such a member would seem to have left for good,
 * so it first writes a marker to a state table. The others retain the marker for {@code banyan.state.grace}.
 * Thread-safe.
 */
final class StoppedMembers {
    /**
     * How long a stopped member stays listed. Enough for a reboot, but short, because sends that select a listed member
     * fail, even if an autoscaler has removed it.
     */
    static final Duration RETENTION = Duration.ofMinutes(15);

    private static final String TABLE = Tables.RESERVED_PREFIX + "stopping";
    private static final int MEMBERS_MAX = 1000;

    private final Tables tables;
    private final Supplier<Set<String>> presentMembers;
    private final Function<String, Optional<Map<String, String>>> labels;
    private final Map<String, LostMember> stopped = new TreeMap<>();

    /**
     * @param presentMembers returns the names of the members of the group
     * @param labels returns the last known labels of a member
     */
    StoppedMembers(
            Tables tables,
            Supplier<Set<String>> presentMembers,
            Function<String, Optional<Map<String, String>>> labels) {
        this.tables = tables;
        this.presentMembers = presentMembers;
        this.labels = labels;
    }

    void announceOwnStop() {
        var _ = tables.reservedTable(TABLE, TopicCodec.text()).put("signal");
    }

    /** Adds the members that wrote a marker, drops returned or expired ones, and returns the rest, sorted by name. */
    synchronized List<LostMember> refresh(Instant now) {
        tables.forEach(TABLE, (entry, _) -> {
            if (stopped.size() < MEMBERS_MAX) {
                stopped.computeIfAbsent(
                        entry.owner(), name -> new LostMember(name, now.toString(), labels.apply(name)));
            }
        });
        stopped.values()
                .removeIf(member -> presentMembers.get().contains(member.name())
                        || Instant.parse(member.since()).plus(RETENTION).isBefore(now));
        return List.copyOf(stopped.values());
    }
}
