package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes {@link TransferSample}s on demand. A sample shows a transfer's rates and the causes of its delays over a window
 * of one second. The sampler polls the transfer's state during that window, so sampling adds no work per chunk. Used on
 * the transfer's event loop only.
 */
final class TransferSampler {
    private static final long WINDOW_NANOS = 1_000_000_000;

    /** The polling interval; a prime, so that polls do not synchronise with the timers of the rate limiters. */
    private static final long POLL_MILLIS = 23;

    /**
     * A link or a rate limit is reported as a cause of delay if it holds data back for more than this fraction of the
     * window. The same threshold applies to waiting for content from a pipe or a download, and to the CPU use of the
     * disk threads.
     */
    private static final double MAJORITY_FRACTION = 0.5;

    /** The event loop or the disk queue is saturated if it is busy for more than this fraction of the window. */
    private static final double SATURATED_FRACTION = 0.85;

    private static final String CROSS_SITE_LIMIT = "banyan.bulk.cross-site-limit";
    private static final String DOWN_LIMIT = "banyan.link.down-limit";

    private final TransferActor actor;
    private long inboundSlotEndNanos = Long.MIN_VALUE;
    private long outboundSlotEndNanos = Long.MIN_VALUE;
    private @Nullable SampleInProgress currentSample;

    TransferSampler(TransferActor actor) {
        this.actor = actor;
    }

    /** Records when a cross-site slot ends. Until then, the transfer counts as throttled in the slot's direction. */
    void slotGranted(boolean inbound, SiteSlot slot) {
        long endNanos = nowNanos() + slot.delayNanos() + slot.durationNanos();
        if (inbound) {
            inboundSlotEndNanos = endNanos;
        } else {
            outboundSlotEndNanos = endNanos;
        }
    }

    /** Takes a sample, which completes after about a second. Concurrent requests share one sample. */
    void sample(LinkService linkService, CompletableFuture<TransferSample> result) {
        if (currentSample == null || currentSample.result.isDone()) {
            currentSample = new SampleInProgress(linkService);
            currentSample.pollLater();
        }
        var _ = currentSample.result.thenAccept(result::complete);
    }

    private long nowNanos() {
        return actor.wiring.nanoClock().getAsLong();
    }

    /** Counts the polls at which each condition held. */
    private static final class ConditionCounts {
        private final Map<String, Integer> counts = new LinkedHashMap<>();

        void count(String condition, boolean holds) {
            counts.merge(condition, holds ? 1 : 0, Integer::sum);
        }

        boolean exceeds(String condition, double polls) {
            return counts.getOrDefault(condition, 0) > polls;
        }

        /** The most frequent condition, if it held in more than {@code polls} polls; otherwise empty. */
        String mostFrequent(double polls) {
            return counts.entrySet().stream()
                    .filter(entry -> entry.getValue() > polls)
                    .max(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .orElse("");
        }
    }

    private final class SampleInProgress {
        final CompletableFuture<TransferSample> result = new CompletableFuture<>();
        private final LinkService linkService;
        private final long beganNanos = nowNanos();
        private final TransferSnapshot before = actor.progress.snapshot();
        private final CpuDemand loopCpu = CpuDemand.ofCurrentThread();
        private final CpuDemand diskCpu = CpuDemand.ofDiskThreads();
        private final ConditionCounts waits = new ConditionCounts();
        private final ConditionCounts receiveLimits = new ConditionCounts();
        private final ConditionCounts backlogs = new ConditionCounts();
        private final Map<NodeId, ConditionCounts> sendLimits = new TreeMap<>();
        private int polls;

        SampleInProgress(LinkService linkService) {
            this.linkService = linkService;
        }

