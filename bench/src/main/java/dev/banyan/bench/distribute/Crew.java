package dev.banyan.bench.distribute;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Reading;
import dev.banyan.bench.live.WarmUp;
import dev.banyan.bench.live.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** The processes of one contestant, one on each host; the first is the source. */
abstract class Crew {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    static final Duration TRANSFER_TIME = Duration.ofHours(1);

    final PartFleet fleet;
    private final Path copies;
    private int sent;
    final Contestant contestant;
    final BenchHosts network;
    final List<PartProcess> hosts = new ArrayList<>();

    Crew(Contestant contestant, BenchHosts network, PartFleet fleet) {
        this.contestant = contestant;
        this.network = network;
        this.fleet = fleet;
        copies = fleet.scratch().resolve(contestant.label());
    }

    /** Starts so many receivers and a source, ready to send. */
    static Crew of(Contestant contestant, int members, BenchHosts network, PartFleet fleet) {
        Crew crew = switch (contestant) {
            case BANYAN, EDGE, EDGE_TLS -> new GroupCrew(contestant, GroupCrew.Shape.BEST, network, fleet);
            case INSTALLED, BASELINE -> throw new IllegalArgumentException(contestant + " needs an installation");
            case ARIA2, LIBTORRENT -> new SwarmCrew(contestant, network, fleet);
            case CHAIN, HASHING_CHAIN, STAR -> new PipeCrew(contestant, network, fleet);
        };
        return crew.started(members);
    }

    /** Starts the processes. @return itself, ready to send */
    final Crew started(int members) {
        for (int i = 0; i <= members; i++) {
            hosts.add(process(i, contestant.label() + "-" + i));
            create(directory(i));
        }
        form();
        return this;
    }

    /** What runs on each host. */
    abstract Class<? extends Part> part();

    /** Makes the processes know each other, if they need to before there is a file. */
    void form() {}

    /**
     * Has the first host send a file to all others, who put it under the same name into their directories.
     *
     * @return when the order was given, as {@link System#nanoTime}
     */
    abstract long send(Path file);

    /** All have the file: ends what still goes on for others that might want it. */
    void ended() {}

    final PartProcess process(int host, String name) {
        return fleet.startAsNode(name, part(), network.on(host));
    }

    private static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new BenchException("cannot create " + directory + ": " + e, e);
        }
    }

    Path directory(int host) {
        return copies.resolve(Integer.toString(host));
    }

    final Path state(int host) {
        return copies.resolve("state-" + host);
    }

    final PartProcess source() {
        return hosts.get(0);
    }

    final List<PartProcess> receivers() {
        return hosts.subList(1, hosts.size());
    }

    /**
     * Turns that do not count, until the compilers of all processes rest.
     *
     * @param restingTurns so many in a row: compiling counts when it is done, and a large method takes seconds
     * @param begins told the number of each, from 1
     */
    void warmUp(Path file, long bytes, int most, int restingTurns, IntConsumer begins) {
        int rested = 0;
        for (int run = 1; run <= most && rested < restingTurns; run++) {
            begins.accept(run);
            rested = turn(file, bytes).rested() ? rested + 1 : 0;
        }
    }

    /** Sends a file to all, waits until all have it, checks the copies and removes them. */
    DistributeTurn turn(Path file, long bytes) {
        Path named = nextName(file);
        String name = String.valueOf(named.getFileName());
        long uplinkBefore = network.sentBytes(0);
        List<Long> enteredBefore = network.enteredBytes();
        List<Reading> before = readings();
        long begin = send(named);
        List<Long> arrivals =
                PartFleet.askAll(receivers(), "received", Wire.object().put("name", name), TRANSFER_TIME).stream()
                        .map(reading -> reading.details().path("atNanos").asLong())
                        .toList();
        long uplink = network.sentBytes(0) - uplinkBefore;
        List<Long> entered = network.enteredBytes();
        List<Reading> after = readings();
        clear(file, named);
        return new DistributeTurn(
                arrivals.stream().map(at -> (at - begin) / 1e9).toList(),
                (double) uplink / bytes,
                cpuSeconds(before, after) / (bytes / 1e9 * receivers().size()),
                after.get(1).cpuSecondsSince(before.get(1)) / (bytes / 1e9),
                WarmUp.rested(before, after),
                IntStream.range(0, entered.size())
                        .mapToObj(site -> (double) (entered.get(site) - enteredBefore.get(site)) / bytes)
                        .toList());
    }

    /** Checks and removes the copies. */
    final void clear(Path file, Path named) {
        for (int i = 1; i < hosts.size(); i++) {
            Path copy = directory(i).resolve(named.getFileName());
            check(file, copy);
            delete(copy);
        }
        ended();
        delete(named);
    }

    private List<Reading> readings() {
        return hosts.stream().map(host -> host.reading(PATIENCE)).toList();
    }

    private static double cpuSeconds(List<Reading> before, List<Reading> after) {
        return IntStream.range(0, after.size())
                .mapToDouble(i -> after.get(i).cpuSecondsSince(before.get(i)))
                .sum();
    }

    /** The file under a name of its own, since receivers keep what they have. */
    final Path nextName(Path file) {
        Path name = copies.resolve("file-" + ++sent);
        try {
            Files.createLink(name, file);
            return name;
        } catch (IOException e) {
            throw new BenchException("cannot link " + name + " to " + file + ": " + e, e);
        }
    }

    static void check(Path file, Path copy) {
        try {
            long differs = Files.mismatch(file, copy);
            if (differs >= 0) {
                throw new BenchException(copy + " differs from the original at byte " + differs);
            }
        } catch (IOException e) {
            throw new BenchException("cannot compare " + copy + ": " + e, e);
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
        fleet.end(hosts, copies);
    }
}
