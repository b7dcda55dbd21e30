package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.plan.StripePlan.Seat;
import dev.banyan.overlay.engine.bulk.plan.StripeTrees.Role;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans a transfer site by site, so that each stripe enters each region and each site once. Site names are paths, and a
 * <em>region</em> is a common prefix, such as "eu" in "eu/west".
 *
 * <p>A large site is divided into <em>blocks</em> of nearby members. Regions, sites and blocks are nested
 * <em>units</em>, and the units directly inside a unit are its <em>parts</em>. {@link StripeTrees} connect the parts of
 * each unit, and the members of each block. Planning time is linear in the number of members.
 *
 * <p>A member <em>can send</em> if it has capacity for children; the source can send if it accepts connections. A relay
 * is a member, other than the source, that can send. A <em>branch</em> is a site, other than the source's, whose relays
 * are all behind NAT. A branch is planned separately from the other sites. All stripes enter the branch through one
 * member, the <em>gateway</em>, whose parent is chosen later by {@link Detours}.
 */
final class SitePlanner {
    /**
     * A block is full when it has this many members that can send. A block consists of members that
     * are near each other in the group's tree, which keeps most links short in a large site.
     */
    private static final int SENDERS_PER_BLOCK_MAX = 1000;

    /** A region, a site or a block. A unit and its trees are reused from plan to plan while it has members. */
    private final class Unit {
        final String path;
        final Map<String, Unit> parts = new LinkedHashMap<>();
        final Map<NodeId, Role> members = new LinkedHashMap<>();
        final StripeTrees<String> partTrees = new StripeTrees<>(stripes);
        final StripeTrees<NodeId> memberTrees = new StripeTrees<>(stripes);

        /** Whether this unit holds the blocks of a spoke: a site that cannot reach all other sites. */
        boolean spoke;

        /** The gateway if this unit is a branch; otherwise null. */
        @Nullable
        NodeId gateway;

        Unit(String path) {
            this.path = path;
        }

        Unit part(String name) {
            return parts.computeIfAbsent(path + "/" + name, Unit::new);
        }

        Unit partAt(String partPath) {
            return Objects.requireNonNull(parts.get(partPath));
        }

        void clear() {
            members.clear();
            parts.values().forEach(Unit::clear);
        }

        /** Removes the empty parts, and returns whether this unit is empty. */
        boolean prune() {
            parts.values().removeIf(Unit::prune);
            return parts.isEmpty() && members.isEmpty();
        }

        /**
         * Returns the role of this unit as a vertex in the enclosing unit's trees. That is the first role, in the
         * declaration order of {@link Role}, that any of its members has. A member that already has the content ({@link
         * Role#HOLDER}) counts as an ordinary relay here, because it serves that content only to its own site.
         */
        Role role() {
            Set<Role> roles = EnumSet.noneOf(Role.class);
            roles.addAll(members.values());
            for (Unit part : parts.values()) {
                roles.add(part.role());
            }
            Role best = Collections.min(roles);
            return best == Role.HOLDER ? Role.RELAY : best;
        }

        boolean hasOnlySpokes() {
            return spoke || (!parts.isEmpty() && parts.values().stream().allMatch(Unit::hasOnlySpokes));
        }

        /** Updates the trees of this unit and its parts. {@code exported} lists, per stripe, the outside units that this unit sends to. */
        void plan(List<List<String>> exported) {
            if (parts.isEmpty()) {
                memberTrees.update(members, exported);
                return;
            }
            Map<String, Role> roles = new LinkedHashMap<>();
            Map<String, List<List<String>>> targetsOfPart = new LinkedHashMap<>();
            boolean hasHub = !parts.values().stream().allMatch(Unit::hasOnlySpokes);
            parts.forEach((key, part) -> {
                Role role = part.role();
                roles.put(key, hasHub && role != Role.SOURCE && part.hasOnlySpokes() ? Role.LEAF : role);
                targetsOfPart.put(key, noExports());
            });
            partTrees.update(roles, exported);
            for (int stripe = 0; stripe < stripes; stripe++) {
                for (String target : exported.get(stripe)) {
                    Objects.requireNonNull(targetsOfPart.get(partTrees.exporter(target, stripe)))
                            .get(stripe)
                            .add(target);
                }
                for (String part : parts.keySet()) {
                    String parent = partTrees.parent(part, stripe);
                    if (parent != null) {
                        Objects.requireNonNull(targetsOfPart.get(parent))
                                .get(stripe)
                                .add(part);
                    }
                }
            }
            targetsOfPart.forEach((key, targets) -> partAt(key).plan(targets));
        }

