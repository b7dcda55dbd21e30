package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Assigns the members that lack a version to members that have it. Members with the same holder share one transfer. */
public final class SupplyPlan {
    /** A member's need for a version, in increasing order. The names are part of the wire format. */
    public enum Need {
        NONE,
        /** The member has not yet received the deployment's record, or is still inspecting its disk. */
        UNDECIDED,
        LACKING,
        RECEIVING
    }

    /**
     * A member's need for a version, with the holders to avoid.
     *
     * @param failedHolders members from which a download has failed recently
     */
    public record Demand(Need need, List<String> failedHolders) {
        public static final Demand NONE = new Demand(Need.NONE, List.of());
    }

    /**
     * A member's response when the root asks who has a version and who needs it.
     *
     * @param holds whether it has a copy that is not known to be modified
     * @param sending whether it is sending that copy now
     */
    public record Holding(boolean holds, boolean sending, Demand demand) {}

    private SupplyPlan() {}

    /**
     * Returns the recipients by holder. A member is omitted if there is no holder, or if it should wait for a transfer
     * in progress to end; it will repeat its request.
     *
     * @param sites the site of each member, by member name
     * @param rotation rotates the list of holders, to vary the choice among equally suitable ones
     */
    public static SortedMap<String, List<String>> of(
            SortedMap<String, Holding> members, Map<String, String> sites, int rotation) {
        List<String> holders = new ArrayList<>();
        Set<String> receivingSites = new TreeSet<>();
        SortedMap<String, List<String>> lackingBySite = new TreeMap<>();
        members.forEach((member, holding) -> {
            String site = sites.getOrDefault(member, "");
            if (holding.holds()) {
                holders.add(member);
            }
            if (holding.demand().need() == Need.RECEIVING) {
                receivingSites.add(site);
            }
            if (holding.demand().need() == Need.LACKING) {
                lackingBySite.computeIfAbsent(site, _ -> new ArrayList<>()).add(member);
            }
        });
        Collections.rotate(holders, rotation);
        SortedMap<String, List<String>> plan = new TreeMap<>();
        lackingBySite.forEach((site, recipients) -> {
            Set<String> failed = new TreeSet<>();
            recipients.forEach(member -> failed.addAll(
                    Objects.requireNonNull(members.get(member)).demand().failedHolders()));
            Predicate<String> isLocal = holder -> sites.getOrDefault(holder, "").equals(site);
            holders.stream()
                    .filter(holder ->
                            !Objects.requireNonNull(members.get(holder)).sending())
                    // If a transfer into the site is running, wait for it to produce a local holder.
                    .filter(holder -> isLocal.test(holder) || !receivingSites.contains(site))
                    .min(Comparator.comparing((String holder) -> failed.contains(holder))
                            .thenComparing(holder -> !isLocal.test(holder)))
                    .ifPresent(holder ->
                            plan.computeIfAbsent(holder, _ -> new ArrayList<>()).addAll(recipients));
        });
        return plan;
    }
}