        void pollLater() {
            var _ = actor.wiring.loop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void poll() {
            polls++;
            waits.count(TransferSample.DISK, actor.disk.pendingCount() > 0);
            waits.count(TransferSample.INPUT, actor.run().effects.awaitsInput());
            receiveLimits.count(DOWN_LIMIT, linkService.isDownLimitReached());
            receiveLimits.count(CROSS_SITE_LIMIT, nowNanos() < inboundSlotEndNanos);
            actor.run().links.all().forEach(this::pollLink);
            long elapsedNanos = nowNanos() - beganNanos;
            if (actor.run().isOver()) {
                result.complete(TransferSample.NONE);
            } else if (elapsedNanos < WINDOW_NANOS) {
                pollLater();
            } else {
                result.complete(summarise(elapsedNanos));
            }
        }

        private void pollLink(BulkLinkPort port) {
            boolean hasBacklog = port.link().isPathLimited();
            boolean isSlotLimited = port.isCrossSite() && nowNanos() < outboundSlotEndNanos;
            backlogs.count(port.peer().name(), hasBacklog || isSlotLimited);
            ConditionCounts limits = sendLimits.computeIfAbsent(port.peer(), _ -> new ConditionCounts());
            limits.count("--limit", hasBacklog && actor.wiring.limit().isThrottling());
            limits.count(
                    "banyan.bulk.source-limit",
                    hasBacklog
                            && actor.file.isAtSource()
                            && actor.wiring.sourceLimit().isThrottling());
            limits.count("banyan.link.up-limit", hasBacklog && linkService.isUpLimitReached());
            limits.count(CROSS_SITE_LIMIT, isSlotLimited);
        }

        private TransferSample summarise(long elapsedNanos) {
            TransferSnapshot after = actor.progress.snapshot();
            ToLongFunction<ToLongFunction<TransferSnapshot>> rate =
                    bytes -> (long) ((bytes.applyAsLong(after) - bytes.applyAsLong(before)) * 1e9 / elapsedNanos);
            TransferSnapshot.Received nothing = new TransferSnapshot.Received(0, false);
            // Received bytes are counted per peer before decompression, but the bytes that compression saved are known
            // only in total. Each peer's rate is therefore scaled by the overall compression ratio.
            long wireRate = rate.applyAsLong(at -> at.receivedPerPeer().values().stream()
                    .mapToLong(TransferSnapshot.Received::bytes)
                    .sum());
            double compressionRatio =
                    1 + (double) rate.applyAsLong(at -> at.saved().compression()) / Math.max(1, wireRate);
            List<TransferSample.Peer> peers = new ArrayList<>();
            sendLimits.forEach((peer, limits) -> peers.add(new TransferSample.Peer(
                    peer.name(),
                    Math.round(compressionRatio
                            * rate.applyAsLong(at -> at.receivedPerPeer()
                                    .getOrDefault(peer, nothing)
                                    .bytes())),
                    rate.applyAsLong(at -> at.sentBytesPerPeer().getOrDefault(peer, 0L)),
                    backlogs.exceeds(peer.name(), MAJORITY_FRACTION * polls),
                    limits.mostFrequent(MAJORITY_FRACTION * polls))));
            peers.sort(Comparator.comparingLong(TransferSample.Peer::receivedBytesPerSecond)
                    .thenComparing(TransferSample.Peer::backlogged)
                    .reversed());
            // The source holds the whole file, except in a download, where only the verified chunks count.
            boolean holdsAll = actor.file.isAtSource() && !(actor.header().isOpen() && actor.file.isGrowingSource());
            return new TransferSample(
                    holdsAll ? after.fileBytes() : after.verifiedBytes(),
                    actor.header().chunkBytes(),
                    localCauseOfDelay(elapsedNanos),
                    receiveLimits.mostFrequent(MAJORITY_FRACTION * polls),
                    rate.applyAsLong(TransferSnapshot::sentBytes),
                    actor.meter.peakSentBytesPerSecond(),
                    peers.subList(0, Math.min(peers.size(), TransferSample.PEERS_MAX)));
        }

        private String localCauseOfDelay(long elapsedNanos) {
            if (loopCpu.nanos() > SATURATED_FRACTION * elapsedNanos) {
                return TransferSample.CPU;
            }
            if (waits.exceeds(TransferSample.DISK, SATURATED_FRACTION * polls)) {
                return diskCpu.nanos() > MAJORITY_FRACTION * elapsedNanos ? TransferSample.CPU : TransferSample.DISK;
            }
            if (waits.exceeds(TransferSample.INPUT, MAJORITY_FRACTION * polls)) {
                return TransferSample.INPUT;
            }
            return actor.run().core.isAtCopiesLimit() ? TransferSample.COPIES_CAP : "";
        }
    }
}