        /** Returns the member of this unit that sends the stripe to the outside unit with the path {@code target}. */
        NodeId exporter(String target, int stripe) {
            return parts.isEmpty()
                    ? memberTrees.exporter(target, stripe)
                    : partAt(partTrees.exporter(target, stripe)).exporter(target, stripe);
        }

        /**
         * Appends each member's parent in the stripe to the member's list in {@code parents}. {@code upstream} is the
         * member that sends the stripe to this unit; it is null if no member outside the unit does so.
         */
        void collectParents(int stripe, @Nullable NodeId upstream, Map<NodeId, List<@Nullable NodeId>> parents) {
            for (NodeId member : memberTrees.keys()) {
                NodeId parent = memberTrees.parent(member, stripe);
                parents.computeIfAbsent(member, _ -> new ArrayList<>()).add(parent == null ? upstream : parent);
            }
            parts.forEach((key, part) -> {
                String parent = partTrees.parent(key, stripe);
                part.collectParents(
                        stripe, parent == null ? upstream : partAt(parent).exporter(key, stripe), parents);
            });
        }
    }

    private final NodeId source;
    private final int stripes;
    private final Unit rootUnit;
    private final Map<Site, Unit> branches = new TreeMap<>();

    /** The block number of each member, which is kept from plan to plan. */
    private final Map<NodeId, Integer> blockOfMember = new LinkedHashMap<>();

    SitePlanner(NodeId source, int stripes) {
        this.source = source;
        this.stripes = stripes;
        this.rootUnit = new Unit("");
    }

    /**
     * Plans the transfer, and returns each member's seat (its parent in each stripe), grouped by site.
     *
     * @param roster the participants of the transfer
     * @param weak slow members, which relay only if no other member of their block can
     * @param spokes sites that cannot reach all other sites. Such a site sends to other sites only if it contains the
     *     source, or if the enclosing unit contains nothing but spokes.
     */
    List<Seat> seats(SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak, Set<Site> spokes) {
        rootUnit.clear();
        branches.values().forEach(Unit::clear);
        blockOfMember.keySet().retainAll(roster.keySet());
        bySite(roster).forEach((site, members) -> {
            if (isBranch(members)) {
                addBranch(branches.computeIfAbsent(site, _ -> new Unit("")), members, weak);
            } else {
                addSite(site, members, weak, spokes.contains(site));
            }
        });
        rootUnit.prune();
        branches.values().removeIf(Unit::prune);
        Map<NodeId, List<@Nullable NodeId>> parents = new LinkedHashMap<>();
        for (Unit unit :
                Stream.concat(Stream.of(rootUnit), branches.values().stream()).toList()) {
            unit.plan(noExports());
            for (int stripe = 0; stripe < stripes; stripe++) {
                unit.collectParents(stripe, null, parents);
            }
        }
        Map<NodeId, Integer> seatIndices = new LinkedHashMap<>();
        parents.keySet().forEach(node -> seatIndices.put(node, seatIndices.size()));
        List<Seat> seats = new ArrayList<>();
        parents.forEach((node, parentPerStripe) -> {
            Member member = Objects.requireNonNull(roster.get(node)).member();
            List<Integer> indices = new ArrayList<>();
            for (NodeId parent : parentPerStripe) {
                boolean connects = parent != null && (parent.isDialable() || node.isDialable());
                indices.add(connects ? seatIndices.getOrDefault(parent, StripePlan.NO_PARENT) : StripePlan.NO_PARENT);
            }
            seats.add(new Seat(node, member.dataAddress(), indices, Optional.of(member.siteOrNone())));
        });
        return seats;
    }

    private List<List<String>> noExports() {
        return Stream.<List<String>>generate(ArrayList::new).limit(stripes).toList();
    }

    private boolean canSend(RosterMember member) {
        return member.id().equals(source)
                ? source.isDialable()
                : member.member().slots() > 0;
    }

    private boolean isBranch(List<RosterMember> members) {
        return members.stream()
                .allMatch(member ->
                        !member.id().equals(source) && (member.member().isBehindNat() || !canSend(member)));
    }

