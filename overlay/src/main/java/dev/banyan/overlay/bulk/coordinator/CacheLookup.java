package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a member that has cached the content which another member starts to download. All members are queried, and the first that has it
 * in the nearest site becomes the source instead. Recipients keep the bytes that were downloaded until then.
 */
final class CacheLookup {
    /** How long the way to a keeper is remembered, and others that keep the same are not listened to. */
    private static final Duration REMEMBERED = Duration.ofSeconds(2);

    private static final int KEYS_MAX = 1000;
    private static final int SITES_MAX = 1024;

    /** @param via the child that told of it; null for this node */
    private record Keeper(NodeId member, @Nullable NodeId via, long heardNanos) {
        boolean isPast(long nowNanos) {
            return nowNanos - heardNanos >= REMEMBERED.toNanos();
        }
    }

    private final Neighbourhood neighbourhood;
    private final Consumer<CoordinatorEffect> effects;
    /** By key, the first keeper of each site. */
    private final TreeMap<String, TreeMap<Site, Keeper>> keepers = new TreeMap<>();

    CacheLookup(Neighbourhood neighbourhood, Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.effects = effects;
    }

    /** Queries all members. {@code askedBy} is the neighbour that sent the query, or null if this node assigns the download. */
    void seek(String key, @Nullable NodeId askedBy) {
        neighbourhood.passOn(new TransferMessage.ContentSought(key), askedBy);
        effects.accept(new CoordinatorEffect.LookInStore(key));
    }

    /**
     * A member keeps the content.
     *
     * @param via the child that tells it; null if it is this node
     * @return whether it is the first of its site, and this node is to decide
     */
    boolean found(TransferMessage.ContentKept message, @Nullable NodeId via, long nowNanos) {
        keepers.values().forEach(bySite -> bySite.values().removeIf(keeper -> keeper.isPast(nowNanos)));
        keepers.values().removeIf(Map::isEmpty);
        if (keepers.size() >= KEYS_MAX) {
            return false;
        }
        TreeMap<Site, Keeper> bySite = keepers.computeIfAbsent(message.key(), absent -> new TreeMap<>());
        Keeper keeper = new Keeper(message.member(), via, nowNanos);
        if (bySite.size() >= SITES_MAX || bySite.putIfAbsent(message.site().orElse(Site.NONE), keeper) != null) {
            return false;
        }
        neighbourhood.tellParent(message);
        return !neighbourhood.hasParent();
    }

    /** Whether this node has told that it keeps the content. */
    boolean isKeptHere(String key) {
        return keepersOf(key).anyMatch(keeper -> keeper.via() == null);
    }

    /** The child on the way to that keeper; null if it is none that this node knows. */
    @Nullable
    NodeId wayTo(String key, NodeId member) {
        return keepersOf(key)
                .filter(keeper -> keeper.member().equals(member))
                .findFirst()
                .map(Keeper::via)
                .orElse(null);
    }

    private Stream<Keeper> keepersOf(String key) {
        return Optional.ofNullable(keepers.get(key)).stream().flatMap(bySite -> bySite.values().stream());
    }
}
