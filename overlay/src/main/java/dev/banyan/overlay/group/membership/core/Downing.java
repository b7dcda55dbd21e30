package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.group.membership.core.ClusterPicture.Observation;
import dev.banyan.overlay.group.membership.core.ClusterPicture.Standing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which members a cluster gives up.
 *
 * <ul>
 *   <li>A member that nobody has heard for {@code down-after} without a break is downed, whatever others do meanwhile.
 *   <li>Only the larger part of a cluster does that. Members of the smaller one step out, each by itself, so that a node with a broken
 *       network costs nobody but itself its membership. Of two equal parts the one with the lowest address stays. Of two single members both
 *       stay: it is mostly a crash, and should it be the network, they find each other again.
 *   <li>A member that somebody does not reach but others do is alive. It stays as long as the cluster does not have to agree on anything.
 *       Then one end of the broken path is downed, not both.
 * </ul>
 *
 * <p>Single-threaded. Time enters with the pictures and never decreases.
 */
final class Downing {
    /** Longer than a cluster needs to let a member go that takes its leave or was downed. */
    static final Duration HELD_UP = Duration.ofSeconds(10);

    private final long downAfterNanos;
    /** Since when a member is unreachable without a break. */
    private final Map<String, Long> lostSince = new TreeMap<>();
    /** When a member last had the newest gossip. */
    private final Map<String, Long> heardAt = new TreeMap<>();

    private long troubledSince = Long.MAX_VALUE;
    private long heldUpSince = Long.MAX_VALUE;

    /**
     * What to do about the members that are not reached.
     *
     * @param down members to down
     * @param downSelf whether this node is cut off from the larger part and leaves it
     */
    record Verdict(Set<String> down, boolean downSelf) {
        private static final Verdict NOTHING = new Verdict(Collections.emptySortedSet(), false);
        private static final Verdict STEP_OUT = new Verdict(Collections.emptySortedSet(), true);
    }

    /** @param downAfter how long a member may be unreachable; positive */
    Downing(Duration downAfter) {
        this.downAfterNanos = downAfter.toNanos();
    }

    /** Everybody reaches everybody. */
    void calm() {
        lostSince.clear();
        heardAt.clear();
        troubledSince = Long.MAX_VALUE;
        heldUpSince = Long.MAX_VALUE;
    }

    /** Looks at the cluster; at least once a second while anybody is unreachable. */
    Verdict judge(long nowNanos, ClusterPicture picture) {
        List<Observation> broken = picture.unreachable().stream()
                .filter(o -> isMember(picture, o.observer()) && isMember(picture, o.subject()))
                .toList();
        follow(nowNanos, picture, broken);
        Set<String> gone = new TreeSet<>();
        Set<String> doubtful = new TreeSet<>();
        lostSince.forEach((member, since) -> {
            if (nowNanos - since < downAfterNanos) {
                doubtful.add(member);
            } else if (!member.equals(picture.self()) && !isHeard(nowNanos, member)) {
                gone.add(member);
            }
        });
        if (!gone.isEmpty()) {
            doubtful.remove(picture.self());
            return split(nowNanos, picture, gone, doubtful);
        }
        boolean heldUp = heldUpSince != Long.MAX_VALUE && nowNanos - heldUpSince >= HELD_UP.toNanos();
        return heldUp && doubtful.isEmpty() && picture.leads() ? part(broken) : Verdict.NOTHING;
    }

    private static boolean isMember(ClusterPicture picture, String address) {
        Standing standing = picture.members().get(address);
        return standing != null && standing != Standing.DOWN;
    }

    private void follow(long nowNanos, ClusterPicture picture, List<Observation> broken) {
        Set<String> subjects = new TreeSet<>();
        broken.forEach(o -> subjects.add(o.subject()));
        lostSince.keySet().retainAll(subjects);
        subjects.forEach(subject -> lostSince.putIfAbsent(subject, nowNanos));

        heardAt.keySet().retainAll(picture.members().keySet());
        picture.seenBy().forEach(member -> heardAt.put(member, nowNanos));
        heardAt.remove(picture.self());
        troubledSince = Math.min(troubledSince, nowNanos);

        boolean waiting = picture.members().values().stream()
                .anyMatch(standing -> standing == Standing.LEAVING || standing == Standing.DOWN);
        heldUpSince = waiting ? Math.min(heldUpSince, nowNanos) : Long.MAX_VALUE;
    }

    /** The newest gossip changes whenever somebody is lost: who is dead has it never again, who is alive has it soon. */
    private boolean isHeard(long nowNanos, String member) {
        Long heard = heardAt.get(member);
        return heard != null && nowNanos - heard < downAfterNanos / 2;
    }

    /** @param doubtful unreachable, but not for long: perhaps more of those who are gone, perhaps members on a flaky line */
    private Verdict split(long nowNanos, ClusterPicture picture, Set<String> gone, Set<String> doubtful) {
        Set<String> here = active(picture);
        int all = here.size();
        if (all > 2 && hearsNobody(nowNanos)) {
            return Verdict.STEP_OUT;
        }
        Set<String> there = active(picture);
        there.retainAll(gone);
        here.removeAll(gone);
        Set<String> sure = new TreeSet<>(here);
        sure.removeAll(doubtful);
        boolean waits = sure.size() < here.size() && 2 * sure.size() <= all;
        if (waits && nowNanos - firstLoss(gone) < 2 * downAfterNanos) {
            return Verdict.NOTHING;
        }
        if (!stays(here, there)) {
            return Verdict.STEP_OUT;
        }
        return picture.leads() ? new Verdict(gone, false) : Verdict.NOTHING;
    }

    private static Set<String> active(ClusterPicture picture) {
        Set<String> active = new TreeSet<>();
        picture.members().forEach((member, standing) -> {
            if (standing == Standing.ACTIVE) {
                active.add(member);
            }
        });
        return active;
    }

    /** A node with a dead network takes a while to notice that it reaches nobody, since it watches a few members at a time. */
    private boolean hearsNobody(long nowNanos) {
        long heard = heardAt.values().stream().mapToLong(Long::longValue).max().orElse(troubledSince);
        return nowNanos - heard >= downAfterNanos;
    }

    private long firstLoss(Set<String> gone) {
        return gone.stream().mapToLong(lostSince::get).min().orElse(Long.MAX_VALUE);
    }

    private static boolean stays(Set<String> here, Set<String> there) {
        if (here.size() != there.size() || here.size() <= 1) {
            return here.size() >= there.size();
        }
        return here.iterator().next().compareTo(there.iterator().next()) < 0;
    }

    /** Downs the member that most broken paths end at, of several the one with the highest address: all see the same gossip. */
    private static Verdict part(List<Observation> broken) {
        Map<String, Integer> ends = new TreeMap<>();
        for (Observation path : broken) {
            ends.merge(path.observer(), 1, Integer::sum);
            ends.merge(path.subject(), 1, Integer::sum);
        }
        return ends.entrySet().stream()
                .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(most -> new Verdict(new TreeSet<>(List.of(most.getKey())), false))
                .orElse(Verdict.NOTHING);
    }
}
