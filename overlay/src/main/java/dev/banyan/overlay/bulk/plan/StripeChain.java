package dev.banyan.overlay.bulk.plan;

import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All chunks along a chain of all members: each sends the file once, to one other. No uplink is shared, so nobody waits for a stream
 * that got less of one than another; the price is a hop for each member. Who follows whom is near it in the group's tree. Who is slow
 * comes last, where it holds up only those that are slower still.
 *
 * <p>Whoever is behind a slow member receives as little as that one, and their rates do not tell them apart. So in the next file, of
 * those that received alike, the one comes last for which others waited latest, until that has shown of each what it can do.
 */
final class StripeChain {
    /** What a hop takes besides the time of a chunk: half a round trip, digest, queues. */
    private static final double HOP_SECONDS = 0.01;
    /** What hops may add to the time of one copy: what stripes lose where uplinks are shared (decision record 0010). */
    private static final double HOPS_SHARE = 0.1;
    /** The root changes stripes to a chain only if that saves so many seconds. Members lose time while they dial their new parents. */
    private static final double TAKE_OVER_SECONDS = 3;
    /** Rates of which one is less than so many times the other may differ by chance alone. */
    private static final double ALIKE = Math.sqrt(2);
    /** More steps of that size than there are between any two rates. */
    private static final int UNKNOWN_STEPS = 128;

    private final TransferHeader header;
    private final int receiversMax;
    private List<NodeId> order = List.of();

    StripeChain(TransferHeader header, int receiversMax) {
        this.header = header;
        this.receiversMax = receiversMax;
    }

    /** Whether that is the quickest way, to a roster of which most have told at which rate they receive. */
    boolean isBest(SortedMap<NodeId, RosterMember> roster) {
        int receivers = roster.size() - 1;
        KnownRates rates = KnownRates.of(roster, AccessRate::down);
        boolean allMaySend =
                roster.values().stream().allMatch(m -> m.member().slots() > 0 || m.id().equals(header.source()));
        if (!allMaySend || receivers > receiversMax || rates.count() <= receivers / 2) {
            return false;
        }
        double bitsPerSecond = rates.quantile(0.5);
        double hopSeconds = header.chunkBytes() * 8.0 / bitsPerSecond + HOP_SECONDS;
        return receivers * hopSeconds <= HOPS_SHARE * header.fileBytes() * 8.0 / bitsPerSecond;
    }

    /**
     * Whether a transfer that began by stripes ends sooner as a chain. Every receiver must be known to keep up with the source,
     * since a chain hides who is slow.
     *
     * @param runningSeconds how long the transfer has gone by stripes
     */
    boolean isWorthTakingOver(SortedMap<NodeId, RosterMember> roster, double runningSeconds) {
        if (!isBest(roster)) {
            return false;
        }
        RosterMember source = roster.get(header.source());
        long sent = source == null ? 0 : source.access().up();
        long rate = Math.max(sent, KnownRates.of(roster, AccessRate::down).quantile(0.5));
        boolean allKeepUp =
                roster.values().stream().allMatch(m -> m.id().equals(header.source()) || keepsUp(m.access(), rate));
        double leftSeconds = header.fileBytes() * 8.0 / rate - runningSeconds;
        return allKeepUp && HOPS_SHARE * leftSeconds >= TAKE_OVER_SECONDS;
    }

    /** Whether a member receives about that many bits per second, and nothing says that it sends less. */
    private static boolean keepsUp(AccessRate access, long rate) {
        return access.down() * ALIKE >= rate && (!access.upFull() || access.up() * ALIKE >= rate);
    }

    /** In the order of the roster. Who was in the chain before, and is as quick as it was then, follows the same one. */
    List<StripePlan.Seat> seats(SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        order = arranged(roster, weak);
        List<NodeId> nodes = List.copyOf(roster.keySet());
        List<StripePlan.Seat> seats = new ArrayList<>();
        for (RosterMember m : roster.values()) {
            int place = order.indexOf(m.id());
            int parent = place == 0 ? StripePlan.NO_PARENT : nodes.indexOf(order.get(place - 1));
            seats.add(m.seat(List.of(parent)));
        }
        return seats;
    }

    private List<NodeId> arranged(SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        LinkedHashSet<NodeId> walked = new LinkedHashSet<>(order);
        walked.retainAll(roster.keySet());
        NavigableMap<NodeId, List<NodeId>> neighbours = neighbours(roster);
        walk(header.source(), neighbours, walked);
        roster.keySet().forEach(node -> walk(node, neighbours, walked));
        List<NodeId> arranged = new ArrayList<>(walked);
        long most = KnownRates.of(roster, AccessRate::down).most();
        NavigableMap<NodeId, Integer> steps = new TreeMap<>();
        roster.forEach((node, m) -> steps.put(node, stepsBelow(most, m.access().down())));
        steps.put(header.source(), -1);
        if (order.isEmpty()) {
            sortByWaits(arranged, roster);
            arranged.sort(Comparator.comparing(steps::get));
        }
        // Others stay where they are: in the middle of a file another place takes links away.
        arranged.sort(Comparator.comparing(node -> weak.contains(node) ? steps.get(node) : -1));
        return List.copyOf(arranged);
    }

    /** If others have waited for each member once, it was for the source, and near ones may follow each other again. */
    private void sortByWaits(List<NodeId> nodes, SortedMap<NodeId, RosterMember> roster) {
        NavigableMap<NodeId, Long> waitedFor = new TreeMap<>();
        roster.forEach((node, m) -> waitedFor.put(node, m.waitedForNanos()));
        waitedFor.remove(header.source());
        if (waitedFor.containsValue(RosterMember.NEVER_WAITED_FOR)) {
            nodes.sort(Comparator.comparing(node -> waitedFor.getOrDefault(node, RosterMember.NEVER_WAITED_FOR)));
        }
    }

    private static int stepsBelow(long most, long rate) {
        return rate == 0 ? UNKNOWN_STEPS : (int) Math.round(Math.log((double) most / rate) / Math.log(ALIKE));
    }

    private static void walk(NodeId node, SortedMap<NodeId, List<NodeId>> neighbours, Set<NodeId> walked) {
        if (walked.add(node)) {
            neighbours.getOrDefault(node, List.of()).forEach(next -> walk(next, neighbours, walked));
        }
    }

    /** In the group's tree, as far as the roster tells it. */
    private static NavigableMap<NodeId, List<NodeId>> neighbours(SortedMap<NodeId, RosterMember> roster) {
        NavigableMap<NodeId, List<NodeId>> neighbours = new TreeMap<>();
        for (RosterMember m : roster.values()) {
            m.parent().filter(node -> roster.containsKey(node)).ifPresent(parent -> {
                neighbours.computeIfAbsent(parent, node -> new ArrayList<>()).add(m.id());
                neighbours.computeIfAbsent(m.id(), node -> new ArrayList<>()).add(parent);
            });
        }
        return neighbours;
    }
}
