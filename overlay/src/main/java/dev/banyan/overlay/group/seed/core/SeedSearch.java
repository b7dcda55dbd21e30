package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides where and when this node asks for a list of one group's members. A member without a parent asks a few
 * addresses at a time, with a randomised exponential back-off. A root announces itself periodically. An attached member
 * sends nothing, unless its tree may be cut off.
 */
final class SeedSearch {
    static final long ANNOUNCE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final long RETRY_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Backoff BACKOFF = new Backoff(TimeUnit.MILLISECONDS.toNanos(500), RETRY_MAX_NANOS);

    /** How long a member searches among its contacts before it asks the seeds for more members. */
    private static final long CONTACTS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** How long a node whose seed knows no members waits for the other seeds before it founds the tree. */
    private static final long FOUNDING_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int ASKED_AT_ONCE = 3;

    /** How many seeds a root announces itself to per round: the usual 3 to 7 core nodes. More seeds take turns. */
    private static final int ANNOUNCED_AT_ONCE = 7;

    /** How many unanswered requests are remembered. Responses to older ones are ignored. */
    private static final int UNANSWERED_MAX = 16;

    /** An attached member stops asking after this many responses, because by then its tree would have merged with any other. */
    private static final int RESPONSES_WHILE_ATTACHED = 3;

    private enum Position {
        SEARCHING,
        ATTACHED,
        ROOT
    }

    private final NodeId self;
    private final RandomGenerator random;

    /** The address of each unanswered request, by the request's sequence number, oldest first. */
    private final Map<Long, String> unanswered = new BoundedMap<>(UNANSWERED_MAX);

    /** The members that the responses of the current round have listed. */
    private final Set<NodeId> listedMembers = new LinkedHashSet<>();

    private List<NodeId> contacts = List.of();
    private Position position = Position.SEARCHING;
    private boolean hasMembersOrPosition;
    private boolean answeredInRound;
    private int round;
    private int nextSeedIndex;
    private int nextRememberedIndex;
    private long nextRoundNanos;
    private long foundingDueNanos = TreeProtocol.NEVER;
    private boolean hadCoreRoot;

    /** The number of responses still to be obtained. Positive while this node's tree may be cut off from the seeds. */
    private int responsesWanted;

    SeedSearch(long nowNanos, NodeId self, RandomGenerator random) {
        this.self = self;
        this.random = random;
        this.nextRoundNanos = nowNanos;
        this.nextSeedIndex = random.nextInt(SeedMessage.LIST_MAX);
        this.nextRememberedIndex = random.nextInt(SeedMessage.LIST_MAX);
    }

    NodeId self() {
        return self;
    }

    boolean isRoot() {
        return position == Position.ROOT;
    }

    /**
     * Whether this edge node's root is also an edge node, although an earlier root was a core node or this node is
     * behind NAT. Becomes false after {@link #RESPONSES_WHILE_ATTACHED} responses.
     */
    boolean mayBeCutOff() {
        return responsesWanted > 0;
    }

    /** Whether this node has neither a position in the tree nor members from a seed. */
    boolean isWaitingForSeeds() {
        return !hasMembersOrPosition && position == Position.SEARCHING;
    }

    /** The group's contacts, oldest first. */
    List<NodeId> contacts() {
        return contacts;
    }

    void contacts(List<NodeId> oldestFirst) {
        contacts = oldestFirst;
    }

    void treeChanged(long nowNanos, TreeEvent event, boolean isBehindNat) {
        if (event instanceof TreeEvent.RootChanged changed) {
            hadCoreRoot |= !changed.root().isEdge();
            boolean mayBeCutOff = self.isEdge() && changed.root().isEdge() && (hadCoreRoot || isBehindNat);
            responsesWanted = mayBeCutOff ? RESPONSES_WHILE_ATTACHED : 0;
            if (position == Position.ATTACHED) {
                nextRoundNanos = nextRoundNanosWhileAttached(nowNanos);
            }
        }
        if (event instanceof TreeEvent.ParentChanged changed && changed.to().isPresent()) {
            moveTo(Position.ATTACHED, nextRoundNanosWhileAttached(nowNanos));
        } else if (event instanceof TreeEvent.RootChanged changed
                && changed.root().equals(self)) {
            moveTo(Position.ROOT, nowNanos);
        } else if (event instanceof TreeEvent.Orphaned && position == Position.ATTACHED) {
            moveTo(Position.SEARCHING, nowNanos + Backoff.jittered(CONTACTS_TIMEOUT_NANOS, random));
        }
    }

    /**
     * When an attached member next asks a seed, in case its root cannot reach any seed. The interval grows with the
     * number of contacts, so that all members of a small tree together ask about as often as the root.
     */
    private long nextRoundNanosWhileAttached(long nowNanos) {
        return responsesWanted > 0
                ? nowNanos + Backoff.jittered(ANNOUNCE_EVERY_NANOS * Math.max(2, contacts.size()), random)
                : TreeProtocol.NEVER;
    }

    private void moveTo(Position to, long firstRoundNanos) {
        position = to;
        hasMembersOrPosition = true;
        round = 0;
        nextRoundNanos = firstRoundNanos;
        foundingDueNanos = TreeProtocol.NEVER;
    }

    void seedsChanged(long nowNanos) {
        if (isWaitingForSeeds()) {
            round = 0;
            nextRoundNanos = nowNanos;
        }
    }

