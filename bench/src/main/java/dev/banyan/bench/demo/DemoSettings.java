package dev.banyan.bench.demo;

import dev.banyan.overlay.OverlaySettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of the demo's nodes. */
final class DemoSettings {
    /** What each node can send, in bits per second; emulated. */
    static final long UPLINK_BITS_PER_SECOND = 400_000_000;

    /**
     * The nodes share processors, perhaps with other programs, and are late then, all of them. Whoever is killed here closes its links, and is
     * missed at once: nobody need be missed for being late.
     */
    private static final Duration LATE_AT_MOST = Duration.ofSeconds(30);

    private static final int LATE_BEATS = 20;

    private final OverlaySettings common;

    /** @param places all nodes of the demo */
    DemoSettings(OverlaySettings base, List<Location> places, DemoOptions options) {
        Map<String, Object> cities = new TreeMap<>();
        places.forEach(place -> cities.put(place.node(), place.city().name()));
        common = base.with("banyan.light", true)
                .with("banyan.emulation.enabled", true)
                .with("banyan.emulation.places", cities)
                .with("banyan.emulation.uplink", UPLINK_BITS_PER_SECOND)
                .with("banyan.link.handshake-timeout", LATE_AT_MOST)
                .with("banyan.link.liveness.suspect-after", LATE_AT_MOST)
                .with("banyan.link.liveness.dead-after", LATE_AT_MOST.multipliedBy(2))
                .with("banyan.membership.settle", LATE_AT_MOST)
                .with("banyan.membership.down-after", DemoOptions.TIMEOUT_MAX)
                .with("banyan.tree.attach.beacon-timeout", LATE_AT_MOST)
                .with("banyan.tree.attach.claim-after", LATE_AT_MOST)
                .with("banyan.tree.nice.peer-timeout-beats", LATE_BEATS)
                .with("banyan.tree.protocol", options.protocol().settingName())
                .with("banyan.tree.fan-out", options.fanOut());
    }

    /** The only core node, which sends the file and is the root of the tree. */
    OverlaySettings ofSource(Location place) {
        return common.withName(place.node()).withSeeds(List.of()).with("banyan.tree.root-preference", 1);
    }

    /** @param seed the link address of the source */
    OverlaySettings ofReceiver(Location place, String seed) {
        return common.withName(place.node()).with("banyan.role", "edge").with("banyan.edge-seeds", List.of(seed));
    }
}
