package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Period;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Observation.View;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Operation.Published;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** All clients of a run, each on its own thread. Subscribers and responders run until the JVM exits. Not thread-safe. */
public final class Workloads {
    private static final int SHORT_BATCH_MAX = 3;
    private static final int LONG_BATCH_MAX = 80;
    /** One in this many nodes relays the non-durable topic without subscribing to it. */
    private static final int RELAY_ONE_IN = 5;

    /** The extra time after the faults for a workload that has not yet succeeded, as can happen on a busy machine. */
    private static final Duration OVERTIME = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(400);

    private final Cluster cluster;
    private final Recorder recorder;
    private final Period faultPeriod;
    private final Random seedGenerator;
    private final ReceivedFiles files;
    private final Subscriptions subscriptions;
    private final List<Workload> workloads = new ArrayList<>();
    private final List<CompletableFuture<Void>> stepLoops = new ArrayList<>();
    private final List<CompletableFuture<Void>> observerLoops = new ArrayList<>();
    private CompletableFuture<Void> replay = CompletableFuture.allOf();

    /** @param faultPeriod the period of the faults; after it, only workloads that have yet to succeed start operations */
    public Workloads(Cluster cluster, Recorder recorder, Period faultPeriod, long seed) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.faultPeriod = faultPeriod;
        seedGenerator = new Random(seed);
        files = new ReceivedFiles(cluster, recorder);
        subscriptions = new Subscriptions(recorder);
    }

    /** Describes the first node that is unhealthy or does not see all others; empty if the cluster has formed. */
    public Optional<String> formationProblem() {
        for (Node node : cluster.nodes()) {
            View view = Administrator.view(cluster, node);
            if (!view.problem().isEmpty()
                    || view.members().size() < cluster.nodes().size()) {
                return Optional.of(node.name() + ": " + view.text());
            }
        }
        return Optional.empty();
    }

    /**
     * Starts the clients of all features.
     *
     * @param sampled the nodes whose resources are recorded
     */
    public void start(List<Node> sampled) throws IOException {
        AtomicLong batchCounter = new AtomicLong();
        List<Ack> plainTopicAcks = List.of(Ack.SENT, Ack.ALL);
        workloads.addAll(List.of(
                new Administrator(newContext()),
                new Sender.Mixed(newContext()),
                new Sender.Huge(newContext()),
                new Deployer(newContext()),
                new Downloader(newContext()),
                new StateClient(newContext()),
                new QueryClient(newContext()),
                new UsageSampler(newContext(), sampled)));
        for (int batchMax : List.of(SHORT_BATCH_MAX, SHORT_BATCH_MAX, LONG_BATCH_MAX)) {
            workloads.add(new Publisher(
                    newContext(),
                    new Publisher.Style(Feature.TOPIC, Cluster.PLAIN_TOPIC, plainTopicAcks, batchMax),
                    batchCounter));
        }
        workloads.add(new ImagePusher(newContext()));
        for (int batchMax : List.of(SHORT_BATCH_MAX, LONG_BATCH_MAX / 4)) {
            Publisher.Style style =
                    new Publisher.Style(Feature.DURABLE_TOPIC, Cluster.DURABLE_TOPIC, List.of(Ack.STORED), batchMax);
            workloads.add(new Publisher(newContext(), style, batchCounter));
        }
        addReplayOrderWorkload(batchCounter);
        startObservers();
        workloads.forEach(this::startStepLoop);
    }

    private void addReplayOrderWorkload(AtomicLong batchCounter) throws IOException {
        List<Publisher> publishers = Published.LEDGER_TOPICS.stream()
                .map(topic -> new Publisher.Style(Feature.DURABLE_TOPIC, topic, List.of(Ack.STORED), 1))
                .map(style -> new Publisher(newContext(), style, batchCounter))
                .toList();
        ReplayOrderClient replayOrderClient = new ReplayOrderClient(newContext(), subscriptions, publishers);
        replayOrderClient.runWithSkewedClocks();
        workloads.add(replayOrderClient);
        Node reader = cluster.nodes().get(2);
        repeatWhileServing(reader, () -> replayOrderClient.replaySlowly(reader));
    }

    private WorkloadContext newContext() {
        return new WorkloadContext(cluster, recorder, files, faultPeriod, new Random(seedGenerator.nextLong()));
    }

    private void startStepLoop(Workload workload) {
        Random jitter = new Random(seedGenerator.nextLong());
        stepLoops.add(Parallel.start(workload.getClass().getSimpleName(), () -> {
            long pauseMillis = workload.pause.toMillis();
            do {
                workload.step();
            } while (faultPeriod.sleepUnlessEnded(Duration.ofMillis(pauseMillis / 2 + jitter.nextLong(pauseMillis))));
            long deadline = recorder.now() + OVERTIME.toMillis();
            while (recorder.now() < deadline && !workload.features.stream().allMatch(recorder::hasSucceeded)) {
                Pause.of(POLL);
                workload.step();
            }
        }));
    }

    private void startObservers() {
        observerLoops.add(Parallel.start("files", () -> forever(files::poll)));
        List<Node> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            repeatWhileServing(node, () -> QueryClient.respond(node, recorder));
            if ((i + 1) % RELAY_ONE_IN != 0) {
                repeatWhileServing(node, () -> subscriptions.follow(node, Cluster.PLAIN_TOPIC, Start.LATEST));
            }
        }
        // One of these two nodes stores the topic, and the other does not.
        for (Node node : nodes.subList(nodes.size() - 2, nodes.size())) {
            repeatWhileServing(node, () -> subscriptions.follow(node, Cluster.DURABLE_TOPIC, Start.NAME));
        }
    }

    private void repeatWhileServing(Node node, Runnable client) {
        observerLoops.add(Parallel.start(
                node.name(),
                () -> forever(() -> {
                    if (node.serving()) {
                        client.run();
                    }
                })));
    }

    private static void forever(Parallel.Task task) throws IOException {
        while (true) {
            task.run();
            Pause.of(POLL);
        }
    }

    /**
     * Rethrows the failure of any client thread that has ended.
     *
     * @throws dev.banyan.bench.harness.BenchException if a thread has failed because of the benchmark, not a node
     */
    public void throwIfFailed() {
        List<CompletableFuture<Void>> all = new ArrayList<>(stepLoops);
        all.addAll(observerLoops);
        all.add(replay);
        Parallel.join(all.stream().filter(CompletableFuture::isDone).toList());
    }

    /** Whether any workload is still running. After the faults, each runs until it succeeds or its overtime ends. */
    public boolean anyRunning() {
        return !stepLoops.stream().allMatch(CompletableFuture::isDone);
    }

    /** Records the nodes' current state, and starts a replay of the durable topic unless one is running. */
    public void observe() throws IOException {
        if (replay.isDone()) {
            Node reader = cluster.nodes().get(2);
            replay =
                    Parallel.start("replay", () -> subscriptions.follow(reader, Cluster.DURABLE_TOPIC, Start.EARLIEST));
        }
        Parallel.forEach(workloads, Workload::observe);
        files.poll();
    }

    /** Performs the last operations of all workloads, which run in parallel. */
    public void finish() {
        Parallel.forEach(workloads, Workload::finish);
    }
}