    long nextWakeNanos() {
        return Math.min(nextRoundNanos, foundingDueNanos);
    }

    /**
     * Returns the addresses to ask now, if a round is due.
     *
     * @param seeds the configured seeds and the core nodes
     * @param rememberedMembers the addresses of other members that this node has saved
     */
    List<SeedAddress> startRoundIfDue(long nowNanos, List<SeedAddress> seeds, List<SeedAddress> rememberedMembers) {
        if (nowNanos < nextRoundNanos) {
            return List.of();
        }
        int fromSeeds;
        int fromRemembered;
        if (isRoot()) {
            fromSeeds = ANNOUNCED_AT_ONCE;
            fromRemembered = 1;
            // The first announcements follow each other quickly: after a simultaneous start there are many trees.
            nextRoundNanos =
                    nowNanos + Math.min(ANNOUNCE_EVERY_NANOS, Backoff.jittered(BACKOFF.delayNanos(round) * 4, random));
        } else if (position == Position.ATTACHED) {
            fromSeeds = 1;
            fromRemembered = 0;
            nextRoundNanos = nextRoundNanosWhileAttached(nowNanos);
        } else if (answeredInRound) {
            // The last round had a response, and the node is searching among the members listed, so one seed suffices.
            fromSeeds = 1;
            fromRemembered = 0;
            nextRoundNanos = nowNanos + Backoff.jittered(BACKOFF.delayNanos(round), random);
        } else {
            fromSeeds = Math.min(
                    seeds.size(), round == 0 ? ASKED_AT_ONCE : Math.max(1, ASKED_AT_ONCE - rememberedMembers.size()));
            fromRemembered = ASKED_AT_ONCE - fromSeeds;
            nextRoundNanos = nowNanos + Backoff.jittered(BACKOFF.delayNanos(round), random);
        }
        round++;
        answeredInRound = false;
        listedMembers.clear();
        List<SeedAddress> due = new ArrayList<>();
        for (int i = 0; i < Math.min(fromSeeds, seeds.size()); i++) {
            due.add(seeds.get(Math.floorMod(nextSeedIndex++, seeds.size())));
        }
        for (int i = 0; i < Math.min(fromRemembered, rememberedMembers.size()); i++) {
            due.add(rememberedMembers.get(Math.floorMod(nextRememberedIndex++, rememberedMembers.size())));
        }
        return List.copyOf(due);
    }

    void recordRequest(long sequence, String address) {
        unanswered.put(sequence, address);
    }

    /** Returns the address that was asked, if this search is waiting for that response. */
    Optional<String> takeRequest(long sequence) {
        return Optional.ofNullable(unanswered.remove(sequence));
    }

    void onUnreachable(long nowNanos, String address) {
        unanswered.values().removeIf(address::equals);
        makeFoundingDueIfAllAnswered(nowNanos);
    }

    /** Delays the next round at the request of a seed that is busy, or admits no edge nodes yet. */
    void onDeferred(long nowNanos, long waitNanos) {
        if (position == Position.SEARCHING && !answeredInRound) {
            long wait = Math.max(BACKOFF.firstNanos(), Math.min(waitNanos, RETRY_MAX_NANOS));
            nextRoundNanos = nowNanos + wait + random.nextLong(wait / 4);
        }
    }

    /** A response has listed members. Returns all members listed in this round of requests, or empty if none is new. */
    Optional<List<NodeId>> onMembersListed(long nowNanos, List<NodeId> members) {
        answeredInRound = true;
        if (responsesWanted > 0 && --responsesWanted == 0 && position == Position.ATTACHED) {
            nextRoundNanos = TreeProtocol.NEVER;
        }
        int before = listedMembers.size();
        for (NodeId member : members) {
            if (member.isDialable()
                    && !member.name().equals(self.name())
                    && listedMembers.size() < SeedMessage.LIST_MAX) {
                listedMembers.add(member);
            }
        }
        if (listedMembers.isEmpty() && isWaitingForSeeds() && self.isDialable()) {
            // Wait for the other seeds before founding a tree: this seed may know no members because it restarted.
            foundingDueNanos = Math.min(foundingDueNanos, nowNanos + FOUNDING_DELAY_NANOS);
            makeFoundingDueIfAllAnswered(nowNanos);
        }
        if (listedMembers.size() == before) {
            return Optional.empty();
        }
        endWaitForSeeds(nowNanos);
        return Optional.of(List.copyOf(listedMembers));
    }

    private void makeFoundingDueIfAllAnswered(long nowNanos) {
        if (foundingDueNanos != TreeProtocol.NEVER && unanswered.isEmpty()) {
            foundingDueNanos = nowNanos;
        }
    }

    /** Returns whether the node must now found a tree, because its seeds know no members. If so, ends the wait. */
    boolean takeFoundingIfDue(long nowNanos) {
        if (nowNanos < foundingDueNanos) {
            return false;
        }
        endWaitForSeeds(nowNanos);
        return true;
    }

    private void endWaitForSeeds(long nowNanos) {
        hasMembersOrPosition = true;
        foundingDueNanos = TreeProtocol.NEVER;
        if (position == Position.SEARCHING) {
            nextRoundNanos = Math.max(nextRoundNanos, nowNanos + Backoff.jittered(CONTACTS_TIMEOUT_NANOS, random));
        }
    }
}
