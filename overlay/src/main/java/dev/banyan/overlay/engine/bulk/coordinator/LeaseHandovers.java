package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when a slow leaseholder, the member that downloads content for the group, offers its lease ({@link
 * FetchLeases}) to a recipient.
 *
 * <p>A slow origin server and a slow leaseholder look the same to the group, so the recipient <em>probes</em> the origin for one
 * second, and accepts only if it downloads {@link #REQUIRED_SPEEDUP} times as fast as the leaseholder delivers. A failed probe leaves the transfer
 * undisturbed. A member that has accepted a lease passes it on only if the handover has at least doubled the rate. Otherwise all members
 * are presumably slow, and each further handover would cost the origin another copy.
 *
 * <p>Rates are in bytes per second. Not thread-safe; times are monotonic.
 */
final class LeaseHandovers {
    private static final int REQUIRED_SPEEDUP = 4;

    /** No offer is made above this rate, 150 Mbit/s: the bottleneck may be a disk or CPU, which no probe tests. */
    private static final long SLOW_RATE = 18_750_000;

    /** Replaces {@link #SLOW_RATE} while this node is short of CPU time: 10 Mbit/s, which even a busy machine exceeds. */
    private static final long SLOW_RATE_IF_CPU_STARVED = 1_250_000;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** The minimum period over which a rate is averaged. Also the minimum time between two offers from this node. */
    private static final long PERIOD_NANOS = 3 * SECOND_NANOS;

    /**
     * One probe is allowed per this many seconds of estimated remaining transfer time. A probe lasts one second, so
     * probes cost a slow origin at most a twentieth of the content.
     */
    private static final long SECONDS_PER_PROBE = 20;

    private static final int PROBES_MAX = 8;
    private static final long REOFFER_DELAY_NANOS = 30 * SECOND_NANOS;

    /**
     * The new leaseholder must be fast enough to catch up with this node's unfinished download within this time,
     * because this node's clients receive nothing until then.
     */
    private static final long CATCH_UP_SECONDS = 20;

    /**
     * The counters at the start or end of a period: the node's sent bytes, and the verified bytes of the most advanced
     * recipient.
     */
    private record Sample(long nanos, long sentBytes, long verifiedBytes) {
        /**
         * Returns the higher rate of the two counters, at least 1. The sent bytes alone would understate the progress
         * of a recipient that reuses a previous version.
         */
        long rateSince(Sample start) {
            double bytes = Math.max(sentBytes - start.sentBytes, verifiedBytes - start.verifiedBytes);
            return 1 + (long) (bytes * SECOND_NANOS / (nanos - start.nanos));
        }
    }

    /** The state of one lease of this node. */
    private static final class Lease {
        final long leaseEpoch;
        /** When each recipient last got an offer. */
        final TreeMap<NodeId, Long> offeredNanos = new TreeMap<>();

        int probeCount;
        /** The number of this period's measurement windows that had enough CPU time, minus the number that did not. */
        int reliability;
        /** The rate of the member that handed the lease over; 0 if the root granted it. */
        long formerRate;

        long downloadedBytes;

        Optional<Sample> periodStart = Optional.empty();

        Lease(long leaseEpoch) {
            this.leaseEpoch = leaseEpoch;
        }
    }

    private final KnownTransfers transfers;
    private final AccessReports accessReports;
    /** The leases that this node holds or has been offered, by cache key; at most one for each known download. */
    private final TreeMap<String, Lease> leases = new TreeMap<>();

    /** The bytes sent for all transfers together, because they share the uplink. */
    private long sentBytes;

    private long nextOfferNanos = Long.MIN_VALUE;

    LeaseHandovers(KnownTransfers transfers, AccessReports accessReports) {
        this.transfers = transfers;
        this.accessReports = accessReports;
    }

    private Lease getOrCreateLease(String key, long leaseEpoch) {
        if (!leases.containsKey(key)) {
            leases.keySet().removeIf(known -> transfers.newestDownload(known) == null);
        }
        return leases.merge(key, new Lease(leaseEpoch), (known, next) -> known.leaseEpoch >= leaseEpoch ? known : next);
    }

    /** Records how many bytes this node has downloaded. The caller passes 0 once the download is complete. */
    void recordDownloadPosition(String key, long leaseEpoch, long bytes) {
        Lease lease = getOrCreateLease(key, leaseEpoch);
        if (bytes == 0 && lease.downloadedBytes > 0) {
            // The download is complete, so recipients that were too slow to catch up with it may now accept an offer.
            lease.probeCount = 0;
        }
        lease.downloadedBytes = bytes;
    }

    /**
     * Records a measurement window of any transfer, and returns the offer to send, if one is due.
     *
     * @param isReliable false if a shortage of CPU time may have slowed the transfer
     */
    Optional<TransferMessage.LeaseOffered> recordWindow(
            TransferRecord transfer, AccessRate window, boolean isReliable, long nowNanos) {
        sentBytes += window.up() / Byte.SIZE;
        if (!transfer.isSource || !transfer.header.isOpen()) {
            return Optional.empty();
        }
        var fetch = TransferKind.Fetched.of(transfer.header).fetch();
        Lease lease = getOrCreateLease(fetch.key(), fetch.grant());
        lease.reliability += isReliable ? 1 : -1;
        Optional<Sample> start = lease.periodStart;
        if (start.isPresent() && nowNanos < Math.max(start.get().nanos() + PERIOD_NANOS, nextOfferNanos)) {
            return Optional.empty();
        }
        TransferOutcome outcome = transfer.results.outcome();
        long verified = outcome.unverified().stream()
                .mapToLong(LeaseHandovers::verifiedBytes)
                .max()
                .orElse(0);
        Sample end = new Sample(nowNanos, sentBytes, verified);
        // Make no offer during a preload, because the new leaseholder would send only to members that request the
        // content. No offer is needed once a recipient has the whole file, because that recipient can supply the
        // others.
        boolean mayOffer = !fetch.preloaded() && transfer.limit.bitsPerSecond() == 0 && outcome.verifiedCount() == 0;
        long rateMax = lease.reliability > 0 ? SLOW_RATE : SLOW_RATE_IF_CPU_STARVED;
        lease.periodStart = Optional.of(end);
        lease.reliability = 0;
        return start.filter(first -> mayOffer && verified > first.verifiedBytes())
                .map(end::rateSince)
                .filter(rate ->
                        rate < rateMax && isWorthProbing(lease, rate, transfer.header.fileBytes() - verified, nowNanos))
                .flatMap(rate -> offer(fetch.key(), lease, outcome, rate, nowNanos));
    }

    private Optional<TransferMessage.LeaseOffered> offer(
            String key, Lease lease, TransferOutcome outcome, long rate, long nowNanos) {
        lease.offeredNanos.values().removeIf(nanos -> nowNanos - nanos >= REOFFER_DELAY_NANOS);
        return outcome.unverified().stream()
                .filter(entry -> verifiedBytes(entry) > 0 && !lease.offeredNanos.containsKey(entry.node()))
                .max(Comparator.comparingLong(LeaseHandovers::verifiedBytes))
                .map(entry -> {
                    lease.offeredNanos.put(entry.node(), nowNanos);
                    lease.probeCount++;
                    nextOfferNanos = nowNanos + PERIOD_NANOS;
                    long catchUpRate = (lease.downloadedBytes - verifiedBytes(entry)) / CATCH_UP_SECONDS;
                    return new TransferMessage.LeaseOffered(
                            key,
                            entry.node(),
                            lease.leaseEpoch + 1,
                            rate,
                            Math.max(REQUIRED_SPEEDUP * rate, catchUpRate));
                });
    }

    private boolean isWorthProbing(Lease lease, long rate, long remainingBytes, long nowNanos) {
        AccessRate ownRates = accessReports.ownRates(nowNanos);
        boolean isKnownToBeFast = Math.min(ownRates.up(), ownRates.down()) / Byte.SIZE >= REQUIRED_SPEEDUP * rate;
        return rate >= 2 * lease.formerRate
                && !isKnownToBeFast
                && lease.probeCount < Math.min(PROBES_MAX, remainingBytes / rate / SECONDS_PER_PROBE);
    }

    /** Whether this node has offered this lease to another member. Reset when this node's download completes. */
    boolean hasOffered(String key, long leaseEpoch) {
        Lease lease = leases.get(key);
        return lease != null && lease.leaseEpoch == leaseEpoch && lease.probeCount > 0;
    }

    private static long verifiedBytes(ResultEntry entry) {
        return entry.state() instanceof MemberState.Receiving receiving ? receiving.verifiedBytes() : 0;
    }

    /**
     * Returns whether this node should probe the origin, and if so records the offering member's rate. Returns false if
     * this node's uplink is known to be less than twice as fast as that rate.
     */
    boolean admitOffer(TransferMessage.LeaseOffered offer, long nowNanos) {
        AccessRate ownRates = accessReports.ownRates(nowNanos);
        if (ownRates.upFull()
                && ownRates.onlyTo().isEmpty()
                && ownRates.up() / Byte.SIZE / 2 < offer.bytesPerSecond()) {
            return false;
        }
        getOrCreateLease(offer.key(), offer.grant()).formerRate = offer.bytesPerSecond();
        return true;
    }
}
