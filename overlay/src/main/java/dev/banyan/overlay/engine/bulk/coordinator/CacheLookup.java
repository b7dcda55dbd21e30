package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches the members' caches for some content, and finds the <em>holder</em> nearest to the member that needs it (the claimant).
 *
 * <p>The query travels down the group's tree. Each member at once reports to its parent the first holder that it learns
 * of in each site. It sends its parent a <em>final response</em> when it and each of its children have finished
 * searching or have missed their deadline.
 *
 * <p>Later lookups do not wait for a child that has missed a deadline, until that child responds again. Such a child
 * can report a holder after the lookup has returned none. The lookup then returns a second result, with that holder.
 */
final class CacheLookup {
    /**
     * The time after which a lookup returns a result without a holder, if the caller of {@link #begin} expects no
     * holder. It is long enough for the members of one site to respond. Bundles, and content that members may hold
     * outside their caches ({@code authorized} claims), use {@link #THOROUGH_SEARCH_TIMEOUT} instead.
     */
    private static final Duration NEW_CONTENT_TIMEOUT = Duration.ofMillis(100);
    /**
     * How long a lookup waits for a holder in the claimant's site once a holder in another site is known. It allows for
     * a round trip to another continent.
     */
    private static final Duration NEARER_HOLDER_TIMEOUT = Duration.ofMillis(750);

    /**
     * Replaces {@link #NEW_CONTENT_TIMEOUT} for an authorized claim, and applies to every bundle. Downloading a bundle
     * is permitted only if every member has responded that it has none of the parts.
     */
    private static final Duration THOROUGH_SEARCH_TIMEOUT = Duration.ofSeconds(1);

    /** The factor by which the timeouts for responses grow while this node is short of CPU time. */
    private static final int CPU_STARVED_FACTOR = 3;

    private static final int KEYS_MAX = 1000;
    private static final int SITES_MAX = 1024;

    /**
     * The result of a lookup that this node began. A result without a holder may be followed by a second result with a
     * holder.
     *
     * @param lacksAllParts for a bundle, whether all members have confirmed that they have none of its parts
     */
    record Result(String key, Optional<NodeId> holder, boolean lacksAllParts) {}

    /** A holder, and the child that reported it; {@code via} is null if the holder is this node. */
    private record Holder(NodeId member, @Nullable NodeId via) {}

    private static final class Lookup {
        /** The lookup's sequence number; 0 if this node has seen only the report of a holder, and not the query. */
        final long number;

        final @Nullable NodeId askedBy;
        /** The deadline for each outstanding response, by the node that owes it: a child, or this node itself. */
        final Map<NodeId, Long> responseDeadlines = new TreeMap<>();

        final Map<Site, Holder> holders = new TreeMap<>();
        /**
         * For a bundle: the nodes (children, and this node itself) that have not confirmed that they have none of its
         * parts. A child confirms this for its whole subtree.
         */
        final Set<NodeId> mayHaveParts = new TreeSet<>();

        /** Whether {@link CacheLookup#update} has returned a result for this lookup. */
        boolean hasResult;
        /** When a result without a holder is due, even if responses are outstanding. */
        long earlyResultDueNanos = TreeProtocol.NEVER;

        /** The claimant's site; null unless this node began the lookup and may still choose a holder. */
        @Nullable
        Site claimantSite;

        Optional<NodeId> nearestHolder = Optional.empty();
        int nearestDistance = Integer.MAX_VALUE;
        long holderChoiceDueNanos = TreeProtocol.NEVER;

        Lookup(long number, @Nullable NodeId askedBy) {
            this.number = number;
            this.askedBy = askedBy;
        }
    }

    private final Neighbourhood neighbourhood;
    private final Consumer<CoordinatorEffect> effects;
    /** The latest lookup of each key, oldest first. */
    private final Map<String, Lookup> lookups = new LinkedHashMap<>();
    /**
     * The {@link #lookups} that have not ended: this node has yet to send its final response, or still waits for
     * responses or for a nearer holder.
     */
    private final Map<String, Lookup> unfinished = new LinkedHashMap<>();
    /** The neighbours, and this node, that have not responded since they missed a deadline. */
    private final Set<NodeId> overdue = new TreeSet<>();

    private long lastNumber;

    CacheLookup(Neighbourhood neighbourhood, Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.effects = effects;
    }

