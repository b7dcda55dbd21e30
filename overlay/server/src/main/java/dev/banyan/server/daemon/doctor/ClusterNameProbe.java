package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Detects nodes of another cluster by opening a link. The link handshake reports the mismatch, whereas the control
 * channel silently ignores nodes of other clusters.
 */
final class ClusterNameProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeSettings settings;
    private final LinkService links;

    /** @throws dev.banyan.overlay.net.link.LinkServiceException if this machine has no free port for the probe */
    ClusterNameProbe(OverlaySettings configured) {
        Section banyanSection =
                Section.at(configured.with("banyan.link.port", 0).config(), "banyan");
        this.settings = NodeSettings.from(banyanSection);
        this.links = LinkService.start(new LinkService.Wiring(
                settings.link(),
                new Identity(settings.cluster(), new NodeId(settings.name(), 0, "127.0.0.1:1")),
                NodeTls.of(banyanSection.section("security"), settings.name()),
                offered -> offered.refuse(LinkReason.STOPPING, "this is 'banyan doctor', not a node"),
                EmulatedNetwork.NONE,
                System::nanoTime));
    }

    /**
     * If the node at {@code linkAddress} belongs to another cluster, returns its reason for refusing the link.
     * Blocking.
     *
     * @param controlAddress the address of the probed node's control channel
     */
    Optional<String> clusterMismatch(InetSocketAddress linkAddress, String controlAddress) {
        CompletableFuture<LinkEnd> end = new CompletableFuture<>();
        links.dial(
                linkAddress,
                new NodeId(settings.name() + "-seed", 0, controlAddress),
                settings.mainGroup(),
                new LinkKind.Repair(),
                new ClosingListener(end));
        LinkEnd timedOut = new LinkEnd(LinkReason.SILENT, "", false);
        LinkEnd linkEnd = end.completeOnTimeout(timedOut, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return linkEnd.reason() == LinkReason.OTHER_CLUSTER ? Optional.of(linkEnd.cause()) : Optional.empty();
    }

    /** Closes the link as soon as it opens, and reports why it ended. */
    private record ClosingListener(CompletableFuture<LinkEnd> end) implements LinkListener {
        @Override
        public void opened(Link link) {
            link.close("the probe is complete");
        }

        @Override
        public void received(Link link, Frame frame) {
            frame.release();
        }

        @Override
        public void closed(LinkEnd linkEnd) {
            end.complete(linkEnd);
        }
    }

    @Override
    public void close() {
        links.abort();
    }
}
