package dev.banyan.overlay.group.mail.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool of mail links, the connections for control messages. A link is dialled for the first message to a peer, is used in both
 * directions, and is closed when nothing has arrived on it for {@link #IDLE_NANOS}; that also removes links that a partition has broken.
 * Messages are delivered at most once: under overload the pool drops messages and refuses links, and the protocols above it retry.
 *
 * <p>A pure, single-threaded state machine whose output is calls to {@link Actions}. The pool assigns each link a number.
 */
public final class MailPool<M> {
    /** Executes the pool's effects. Must not call the pool. */
    public interface Actions<M> {
        /**
         * Dials a link; {@link MailPool#opened} or {@link MailPool#closed} follows.
         *
         * @param peer empty to accept any node at that address
         */
        void dial(int link, String address, Optional<NodeId> peer);

        void write(int link, M message);

        /** Closes an open link. */
        void close(int link, String reason);
    }

    /** A link on which nothing has arrived for this long is closed. */
    public static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The limit on concurrent dials, excluding slow ones: twice the probes that a parent search sends at once. */
    static final int DIALS_MAX = 16;

    /** A dial this slow is probably to a dead machine, so it counts only as a link, not towards {@link #DIALS_MAX}. */
    private static final long SLOW_DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Links reserved for dialling out (at most half the limit), so that a node can send even if many dial it. */
    static final int OUTBOUND_RESERVE = 8;

    static final int QUEUED_PER_PEER_MAX = 16;
    static final int WAITING_PEERS_MAX = 128;

    /** A dial that has waited this long to start is dropped, because its messages are obsolete. */
    private static final long DIAL_WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long DIAL_QUEUE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A link that has received this many messages is in regular use, and is evicted only if no other link can be. */
    private static final int REGULAR_USE_MESSAGES = 8;

    /** A link that was used within this time is not evicted, because a response may be on its way. */
    private static final long EVICTION_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A link in regular use is not evicted to make room for an edge node's inbound link if it was used within this time. */
    private static final long LONG_EVICTION_GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The pool's entry for one link in any state, including a link that waits for its dial to start. */
    private final class Slot {
        final int number = ++lastNumber;
        final Route route;
        final ArrayDeque<M> queued = new ArrayDeque<>(2);

        /** Empty for an inbound link. */
        final String dialAddress;

        /** Null while a dial to whichever node listens at an address is unanswered. */
        @Nullable
        NodeId peer;

        boolean open;
        int receivedCount;
        /** When the link opened or last carried a message. Before it opens, when its dial was queued or started. */
        long lastUsedNanos;

        long lastReceivedNanos;

        Slot(long nowNanos, Route route, String dialAddress, @Nullable NodeId peer) {
            this.route = route;
            this.dialAddress = dialAddress;
            this.peer = peer;
            this.lastUsedNanos = nowNanos;
        }
    }

    private final int limit;
    private final Actions<M> actions;
    private final DialBackoff backoff;

    /** The links that have a socket, by number. */
    private final Map<Integer, Slot> slots = new LinkedHashMap<>();

    private final ArrayDeque<Slot> waitingToDial = new ArrayDeque<>();

    /** The link for sending to each node or address. Using only one keeps the messages in order. */
    private final Map<Route, Slot> routes = new LinkedHashMap<>();

    private int lastNumber;
    private long nextIdleCheckNanos = TreeProtocol.NEVER;
    private long nextDialQueueCheckNanos = TreeProtocol.NEVER;

    /** @param limit maximum number of links, including those being dialled; at least 1 */
    public MailPool(int limit, RandomGenerator random, Actions<M> actions) {
        this.limit = limit;
        this.actions = actions;
        this.backoff = new DialBackoff(random);
    }

    /**
     * Sends a message to a node, or drops it.
     *
     * @param address the node's link address, queried only if there is no link; empty if it is unknown or the node only dials out
     */
    public void send(long nowNanos, NodeId to, Supplier<Optional<String>> address, M message) {
        Route route = Route.to(to);
        if (!routes.containsKey(route) && backoff.allows(nowNanos, route, to.incarnation())) {
            address.get().ifPresent(known -> enqueueDial(new Slot(nowNanos, route, known, to)));
        }
        writeOrQueue(nowNanos, route, message);
    }

    /** Sends a message to whichever node listens at a link address, or drops it. The caller is responsible for back-off. */
    public void send(long nowNanos, String address, M message) {
        Route route = Route.to(address);
        if (!routes.containsKey(route)) {
            enqueueDial(new Slot(nowNanos, route, address, null));
        }
        writeOrQueue(nowNanos, route, message);
    }

    private void enqueueDial(Slot slot) {
        if (waitingToDial.size() < WAITING_PEERS_MAX) {
            waitingToDial.add(slot);
            routes.put(slot.route, slot);
        }
    }

    private void writeOrQueue(long nowNanos, Route route, M message) {
        Slot slot = routes.get(route);
        if (slot == null) {
            return;
        }
        if (slot.open) {
            slot.lastUsedNanos = nowNanos;
            actions.write(slot.number, message);
            return;
        }
        if (slot.queued.size() == QUEUED_PER_PEER_MAX) {
            slot.queued.remove();
        }
        slot.queued.add(message);
        startDials(nowNanos);
    }

    private void startDials(long nowNanos) {
        while (!waitingToDial.isEmpty()) {
            Slot next = waitingToDial.element();
            if (nowNanos - next.lastUsedNanos > DIAL_WAIT_MAX_NANOS) {
                forget(waitingToDial.remove());
            } else if (recentDials(nowNanos) < DIALS_MAX && makeRoom(nowNanos, limit, EVICTION_GRACE_NANOS)) {
                waitingToDial.remove();
                next.lastUsedNanos = nowNanos;
                slots.put(next.number, next);
                actions.dial(next.number, next.dialAddress, Optional.ofNullable(next.peer));
            } else {
                break;
            }
        }
        nextDialQueueCheckNanos = waitingToDial.isEmpty() ? TreeProtocol.NEVER : nowNanos + DIAL_QUEUE_CHECK_NANOS;
    }

    private long recentDials(long nowNanos) {
        return slots.values().stream()
                .filter(slot ->
                        !slot.open && !slot.dialAddress.isEmpty() && nowNanos - slot.lastUsedNanos < SLOW_DIAL_NANOS)
                .count();
    }

    /** Evicts unused links until the pool has fewer than {@code linksMax} links. Returns false if too few can be evicted. */
    private boolean makeRoom(long nowNanos, int linksMax, long regularLinkGraceNanos) {
        while (slots.size() >= linksMax) {
            Slot victim = null;
            for (Slot slot : slots.values()) {
                boolean unused = nowNanos - slot.lastUsedNanos
                        >= (isInRegularUse(slot) ? regularLinkGraceNanos : EVICTION_GRACE_NANOS);
                if (slot.open && unused && (victim == null || isLessUseful(slot, victim))) {
                    victim = slot;
                }
            }
            if (victim == null) {
                return false;
            }
            close(victim, "the pool of mail links is full");
        }
        return true;
    }

    private boolean isInRegularUse(Slot slot) {
        return slot.receivedCount >= REGULAR_USE_MESSAGES;
    }

    private boolean isLessUseful(Slot one, Slot other) {
        return isInRegularUse(one) == isInRegularUse(other)
                ? one.lastUsedNanos < other.lastUsedNanos
                : isInRegularUse(other);
    }

    /**
     * Admits an inbound link, evicting others if needed. If admitted, {@link #opened} or {@link #closed} follows.
     *
     * @return the number of the link; empty to refuse it as busy
     */
    public OptionalInt offered(long nowNanos, NodeId peer) {
        Slot existing = routes.get(Route.to(peer));
        if (existing != null && existing.open && isEarlierIncarnation(existing.peer, peer)) {
            close(existing, "the peer has restarted");
        }
        // Core nodes are few, and the links of edge nodes must not keep them from each other.
        long graceNanos = peer.isEdge() ? LONG_EVICTION_GRACE_NANOS : EVICTION_GRACE_NANOS;
        if (!makeRoom(nowNanos, Math.max(limit - OUTBOUND_RESERVE, (limit + 1) / 2), graceNanos)) {
            return OptionalInt.empty();
        }
        Slot slot = new Slot(nowNanos, Route.to(peer), "", peer);
        slots.put(slot.number, slot);
        return OptionalInt.of(slot.number);
    }

    private static boolean isEarlierIncarnation(@Nullable NodeId known, NodeId peer) {
        return known != null && known.incarnation() < peer.incarnation();
    }

    /** A link that was dialled or accepted is open. */
    public void opened(long nowNanos, int link, NodeId peer) {
        Slot slot = slots.get(link);
        if (slot == null) {
            return;
        }
        slot.open = true;
        slot.peer = peer;
        slot.lastUsedNanos = nowNanos;
        slot.lastReceivedNanos = nowNanos;
        nextIdleCheckNanos = Math.min(nextIdleCheckNanos, nowNanos + IDLE_NANOS);
        backoff.reset(Route.to(peer));
        writeQueued(slot, slot);
        adoptForSending(slot, Route.to(peer));
        startDials(nowNanos);
    }

    /**
     * Makes this the link for sending to the peer, and writes the queued messages, unless an open link has that role.
     */
    private void adoptForSending(Slot slot, Route route) {
        Slot current = routes.get(route);
        if (current == null || !current.open) {
            routes.put(route, slot);
            if (current != null) {
                waitingToDial.remove(current);
                writeQueued(current, slot);
            }
        }
    }

    private void writeQueued(Slot from, Slot to) {
        from.queued.forEach(message -> actions.write(to.number, message));
        from.queued.clear();
    }

    /** A message has arrived on a link. */
    public void received(long nowNanos, int link) {
        Slot slot = slots.get(link);
        if (slot != null && slot.peer != null) {
            slot.receivedCount = Math.min(REGULAR_USE_MESSAGES, slot.receivedCount + 1);
            slot.lastUsedNanos = nowNanos;
            slot.lastReceivedNanos = nowNanos;
            // Send over this link if the previous one has closed, or if the peer dialled both links and may have
            // abandoned the other.
            Route route = Route.to(slot.peer);
            Slot current = routes.get(route);
            if (current != null && current.open && current.dialAddress.isEmpty() && slot.dialAddress.isEmpty()) {
                routes.remove(route);
            }
            adoptForSending(slot, route);
        }
    }

    /** A link has ended, or its dial has failed. */
    public void closed(long nowNanos, int link) {
        Slot slot = slots.get(link);
        if (slot == null) {
            return;
        }
        if (!slot.open && !slot.dialAddress.isEmpty() && slot.peer != null) {
            backoff.dialFailed(nowNanos, slot.route, slot.peer.incarnation());
        }
        forget(slot);
        startDials(nowNanos);
    }

    private void close(Slot slot, String reason) {
        forget(slot);
        actions.close(slot.number, reason);
    }

    private void forget(Slot slot) {
        slots.remove(slot.number);
        routes.remove(slot.route, slot);
        if (slot.peer != null) {
            routes.remove(Route.to(slot.peer), slot);
        }
    }

    /** Returns the time at which the next {@link #tick} is due, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        return Math.min(nextIdleCheckNanos, nextDialQueueCheckNanos);
    }

    /** Closes idle links, and starts the dials that can start now. */
    public void tick(long nowNanos) {
        if (nowNanos >= nextIdleCheckNanos) {
            nextIdleCheckNanos = TreeProtocol.NEVER;
            for (Slot slot : List.copyOf(slots.values())) {
                if (slot.open && nowNanos - slot.lastReceivedNanos >= IDLE_NANOS) {
                    close(slot, "idle");
                } else if (slot.open) {
                    nextIdleCheckNanos = Math.min(nextIdleCheckNanos, slot.lastReceivedNanos + IDLE_NANOS);
                }
            }
        }
        startDials(nowNanos);
    }

    /** The number of links, including those being dialled. */
    public int size() {
        return slots.size();
    }
}
