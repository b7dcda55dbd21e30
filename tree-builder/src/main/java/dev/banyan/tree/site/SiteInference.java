package dev.banyan.tree.site;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Infers sites from round-trip times, in periodic rounds at the root. The long links divide the tree into parts, and one member
 * of each site serves as its landmark. The top member of each part measures its round-trip times to the landmarks, and
 * the part joins the site of a near landmark. A top member that is far from all landmarks becomes a landmark, if it
 * accepts connections. The resulting sites are used only if they are clearly separate, and several rounds agree.
 *
 * <p>The round-trip times of tree links are accurate, so they decide whether the sites are separate. A probe of a
 * landmark includes processing delays and can take 10 ms longer, so it only distinguishes near from far.
 */
public final class SiteInference {
    /**
     * The minimum round-trip time of a long link. Also the margin by which round-trip times between sites must exceed
     * those inside a site.
     */
    public static final long BETWEEN_NANOS_MIN = 5_000_000;

    /** A subtree's average round-trip time of short links is reported as 0 if it does not exceed this. */
    public static final long INSIDE_NANOS_MIN = 500_000;

    /** Round-trip times between sites must be at least this many times those inside a site. */
    private static final int ADOPT_RATIO = 10;

    /** Replaces {@link #ADOPT_RATIO} while inferred sites are in use. The lower ratio provides hysteresis. */
    private static final int KEEP_RATIO = 4;

    /**
     * The number of consecutive rounds that must agree before the first sites are assigned. {@link #ROUNDS_TO_CHANGE}
     * applies instead to changing or withdrawing sites in use, and to concluding from probes that there are no sites.
     */
    private static final int ROUNDS_TO_ADOPT = 2;

    private static final int ROUNDS_TO_CHANGE = 6;
    /**
     * The limit on new landmarks per round is the number of existing landmarks, clamped between this value and {@link
     * #NEW_LANDMARKS_MAX}. Landmarks are added gradually, because several that are added together may turn out to share
     * a site.
     */
    private static final int NEW_LANDMARKS_MIN = 3;

    private static final int NEW_LANDMARKS_MAX = 8;

    /**
     * The upper bound on the round-trip time to a near landmark. A landmark is near if a probe takes less than half as
     * long as the shortest link between sites; that threshold is clamped between {@link #BETWEEN_NANOS_MIN} and this
     * value.
     */
    private static final long NEAR_NANOS_MAX = 25_000_000;

    /** The maximum size of a small group, whose tree is so flat that most links can be long even if there are sites. */
    private static final int FLAT_MEMBERS_MAX = 32;

    /**
     * A small group is exempt from {@link #MEMBERS_PER_SHORT_LINK} if it has a short link and all its long links have
     * at least this round-trip time.
     */
    private static final long CLEAR_GAP_NANOS = 20_000_000;

    /**
     * Landmarks are probed only if the tree has at least one short link per this many members. See {@link
     * #CLEAR_GAP_NANOS} for the exception.
     */
    private static final int MEMBERS_PER_SHORT_LINK = 4;

    /**
     * The result of a round.
     *
     * @param messages the messages that the root must send, which assign sites to members or request measurements
     * @param settled whether further rounds are pointless until the tree changes
     */
    public record Round(List<SiteMessage> messages, boolean settled) {}

    /** By member and landmark, the minimum round-trip time (free of queueing delay) since the last settled round. */
    private final Map<NodeId, Map<NodeId, Long>> times = new LinkedHashMap<>();

    private final List<NodeId> landmarks = new ArrayList<>();
    private Set<Site> lastProposal = new TreeSet<>();
    private int agreeingRounds;
    private long nearThresholdNanos = BETWEEN_NANOS_MIN;

    /** Records a member's measurements. Times that were not requested are ignored. */
    public void measured(SiteMessage.Measured response) {
        Map<NodeId, Long> known = times.get(response.member());
        for (SiteMessage.Time time : response.times()) {
            if (known != null && landmarks.contains(time.to())) {
                known.merge(time.to(), time.rttNanos(), Math::min);
            }
        }
    }

    /** Returns the messages that withdraw all inferred sites. */
    public static List<SiteMessage> withdrawalMessages(MemberTree tree) {
        return assignments(tree.members(), new LinkedHashMap<>());
    }

