package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The allowance of bytes that a transfer may exchange with other sites in one direction, under a cross-site rate limit.
 *
 * <p>The root grants the bytes in slots ({@link SiteSlot}). A slot's bytes become available in <em>instalments</em>,
 * which are spread over its period. The outbound allowance is spent on sending chunks, and the inbound one on granting
 * flow-control credit to senders. Control frames are never delayed, so a link that waits for a slot stays alive.
 */
final class SiteAllowance {
    /**
     * An instalment holds the bytes that the limit permits in this time, rounded up to whole chunks. A slot has at
     * least one full instalment unless the transfer requests fewer bytes, so a busy site requests at most about 20
     * slots per second.
     */
    private static final long INSTALMENT_NANOS = 50_000_000;

    /** The next slot is requested this long before the current one ends, which hides the round trip to the root. */
    private static final long REQUEST_LEAD_NANOS = 250_000_000;

    /**
     * No slot is requested while the balance holds at least this many instalments. In that case the transfer is not
     * using the rate that the limit permits, so other transfers and members can use the rest of the site's bandwidth.
     */
    private static final int UNSPENT_INSTALMENTS_MAX = 2;

    private static final int INSTALMENTS_PER_SLOT_MAX = 16;

    private record Instalment(long dueNanos, long bytes) {}

    private final TransferState state;
    private final boolean inbound;
    private final Deque<Instalment> instalments = new ArrayDeque<>();

    /** The links to other sites, in the order in which they were added or last served. */
    private final Set<BulkPeer> serviceOrder = new LinkedHashSet<>();

    private long limitBitsPerSecond;
    private long balanceBytes;
    private long nextRequestNanos = Long.MIN_VALUE;
    private boolean requestOutstanding;

    SiteAllowance(TransferState state, boolean inbound) {
        this.state = state;
        this.inbound = inbound;
    }

    /**
     * Sets the rate limit, or removes it if the rate is 0. Discards the slots that were granted under the previous
     * limit. A transfer that sends no chunks, such as a dry run, is never limited.
     */
    void setLimit(long bitsPerSecond) {
        limitBitsPerSecond = state.header.kind().sendsChunks() ? bitsPerSecond : 0;
        instalments.clear();
        serviceOrder.clear();
        balanceBytes = 0;
        nextRequestNanos = Long.MIN_VALUE;
        requestOutstanding = false;
    }

    boolean appliesTo(BulkPeer link) {
        return link.remote && limitBitsPerSecond > 0;
    }

    /** The links to which the limit applies, in the order in which to serve them. */
    List<BulkPeer> linksInServiceOrder() {
        if (limitBitsPerSecond == 0) {
            return List.of();
        }
        serviceOrder.removeIf(link -> !state.links.containsKey(link.number));
        state.links.values().stream().filter(this::appliesTo).forEach(serviceOrder::add);
        return List.copyOf(serviceOrder);
    }

    /** The bytes that the limit permits in a period. */
    long bytesIn(long nanos) {
        return (long) (nanos * (double) limitBitsPerSecond / SiteSlot.NANOS_PER_BYTE_AT_1_BPS);
    }

    /** Returns the balance, after crediting it with the instalments that are now due. */
    long balanceBytes() {
        while (!instalments.isEmpty() && instalments.element().dueNanos() <= state.nowNanos) {
            balanceBytes += instalments.remove().bytes();
        }
        return balanceBytes;
    }

    /** Returns whether the link may carry the bytes now, and deducts them if the limit applies to it. */
    boolean trySpend(BulkPeer link, long bytes) {
        if (!appliesTo(link)) {
            return true;
        }
        if (bytes > balanceBytes()) {
            return false;
        }
        balanceBytes -= bytes;
        serviceOrder.remove(link);
        serviceOrder.add(link);
        return true;
    }

    /** Credits the allowance with the bytes that compression has saved on a chunk. */
    void refund(BulkPeer link, long bytes) {
        if (appliesTo(link)) {
            balanceBytes += Math.max(0, bytes);
        }
    }

    /**
     * Requests a slot from the root if {@code bytes}, the amount that is waiting to be sent or received, exceeds the
     * balance plus the scheduled instalments. Does nothing while a request is outstanding or not yet due, or while too
     * many bytes are unspent ({@link #UNSPENT_INSTALMENTS_MAX}).
     */
    void requestSlotFor(long bytes) {
        long balance = balanceBytes();
        if (bytes <= balance || requestOutstanding || state.nowNanos < nextRequestNanos) {
            return;
        }
        long instalmentBytes = instalmentBytes();
        long scheduled = instalments.stream().mapToLong(Instalment::bytes).sum();
        long shortage = Math.min(
                bytes - balance - scheduled, Math.min(INSTALMENTS_PER_SLOT_MAX * instalmentBytes, SiteSlot.BYTES_MAX));
        if (shortage > 0 && balance < UNSPENT_INSTALMENTS_MAX * instalmentBytes) {
            requestOutstanding = true;
            state.emit(new TransferEffect.SlotWanted(
                    new SiteSlot.Request(inbound, Math.min(instalmentBytes, shortage), shortage)));
        }
    }

    private long instalmentBytes() {
        long chunk = state.header.chunkBytes();
        return (bytesIn(INSTALMENT_NANOS) / chunk + 1) * chunk;
    }

    /** Schedules the instalments of the slot that was granted for the last request. */
    void addSlot(SiteSlot slot) {
        if (!requestOutstanding) {
            return;
        }
        requestOutstanding = false;
        long instalmentBytes = instalmentBytes();
        long beginNanos = state.nowNanos + slot.delayNanos();
        for (long offset = 0;
                offset < Math.min(slot.bytes(), INSTALMENTS_PER_SLOT_MAX * instalmentBytes);
                offset += instalmentBytes) {
            long dueNanos = beginNanos + (long) ((double) slot.durationNanos() * offset / slot.bytes());
            instalments.add(new Instalment(dueNanos, Math.min(instalmentBytes, slot.bytes() - offset)));
        }
        nextRequestNanos = beginNanos + slot.durationNanos() - REQUEST_LEAD_NANOS;
    }

    /** When the next instalment or request is due, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos() {
        long next = nextRequestNanos > state.nowNanos ? nextRequestNanos : TreeProtocol.NEVER;
        return instalments.isEmpty()
                ? next
                : Math.min(next, instalments.element().dueNanos());
    }
}
