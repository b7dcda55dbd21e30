package dev.banyan.overlay.group.records;

import dev.banyan.overlay.group.records.core.RecordStamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Delivers one revocation to other nodes by visits, which are short direct connections ({@link RecordVisits}), and
 * collects their confirmations. Replication alone is not enough, because the revoked node may be the only connection
 * between parts of a tree. Thread-safe.
 */
public final class RevocationSweep {
    /**
     * A node that must enforce the revocation.
     *
     * @param address its link address; empty if it is unknown or the node only dials out
     * @param live whether it is known to be running
     */
    public record Target(String name, Optional<String> address, boolean live) {}

    /**
     * The progress of a sweep.
     *
     * @param attempted whether every address has been tried at least once
     * @param unconfirmed running nodes that have not confirmed
     * @param unreachable other nodes that have not confirmed
     */
    public record Progress(boolean attempted, int confirmed, List<String> unconfirmed, List<String> unreachable) {
        /** Returns a copy that lists this name first among the unconfirmed nodes. */
        public Progress withUnconfirmed(String name) {
            List<String> names = new ArrayList<>(unconfirmed);
            names.add(0, name);
            return new Progress(attempted, confirmed, List.copyOf(names), unreachable);
        }
    }

    private final RecordStamp stamp;
    private final Set<String> confirmed = new ConcurrentSkipListSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> visiting = ConcurrentHashMap.newKeySet();

    /** By the name of each visited node: whether it appeared to be running. */
    private final Map<String, Boolean> seemsRunning = new ConcurrentHashMap<>();

    public RevocationSweep(RecordStamp stamp) {
        this.stamp = stamp;
    }

    /** Counts the peer as confirmed if it has stored the revocation. {@code isHeld} tests what the peer has stored. */
    public void onPeerHolds(String peer, Predicate<RecordStamp> isHeld) {
        if (isHeld.test(stamp)) {
            confirmed.add(peer);
        }
    }

    /**
     * Starts visits to the nodes that have not confirmed, running nodes first. Running nodes are visited again in later
     * calls, the others only once. Does not block.
     */
    public Progress advance(
            Collection<Target> targets, Function<String, CompletableFuture<RecordVisits.Outcome>> visit) {
        Map<String, Boolean> seemsRunningSnapshot = Map.copyOf(seemsRunning);
        List<Target> remaining = targets.stream()
                .filter(target -> !confirmed.contains(target.name()))
                .map(target -> new Target(
                        target.name(),
                        target.address(),
                        target.live() || seemsRunningSnapshot.getOrDefault(target.name(), false)))
                .sorted(Comparator.comparing((Target target) -> !target.live()).thenComparing(Target::name))
                .toList();
        boolean attempted = true;
        for (Target target : remaining) {
            String name = target.name();
            boolean needsFirstVisit = target.address().isPresent() && !seemsRunningSnapshot.containsKey(name);
            attempted &= !needsFirstVisit;
            if ((needsFirstVisit || (target.live() && target.address().isPresent())) && visiting.add(name)) {
                var _ = visit.apply(target.address().get()).thenAccept(outcome -> {
                    seemsRunning.put(
                            name,
                            outcome.busy()
                                    || outcome.peer()
                                            .filter(name::equalsIgnoreCase)
                                            .isPresent());
                    visiting.remove(name);
                });
            }
        }
        return new Progress(
                attempted,
                targets.size() - remaining.size(),
                remaining.stream().filter(Target::live).map(Target::name).toList(),
                remaining.stream()
                        .filter(target -> !target.live())
                        .map(Target::name)
                        .toList());
    }
}
