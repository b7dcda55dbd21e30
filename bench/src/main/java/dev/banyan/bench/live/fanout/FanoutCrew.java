package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.WarmUp;
import dev.banyan.bench.harness.Worker;
import dev.banyan.bench.live.Latencies;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The worker JVMs of one measured system: a publisher and its subscribers. */
final class FanoutCrew implements AutoCloseable {
    /** The {@link Pace#aheadMax} of the warm-up. It prevents losses in a system that cannot sustain the warm-up rate. */
    private static final int WARM_UP_AHEAD_MAX = 1000;

    /**
     * The heap is large because some contestants retain the messages that a slow subscriber has not confirmed.
     * With a smaller young generation, the latencies would reflect only how often the subscribers collect garbage.
     */
    private static final Jvm TUNED_JVM = Jvm.tuned("-Xms192m", "-Xmn128m", "-Xmx768m");

    private final Contestant contestant;
    private final FanoutOptions options;
    private final BenchHosts hosts;
    private final Harness harness = new Harness();
    private final int port = Loopback.freePort();
    private final List<Worker<PeerHost>> workers = new ArrayList<>();
    private final long startedNanos = System.nanoTime();
    private boolean peersOpen;
    /** Whether the peers busy-poll. They are then closed after each turn, to free the CPUs for other contestants. */
    private boolean busyWhenIdle;

    private boolean hasWarmedUp;
    private long nextNumber;

    /** Starts the workers. Each worker's {@link Peer} is opened in the first {@link #turn()}. */
    FanoutCrew(Contestant contestant, FanoutOptions options, BenchHosts hosts) {
        this.hosts = hosts;
        this.contestant = contestant;
        this.options = options;
        Jvm jvm = options.tuned() ? TUNED_JVM : Jvm.plain();
        for (int i = 0; i <= options.subscribers(); i++) {
            workers.add(harness.startWorker(contestant.label() + "-" + i, jvm.on(hosts.runner(i)), PeerHost::new));
        }
    }

    private Worker<PeerHost> publisher() {
        return workers.getFirst();
    }

    private List<Worker<PeerHost>> subscribers() {
        return workers.subList(1, workers.size());
    }

    /** Runs one turn (a warm-up and one measurement), or throws a {@link BenchException}. */
    FanoutTurn turn() {
        if (!peersOpen) {
            open();
        }
        FanoutTurn turn = measure();
        if (busyWhenIdle) {
            Worker.runAll(workers, host -> host.peer().close());
            peersOpen = false;
        }
        return turn;
    }

    /** Opens the peers of all workers, and waits until they are connected. */
    private void open() {
        Certificates authority = contestant.needsCertificates() ? new Certificates(harness.scratch()) : null;
        List<CompletableFuture<Reading<PeerHost.Opened>>> opening = new ArrayList<>();
        for (int i = 0; i < workers.size(); i++) {
            JsonNode publisherContact = i == 0 || contestant.opensConcurrently()
                    ? null
                    : awaitOpened(opening.getFirst()).contact();
            opening.add(
                    open(i, publisherContact, authority == null ? Map.of() : authority.issue(BanyanPeer.nodeName(i))));
        }
        busyWhenIdle = awaitOpened(opening.getFirst()).busyWhenIdle();
        List<JsonNode> contacts =
                opening.stream().map(each -> awaitOpened(each).contact()).toList();
        Worker.runAll(workers, host -> host.peer().connect(contacts));
        nextNumber = 0;
        peersOpen = true;
    }

    private CompletableFuture<Reading<PeerHost.Opened>> open(
            int index, @Nullable JsonNode publisherContact, Map<String, Object> tlsSettings) {
        Peer.Setup setup = new Peer.Setup(
                index,
                options.subscribers(),
                options.fanOut(),
                options.sizeBytes(),
                harness.scratch().resolve(workers.get(index).name()).toString(),
                hosts.address(index),
                hosts.address(0),
                port,
                tlsSettings);
        String peerClass = contestant.peerClass();
        Path positions = harness.scratch().resolve("positions");
        return workers.get(index).submit(host -> host.open(peerClass, setup, positions, publisherContact));
    }