    /** Evaluates the summary of the tree's links and the measurements so far, and returns the messages to send next. */
    public Round runRound(MemberTree tree, SiteMessage.Links links) {
        List<Member> members = tree.members();
        Map<NodeId, NodeId> tops = topsOfParts(tree, members, new LinkedHashSet<>(links.distant()));
        Set<NodeId> measuringMembers = new LinkedHashSet<>(tops.values());
        int shortLinks = members.size() - measuringMembers.size();
        boolean flatWithGap =
                members.size() <= FLAT_MEMBERS_MAX && shortLinks > 0 && links.betweenNanos() >= CLEAR_GAP_NANOS;
        boolean fewShortLinks = !flatWithGap && shortLinks * MEMBERS_PER_SHORT_LINK < members.size();
        boolean inUse = members.stream().anyMatch(member -> member.siteOrNone().inferred());
        long separationNanos = Math.max(
                (inUse ? KEEP_RATIO : ADOPT_RATIO) * links.insideNanos(), links.insideNanos() + BETWEEN_NANOS_MIN);
        if (links.scattered()
                || measuringMembers.size() < 2
                || fewShortLinks
                || links.betweenNanos() < separationNanos) {
            return propose(members, new LinkedHashMap<>(), List.of());
        }
        nearThresholdNanos = Math.clamp(links.betweenNanos() / 2, BETWEEN_NANOS_MIN, NEAR_NANOS_MAX);
        landmarks.retainAll(tops.keySet());
        measuringMembers.addAll(landmarks);
        times.keySet().retainAll(measuringMembers);
        measuringMembers.forEach(member -> times.computeIfAbsent(member, _ -> new LinkedHashMap<>())
                .keySet()
                .retainAll(landmarks));
        dropDuplicateLandmarks();
        boolean complete = measuringMembers.stream().allMatch(this::hasMeasuredAll);
        List<NodeId> newLandmarks = measuringMembers.stream()
                .filter(member -> member.isDialable()
                        && hasMeasuredAll(member)
                        && landmarkOf(member).isEmpty())
                .limit(Math.clamp(landmarks.size(), NEW_LANDMARKS_MIN, NEW_LANDMARKS_MAX))
                .toList();
        if (landmarks.size() + newLandmarks.size() > SiteMessage.LANDMARKS_MAX) {
            return propose(members, new LinkedHashMap<>(), List.of());
        }
        landmarks.addAll(newLandmarks);
        List<SiteMessage> measureRequests = new ArrayList<>();
        inBatches(
                List.copyOf(measuringMembers), batch -> measureRequests.add(new SiteMessage.Measure(batch, landmarks)));
        if (!complete || !newLandmarks.isEmpty()) {
            return new Round(measureRequests, false);
        }
        // A time just above the near threshold is probably a delayed probe inside one site. So propose sites only if
        // each member's times to the landmarks of other sites reach the higher threshold computed here.
        return areSeparate(
                        Math.max(separationNanos, Math.min(links.betweenNanos() / 4 * 3, nearThresholdNanos / 2 * 3)))
                ? propose(members, sites(members, tops), measureRequests)
                : propose(members, new LinkedHashMap<>(), measureRequests);
    }

    /** Maps each member to the top member of its part. */
    private static Map<NodeId, NodeId> topsOfParts(MemberTree tree, List<Member> members, Set<NodeId> distant) {
        Map<NodeId, NodeId> tops = new LinkedHashMap<>();
        for (Member member : members) {
            NodeId top = tops.computeIfAbsent(member.id(), itself -> itself);
            for (Member child : tree.childrenOf(member)) {
                tops.put(child.id(), distant.contains(child.id()) ? child.id() : top);
            }
        }
        return tops;
    }

    /** The shorter of the times in both directions; {@link Long#MAX_VALUE} if neither is known. */
    private long rttNanosBetween(NodeId one, NodeId other) {
        return one.equals(other) ? 0 : Math.min(rttMeasuredBy(one, other), rttMeasuredBy(other, one));
    }

    private long rttMeasuredBy(NodeId from, NodeId to) {
        Map<NodeId, Long> known = times.get(from);
        return known == null ? Long.MAX_VALUE : known.getOrDefault(to, Long.MAX_VALUE);
    }

    private boolean hasMeasuredAll(NodeId member) {
        return landmarks.stream().allMatch(landmark -> rttNanosBetween(member, landmark) != Long.MAX_VALUE);
    }

    private Optional<NodeId> landmarkOf(NodeId member) {
        return landmarks.stream()
                .filter(landmark -> rttNanosBetween(member, landmark) < nearThresholdNanos)
                .findFirst();
    }

    private void dropDuplicateLandmarks() {
        for (NodeId landmark : List.copyOf(landmarks)) {
            if (!landmarkOf(landmark).equals(Optional.of(landmark))) {
                landmarks.remove(landmark);
            }
        }
    }

