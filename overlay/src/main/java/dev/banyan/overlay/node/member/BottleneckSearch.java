package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.bulk.TransferSample;
import dev.banyan.overlay.engine.bulk.TransferSample.Peer;
import dev.banyan.overlay.group.status.Bottleneck;
import dev.banyan.overlay.group.status.Bottleneck.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Infers what slows a file transfer to one recipient, from the {@link TransferSample}s of nodes. It walks from the recipient through its
 * <em>suppliers</em> (the peers that send it chunks) to the first place where data waits, without knowing the
 * transfer's plan. Performs no I/O; not thread-safe.
 */
final class BottleneckSearch {
    /** At most this many of a node's peers are sampled. */
    static final int SUPPLIERS_MAX = 16;

    /** A supplier is ahead if it leads by this many chunks plus {@link #LEAD_SECONDS} of the node's receive rate. */
    private static final int LEAD_CHUNKS = 8;

    /** Allows for the data that arrives between two rounds of samples. */
    private static final int LEAD_SECONDS = 3;

    /** Rates within this factor of each other count as equal. */
    private static final double SIMILAR_FACTOR = 1.5;

    private final String recipient;
    private final String source;
    private final Map<String, TransferSample> samples;
    private final Set<String> visited = new TreeSet<>();
    private final Set<String> wanted = new TreeSet<>();

    /**
     * The result so far.
     *
     * @param wanted the nodes to sample next; while there are any, the cause is not known yet
     */
    record Result(Bottleneck bottleneck, List<String> wanted) {}

    /** A supplier of the node under examination, its sample, and its view of the link between the two. */
    private record SupplierLink(String name, TransferSample sample, Peer link) {
        /**
         * Whether the supplier sends to another peer at over twice this link's rate. That rules out its uplink and its
         * rate limits as the cause, because all its links share them.
         */
        boolean servesOthersFaster() {
            return sample.peers().stream()
                    .anyMatch(other ->
                            other.sentBytesPerSecond() > 2 * (link.sentBytesPerSecond() + sample.chunkBytes()));
        }
    }

    private BottleneckSearch(String recipient, String source, Map<String, TransferSample> samples) {
        this.recipient = recipient;
        this.source = source;
        this.samples = samples;
    }

    /** @param samples by node; {@link TransferSample#NONE} for one that did not respond */
    static Result of(String recipient, String source, Map<String, TransferSample> samples) {
        BottleneckSearch search = new BottleneckSearch(recipient, source, samples);
        Bottleneck found = search.requestMissingSamples(Stream.of(recipient, source))
                ? search.unknown()
                : search.examine(recipient);
        return new Result(search.preferCopiesCap(found), List.copyOf(search.wanted));
    }

    /**
     * If a relay's uplink is full while the source is held back by its limit on copies, blames that limit: without it,
     * the source would send what the relay cannot.
     */
    private Bottleneck preferCopiesCap(Bottleneck found) {
        boolean isCapped = found.cause() == Cause.UPLINK
                && !found.node().equals(source)
                && sample(source).waitsFor().equals(TransferSample.COPIES_CAP);
        return isCapped ? blameLimit(source, TransferSample.COPIES_CAP) : found;
    }

    /** Adds the nodes without a sample to {@link #wanted}, and returns whether any sample is wanted. */
    private boolean requestMissingSamples(Stream<String> nodes) {
        nodes.filter(node -> !samples.containsKey(node)).forEach(wanted::add);
        return !wanted.isEmpty();
    }

    private TransferSample sample(String node) {
        return samples.getOrDefault(node, TransferSample.NONE);
    }

    private Bottleneck examine(String node) {
        TransferSample nodeSample = sample(node);
        if (nodeSample.equals(TransferSample.NONE)) {
            return blame(Cause.UNKNOWN, node);
        }
        if (node.equals(source) || !visited.add(node)) {
            return cpuOrDiskCause(node).orElseGet(this::unknown);
        }
        if (!nodeSample.receiveLimit().isEmpty()) {
            return blameLimit(node, nodeSample.receiveLimit());
        }
        if (receiveRate(nodeSample) == 0 && sample(source).equals(TransferSample.NONE)) {
            return cpuOrDiskCause(node).orElseGet(() -> blame(Cause.UNKNOWN, source));
        }
        return causeAtSource(nodeSample)
                .or(() -> cpuOrDiskCause(node))
                .orElseGet(() -> examineSuppliers(node, nodeSample));
    }

    private Optional<Bottleneck> cpuOrDiskCause(String node) {
        return switch (sample(node).waitsFor()) {
            case TransferSample.CPU -> Optional.of(blame(Cause.CPU, node));
            case TransferSample.DISK -> Optional.of(blame(Cause.DISK, node));
            default -> Optional.empty();
        };
    }

