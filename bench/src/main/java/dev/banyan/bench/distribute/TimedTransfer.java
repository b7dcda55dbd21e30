package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.sim.NetworkShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** Times one transfer on a {@link ShapedNetwork}, applies the shape's rate changes, and verifies the copies. Not thread-safe. */
final class TimedTransfer {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The CPU time of the whole machine since it started. */
    private record CpuTicks(long busy, long total) {
        static CpuTicks read() {
            try {
                // "cpu", then user, nice, system, idle, iowait, irq, softirq and steal.
                String[] fields = Files.readString(Path.of("/proc/stat")).split("\\s+", 10);
                long[] ticks =
                        Arrays.stream(fields, 1, 9).mapToLong(Long::parseLong).toArray();
                long total = Arrays.stream(ticks).sum();
                return new CpuTicks(total - ticks[3] - ticks[4], total);
            } catch (IOException e) {
                throw new BenchException("cannot read the CPU time: " + e, e);
            }
        }

        double busyShareSince(CpuTicks before) {
            return (double) (busy - before.busy) / Math.max(1, total - before.total);
        }
    }

    private final NetworkShape shape;
    private final ShapedNetwork network;
    private final Distributor distributor;
    private final Map<Integer, Double> arrivalSeconds = new TreeMap<>();

    TimedTransfer(NetworkShape shape, ShapedNetwork network, Distributor distributor) {
        this.shape = shape;
        this.network = network;
        this.distributor = distributor;
    }

    /**
     * Runs the transfer until all recipients in {@link NetworkShape#awaited} have the file, or until the time limit.
     *
     * @param limitSeconds supplies the time limit, which may change during the transfer
     * @throws BenchException if a process fails, or a complete copy differs from the file
     */
    NetworksReport.Result run(Path file, DoubleSupplier limitSeconds) {
        Router.Counters before = network.readCountersAndResetStall();
        CpuTicks cpuBefore = CpuTicks.read();
        double seconds = applyRateChangesAndAwaitArrivals(distributor.send(file), limitSeconds);
        double cpuBusyShare = CpuTicks.read().busyShareSince(cpuBefore);
        Router.Counters after = network.readCountersAndResetStall();
        for (int host : arrivalSeconds.keySet()) {
            RandomFile.requireIdentical(
                    file,
                    distributor
                            .completedCopy(host)
                            .orElseThrow(() -> new BenchException("the copy of host " + host + " has disappeared")));
        }
        List<NetworksReport.HostResult> hosts = IntStream.range(0, shape.hosts().size())
                .mapToObj(host -> new NetworksReport.HostResult(
                        arrivalSeconds.get(host),
                        asFileCopies(
                                after.sentBytes().get(host) - before.sentBytes().get(host)),
                        asFileCopies(after.receivedBytes().get(host)
                                - before.receivedBytes().get(host))))
                .toList();
        return new NetworksReport.Result(
                seconds,
                !isComplete(),
                NetworksReport.round(seconds / shape.lowerBoundSeconds()),
                hosts.getFirst().sentCopies(),
                distributor.duplicateShare().map(NetworksReport::round).orElse(null),
                hosts,
                NetworksReport.round(cpuBusyShare),
                TimeUnit.NANOSECONDS.toMillis(after.stallNanosMax()),
                after.overrunPackets() - before.overrunPackets());
    }

    private double applyRateChangesAndAwaitArrivals(long startNanos, DoubleSupplier limitSeconds) {
        Queue<NetworkShape.RateChange> changes = new ArrayDeque<>(shape.changes());
        double seconds;
        do {
            Pause.of(POLL_INTERVAL);
            while (!changes.isEmpty() && changes.element().after().toNanos() <= System.nanoTime() - startNanos) {
                network.apply(changes.remove());
            }
            List<Integer> arrived = IntStream.range(1, shape.hosts().size())
                    .filter(host -> !arrivalSeconds.containsKey(host)
                            && distributor.completedCopy(host).isPresent())
                    .boxed()
                    .toList();
            seconds = NetworksReport.round((System.nanoTime() - startNanos) / 1e9);
            for (int host : arrived) {
                arrivalSeconds.put(host, seconds);
            }
        } while (!isComplete() && seconds < limitSeconds.getAsDouble());
        return seconds;
    }

    private boolean isComplete() {
        return arrivalSeconds.keySet().containsAll(shape.awaited());
    }

    private double asFileCopies(long bytes) {
        return NetworksReport.round((double) bytes / shape.fileBytes());
    }
}