    /**
     * Starts a lookup on behalf of a claimant in the given site. {@link #update} returns the result.
     *
     * @param expectsHolder whether a member probably has the content, so that it is worth waiting for distant and busy
     *     members
     */
    void begin(TransferMessage.ClaimFetch claim, Site claimantSite, boolean expectsHolder, long nowNanos) {
        String key = claim.key();
        lastNumber++;
        Lookup lookup = new Lookup(lastNumber, null);
        lookup.claimantSite = claimantSite;
        lookup.earlyResultDueNanos = expectsHolder ? TreeProtocol.NEVER : nowNanos + NEW_CONTENT_TIMEOUT.toNanos();
        // An authorized claim may be served from a member's containerd store, which the root cannot see; wait longer.
        if (Bundle.isBundleKey(key) || (!expectsHolder && claim.authorized().isPresent())) {
            lookup.earlyResultDueNanos = nowNanos + THOROUGH_SEARCH_TIMEOUT.toNanos();
        }
        startSearch(new TransferMessage.ContentSought(key, lookup.number, claim.authorized()), lookup, nowNanos);
    }

    /** Relays a neighbour's query, and searches this node's cache. */
    void onQuery(TransferMessage.ContentSought message, NodeId askedBy, long nowNanos) {
        startSearch(message, new Lookup(message.lookup(), askedBy), nowNanos);
    }

    private void startSearch(TransferMessage.ContentSought message, Lookup lookup, long nowNanos) {
        String key = message.key();
        remember(key, lookup);
        lookup.mayHaveParts.add(neighbourhood.self);
        if (Bundle.isBundleKey(key)) {
            neighbourhood.children().forEach(lookup.mayHaveParts::add);
        }
        unfinished.put(key, lookup);
        Stream.concat(Stream.of(neighbourhood.self), neighbourhood.children())
                .filter(node -> !node.equals(lookup.askedBy) && !overdue.contains(node))
                .forEach(node -> lookup.responseDeadlines.put(
                        node, nowNanos + responseTimeout().toNanos()));
        neighbourhood.flood(message, lookup.askedBy);
        effects.accept(
                new CoordinatorEffect.SearchCache(key, message.authorized().orElse(false)));
    }

    private Duration responseTimeout() {
        return neighbourhood.isCpuStarved
                ? FetchLeases.STALL_TIMEOUT.multipliedBy(CPU_STARVED_FACTOR)
                : FetchLeases.STALL_TIMEOUT;
    }

    private void remember(String key, Lookup lookup) {
        forget(key);
        lookups.put(key, lookup);
        if (lookups.size() > KEYS_MAX) {
            forget(lookups.keySet().iterator().next());
        }
    }

    private void forget(String key) {
        lookups.remove(key);
        unfinished.remove(key);
    }

    /** Whether a lookup that this node began has no result yet. */
    boolean isRunning(String key) {
        Lookup lookup = unfinished.get(key);
        return lookup != null && lookup.claimantSite != null && !lookup.hasResult;
    }

    /** Makes the result that was returned for the key final: a holder that is reported later causes no second result. */
    void ignoreLateHolders(String key) {
        Optional.ofNullable(lookups.get(key)).ifPresent(lookup -> lookup.claimantSite = null);
    }

    /** Records that this node has searched its own cache. */
    void onLocalSearchEnded(String key, boolean lacksAllParts) {
        recordResponse(neighbourhood.self, unfinished.get(key), lacksAllParts);
    }

    /** Records a child's final response, which states that the search in its subtree has ended. */
    void onFinalResponse(TransferMessage.CachesSearched message, NodeId child) {
        Lookup lookup = unfinished.get(message.key());
        recordResponse(
                child,
                lookup != null && lookup.number == message.lookup() ? lookup : null,
                message.lacksAllParts().orElse(false));
    }

    private void recordResponse(NodeId node, @Nullable Lookup lookup, boolean lacksAllParts) {
        overdue.remove(node);
        if (lookup != null) {
            lookup.responseDeadlines.remove(node);
            if (lacksAllParts) {
                lookup.mayHaveParts.remove(node);
            }
        }
    }

    void neighbourLost(NodeId peer) {
        overdue.remove(peer);
        unfinished.values().forEach(lookup -> lookup.responseDeadlines.remove(peer));
    }

