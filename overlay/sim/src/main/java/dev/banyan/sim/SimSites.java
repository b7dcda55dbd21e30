package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Places simulated members in sites of unequal sizes, and counts the file data that enters each site and region. A site
 * is one zone of a region, or a whole region if regions have only one zone. Member 0 is in the first site.
 */
public final class SimSites implements SimTraffic {
    private static final long INSIDE_SITE_NANOS = 200_000;
    private static final long BETWEEN_ZONES_NANOS = 500_000;
    private static final long BETWEEN_REGIONS_NANOS = 20_000_000;

    /** The relative sizes of the sites. The pattern repeats if there are more than four sites. */
    private static final int[] WEIGHTS = {3, 1, 4, 2};

    private final List<Site> sites = new ArrayList<>();
    private final int zonesPerRegion;
    private final int[] siteOfMember;

    /** The bytes of file data that have entered each site or region. */
    private final SortedMap<String, Long> enteredBytes = new TreeMap<>();

    /**
     * Assigns the members to sites randomly, with at least one member in each site.
     *
     * @param zonesPerRegion the number of zones in each region; with 1, a region is a single site
     * @throws IllegalArgumentException if there are fewer members than sites
     */
    public SimSites(int regions, int zonesPerRegion, int members, long seed) {
        if (regions < 1 || zonesPerRegion < 1 || members < regions * zonesPerRegion) {
            throw new IllegalArgumentException(
                    regions * zonesPerRegion + " sites need at least as many members, was " + members);
        }
        this.zonesPerRegion = zonesPerRegion;
        List<Integer> weightedSites = new ArrayList<>();
        for (int site = 0; site < regions * zonesPerRegion; site++) {
            String region = (zonesPerRegion == 1 ? "site-" : "region-") + (site / zonesPerRegion + 1);
            sites.add(Site.labelled(zonesPerRegion == 1 ? region : region + "/zone-" + (site % zonesPerRegion + 1)));
            weightedSites.addAll(Collections.nCopies(WEIGHTS[site % WEIGHTS.length], site));
        }
        SplittableRandom random = new SplittableRandom(seed);
        this.siteOfMember = IntStream.range(0, members)
                .map(member -> member < sites.size() ? member : weightedSites.get(random.nextInt(weightedSites.size())))
                .toArray();
    }

    public Site siteOf(int member) {
        return sites.get(siteOfMember[member]);
    }

    /** The one-way delay: 0.2 ms inside a site, 0.5 ms between the zones of a region, and 20 ms between regions. */
    public long oneWayNanos(int from, int to) {
        int one = siteOfMember[from];
        int other = siteOfMember[to];
        return one == other
                ? INSIDE_SITE_NANOS
                : one / zonesPerRegion == other / zonesPerRegion ? BETWEEN_ZONES_NANOS : BETWEEN_REGIONS_NANOS;
    }

    /** The names of all regions and sites, each region before its zones. */
    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>();
        sites.forEach(site -> names.addAll(regionAndSiteNames(site)));
        return names;
    }

    private static List<String> regionAndSiteNames(Site site) {
        List<String> scopes = site.scopes();
        return scopes.subList(1, scopes.size());
    }

    /** The indices of the members in a region or site. */
    public List<Integer> membersOf(String name) {
        return IntStream.range(0, siteOfMember.length)
                .filter(member -> regionAndSiteNames(siteOf(member)).contains(name))
                .boxed()
                .toList();
    }

    /** Returns the regions and sites that contain the recipient but not the sender. */
    private List<String> scopesEntered(NodeId from, NodeId to) {
        Site sender = siteOf(SimNames.index(from));
        Site recipient = siteOf(SimNames.index(to));
        return sender.equals(recipient)
                ? List.of()
                : regionAndSiteNames(recipient).subList(0, recipient.distanceTo(sender) - 1);
    }

    @Override
    public void chunkArrived(NodeId from, NodeId to, int bytes) {
        scopesEntered(from, to).forEach(name -> enteredBytes.merge(name, (long) bytes, Long::sum));
    }

    /** The file data that has entered a region or site since the last {@link #resetCounts}, in bytes. */
    public long enteredBytes(String name) {
        return enteredBytes.getOrDefault(name, 0L);
    }

    public void resetCounts() {
        enteredBytes.clear();
    }

    /** Returns, for each region and site, the number of members inside it whose parent is outside it. */
    public SortedMap<String, Integer> enteringEdgeCounts(SimGroup group) {
        SortedMap<String, Integer> edgeCounts = new TreeMap<>();
        names().forEach(name -> edgeCounts.put(name, 0));
        for (SimNode node : group.alive()) {
            node.attachment()
                    .parent()
                    .ifPresent(parent ->
                            scopesEntered(parent, node.id()).forEach(name -> edgeCounts.merge(name, 1, Integer::sum)));
        }
        return edgeCounts;
    }

    /**
     * Whether the members form one tree that enters each region and site over at most one parent-child edge, and never
     * re-enters the root's own region or site.
     */
    public boolean isEnteredOnce(SimGroup group) {
        return group.treeDefect().isEmpty()
                && group.alive()
                        .getFirst()
                        .attachment()
                        .root()
                        .map(root -> regionAndSiteNames(siteOf(SimNames.index(root.id()))))
                        .filter(rootScopes -> enteringEdgeCounts(group).entrySet().stream()
                                .allMatch(entry -> entry.getValue() <= (rootScopes.contains(entry.getKey()) ? 0 : 1)))
                        .isPresent();
    }

    /** Places the members of an empty group in these sites, limits their uplinks, and counts their traffic. */
    public void applyTo(SimGroup group, long uplinkBitsPerSecond) {
        group.watchTraffic(this);
        group.setSites(this::siteOf);
        IntStream.range(0, siteOfMember.length)
                .forEach(member -> group.simulation().limitUplink(member, uplinkBitsPerSecond));
    }
}
