package dev.banyan.overlay.group.mail;

import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Connects back to nodes that want to know whether they are behind NAT. The target is the advertised address of the authenticated node that
 * asked, and only that node can complete the handshake. The outcome is reported to nobody, so the request reveals nothing about other hosts.
 * Confined to the event loop of the mail links.
 */
final class DialBacks {
    /** The limit on concurrent dials. Further requests are dropped; their senders repeat them. */
    private static final int DIALS_MAX = 128;

    private final LinkService service;
    private final MailLinks links;

    private int dialsInProgress;

    DialBacks(LinkService service, MailLinks links) {
        this.service = service;
        this.links = links;
    }

    void dial(NodeId node) {
        InetSocketAddress address;
        try {
            address = DataAddress.parse(node.displayAddress());
        } catch (IllegalArgumentException e) {
            return;
        }
        if (dialsInProgress < DIALS_MAX) {
            dialsInProgress++;
            service.dial(address, node, LinkKind.Mail.DIAL_BACK, new LinkKind.Mail(), new DialBackListener());
        }
    }

    /** Only counts the dial as finished. The peer normally refuses the link once it has verified this node. */
    private final class DialBackListener implements LinkListener {

        @Override
        public Optional<EventLoop> loop() {
            return Optional.of(links.loop());
        }

        @Override
        public void opened(Link link) {
            link.close("the test is complete");
        }

        @Override
        public void received(Link link, Frame frame) {
            frame.release();
        }

        @Override
        public void closed(LinkEnd end) {
            links.later(() -> dialsInProgress--);
        }
    }
}
