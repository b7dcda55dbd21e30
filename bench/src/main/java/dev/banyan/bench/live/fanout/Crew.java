package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.bench.distribute.BenchHosts;
import dev.banyan.bench.live.Latencies;
import dev.banyan.bench.live.Loopback;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Reading;
import dev.banyan.bench.live.WarmUp;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.node.ProcessWork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processes of one contestant: a publisher and its subscribers.  */
final class Crew implements AutoCloseable {
    private static final Duration OPEN_TIME = Duration.ofMinutes(2);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Keeps a system that cannot sustain the rate of the warm-up from dropping messages. */
    private static final int WARM_UP_AHEAD_MAX = 1000;

    /**
     * The heap of tuned JVMs. Some contestants retain what a slow subscriber has not confirmed. With a smaller young generation, the latencies
     * reflect only how often the subscribers collect garbage.
     */
    private static final List<String> TUNED_HEAP = List.of("-Xms192m", "-Xmn128m", "-Xmx768m");

    private final Contestant contestant;
    private final FanoutOptions options;
    private final BenchHosts hosts;
    private final PartFleet fleet = new PartFleet();
    private final int port = Loopback.freePort();
    private final List<PartProcess> all = new ArrayList<>();
    private boolean open;
    private boolean restless;
    private boolean warm;
    private long next;
    private final long startedNanos = System.nanoTime();

    /** Starts the processes; they open at their first turn. */
    Crew(Contestant contestant, FanoutOptions options, BenchHosts hosts) {
        this.hosts = hosts;
        this.contestant = contestant;
        this.options = options;
        for (int i = 0; i <= options.subscribers(); i++) {
            String name = contestant.label() + "-" + i;
            all.add(
                    options.conditions().tuned()
                            ? fleet.start(name, PeerPart.class, TUNED_HEAP, hosts.on(i))
                            : fleet.startUntuned(name, PeerPart.class, List.of(), hosts.on(i)));
        }
    }

    private PartProcess publisher() {
        return all.get(0);
    }

    private List<PartProcess> subscribers() {
        return all.subList(1, all.size());
    }

    /**
     * Publishes for the warm-up and the window, and a little longer.
     *
     * @throws dev.banyan.bench.live.BenchException if it cannot be done
     */
    FanoutTurn turn() {
        if (!open) {
            open();
        }
        FanoutTurn turn = measure();
        if (restless) {
            PartFleet.askAll(all, "close", Wire.object(), PATIENCE);
            open = false;
        }
        return turn;
    }

    private Path directoryOf(int index) {
        return fleet.scratch().resolve(contestant.label() + "-" + index);
    }

    private void open() {
        if (contestant.needsCertificates()) {
            TlsBanyanPeer.issueCertificates(
                    fleet.scratch().resolve("ca"),
                    IntStream.range(0, all.size()).mapToObj(this::directoryOf).toList());
        }
        List<CompletableFuture<Reading>> opening = new ArrayList<>();
        CompletableFuture<Reading> first = publisher().ask("open", seat(0));
        opening.add(first);
        for (int i = 1; i < all.size(); i++) {
            ObjectNode seat = seat(i);
            if (!contestant.startsTogether()) {
                seat.set("publisher", opened(first, 0).path("facts"));
            }
            opening.add(all.get(i).ask("open", seat));
        }
        restless = opened(first, 0).path("restless").asBoolean();
        ObjectNode everyone = Wire.object();
        ArrayNode known = everyone.putArray("all");
        for (int i = 0; i < all.size(); i++) {
            known.add(opened(opening.get(i), i).path("facts"));
        }
        PartFleet.askAll(all, "connect", everyone, OPEN_TIME);
        next = 0;
        open = true;
    }

    private JsonNode opened(CompletableFuture<Reading> opening, int index) {
        return PartProcess.join(opening, all.get(index).name() + ": open", OPEN_TIME)
                .details();
    }