    private boolean areSeparate(long separationNanos) {
        return times.keySet().stream().allMatch(member -> {
            Optional<NodeId> own = landmarkOf(member);
            return landmarks.stream()
                    .allMatch(other ->
                            own.equals(Optional.of(other)) || rttNanosBetween(member, other) >= separationNanos);
        });
    }

    /**
     * Returns the site of each member that has one. The result is empty unless at least two sites have more than one
     * member, so that a single slow machine does not split the group into sites.
     */
    private Map<NodeId, Site> sites(List<Member> members, Map<NodeId, NodeId> tops) {
        Map<NodeId, Optional<NodeId>> landmarkOfTop = new LinkedHashMap<>();
        Map<NodeId, List<Member>> membersByLandmark = new LinkedHashMap<>();
        for (Member member : members) {
            landmarkOfTop
                    .computeIfAbsent(tops.getOrDefault(member.id(), member.id()), this::landmarkOf)
                    .ifPresent(landmark -> membersByLandmark
                            .computeIfAbsent(landmark, _ -> new ArrayList<>())
                            .add(member));
        }
        Map<NodeId, Site> sites = new LinkedHashMap<>();
        if (membersByLandmark.values().stream()
                        .filter(siteMembers -> siteMembers.size() > 1)
                        .count()
                >= 2) {
            Set<Site> taken = new TreeSet<>();
            membersByLandmark.values().forEach(siteMembers -> {
                Site site = chooseSite(siteMembers, taken);
                taken.add(site);
                siteMembers.forEach(member -> sites.put(member.id(), site));
            });
        }
        return sites;
    }

    /**
     * Names the site of a set of members. If they already have inferred sites, the most common of those that is not in
     * {@code taken} is kept, so that names survive a change of the root.
     */
    private static Site chooseSite(List<Member> siteMembers, Set<Site> taken) {
        Map<Site, Integer> counts = new TreeMap<>();
        siteMembers.stream()
                .map(Member::siteOrNone)
                .filter(site -> site.inferred() && !taken.contains(site))
                .forEach(site -> counts.merge(site, 1, Integer::sum));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .or(() -> siteMembers.stream()
                        .map(member -> Site.inferredNear(member.id().name()))
                        .filter(site -> !taken.contains(site))
                        .min(Comparator.naturalOrder()))
                .orElseGet(() -> Site.inferredNear(Integer.toString(taken.size())));
    }

    /** Assigns the sites if they are already in use, or once enough rounds agree. An empty map proposes no sites. */
    private Round propose(List<Member> members, Map<NodeId, Site> sites, List<SiteMessage> measureRequests) {
        Set<Site> inUse = new TreeSet<>();
        members.stream().map(Member::siteOrNone).filter(Site::inferred).forEach(inUse::add);
        Set<Site> wanted = new TreeSet<>(sites.values());
        agreeingRounds = wanted.equals(lastProposal) ? agreeingRounds + 1 : 1;
        lastProposal = wanted;
        // Load inflates round-trip times and can hide the sites. If landmarks were probed, a result without sites must
        // therefore be confirmed by further rounds, even if no sites are in use.
        boolean unchanged = wanted.equals(inUse) && (!wanted.isEmpty() || measureRequests.isEmpty());
        int rounds = inUse.isEmpty() && !wanted.isEmpty() ? ROUNDS_TO_ADOPT : ROUNDS_TO_CHANGE;
        if (!unchanged && agreeingRounds < rounds) {
            return new Round(measureRequests, false);
        }
        agreeingRounds = 0;
        times.clear();
        if (wanted.isEmpty()) {
            landmarks.clear();
        }
        return new Round(assignments(members, sites), true);
    }

    private static List<SiteMessage> assignments(List<Member> members, Map<NodeId, Site> sites) {
        Map<Site, List<NodeId>> changes = new TreeMap<>();
        for (Member member : members) {
            Site site = sites.getOrDefault(member.id(), Site.NONE);
            if (!member.siteOrNone().isLabelled() && !site.equals(member.siteOrNone())) {
                changes.computeIfAbsent(site, _ -> new ArrayList<>()).add(member.id());
            }
        }
        List<SiteMessage> messages = new ArrayList<>();
        changes.forEach((site, nodes) -> inBatches(nodes, batch -> messages.add(new SiteMessage.Assign(batch, site))));
        return messages;
    }

    private static void inBatches(List<NodeId> nodes, Consumer<List<NodeId>> consumer) {
        for (int first = 0; first < nodes.size(); first += SiteMessage.MEMBERS_MAX) {
            consumer.accept(nodes.subList(first, Math.min(nodes.size(), first + SiteMessage.MEMBERS_MAX)));
        }
    }
}
