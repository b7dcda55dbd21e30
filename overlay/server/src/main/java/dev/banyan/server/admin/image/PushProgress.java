package dev.banyan.server.admin.image;

import dev.banyan.server.admin.json.PushReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Decides from the members' states when an image push has ended, and whether it succeeded. A pure state machine; not thread-safe. */
public final class PushProgress {
    /** How long a member may be SILENT (not responding) or BEHIND (without the replicated record of the push). */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private final SortedMap<String, PushReport.Member> members = new TreeMap<>();
    private final Map<String, Long> stalledSinceNanos = new HashMap<>();
    private final Set<String> responded = new HashSet<>();

    /** Records the states that the members have just reported. A known member that is not listed counts as not responding. */
    public void update(long nowNanos, List<PushReport.Member> reported) {
        Map<String, PushReport.Member> next = new TreeMap<>();
        members.keySet().forEach(name -> next.put(name, new PushReport.Member(name, "OFFLINE", "")));
        reported.forEach(member -> next.put(member.name(), member));
        next.forEach((name, member) -> members.put(name, withTimeouts(nowNanos, member)));
    }

    /**
     * Applies {@link #STALL_TIMEOUT}: a stalled member has failed if it ever responded; otherwise it is offline, and
     * catches up later. A member that stops responding after it has reached a final state keeps that state.
     */
    private PushReport.Member withTimeouts(long nowNanos, PushReport.Member member) {
        String name = member.name();
        boolean isAbsent = hasState(member, "SILENT", "OFFLINE");
        PushReport.Member last = members.getOrDefault(name, member);
        if (!isAbsent) {
            responded.add(name);
        } else if (hasState(last, "READY", "FAILED", "REFUSED", "OFFLINE")) {
            return last;
        }
        if (!isAbsent && !hasState(member, "BEHIND")) {
            stalledSinceNanos.remove(name);
            return member;
        }
        if (nowNanos - stalledSinceNanos.computeIfAbsent(name, _ -> nowNanos) < STALL_TIMEOUT.toNanos()) {
            return isAbsent ? new PushReport.Member(name, "SILENT", "") : member;
        }
        return responded.contains(name)
                ? new PushReport.Member(
                        name,
                        "FAILED",
                        isAbsent ? "it has stopped responding" : "the record of the push has not reached it")
                : new PushReport.Member(name, "OFFLINE", "");
    }

    private static boolean hasState(PushReport.Member member, String... states) {
        return List.of(states).contains(member.state());
    }

    private long count(String... states) {
        return members.values().stream()
                .filter(member -> hasState(member, states))
                .count();
    }

    public List<PushReport.Member> members() {
        return List.copyOf(members.values());
    }

    /** Whether the named member has the image and no other does. Ignores case, as the names in certificates do. */
    public boolean isOnlyOn(String name) {
        return count("READY") == 1
                && members.values().stream()
                        .anyMatch(member ->
                                hasState(member, "READY") && member.name().equalsIgnoreCase(name));
    }

    public boolean hasEnded() {
        return count("READY", "FAILED", "REFUSED", "OFFLINE") == members.size();
    }

    /** Returns why the push has failed; empty if it has succeeded. Before {@link #hasEnded}, reports a timeout. */
    public Optional<String> failure(int maxFailures) {
        long failed = count("FAILED", "REFUSED");
        if (!hasEnded()) {
            return Optional.of("timed out before all members had the image");
        }
        if (failed > maxFailures) {
            return Optional.of("the push has failed on " + failed + (failed == 1 ? " member" : " members"));
        }
        return count("READY") == 0 ? Optional.of("no member has the image") : Optional.empty();
    }
}
