package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.member.MemberPart;
import dev.banyan.bench.live.relay.SharedCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Nodes of a group. */
class GroupCrew extends Crew {
    private static final Duration TREE_TIME = Duration.ofMinutes(3);
    /** So many join at a time: where dozens do at once, on few processors, they take each other for dead. */
    private static final int JOINING_MAX = 4;

    private static final Duration LOOK_EVERY = Duration.ofMillis(200);

    /** Who passes the file on to whom, if a contestant may choose. */
    enum Shape {
        /** As it deems best. */
        BEST,
        /** Each to the next one. */
        CHAIN
    }

    private final Shape shape;
    private List<String> seeds = List.of();
    private int restarts;
    private Map<String, Object> security = Map.of("banyan.security.insecure", "on");

    GroupCrew(Contestant contestant, Shape shape, BenchHosts network, PartFleet fleet) {
        super(contestant, network, fleet);
        this.shape = shape;
    }

    @Override
    Class<? extends Part> part() {
        return ReceiverPart.class;
    }

    @Override
    void form() {
        if (contestant == Contestant.EDGE_TLS) {
            security = new LinkedHashMap<>(SharedCertificate.make(
                    directory(0),
                    IntStream.range(0, hosts.size()).mapToObj(GroupCrew::name).toList()));
        }
        seeds = List.of(start(0));
        source().await("join", Wire.object(), PATIENCE);
        // In a chain one by one, so that none takes the place of one before it.
        int together = shape == Shape.CHAIN ? 1 : JOINING_MAX;
        for (int from = 1; from < hosts.size(); from += together) {
            int to = Math.min(from + together, hosts.size());
            IntStream.range(from, to).forEach(this::start);
            PartFleet.askAll(hosts.subList(from, to), "join", Wire.object(), PATIENCE);
            awaitTree(to - 1);
        }
    }

    /** Waits until the first so many receivers are in the tree. */
    private void awaitTree(int count) {
        long deadline = System.nanoTime() + TREE_TIME.toNanos();
        for (List<String> missing = missing(count); !missing.isEmpty(); missing = missing(count)) {
            if (System.nanoTime() > deadline) {
                throw new BenchException(
                        "the tree is incomplete after " + TREE_TIME.toSeconds() + " s: the root does not list "
                                + missing + "; " + missing.get(0) + " reports " + viewOf(missing.get(0)));
            }
            Pause.of(LOOK_EVERY);
        }
    }

    private JsonNode viewOf(String name) {
        PartProcess part = hosts.get(Integer.parseInt(name.substring(name.indexOf('-') + 1)));
        return part.await("tree", Wire.object(), PATIENCE).details();
    }

    /** Of the first so many receivers those that the root does not know. */
    private List<String> missing(int count) {
        JsonNode subtree =
                source().await("tree", Wire.object(), PATIENCE).details().path("subtree");
        List<String> missing = new ArrayList<>(
                IntStream.rangeClosed(1, count).mapToObj(GroupCrew::name).toList());
        subtree.forEach(member -> missing.remove(member.path("name").asText()));
        return missing;
    }

    private static String name(int host) {
        return "host-" + host;
    }

    private String start(int host) {
        return MemberPart.start(hosts.get(host), name(host), seeds, settings(host), PATIENCE);
    }

    Map<String, Object> settings(int host) {
        String address = network.address(host);
        Map<String, Object> settings = new LinkedHashMap<>(security);
        settings.put("banyan.state-directory", state(host).toString());
        settings.put("banyan.control.host", address);
        settings.put("banyan.link.host", address);
        settings.put("banyan.tree.root-preference", host == 0 ? 1 : 0);
        settings.put(
                "banyan.bulk.receive-directory",
                host == 0 ? "" : directory(host).toString());
        network.site(host).ifPresent(site -> settings.put("banyan.labels.site", site));
        if (contestant != Contestant.BANYAN && host > 0) {
            settings.putAll(MemberPart.edgeSettings(source(), PATIENCE));
        }
        if (shape == Shape.CHAIN) {
            settings.put("banyan.tree.fan-out", host < hosts.size() - 1 ? 1 : 0);
            settings.put("banyan.bulk.stripes", 1);
        }
        return settings;
    }

    @Override
    long send(Path file) {
        return source().await("file", Wire.object().put("path", file.toString()), PATIENCE)
                .details()
                .path("atNanos")
                .asLong();
    }

    /** What is on offer is open, and takes its memory until it is closed. */
    @Override
    void ended() {
        source().await("end", Wire.object(), PATIENCE);
    }

    /** As {@link #turn}, but so long after the order some are killed, and started again when all others have the file. */
    KillTurn killTurn(Path file, List<Integer> killed, Duration after) {
        Path named = nextName(file);
        String name = String.valueOf(named.getFileName());
        long begin = send(named);
        Pause.of(after);
        killed.forEach(host -> hosts.get(host).kill());
        List<PartProcess> survivors = IntStream.range(1, hosts.size())
                .filter(host -> !killed.contains(host))
                .mapToObj(hosts::get)
                .toList();
        List<Double> seconds =
                PartFleet.askAll(survivors, "received", Wire.object().put("name", name), TRANSFER_TIME).stream()
                        .map(reading -> (reading.details().path("atNanos").asLong() - begin) / 1e9)
                        .toList();
        killed.forEach(this::restart);
        List<Double> refetched =
                killed.stream().map(host -> refetched(host, name)).toList();
        awaitTree(receivers().size());
        clear(file, named);
        return new KillTurn(seconds, refetched);
    }

    private void restart(int host) {
        hosts.set(host, process(host, contestant.label() + "-" + host + "-again-" + ++restarts));
        start(host);
        hosts.get(host).await("join", Wire.object(), PATIENCE);
    }

    /** Waits until it has the file. @return bytes received since its restart over bytes that it lacked then */
    private double refetched(int host, String name) {
        long deadline = System.nanoTime() + TRANSFER_TIME.toNanos();
        while (true) {
            JsonNode status = hosts.get(host)
                    .await("status", Wire.object().put("name", name), PATIENCE)
                    .details();
            if (status.path("complete").asBoolean()) {
                return status.path("received").asDouble()
                        / Math.max(1, status.path("lacking").asLong());
            }
            if (System.nanoTime() > deadline) {
                throw new BenchException(hosts.get(host).name() + " did not receive " + name + " after its restart");
            }
            Pause.of(LOOK_EVERY);
        }
    }
}
