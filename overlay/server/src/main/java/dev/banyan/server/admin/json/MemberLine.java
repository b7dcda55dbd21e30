package dev.banyan.server.admin.json;

import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.RoundTrip;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member of the group.
 *
 * @param address the control address of a core node, the link address of an edge node, or {@code outbound}
 * @param runsSeconds its uptime; accurate only if the clocks of both machines agree
 * @param rttMillis round-trip time from this node; null if unknown, and for this node itself
 * @param rttEstimated whether that time is predicted from network coordinates, not measured
 * @param labelsKnown whether this node has received the member's labels, so that a selector can match it
 * @param role {@code core} or {@code edge}; null for a member that has just joined
 * @param site null if the member has none, or this node does not know it
 * @param version the version of Banyan that the member runs; null if this node does not know it
 * @param reachability how other members can connect to it; null for a member that has just joined
 */
public record MemberLine(
        String name,
        String address,
        long runsSeconds,
        SortedMap<String, String> labels,
        @Nullable Double rttMillis,
        boolean rttEstimated,
        boolean labelsKnown,
        @Nullable String role,
        @Nullable String site,
        @Nullable String version,
        @Nullable Reachability reachability) {
    private static final double NANOS_PER_MILLI = 1e6;

    public MemberLine {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public static MemberLine of(
            MemberInfo member,
            Instant now,
            @Nullable RoundTrip roundTrip,
            boolean labelsKnown,
            @Nullable NodeRole role,
            @Nullable String site,
            @Nullable String version,
            @Nullable Reachability reachability) {
        long seconds = Math.max(0, Duration.between(member.since(), now).toSeconds());
        return new MemberLine(
                member.name(),
                member.address(),
                seconds,
                member.labels(),
                roundTrip == null ? null : roundTrip.time().toNanos() / NANOS_PER_MILLI,
                roundTrip != null && roundTrip.estimated(),
                labelsKnown,
                role == null ? null : role.text(),
                site == null || site.isEmpty() ? null : site,
                version,
                reachability);
    }

    /** Whether members on other networks are known to be unable to connect to this one. */
    public boolean needsRelay() {
        return reachability != null && reachability.needsRelay();
    }

    /** Whether the member's site was inferred from the public address of its NAT router. */
    public boolean hasNatSite() {
        return needsRelay() && site != null && site.startsWith(Reachability.NAT + "-");
    }

    /** Returns copies of the members in which {@link Reachability#relay} is taken from the tree report. */
    public static List<MemberLine> withRelaysFrom(TreeReport tree, List<MemberLine> members) {
        Map<String, String> relays = new HashMap<>();
        for (TreeReport.Node node : tree.nodes()) {
            Optional.ofNullable(node.reachability())
                    .map(Reachability::relay)
                    .ifPresent(relay -> relays.put(node.name(), relay));
        }
        return members.stream()
                .map(member -> member.withRelay(relays.get(member.name())))
                .toList();
    }

    private MemberLine withRelay(@Nullable String relay) {
        return reachability == null
                ? this
                : new MemberLine(
                        name,
                        address,
                        runsSeconds,
                        labels,
                        rttMillis,
                        rttEstimated,
                        labelsKnown,
                        role,
                        site,
                        version,
                        reachability.withRelay(relay));
    }
}
