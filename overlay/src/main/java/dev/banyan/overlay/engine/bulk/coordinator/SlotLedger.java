package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.tree.protocol.Site;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Books the time slots of {@link SiteSlots} on each <em>link</em>: the bandwidth between one site and all others, in one direction.
 * The ledger does not record who holds a slot, only the time until which each link is booked, as in the generic cell
 * rate algorithm. A member that fails therefore leaves nothing to clean up.
 */
final class SlotLedger {
    /**
     * A slot gets more than the requested minimum size only if it still ends within this time from now. Slots
     * therefore shrink when many requests are waiting.
     */
    private static final long HORIZON_NANOS = 500_000_000;

    private static final int LINKS_MAX = 16_384;

    private record Link(String site, boolean inbound) {}

    /** The time until which a link is booked, and its rate limit at the time of the latest booking. */
    private record Booking(long untilNanos, long bitsPerSecond) {
        /**
         * Returns when the link becomes free. If the rate limit has been raised, the bookings that lie more than {@link
         * SlotLedger#HORIZON_NANOS} in the future are ignored, because bookings made under a low limit could block the
         * link for minutes.
         */
        long freeAtNanos(long newBitsPerSecond, long nowNanos) {
            return newBitsPerSecond > bitsPerSecond ? Math.min(untilNanos, nowNanos + HORIZON_NANOS) : untilNanos;
        }
    }

    private final Map<Link, Booking> bookings = new LinkedHashMap<>();

    /**
     * Books the next free slot.
     *
     * @param earliestNanos the earliest start of the slot
     * @return empty if the ledger has no room for this link, because {@value #LINKS_MAX} other links are booked
     */
    Optional<SiteSlot> book(
            Site site, SiteSlot.Request request, long bitsPerSecond, long earliestNanos, long nowNanos) {
        Link link = new Link(site.path(), request.inbound());
        if (bookings.size() >= LINKS_MAX) {
            bookings.values().removeIf(booking -> booking.untilNanos() <= nowNanos);
            if (bookings.size() >= LINKS_MAX && !bookings.containsKey(link)) {
                return Optional.empty();
            }
        }
        Booking booked = bookings.getOrDefault(link, new Booking(nowNanos, bitsPerSecond));
        long freeAtNanos = Math.max(Math.max(earliestNanos, nowNanos), booked.freeAtNanos(bitsPerSecond, nowNanos));
        long delayNanos = Math.min(SiteSlot.NANOS_MAX, freeAtNanos - nowNanos);
        double nanosPerByte = SiteSlot.NANOS_PER_BYTE_AT_1_BPS / bitsPerSecond;
        long bytesWithinHorizon = (long) ((HORIZON_NANOS - delayNanos) / nanosPerByte);
        long bytes = bytesWithinHorizon >= request.mostBytes()
                ? request.mostBytes()
                : Math.max(1, bytesWithinHorizon / request.leastBytes()) * request.leastBytes();
        long durationNanos = Math.min(SiteSlot.NANOS_MAX, (long) Math.ceil(bytes * nanosPerByte));
        bookings.put(link, new Booking(nowNanos + delayNanos + durationNanos, bitsPerSecond));
        return Optional.of(new SiteSlot(delayNanos, durationNanos, bytes));
    }
}