    /**
     * Groups the members by site. If no member of a site can send, its members are moved to the nearest site in which a
     * member can send and is not behind NAT. If there is no such site, they are moved to the source's site. The source
     * is never moved.
     */
    private SortedMap<Site, List<RosterMember>> bySite(SortedMap<NodeId, RosterMember> roster) {
        Site sourceSite = Objects.requireNonNull(roster.get(source)).site();
        SortedSet<Site> adoptingSites = new TreeSet<>();
        Map<Site, Site> plannedSiteOf = new LinkedHashMap<>();
        for (RosterMember member : roster.values()) {
            if (canSend(member)) {
                plannedSiteOf.put(member.site(), member.site());
                if (!member.member().isBehindNat()) {
                    adoptingSites.add(member.site());
                }
            }
        }
        SortedMap<Site, List<RosterMember>> sites = new TreeMap<>();
        for (RosterMember member : RosterOrder.depthFirst(roster)) {
            Site plannedSite = member.id().equals(source)
                    ? sourceSite
                    : plannedSiteOf.computeIfAbsent(
                            member.site(),
                            site -> adoptingSites.stream()
                                    .min(Comparator.comparingInt(site::distanceTo)
                                            .thenComparingInt(sourceSite::distanceTo))
                                    .orElse(sourceSite));
            sites.computeIfAbsent(plannedSite, _ -> new ArrayList<>()).add(member);
        }
        return sites;
    }

    private void addSite(Site site, List<RosterMember> members, Set<NodeId> weak, boolean spoke) {
        Unit unit = rootUnit;
        for (String level : site.path().split("/", -1)) {
            unit = unit.part(level);
        }
        // Put the site's own blocks into a part named "", to separate the blocks of "eu" from subsites such as
        // "eu/west". The name cannot clash, because no level of a site path is empty.
        Unit siteUnit = unit.part("");
        siteUnit.spoke = spoke;
        addBlocks(siteUnit, members, weak);
    }

    /**
     * Adds a branch and chooses its gateway among the relays. A relay that already has the content is preferred, then
     * the previous gateway, then the first relay in depth-first order of the group's tree.
     */
    private void addBranch(Unit branch, List<RosterMember> members, Set<NodeId> weak) {
        branch.gateway = members.stream()
                .filter(this::canSend)
                .min(Comparator.comparing((RosterMember member) -> !member.holdsContent())
                        .thenComparing(member -> !member.id().equals(branch.gateway)))
                .map(RosterMember::id)
                .orElse(null);
        addBlocks(branch, members, weak);
    }

    private void addBlocks(Unit siteUnit, List<RosterMember> members, Set<NodeId> weak) {
        assignBlocks(members);
        Map<Integer, Unit> units = new TreeMap<>();
        for (RosterMember member : members) {
            units.computeIfAbsent(blockOfMember.get(member.id()), block -> siteUnit.part(String.valueOf(block)))
                    .members
                    .put(member.id(), member.id().equals(siteUnit.gateway) ? Role.HOLDER : roleOf(member, weak));
        }
    }

    /**
     * Assigns a block to each member that is new, or whose block no longer has a member that can send. The member joins
     * the block of its predecessor in the list. If that block is full and the member can send, it starts a new block
     * instead. Thus every block has a member that can send, unless the whole list has none.
     */
    private void assignBlocks(List<RosterMember> members) {
        NavigableMap<Integer, Integer> sendersPerBlock = new TreeMap<>();
        for (RosterMember member : members) {
            Integer block = blockOfMember.get(member.id());
            if (block != null && canSend(member)) {
                sendersPerBlock.merge(block, 1, Integer::sum);
            }
        }
        int current = sendersPerBlock.isEmpty() ? 0 : sendersPerBlock.firstKey();
        for (RosterMember member : members) {
            Integer block = blockOfMember.get(member.id());
            if (block != null && sendersPerBlock.containsKey(block)) {
                current = block;
            } else if (canSend(member)) {
                current = sendersPerBlock.getOrDefault(current, 0) < SENDERS_PER_BLOCK_MAX
                        ? current
                        : sendersPerBlock.lastKey() + 1;
                sendersPerBlock.merge(current, 1, Integer::sum);
            }
            blockOfMember.put(member.id(), current);
        }
    }

    private Role roleOf(RosterMember member, Set<NodeId> weak) {
        if (member.id().equals(source)) {
            return Role.SOURCE;
        } else if (!canSend(member)) {
            return member.id().isDialable() ? Role.LEAF : Role.OUTBOUND;
        } else if (member.holdsContent()) {
            return Role.HOLDER;
        }
        return weak.contains(member.id()) ? Role.WEAK : Role.RELAY;
    }
}
