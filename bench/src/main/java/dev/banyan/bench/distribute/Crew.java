package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.bench.harness.WarmUp;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The worker processes of one measured system (contestant), one per host. Host 0 is the source. Failures throw a {@link BenchException}.
 *
 * @param <H> the object in each worker process on which calls run
 */
abstract class Crew<H extends Crew.Recipient> {
    static final Duration TRANSFER_TIMEOUT = Duration.ofHours(1);

    /** The object in a worker process. The source's object has this type too, although it receives nothing. */
    interface Recipient {
        /** Waits until the file with this name is complete, and returns the {@link System#nanoTime} of its completion. */
        long awaitFile(String name) throws Exception;
    }

    /** @param installations the Banyan build to use for each contestant that runs standalone nodes */
    record Testbed(BenchHosts network, Harness harness, Map<Contestant, Installation> installations) {
        Testbed(BenchHosts network, Harness harness) {
            this(network, harness, Map.of());
        }
    }

    final Contestant contestant;
    final BenchHosts network;
    final List<Worker<H>> hosts = new ArrayList<>();
    final Path root;
    private final Harness harness;
    private int sentFileCount;

    Crew(Contestant contestant, Testbed testbed) {
        this.contestant = contestant;
        network = testbed.network();
        harness = testbed.harness();
        root = harness.scratch().resolve(contestant.label());
    }

    /** Starts a source and this many recipients, and returns the crew when it is ready to send. */
    final Crew<H> start(int recipientCount) {
        try {
            for (int host = 0; host <= recipientCount; host++) {
                Files.createDirectories(directory(host));
            }
        } catch (IOException e) {
            throw new BenchException("cannot create directories in " + root + ": " + e, e);
        }
        startHosts(recipientCount + 1);
        return this;
    }

    /** Adds the workers to {@link #hosts}, and connects them if the system needs that before a transfer. */
    abstract void startHosts(int count);

    /** Starts sending a file into the {@link #directory} of each recipient, and returns the {@link System#nanoTime} of the start. */
    abstract long send(Path file);

    /** Stops serving the file. Called after all recipients have received it. */
    void endTransfer() {}

    final Worker<H> startWorker(int host, Worker.Factory<H> factory) {
        return startWorker(host, "", factory);
    }

    /** @param suffix keeps the name of a restarted worker unique */
    final Worker<H> startWorker(int host, String suffix, Worker.Factory<H> factory) {
        return harness.startWorker(
                contestant.label() + "-" + host + suffix, Jvm.asNode().on(network.runner(host)), factory);
    }

    /** Returns the directory in which a host receives files. */
    Path directory(int host) {
        return root.resolve(Integer.toString(host));
    }

    final Path stateDirectory(int host) {
        return root.resolve("state-" + host);
    }

    final Worker<H> source() {
        return hosts.getFirst();
    }

    final List<Worker<H>> recipientWorkers() {
        return hosts.subList(1, hosts.size());
    }

    /**
     * Repeats a transfer (a turn) until JIT compilation was negligible in {@code settledTurns} consecutive turns, but
     * at most {@code turnsMax} times.
     *
     * @param onTurn receives the number of each transfer, from 1, before it starts
     */
    void warmUp(Path file, long bytes, int turnsMax, int settledTurns, IntConsumer onTurn) {
        int settled = 0;
        for (int turn = 1; turn <= turnsMax && settled < settledTurns; turn++) {
            onTurn.accept(turn);
            settled = measureTurn(file, bytes).settled() ? settled + 1 : 0;
        }
    }

    /** Returns for each recipient the seconds from {@code startNanos}, a {@link System#nanoTime}, until it has the file. */
    final List<Double> awaitArrivals(List<Worker<H>> recipients, Path file, long startNanos) {
        String name = String.valueOf(file.getFileName());
        return Worker.<Recipient, Long>measureAll(recipients, host -> host.awaitFile(name), TRANSFER_TIMEOUT).stream()
                .map(arrival -> (arrival.value() - startNanos) / 1e9)
                .toList();
    }

    /** Sends a file, waits until all recipients have it, and verifies and removes the copies. */
    DistributeTurn measureTurn(Path file, long bytes) {
        Path link = linkUnderNewName(file);

        long uplinkBefore = network.sentBytes(0);
        List<Long> ingressBefore = network.siteIngressBytes();
        List<Reading<Boolean>> before = WarmUp.readings(hosts);
        List<Double> seconds = awaitArrivals(recipientWorkers(), link, send(link));
        long uplink = network.sentBytes(0) - uplinkBefore;
        List<Long> ingress = network.siteIngressBytes();
        List<Reading<Boolean>> after = WarmUp.readings(hosts);
        verifyAndDelete(file, link);
        return new DistributeTurn(
                seconds,
                (double) uplink / bytes,
                cpuSeconds(before, after) / (bytes / 1e9 * recipientWorkers().size()),
                after.get(1).cpuSecondsSince(before.get(1)) / (bytes / 1e9),
                WarmUp.isSettled(before, after),
                IntStream.range(0, ingress.size())
                        .mapToObj(site -> (double) (ingress.get(site) - ingressBefore.get(site)) / bytes)
                        .toList());
    }

    /** Verifies and deletes the recipients' copies, ends the transfer, and deletes the hard link that was sent. */
    final void verifyAndDelete(Path file, Path link) {
        for (int i = 1; i < hosts.size(); i++) {
            Path copy = directory(i).resolve(link.getFileName());
            RandomFile.requireIdentical(file, copy);
            delete(copy);
        }
        endTransfer();
        delete(link);
    }

    private static double cpuSeconds(List<Reading<Boolean>> before, List<Reading<Boolean>> after) {
        return IntStream.range(0, after.size())
                .mapToDouble(i -> after.get(i).cpuSecondsSince(before.get(i)))
                .sum();
    }

    /** Hard-links the file under a new name, because recipients would skip a name that they have received. */
    final Path linkUnderNewName(Path file) {
        Path name = root.resolve("file-" + ++sentFileCount);
        try {
            Files.createLink(name, file);
            return name;
        } catch (IOException e) {
            throw new BenchException("cannot link " + name + " to " + file + ": " + e, e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new BenchException("cannot delete " + file + ": " + e, e);
        }
    }

    /** Ends the processes and deletes their files, so that the next crew starts afresh. */
    void end() {
        harness.kill(hosts.stream().map(Worker::process).toList());
        RunDirectory.delete(root);
    }
}