    private PeerHost.Opened awaitOpened(CompletableFuture<Reading<PeerHost.Opened>> opening) {
        return Await.result(opening, contestant.label() + ": open", Worker.TIMEOUT)
                .value();
    }

    private FanoutTurn measure() {
        WarmUps warmUps = options.warmUps();
        boolean isFirstTurn = !hasWarmedUp;
        hasWarmedUp = true;
        boolean usesWarmUpRate = isFirstTurn && warmUps.ratePerSecond() > 0;
        startPublishing(usesWarmUpRate ? new Pace(warmUps.ratePerSecond(), WARM_UP_AHEAD_MAX) : options.pace());
        if (isFirstTurn) {
            WarmUp.awaitSettled(workers, warmUps.jitWaitMax());
        }
        Pause.of(isFirstTurn ? warmUps.first() : warmUps.later());
        if (usesWarmUpRate) {
            stopAndDrain();
            startPublishing(options.pace());
            Pause.of(warmUps.later());
        }
        boolean measuresLatency = options.pace().measuresLatency();
        List<Reading<Tally.State>> begin = Worker.measureAll(
                workers, host -> host.checkedTally().beginMeasurement(measuresLatency), Worker.TIMEOUT);
        Pause.of(options.measurementTime());
        List<Reading<Tally.State>> end =
                Worker.measureAll(workers, host -> host.checkedTally().endMeasurement(), Worker.TIMEOUT);
        return turn(begin, end, stopAndDrain(), isFirstTurn);
    }

    private void startPublishing(Pace pace) {
        long firstNumber = nextNumber;
        Worker.runAll(subscribers(), host -> host.tally().beginTurn(firstNumber));
        publisher().run(host -> host.publisher().start(pace));
    }

    /** Stops publishing, drains the subscribers, and returns their counts of lost, repeated and reordered messages. */
    private List<Tally.Anomalies> stopAndDrain() {
        long end = publisher().call(host -> host.publisher().stop());
        nextNumber = end;
        return Worker.callAll(subscribers(), host -> host.drain(end));
    }

    /** Computes a turn's results from each worker's readings at the beginning and end of the measurement. */
    private FanoutTurn turn(
            List<Reading<Tally.State>> begin,
            List<Reading<Tally.State>> end,
            List<Tally.Anomalies> anomalies,
            boolean isFirstTurn) {
        double slowestPerSecond = Double.MAX_VALUE;
        double startupSeconds = 0;
        double cpuSeconds = end.getFirst().cpuSecondsSince(begin.getFirst());
        long deliveries = 0;
        List<String> latencies = new ArrayList<>();
        for (int i = 1; i < workers.size(); i++) {
            Tally.State state = end.get(i).value();
            long received = state.received() - begin.get(i).value().received();
            deliveries += received;
            cpuSeconds += end.get(i).cpuSecondsSince(begin.get(i));
            slowestPerSecond = Math.min(slowestPerSecond, received / end.get(i).secondsSince(begin.get(i)));
            startupSeconds = Math.max(
                    startupSeconds,
                    state.begun() ? (state.firstAtNanos() - startedNanos) / 1e9 : Double.POSITIVE_INFINITY);
            latencies.add(state.latencies());
        }
        return new FanoutTurn(
                isFirstTurn ? startupSeconds : Double.NaN,
                slowestPerSecond,
                cpuSeconds,
                residentBytes(),
                deliveries,
                Latencies.merge(latencies),
                anomalies.stream().mapToLong(Tally.Anomalies::lost).sum(),
                anomalies.stream().mapToLong(Tally.Anomalies::repeated).sum(),
                anomalies.stream().mapToLong(Tally.Anomalies::reordered).sum());
    }

    /** Returns the resident memory of the workers and of the servers that they have started. */
    private long residentBytes() {
        return workers.stream()
                .flatMap(worker -> ProcessHandle.of(worker.process().pid()).stream())
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .mapToLong(process -> ProcessUsage.residentBytes(process.pid()).orElse(0L))
                .sum();
    }

    @Override
    public void close() {
        harness.close();
    }
}