    /**
     * Tries to record a cache holder and, if that succeeds, forwards the report to the parent.
     *
     * @param via the child that reported the holder; null if the holder is this node
     * @param site the holder's site according to the root's member list
     * @return whether the holder was recorded, which requires that it is the first of its site and that fewer than
     *     {@link #SITES_MAX} sites have a holder
     */
    boolean recordHolder(TransferMessage.ContentKept message, @Nullable NodeId via, Site site, long nowNanos) {
        Lookup lookup = lookups.get(message.key());
        if (lookup == null) {
            // This node has not seen the query: the child received it while it still had another parent.
            lookup = new Lookup(0, null);
            remember(message.key(), lookup);
        }
        Holder holder = new Holder(message.member(), via);
        if (lookup.holders.size() >= SITES_MAX
                || lookup.holders.putIfAbsent(message.site().orElse(Site.NONE), holder) != null) {
            return false;
        }
        neighbourhood.sendToParent(message);
        Site claimantSite = lookup.claimantSite;
        if (claimantSite != null && claimantSite.distanceTo(site) < lookup.nearestDistance) {
            lookup.nearestHolder = Optional.of(message.member());
            lookup.earlyResultDueNanos = TreeProtocol.NEVER;
            lookup.nearestDistance = claimantSite.distanceTo(site);
            long waitNanos = lookup.nearestDistance == 0 ? 0 : NEARER_HOLDER_TIMEOUT.toNanos();
            lookup.holderChoiceDueNanos = Math.min(lookup.holderChoiceDueNanos, nowNanos + waitNanos);
            unfinished.put(message.key(), lookup);
        }
        return true;
    }

    /** Sends the final responses that are due, and returns the results that are due. */
    List<Result> update(long nowNanos) {
        if (unfinished.isEmpty()) {
            return List.of();
        }
        List<Result> results = new ArrayList<>();
        new LinkedHashMap<>(unfinished).forEach((key, lookup) -> {
            lookup.responseDeadlines.forEach((node, deadlineNanos) -> {
                if (nowNanos >= deadlineNanos) {
                    overdue.add(node);
                }
            });
            lookup.responseDeadlines.values().removeIf(deadlineNanos -> nowNanos >= deadlineNanos);
            if (nowNanos >= endDueNanos(lookup)) {
                end(key, lookup, results);
            } else if (nowNanos >= lookup.earlyResultDueNanos) {
                addResult(key, lookup, results);
            }
        });
        return List.copyOf(results);
    }

    private void end(String key, Lookup lookup, List<Result> results) {
        unfinished.remove(key);
        NodeId askedBy = lookup.askedBy;
        if (askedBy == null) {
            addResult(key, lookup, results);
        } else if (neighbourhood.role(askedBy) != null) {
            Optional<Boolean> lacksAllParts = lookup.mayHaveParts.isEmpty() ? Optional.of(true) : Optional.empty();
            neighbourhood.send(askedBy, new TransferMessage.CachesSearched(key, lookup.number, lacksAllParts));
        }
    }

    private static void addResult(String key, Lookup lookup, List<Result> results) {
        if (!lookup.hasResult || lookup.nearestHolder.isPresent()) {
            results.add(new Result(key, lookup.nearestHolder, lookup.mayHaveParts.isEmpty()));
        }
        lookup.hasResult = true;
        lookup.earlyResultDueNanos = TreeProtocol.NEVER;
        if (lookup.nearestHolder.isPresent()) {
            lookup.claimantSite = null;
        }
    }

    private long endDueNanos(Lookup lookup) {
        boolean mayFindNearer = lookup.nearestHolder.isPresent() && (lookup.hasResult || !overdue.isEmpty());
        return lookup.responseDeadlines.isEmpty() && !mayFindNearer
                ? Long.MIN_VALUE
                : lookup.responseDeadlines.values().stream().reduce(lookup.holderChoiceDueNanos, Math::min);
    }

    long nextWakeNanos(long nowNanos) {
        long next = TreeProtocol.NEVER;
        for (Lookup lookup : unfinished.values()) {
            next = Math.min(next, Math.min(endDueNanos(lookup), lookup.earlyResultDueNanos));
        }
        return Math.max(nowNanos, next);
    }

    /** Whether this node has reported itself as a holder. */
    boolean isSelfHolder(String key) {
        return holdersOf(key).anyMatch(holder -> holder.via() == null);
    }

    /** Returns the child on the path to a holder; null if the holder is unknown or is this node. */
    @Nullable
    NodeId childTowards(String key, NodeId member) {
        return holdersOf(key)
                .filter(holder -> holder.member().equals(member))
                .findFirst()
                .map(Holder::via)
                .orElse(null);
    }

    private Stream<Holder> holdersOf(String key) {
        Lookup lookup = lookups.get(key);
        return lookup == null ? Stream.empty() : lookup.holders.values().stream();
    }
}
