package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Shares a site's limit on the bandwidth to other sites among the site's members, by time division. A <em>slot</em> is a period
 * in which one transfer on one member may use the whole limit, in one direction.
 *
 * <p>Members request slots from the root of the tree, which books them in its {@link SlotLedger}. A response may never
 * arrive, for example because the root has failed. The member then books its own slots at a fraction of the limit.
 */
final class SiteSlots {
    /** The timeout of a slot request. Also the interval at which an unresponsive root is tried again. */
    private static final long REQUEST_TIMEOUT_NANOS = 2_000_000_000L;

    /**
     * A member that books its own slots divides the limit by this number, because typically four members of a site
     * exchange a transfer's chunks with other sites.
     */
    private static final int FALLBACK_DIVISOR = 4;

    /** A new root's first slot starts after this delay, because its predecessor's slots may still be in use. */
    private static final long HANDOVER_NANOS = 1_000_000_000L;

    private record Pending(TransferId id, SiteSlot.Request request, long deadlineNanos) {}

    private final Neighbourhood neighbourhood;
    private final MemberTracker roster;
    private final GroupView group;
    private final Consumer<CoordinatorEffect> effects;
    private final SlotLedger rootLedger = new SlotLedger();
    private final SlotLedger fallbackLedger = new SlotLedger();

    /** The unanswered requests by number, oldest first; at most one for each transfer and direction. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    private long limitBitsPerSecond;
    private long lastRequestNumber;
    private boolean rootUnresponsive;
    private long nextRootRetryNanos = Long.MIN_VALUE;
    private boolean hadParent;
    private long handoverEndsNanos = Long.MIN_VALUE;

    SiteSlots(Neighbourhood neighbourhood, MemberTracker roster, GroupView group, Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.roster = roster;
        this.group = group;
        this.effects = effects;
    }

    long limitBitsPerSecond() {
        return limitBitsPerSecond;
    }

    /** Changes this node's limit. Discards the pending requests; the transfers repeat them under the new limit. */
    void setLimit(long bitsPerSecond) {
        limitBitsPerSecond = bitsPerSecond;
        pending.clear();
    }

    /** Requests a slot for a local transfer, unless there is no limit. Books it here if the root is unresponsive. */
    void request(TransferId id, SiteSlot.Request request, long nowNanos) {
        if (limitBitsPerSecond == 0) {
            return;
        }
        long number = ++lastRequestNumber;
        if (rootUnresponsive && !roster.isRootWithRoster()) {
            bookLocally(id, request, nowNanos);
            if (nowNanos < nextRootRetryNanos) {
                return;
            }
            nextRootRetryNanos = nowNanos + REQUEST_TIMEOUT_NANOS;
        } else {
            pending.put(number, new Pending(id, request, nowNanos + REQUEST_TIMEOUT_NANOS));
        }
        bookOrForward(
                new TransferMessage.SlotWanted(
                        neighbourhood.self, number, neighbourhood.site, limitBitsPerSecond, request),
                nowNanos);
    }

    private void bookLocally(TransferId id, SiteSlot.Request request, long nowNanos) {
        fallbackLedger
                .book(
                        neighbourhood.site,
                        request,
                        Math.max(1, limitBitsPerSecond / FALLBACK_DIVISOR),
                        nowNanos,
                        nowNanos)
                .ifPresent(slot -> effects.accept(new CoordinatorEffect.SlotGranted(id, request.inbound(), slot)));
    }

    /** Forwards a request of this node or its subtree to the parent, or books the slot if this node is the root. */
    void bookOrForward(TransferMessage.SlotWanted message, long nowNanos) {
        if (!roster.isRootWithRoster()) {
            neighbourhood.sendToParent(message);
            return;
        }
        rootLedger
                .book(message.site(), message.request(), message.limitBitsPerSecond(), handoverEndsNanos, nowNanos)
                .ifPresent(slot ->
                        acceptOrForward(new TransferMessage.SlotGranted(message.member(), message.number(), slot)));
    }

    /** Accepts the root's response, or forwards it toward the member that made the request. */
    void acceptOrForward(TransferMessage.SlotGranted message) {
        if (!message.member().equals(neighbourhood.self)) {
            group.childTowards(message.member())
                    .filter(child -> neighbourhood.role(child) == LinkRole.CHILD)
                    .ifPresent(child -> neighbourhood.send(child, message));
            return;
        }
        rootUnresponsive = false;
        Pending answered = pending.remove(message.number());
        if (answered != null) {
            effects.accept(new CoordinatorEffect.SlotGranted(
                    answered.id(), answered.request().inbound(), message.slot()));
        }
    }

    /**
     * Once the oldest request has timed out, regards the root as unresponsive and books the slots for all pending
     * requests on this node. Also records when this node last had a parent, because {@link #HANDOVER_NANOS} counts from
     * that time if this node becomes the root.
     */
    void update(long nowNanos) {
        if (hadParent) {
            handoverEndsNanos = nowNanos + HANDOVER_NANOS;
        }
        hadParent = neighbourhood.hasParent();
        if (nextWakeNanos() <= nowNanos) {
            rootUnresponsive = true;
            List<Pending> unanswered = List.copyOf(pending.values());
            pending.clear();
            unanswered.forEach(waiting -> request(waiting.id(), waiting.request(), nowNanos));
        }
    }

    long nextWakeNanos() {
        return pending.isEmpty()
                ? TreeProtocol.NEVER
                : pending.values().iterator().next().deadlineNanos();
    }
}
