package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a member that has cached the content which another member starts to download. All members are queried, and the first that has it
 * becomes the source instead. Recipients keep the bytes that were downloaded until then.
 */
final class CacheLookup {
    /** How long the way to a keeper is remembered, and others that keep the same are not listened to. */
    private static final Duration REMEMBERED = Duration.ofSeconds(2);

    private static final int KEYS_MAX = 1000;

    /** @param via the child that told of it; null for this node */
    private record Keeper(NodeId member, @Nullable NodeId via, long heardNanos) {
        boolean isPast(long nowNanos) {
            return nowNanos - heardNanos >= REMEMBERED.toNanos();
        }
    }

    private final Neighbourhood neighbourhood;
    private final Consumer<CoordinatorEffect> effects;
    private final TreeMap<String, Keeper> cacheLookup = new TreeMap<>();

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
     * @return whether it is the first, and this node is to decide
     */
    boolean found(TransferMessage.ContentKept message, @Nullable NodeId via, long nowNanos) {
        cacheLookup.values().removeIf(keeper -> keeper.isPast(nowNanos));
        if (cacheLookup.size() >= KEYS_MAX || cacheLookup.containsKey(message.key())) {
            return false;
        }
        cacheLookup.put(message.key(), new Keeper(message.member(), via, nowNanos));
        neighbourhood.tellParent(message);
        return !neighbourhood.hasParent();
    }

    /** Whether this node has told that it keeps the content. */
    boolean isKeptHere(String key) {
        Keeper keeper = cacheLookup.get(key);
        return keeper != null && keeper.via() == null;
    }

    /** The child on the way to that keeper; null if it is none that this node knows. */
    @Nullable
    NodeId wayTo(String key, NodeId member) {
        Keeper keeper = cacheLookup.get(key);
        return keeper != null && keeper.member().equals(member) ? keeper.via() : null;
    }
}
