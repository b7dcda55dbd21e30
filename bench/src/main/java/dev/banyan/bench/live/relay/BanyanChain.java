package dev.banyan.bench.live.relay;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.member.MemberPart;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A chain of nodes. What each has room for leaves one tree: the source is the root and takes one child, the relay takes the others, the leaves take
 * none. The relay does not subscribe.
 */
final class BanyanChain {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration SHAPE_TIME = Duration.ofSeconds(60);
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final List<String> RELAY_OPTIONS = List.of("-Xmx192m");
    private static final List<String> OTHER_OPTIONS = List.of("-Xmx192m", PartFleet.COMPILE_QUICKLY);
    private static final String SOURCE = "source";
    private static final String RELAY = "relay";

    private BanyanChain() {}

    /**
     * Starts its processes and forms the tree; who is reached subscribes.
     *
     * @param name of the contestant
     */
    static Chain start(PartFleet fleet, String name, int fanOut) {
        return start(fleet, name, fanOut, Map.of());
    }

    /** The same with encrypted links. */
    static Chain startWithTls(PartFleet fleet, String name, int fanOut) {
        List<String> nodes = Stream.concat(
                        Stream.of(SOURCE, RELAY), IntStream.range(0, fanOut).mapToObj(BanyanChain::leaf))
                .toList();
        return start(fleet, name, fanOut, SharedCertificate.make(fleet.scratch(), nodes));
    }

    private static String leaf(int index) {
        return "leaf-" + index;
    }

    private static Chain start(PartFleet fleet, String name, int fanOut, Map<String, Object> security) {
        PartProcess source = fleet.start(name + "-source", MemberPart.class, OTHER_OPTIONS);
        PartProcess relay = fleet.start(name + "-relay", MemberPart.class, RELAY_OPTIONS);
        List<PartProcess> leaves = IntStream.range(0, fanOut)
                .mapToObj(i -> fleet.start(name + "-" + leaf(i), MemberPart.class, OTHER_OPTIONS))
                .toList();
        String seed = MemberPart.start(source, SOURCE, List.of(), settings(1, 1, security), PATIENCE);
        MemberPart.start(relay, RELAY, List.of(seed), settings(fanOut, 0, security), PATIENCE);
        for (int i = 0; i < fanOut; i++) {
            MemberPart.start(leaves.get(i), leaf(i), List.of(seed), settings(0, 0, security), PATIENCE);
        }
        source.await("join", Wire.object(), PATIENCE);
        relay.await("join", Wire.object(), PATIENCE);
        awaitChildren(relay, 0); // first, so that no leaf takes the place below the source
        PartFleet.askAll(leaves, "join", Wire.object(), PATIENCE);
        awaitChildren(relay, fanOut);
        return new Chain(source, relay, leaves, leaf -> {
            leaves.get(leaf).await("subscribe", Wire.object(), PATIENCE);
            source.await("audience", Wire.object().put("count", leaf + 1), PATIENCE);
        });
    }

    private static Map<String, Object> settings(int slots, int rootPreference, Map<String, Object> security) {
        Map<String, Object> settings = new LinkedHashMap<>(security);
        settings.put("banyan.tree.fan-out", slots);
        settings.put("banyan.tree.root-preference", rootPreference);
        return settings;
    }

    /** Waits until the relay is below the source and has so many children. */
    private static void awaitChildren(PartProcess relay, int count) {
        long deadline = System.nanoTime() + SHAPE_TIME.toNanos();
        for (JsonNode place = place(relay); !isRelay(place, count); place = place(relay)) {
            if (System.nanoTime() > deadline) {
                throw new BenchException("the nodes did not form a chain; the relay reports " + place);
            }
            Pause.of(LOOK_EVERY);
        }
    }

    private static JsonNode place(PartProcess relay) {
        return relay.await("tree", Wire.object(), PATIENCE).details();
    }

    private static boolean isRelay(JsonNode place, int children) {
        return place.path("parent").asText().equals(SOURCE)
                && place.path("children").asInt() == children;
    }
}
