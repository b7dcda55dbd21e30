package dev.banyan.bench.demo;

import dev.banyan.overlay.OverlaySettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of the demo's nodes. */
final class DemoSettings {
    /** The emulated uplink of each node. */
    static final long UPLINK_BITS_PER_SECOND = 400_000_000;

    /**
     * The timeout of the failure detectors. It is long because all nodes share the CPUs and can stall together. A
     * killed node closes its links, so its failure is detected without a timeout.
     */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(30);

    private static final int FAILURE_TIMEOUT_HEARTBEATS = 20;

    private final OverlaySettings common;

    /** @param locations the locations of all nodes */
    DemoSettings(OverlaySettings base, List<Location> locations, DemoOptions options) {
        Map<String, Object> cities = new TreeMap<>();
        locations.forEach(
                location -> cities.put(location.node(), location.city().name()));
        common = base.with("banyan.light", true)
                .with("banyan.emulation.enabled", true)
                .with("banyan.emulation.places", cities)
                .with("banyan.emulation.uplink", UPLINK_BITS_PER_SECOND)
                .with("banyan.link.handshake-timeout", FAILURE_TIMEOUT)
                .with("banyan.link.liveness.suspect-after", FAILURE_TIMEOUT)
                .with("banyan.link.liveness.dead-after", FAILURE_TIMEOUT.multipliedBy(2))
                .with("banyan.membership.settle", FAILURE_TIMEOUT)
                .with("banyan.membership.down-after", DemoOptions.TIMEOUT_MAX)
                .with("banyan.tree.attach.beacon-timeout", FAILURE_TIMEOUT)
                .with("banyan.tree.attach.claim-after", FAILURE_TIMEOUT)
                .with("banyan.tree.nice.peer-timeout-beats", FAILURE_TIMEOUT_HEARTBEATS)
                .with("banyan.tree.protocol", options.protocol().settingName())
                .with("banyan.tree.fan-out", options.fanOut());
    }

    /** Returns the settings of the source, which is the only core node and the root of the tree. */
    OverlaySettings ofSource(Location location) {
        return common.withName(location.node()).withSeeds(List.of()).with("banyan.tree.root-preference", 1);
    }

    /** @param seed the link address of the source */
    OverlaySettings ofReceiver(Location location, String seed) {
        return common.withName(location.node()).with("banyan.role", "edge").with("banyan.edge-seeds", List.of(seed));
    }
}
