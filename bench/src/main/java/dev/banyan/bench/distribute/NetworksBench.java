package dev.banyan.bench.distribute;

import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport.Result;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.harness.Worker;
import dev.banyan.sim.NetworkShape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures file distribution on emulated networks with unequal links. Every transfer has new processes and its own network. */
public final class NetworksBench {
    /** Banyan's time limit is this multiple of the lower bound on the transfer time, plus {@link Worker#TIMEOUT}. */
    private static final int BANYAN_LIMIT_FACTOR = 10;

    /** A pause before the transfer, so that the CPU load of the processes' start-up does not affect the measurement. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private final NetworksOptions options;
    private final Watcher watcher;
    private final Installation measuredBuild;
    private final Installation baseline;

    /** @throws BenchException if a build or a required program is missing */
    public NetworksBench(NetworksOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
        if (options.tools().contains(Tool.ARIA2) && !SwarmHost.isInstalled(Contestant.ARIA2)) {
            throw new BenchException("aria2c is not installed; install it, or remove aria2 from --contestants");
        }
        measuredBuild = options.build().map(Installation::in).orElseGet(Installation::current);
        baseline = options.baseline().map(Installation::in).orElse(measuredBuild);
    }

    /**
     * Measures all tools on all networks.
     *
     * @throws BenchException if a network cannot be created, a process fails, or a copy is wrong
     */
    public NetworksReport run() {
        List<NetworksReport.Network> networks = new ArrayList<>();
        List<List<Tool>> batches = options.concurrent()
                ? List.of(options.tools())
                : options.tools().stream().map(List::of).toList();
        for (NetworkShape shape : options.shapes()) {
            watcher.progress(networks.size(), options.shapes().size(), shape.name());
            Map<Tool, Result> results = new ConcurrentHashMap<>();
            batches.forEach(tools -> measureTogether(shape, tools, results));
            Map<String, Result> byLabel = new LinkedHashMap<>();
            new TreeMap<>(results).forEach((tool, result) -> byLabel.put(tool.label(), result));
            networks.add(NetworksReport.Network.of(shape, byLabel));
        }
        return NetworksReport.of(options.tools(), options.concurrent(), networks);
    }

    /** Measures the tools concurrently. The first failure interrupts the other tools. */
    @SuppressWarnings("FutureReturnValueIgnored") // the completion service returns the futures again
    private void measureTogether(NetworkShape shape, List<Tool> tools, Map<Tool, Result> results) {
        CountDownLatch allStarted = new CountDownLatch(tools.size());
        ExecutorService threads = Executors.newFixedThreadPool(tools.size());
        CompletionService<Result> finished = new ExecutorCompletionService<>(threads);
        try {
            try {
                tools.forEach(tool -> finished.submit(() -> measure(shape, tool, allStarted, results)));
                for (int i = 0; i < tools.size(); i++) {
                    finished.take().get();
                }
            } finally {
                threads.shutdownNow();
                threads.awaitTermination(Worker.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (ExecutionException e) {
            throw new BenchException(
                    shape.name() + ": "
                            + (e.getCause() instanceof BenchException known ? known.getMessage() : e.getCause()),
                    e);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        }
    }

    private Result measure(NetworkShape shape, Tool tool, CountDownLatch allStarted, Map<Tool, Result> results)
            throws InterruptedException {
        try (HostNetwork underlay = new HostNetwork(shape.hosts().size());
                Harness harness = new Harness()) {
            ShapedNetwork network = new ShapedNetwork(shape, underlay, harness);
            Path file = harness.scratch().resolve("file");
            RandomFile.write(file, shape.fileBytes());
            Distributor distributor = start(tool, shape.hosts().size(), network, harness);
            allStarted.countDown();
            allStarted.await();
            Pause.of(SETTLE_TIME);
            double boundSeconds = shape.lowerBoundSeconds();
            Result result = new TimedTransfer(shape, network, distributor)
                    .run(file, () -> limitSeconds(tool, boundSeconds, results));
            results.put(tool, result);
            watcher.note(shape.name() + ", " + tool.label() + ": " + (result.over() ? "over " : "")
                    + result.ratioToBound() + " times the bound");
            return result;
        }
    }

    private Distributor start(Tool tool, int hostCount, ShapedNetwork network, Harness harness) {
        if (tool.isThirdParty()) {
            return Distributor.of(Contestant.of(tool.label()).start(new Crew.Testbed(network, harness), hostCount - 1));
        }
        List<Installation> installations = IntStream.range(0, hostCount)
                .mapToObj(host ->
                        tool == Tool.BASELINE || (tool == Tool.MIXED && host % 2 == 1) ? baseline : measuredBuild)
                .toList();
        return new StandaloneGroup(installations, network, harness);
    }

    /**
     * Returns a tool's time limit. A third-party tool gets {@code --peer-limit} times the bound, but at least the time
     * that each Banyan build took, or Banyan's limit while such a time is unknown. A third-party tool that times out is
     * therefore slower than every build that finished.
     */
    private double limitSeconds(Tool tool, double boundSeconds, Map<Tool, Result> results) {
        double banyanLimit = BANYAN_LIMIT_FACTOR * boundSeconds + Worker.TIMEOUT.toSeconds();
        if (!tool.isThirdParty()) {
            return banyanLimit;
        }
        return options.tools().stream()
                .filter(other -> !other.isThirdParty())
                .map(other -> Optional.ofNullable(results.get(other))
                        .map(Result::seconds)
                        .orElse(banyanLimit))
                .reduce(options.peerLimit() * boundSeconds, Math::max);
    }
}