    /** A node that receives as fast as the source sends is held back by the source, however many relays are in between. */
    private Optional<Bottleneck> causeAtSource(TransferSample nodeSample) {
        TransferSample sourceSample = sample(source);
        if (sourceSample.waitsFor().equals(TransferSample.INPUT)
                && !isAhead(sourceSample, nodeSample)
                && backloggedLinkCount(sourceSample) == 0) {
            return Optional.of(blame(Cause.INPUT, source));
        }
        long sent = sourceSample.sentBytesPerSecond();
        if (sent == 0
                || sent > SIMILAR_FACTOR * receiveRate(nodeSample)
                || receiveRate(nodeSample) > SIMILAR_FACTOR * sent) {
            return Optional.empty();
        }
        return sourceSample.peers().stream()
                .filter(peer -> !peer.sendLimit().isEmpty())
                .findFirst()
                .map(peer -> blameLimit(source, peer.sendLimit()))
                .or(() ->
                        isUplinkFull(sourceSample) ? Optional.of(blame(Cause.UPLINK, source)) : cpuOrDiskCause(source));
    }

    private Bottleneck examineSuppliers(String node, TransferSample nodeSample) {
        List<Peer> peers = nodeSample.peers().stream().limit(SUPPLIERS_MAX).toList();
        if (peers.isEmpty() || requestMissingSamples(peers.stream().map(Peer::name))) {
            return unknown();
        }
        List<SupplierLink> delayed = new ArrayList<>();
        for (Peer peer : peers) {
            TransferSample peerSample = sample(peer.name());
            // A supplier that is ahead counts as delayed even without a backlog, because a few requested chunks fit
            // into the network's buffers. The source is always ahead, so its lead counts only if no other peer sends.
            boolean hasMore = peer.receivedBytesPerSecond() > 0
                    && isAhead(peerSample, nodeSample)
                    && (!peer.name().equals(source) || peer.receivedBytesPerSecond() == receiveRate(nodeSample));
            peerSample.peers().stream()
                    .filter(link -> link.name().equals(node) && (link.backlogged() || hasMore))
                    .findFirst()
                    .ifPresent(link -> delayed.add(new SupplierLink(peer.name(), peerSample, link)));
        }
        String fastestSupplier = peers.getFirst().name();
        if (receiveRate(nodeSample) > 0
                && (delayed.isEmpty() || sample(fastestSupplier).equals(TransferSample.NONE))) {
            return examine(fastestSupplier);
        }
        return delayed.isEmpty() ? unknown() : causeOfDelay(node, nodeSample, delayed);
    }

    /** @param delayed the suppliers that have more for the node than they deliver, the fastest first */
    private Bottleneck causeOfDelay(String node, TransferSample nodeSample, List<SupplierLink> delayed) {
        List<Bottleneck> causes = new ArrayList<>();
        int suppliersWithSpareCapacity = 0;
        for (SupplierLink supplier : delayed) {
            Optional<Bottleneck> cause = causeAtSupplier(supplier);
            cause.ifPresent(causes::add);
            if (cause.isEmpty()
                    && supplier.sample().peakSentBytesPerSecond()
                            > 2 * (receiveRate(nodeSample) + nodeSample.chunkBytes())) {
                suppliersWithSpareCapacity++;
            }
        }
        if (suppliersWithSpareCapacity > 1) {
            return blame(Cause.DOWNLINK, node);
        }
        return causes.isEmpty()
                ? new Bottleneck(recipient, Cause.LINK, delayed.getFirst().name(), node, "")
                : causes.getFirst();
    }

    private Optional<Bottleneck> causeAtSupplier(SupplierLink supplier) {
        if (supplier.servesOthersFaster()) {
            return Optional.empty();
        }
        if (!supplier.link().sendLimit().isEmpty()) {
            return Optional.of(blameLimit(supplier.name(), supplier.link().sendLimit()));
        }
        if (isUplinkFull(supplier.sample())) {
            return Optional.of(blame(Cause.UPLINK, supplier.name()));
        }
        return supplier.link().backlogged() ? Optional.empty() : cpuOrDiskCause(supplier.name());
    }

    /**
     * Whether most of a node's busy links, and at least two, are backlogged while no rate limit applies and it sends at
     * half its peak rate or more. At a lower rate, the backlogs may be due to slow peers.
     */
    private static boolean isUplinkFull(TransferSample sample) {
        long busy = sample.peers().stream()
                .filter(peer -> peer.backlogged() || peer.sentBytesPerSecond() > 0)
                .count();
        return backloggedLinkCount(sample) > Math.max(1, busy / 2)
                && sample.peers().stream().allMatch(peer -> peer.sendLimit().isEmpty())
                && 2 * (sample.sentBytesPerSecond() + sample.chunkBytes()) >= sample.peakSentBytesPerSecond();
    }

    private static long backloggedLinkCount(TransferSample sample) {
        return sample.peers().stream().filter(Peer::backlogged).count();
    }

    private static boolean isAhead(TransferSample supplier, TransferSample nodeSample) {
        return supplier.heldBytes() - nodeSample.heldBytes()
                > (long) LEAD_CHUNKS * nodeSample.chunkBytes() + LEAD_SECONDS * receiveRate(nodeSample);
    }

    private static long receiveRate(TransferSample sample) {
        return sample.peers().stream().mapToLong(Peer::receivedBytesPerSecond).sum();
    }

    private Bottleneck blameLimit(String node, String limitName) {
        return new Bottleneck(recipient, Cause.LIMIT, node, "", limitName);
    }

    private Bottleneck blame(Cause cause, String node) {
        return new Bottleneck(recipient, cause, node, "", "");
    }

    private Bottleneck unknown() {
        return blame(Cause.UNKNOWN, "");
    }
}