    private ObjectNode seat(int index) {
        Peer.Seat seat = new Peer.Seat(
                index,
                options.subscribers(),
                options.fanOut(),
                options.sizeBytes(),
                directoryOf(index).toString(),
                hosts.address(index),
                hosts.address(0),
                port);
        return Wire.object()
                .put("peer", contestant.peerClass())
                .put("positions", fleet.scratch().resolve("positions").toString())
                .set("seat", Wire.tree(seat));
    }

    private FanoutTurn measure() {
        WarmUps warmUps = options.warmUps();
        boolean first = !warm;
        warm = true;
        boolean hasOwnRate = first && warmUps.ratePerSecond() > 0;
        send(hasOwnRate ? new Pace(warmUps.ratePerSecond(), WARM_UP_AHEAD_MAX) : options.pace());
        if (first) {
            WarmUp.untilCompilersRest(all, warmUps.compilersRestMax());
        }
        Pause.of(first ? warmUps.first() : warmUps.later());
        if (hasOwnRate) {
            stop();
            send(options.pace());
            Pause.of(warmUps.later());
        }
        List<Reading> begin = PartFleet.askAll(
                all, "begin", Wire.object().put("timed", options.pace().timed()), PATIENCE);
        Pause.of(options.window());
        List<Reading> end = PartFleet.askAll(all, "end", Wire.object(), PATIENCE);
        return turn(begin, end, stop(), first ? secondsToReachAll(end) : Double.NaN);
    }

    private void send(Pace pace) {
        PartFleet.askAll(subscribers(), "expect", Wire.object().put("first", next), PATIENCE);
        publisher().await("send", Wire.object().set("pace", Wire.tree(pace)), PATIENCE);
    }

    /** Stops the publisher, and returns each subscriber's counts of lost, repeated and reordered messages. */
    private List<Reading> stop() {
        next = publisher()
                .await("stop", Wire.object(), PATIENCE)
                .details()
                .path("end")
                .asLong();
        return PartFleet.askAll(subscribers(), "flaws", Wire.object().put("end", next), PATIENCE);
    }

    /** From the start of the processes until the first message was at every subscriber; infinite if it never was. */
    private double secondsToReachAll(List<Reading> readings) {
        double last = 0;
        for (Reading reading : readings.subList(1, readings.size())) {
            last = Math.max(
                    last,
                    reading.details().path("begun").asBoolean()
                            ? (reading.details().path("firstAtNanos").asLong() - startedNanos) / 1e9
                            : Double.POSITIVE_INFINITY);
        }
        return last;
    }

    private FanoutTurn turn(List<Reading> begin, List<Reading> end, List<Reading> flaws, double startSeconds) {
        double slowest = Double.MAX_VALUE;
        double cpuSeconds = end.get(0).cpuSecondsSince(begin.get(0));
        long deliveries = 0;
        for (int i = 1; i < all.size(); i++) {
            long received = end.get(i).grownSince(begin.get(i), "received");
            deliveries += received;
            cpuSeconds += end.get(i).cpuSecondsSince(begin.get(i));
            slowest = Math.min(slowest, received / end.get(i).secondsSince(begin.get(i)));
        }
        List<String> latencies = end.subList(1, end.size()).stream()
                .map(reading -> reading.details().path("latencies").asText())
                .toList();
        return new FanoutTurn(
                startSeconds,
                slowest,
                cpuSeconds,
                residentBytes(),
                deliveries,
                Latencies.together(latencies),
                sum(flaws, "lost"),
                sum(flaws, "repeated"),
                sum(flaws, "reordered"));
    }

    /** Includes the servers that the processes have started. */
    private long residentBytes() {
        return all.stream()
                .flatMap(part -> ProcessHandle.of(part.pid()).stream())
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .mapToLong(process -> ProcessWork.residentBytes(process.pid()).orElse(0L))
                .sum();
    }

    private static long sum(List<Reading> readings, String field) {
        return readings.stream()
                .mapToLong(reading -> reading.details().path(field).asLong())
                .sum();
    }

    @Override
    public void close() {
        fleet.close();
    }
}
