package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the statistics of one transfer on one node. Updated on the transfer's event loop; the source also takes
 * snapshots on other threads.
 */
final class TransferMeter {
    private static final double RATE_TIME_CONSTANT_SECONDS = 1.0;

    private final Map<NodeId, Long> sentBytesPerPeer = new TreeMap<>();
    private final Map<NodeId, Inflow> inflows = new TreeMap<>();
    private final Map<NodeId, TransferSnapshot.Exported> crossSiteSentPerPeer = new TreeMap<>();
    private final Rate sentRate = new Rate();
    private final TransferSavings savings = new TransferSavings();
    private long verifiedBytes;
    private int verifiedChunks;
    private long recoveredBytes;
    private int recoveredChunks;
    private long lastVerifiedNanos;
    private long longestGapNanos;
    private long sentBytes;
    private long crossSiteSentBytes;
    private long crossSiteReceivedBytes;
    private int malformedFrames;

    TransferSavings savings() {
        return savings;
    }

    /**
     * Counts valid chunks that were recovered from local data ({@link ChunkSource}) instead of being received from a
     * peer.
     */
    synchronized void countRecovered(long bytes, int chunks) {
        savings.countRecovered(bytes);
        recoveredBytes += bytes;
        recoveredChunks += chunks;
        addVerified(bytes, chunks);
    }

    /** Counts valid chunks of an inline file or from local data, without counting them as recovered. */
    synchronized void addVerified(long bytes, int chunks) {
        verifiedBytes += bytes;
        verifiedChunks += chunks;
    }

    synchronized void countVerifiedFromNetwork(long nowNanos, int bytes) {
        if (verifiedChunks > recoveredChunks) {
            longestGapNanos = Math.max(longestGapNanos, nowNanos - lastVerifiedNanos);
        }
        lastVerifiedNanos = nowNanos;
        verifiedChunks++;
        verifiedBytes += bytes;
    }

    synchronized void countSent(BulkLinkPort port, int bytes, int wireBytes) {
        sentBytes += bytes;
        sentBytesPerPeer.merge(port.peer(), (long) bytes, Long::sum);
        crossSiteSentBytes += port.isCrossSite() ? wireBytes : 0;
        port.remoteSite()
                .ifPresent(site -> crossSiteSentPerPeer.merge(
                        port.peer(), new TransferSnapshot.Exported(wireBytes, site), TransferSnapshot.Exported::plus));
    }

    synchronized void countReceived(BulkLinkPort port, int wireBytes) {
        Inflow inflow = inflows.computeIfAbsent(port.peer(), _ -> new Inflow());
        inflow.bytes += wireBytes;
        inflow.crossSite |= port.isCrossSite();
        crossSiteReceivedBytes += port.isCrossSite() ? wireBytes : 0;
    }

    synchronized long peakSentBytesPerSecond() {
        return (long) sentRate.peakPerSecond;
    }

    synchronized void countMalformedFrame() {
        malformedFrames++;
    }

    /** Returns the statistics. Also samples the send rate, which is updated only here. */
    synchronized TransferSnapshot snapshot(
            long nowNanos, long fileBytes, boolean growing, TransferStats stats, int links) {
        sentRate.update(nowNanos, sentBytes);
        Map<NodeId, TransferSnapshot.Received> receivedPerPeer = new TreeMap<>();
        inflows.forEach((peer, inflow) ->
                receivedPerPeer.put(peer, new TransferSnapshot.Received(inflow.bytes, inflow.crossSite)));
        return new TransferSnapshot(
                fileBytes,
                growing,
                verifiedBytes,
                verifiedChunks,
                recoveredBytes,
                sentBytes,
                sentBytesPerPeer,
                stats,
                malformedFrames,
                links,
                Duration.ofNanos(longestGapNanos),
                receivedPerPeer,
                crossSiteSentPerPeer,
                crossSiteSentBytes,
                crossSiteReceivedBytes,
                savings.snapshot());
    }

    /** The bytes from one peer. Mutable, so that counting a chunk allocates nothing. */
    private static final class Inflow {
        long bytes;
        boolean crossSite;
    }

    /** The exponentially weighted rate of a counter that is sampled at irregular intervals. */
    private static final class Rate {
        private boolean started;
        private long lastSampleNanos;
        private long lastCount;
        private double perSecond;
        private double peakPerSecond;

        void update(long nowNanos, long newCount) {
            double seconds = (nowNanos - lastSampleNanos) / 1e9;
            if (!started) {
                started = true;
            } else if (seconds <= 0) {
                return;
            } else {
                double weight = 1 - Math.exp(-seconds / RATE_TIME_CONSTANT_SECONDS);
                perSecond += weight * ((newCount - lastCount) / seconds - perSecond);
                peakPerSecond = Math.max(peakPerSecond, perSecond);
            }
            lastSampleNanos = nowNanos;
            lastCount = newCount;
        }
    }
}
