package dev.banyan.overlay.node.control;

import com.typesafe.config.Config;
import dev.banyan.overlay.group.mail.EdgeSeedCheck;
import dev.banyan.overlay.group.membership.SeedCheck;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.actor.UnknownMail;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Contacts seed nodes as a joining node would, from a temporary control channel or link service that joins nothing. */
public final class SeedProbe {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private static final String NO_ADDRESS = "probe.invalid:1";

    private SeedProbe() {}

    /**
     * Probes the seeds concurrently. Blocks for several seconds.
     *
     * @param config the node's configuration; a core node's control port is bound during the call
     * @param seeds control addresses for a core node, link addresses for an edge node
     * @param clock the local clock, which is compared with the seeds' clocks to detect skew
     * @throws dev.banyan.overlay.OverlayException if the control port cannot be bound
     */
    public static List<SeedCheck.Diagnosis> run(Config config, List<String> seeds, InstantSource clock) {
        Section banyan = Section.at(config, "banyan");
        NodeSettings settings = NodeSettings.from(banyan);
        Optional<NodeTls> tls = NodeTls.of(banyan.section("security"), settings.name());
        if (settings.edge().isEdge()) {
            return runAsEdge(settings, tls, seeds);
        }
        try {
            ClusterSystem control = ClusterSystem.start(
                    new ClusterSystem.Setup(
                            settings, tls, PekkoConfig.applyLightMode(config), NO_ADDRESS, new UnknownMail.Counter()),
                    settings.control().port());
            try {
                return SeedCheck.diagnose(
                        control.system(),
                        control.address(),
                        seeds,
                        tls.map(nodeTls -> nodeTls::probeTrustFailure),
                        clock);
            } finally {
                ActorSystems.terminate(settings.name(), control.system(), STOP_TIMEOUT);
            }
        } finally {
            tls.ifPresent(NodeTls::close);
        }
    }

    private static List<SeedCheck.Diagnosis> runAsEdge(
            NodeSettings settings, Optional<NodeTls> tls, List<String> seeds) {
        // Use an ID that no running node has, so that the probe does not displace the mail link of the real node with
        // this name.
        NodeId self = NodeId.edge(settings.name(), 0, NO_ADDRESS);
        try (LinkService links = LinkService.startOutbound(new LinkService.Wiring(
                settings.link(),
                new Identity(settings.cluster(), self),
                tls,
                _ -> {},
                EmulatedNetwork.NONE,
                System::nanoTime))) {
            return EdgeSeedCheck.run(links, seeds);
        }
    }
}
