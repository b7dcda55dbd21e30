package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.membership.SeedCheck;
import dev.banyan.overlay.security.NodeTls;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Contacts seed nodes as a joining node would, from a temporary control channel that joins no cluster. */
public final class SeedProbe {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private SeedProbe() {}

    /**
     * Probes the seeds concurrently. Blocks for several seconds.
     *
     * @param config the node's configuration; its control port is bound during the call
     * @param seeds each {@code host:port}
     * @param clock compared with the clocks of the seeds
     * @throws dev.banyan.overlay.OverlayException if the control port cannot be bound
     */
    public static List<SeedCheck.Seen> run(Config config, List<String> seeds, InstantSource clock) {
        Section banyan = Section.at(config, "banyan");
        NodeSettings settings = NodeSettings.from(banyan);
        Optional<NodeTls> tls = NodeTls.of(banyan.section("security"), settings.name());
        try {
            ClusterControlPlane control = ClusterControlPlane.start(settings, tls, PekkoConfig.light(config));
            try {
                return SeedCheck.look(
                        control.current(), control.address(), seeds, tls.map(own -> own::distrust), clock);
            } finally {
                control.beginStop();
                control.terminate(STOP_TIMEOUT);
            }
        } finally {
            tls.ifPresent(NodeTls::close);
        }
    }
}
