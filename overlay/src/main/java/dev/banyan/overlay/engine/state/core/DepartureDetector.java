package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Detects that owners of state entries have departed. It is active only on the root, whose roster lists all members. An owner must be
 * missing from the roster for a timeout, because a member that changes its parent is briefly in no roster.
 *
 * <p>Every false positive costs two updates on every member, usually when the group is already overloaded. The root
 * therefore waits longer while missing members are still returning. It also waits longer while at least half of a large
 * group is missing, because the root itself has then probably been cut off.
 */
final class DepartureDetector {
    private static final long TIMEOUT_MIN_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** The upper limit of the timeout, and its value while this node is short of CPU time. */
    private static final long LONG_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** Takes effect above 2,000 members. In a larger tree, reports take longer and a false positive costs more. */
    private static final long TIMEOUT_NANOS_PER_MEMBER = TimeUnit.MICROSECONDS.toNanos(1_500);
    /** The longest that an owner can be missing before it counts as departed, and the time for which a root counts as new. */
    private static final long MISSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    /** With fewer members, false positives are cheap. */
    private static final int LARGE_GROUP_MEMBERS = 32;

    /** The roster's incarnations by member name. A new incarnation may attach before the old one is evicted. */
    private final TreeMap<String, TreeSet<Long>> members = new TreeMap<>();
    /** The time since which each missing owner has been absent from the roster; earliest first. */
    private LinkedHashMap<String, Long> missingSinceNanos = new LinkedHashMap<>();

    private boolean cpuStarved;
    private boolean isRoot;
    /** Until this time, the root is new, and every member that returns postpones departures. */
    private long newRootUntilNanos;
    /** Departures are postponed until this time, because missing members are still returning. */
    private long postponedUntilNanos;

    void becameRoot(List<NodeId> present, long nowNanos) {
        ceasedToBeRoot();
        isRoot = true;
        newRootUntilNanos = nowNanos + MISSING_NANOS_MAX;
        postponedUntilNanos = nowNanos;
        present.forEach(member -> attached(member, nowNanos));
    }

    /** Sets whether this node is short of CPU time. If so, the timeout is longer, because members take longer to find a new parent. */
    void setCpuStarved(boolean nowStarved) {
        cpuStarved = nowStarved;
    }

    private long timeoutNanos() {
        long forSizeNanos = (members.size() + missingSinceNanos.size()) * TIMEOUT_NANOS_PER_MEMBER;
        return cpuStarved ? LONG_TIMEOUT_NANOS : Math.clamp(forSizeNanos, TIMEOUT_MIN_NANOS, LONG_TIMEOUT_NANOS);
    }

    void ceasedToBeRoot() {
        isRoot = false;
        members.clear();
        missingSinceNanos = new LinkedHashMap<>();
    }

    boolean isMember(String name) {
        return members.containsKey(name);
    }

    void attached(NodeId member, long nowNanos) {
        if (!isRoot) {
            return;
        }
        members.computeIfAbsent(member.name(), _ -> new TreeSet<>()).add(member.incarnation());
        boolean returned = missingSinceNanos.remove(member.name()) != null;
        if (returned && (nowNanos < newRootUntilNanos || missingSinceNanos.size() >= LARGE_GROUP_MEMBERS)) {
            postponedUntilNanos = nowNanos + timeoutNanos();
        }
    }

    void detached(NodeId member) {
        TreeSet<Long> incarnations = members.get(member.name());
        if (incarnations != null) {
            incarnations.remove(member.incarnation());
            if (incarnations.isEmpty()) {
                members.remove(member.name());
            }
        }
    }

    /** Starts the timer for an owner of live entries, if this node is the root and the owner is not in the roster. */
    void startTimerIfMissing(String owner, long nowNanos) {
        if (isRoot && !members.containsKey(owner)) {
            missingSinceNanos.putIfAbsent(owner, nowNanos);
        }
    }

    /** Removes and returns the owners whose timers have expired. */
    List<String> takeDeparted(long nowNanos) {
        List<String> gone = new ArrayList<>();
        while (nextWakeNanos() <= nowNanos) {
            String owner = missingSinceNanos.keySet().iterator().next();
            missingSinceNanos.remove(owner);
            gone.add(owner);
        }
        return gone;
    }

    long nextWakeNanos() {
        if (missingSinceNanos.isEmpty()) {
            return TreeProtocol.NEVER;
        }
        long sinceNanos = missingSinceNanos.values().iterator().next();
        long latestNanos = sinceNanos + MISSING_NANOS_MAX;
        boolean isHalfMissing = missingSinceNanos.size() >= members.size()
                && missingSinceNanos.size() + members.size() >= LARGE_GROUP_MEMBERS;
        return isHalfMissing
                ? latestNanos
                : Math.min(latestNanos, Math.max(sinceNanos + timeoutNanos(), postponedUntilNanos));
    }
}
