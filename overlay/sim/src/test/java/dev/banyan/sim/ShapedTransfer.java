package dev.banyan.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.overlay.files.transfers.SendSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.sim.SimSettings;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** One file on a {@link NetworkShape}, with the chunks and stripes that a real source would choose. */
final class ShapedTransfer {
    private static final int FAN_OUT = 4;
    private static final Duration STEP = Duration.ofMillis(50);
    private static final int SEGMENT_BYTES = 1448;

    final WorkloadGroup group;
    private final NetworkShape shape;
    private final Config config;
    private TransferId id;
    private double seconds;
    private int linksMax;

    ShapedTransfer(NetworkShape shape, long seed, String overrides) {
        this(shape, seed, overrides, shape.hosts().size());
    }

    /** @param dialableCount the hosts after these only dial out */
    ShapedTransfer(NetworkShape shape, long seed, String overrides, int dialableCount) {
        this.shape = shape;
        // Send buffers are as short as those of real slow links. Loss limits the window of TCP (Mathis et al. 1997).
        SimSettings.LinkBuffers usual = SimSettings.DEFAULTS.linkBuffers();
        long window = shape.loss() == 0 ? usual.windowBytes() : (long) (1.22 * SEGMENT_BYTES / Math.sqrt(shape.loss()));
        SimSettings network = SimSettings.DEFAULTS.withLinkBuffers(
                new SimSettings.LinkBuffers(usual.sendBytes(), 8 << 10, window, usual.expressBytes()));
        config = ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load());
        SimGroupSettings settings = SimGroupSettings.from(Section.at(config, "banyan"), FAN_OUT, network);
        group = new WorkloadGroup(
                seed,
                settings,
                (a, b) -> delay(shape, a, b).toNanos(),
                SimGroups.nice(settings.nice()),
                new CodecSizes());
        if (dialableCount < shape.hosts().size()) {
            group.useEdgeNodes(List.of(0));
        }
        IntStream.range(dialableCount, shape.hosts().size())
                .forEach(host ->
                        group.simulation().at(Duration.ofSeconds(5).toNanos(), "join", () -> group.joinOutbound(host)));
        SimGroups.grown(group, dialableCount, Duration.ofSeconds(4), 1, Duration.ofSeconds(12));
        SimGroups.becomesOneTree(group, Duration.ofMinutes(1));
        for (int i = 0; i < shape.hosts().size(); i++) {
            limit(i, shape.hosts().get(i).rates());
        }
    }

    private void limit(int host, NetworkShape.Rates rates) {
        group.simulation().limitBandwidth(host, rates.uplinkBitsPerSecond(), rates.downlinkBitsPerSecond());
    }

    /** Sends the file, and runs until the awaited members that are alive have it, or for so many times the bound. */
    ShapedTransfer run(double boundsMax) {
        Simulation simulation = group.simulation();
        long begin = simulation.nowNanos();
        shape.changes()
                .forEach(change -> simulation.at(
                        begin + change.after().toNanos(), "rates", () -> limit(change.host(), change.rates())));
        SendSettings send = SendSettings.from(Section.at(config, "banyan.bulk"), FAN_OUT);
        int stripes = send.stripesForSelected(shape.fileBytes(), shape.hosts().size() - 1);
        id = group.send(0, shape.fileBytes(), send.preferredChunkBytes(shape.fileBytes(), stripes), stripes);
        List<Integer> waiting = new ArrayList<>(shape.awaited());
        double limit = boundsMax * shape.lowerBoundSeconds();
        do {
            simulation.runFor(STEP);
            seconds = (simulation.nowNanos() - begin) / 1e9;
            waiting.removeIf(host -> group.node(host).isEmpty()
                    || at(host).filter(transfer -> transfer.finishedNanos() >= 0)
                            .isPresent());
            waiting.forEach(host -> at(host).ifPresent(transfer ->
                    linksMax = Math.max(linksMax, transfer.linkedPeers().size())));
        } while (!waiting.isEmpty() && seconds < limit);
        return this;
    }

    Optional<SimTransfer> at(int host) {
        return group.node(host).flatMap(node -> node.transfers().transfer(id));
    }

    /** The time as a multiple of the bound. */
    double ratio() {
        return seconds / shape.lowerBoundSeconds();
    }

    double copiesFrom(int host) {
        return (double) at(host).orElseThrow().core().stats().sentBytes() / shape.fileBytes();
    }

    double duplicateShare() {
        return (double) sum(TransferStats::duplicateBytes) / sum(TransferStats::receivedBytes);
    }

    long sum(ToLongFunction<TransferStats> counter) {
        return IntStream.range(0, shape.hosts().size())
                .mapToObj(this::at)
                .flatMap(Optional::stream)
                .mapToLong(transfer -> counter.applyAsLong(transfer.core().stats()))
                .sum();
    }

    /** The most bulk links that a recipient has had at one time. */
    int linksMax() {
        return linksMax;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s, %d hosts: %.2f times the bound, %.2f source copies, %.1f %% duplicates, %d links",
                shape.name(),
                shape.hosts().size(),
                ratio(),
                copiesFrom(0),
                100 * duplicateShare(),
                linksMax);
    }

    /** The one-way delay between two different hosts. */
    static Duration delay(NetworkShape shape, int from, int to) {
        return shape.hosts().get(from).delay().plus(shape.hosts().get(to).delay());
    }
}
