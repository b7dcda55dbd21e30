package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the open bulk links of one transfer, and passes their events and frames to {@link TransferCore}. Used on the transfer's
 * event loop, except where noted.
 */
final class BulkLinkPorts {
    private static final String ENDED_REASON = "the transfer has ended on this node";

    private final TransferParts parts;
    private final CoreDriver driver;
    private final ChunkIntake intake;
    private final ChunkSender sender;
    private final BulkCodec codec;
    private final long inboxLimitBytes;
    private final Map<Integer, BulkLinkPort> ports = new LinkedHashMap<>();
    private int lastLinkNumber;

    BulkLinkPorts(TransferParts parts, ChunkIntake intake, ChunkSender sender, long windowBytes) {
        this.parts = parts;
        this.driver = parts.driver();
        this.intake = intake;
        this.sender = sender;
        this.codec = new BulkCodec(driver.header());
        // The limit must exceed the window, because a peer may send a whole window while the event loop is busy.
        this.inboxLimitBytes = Math.max(parts.wiring().settings().inboxBytes(), 2 * windowBytes);
    }

    /** Creates the port for one link, which serves as the link's listener. May be called on any thread. */
    BulkLinkPort newPort(NodeId peer, LinkRole role, Optional<BulkLinkPort.CrossSitePeer> crossSitePeer) {
        return new BulkLinkPort(this, parts, peer, role, crossSitePeer);
    }

    BulkCodec codec() {
        return codec;
    }

    /** The maximum number of received bytes per link that may wait to be processed. */
    long inboxLimitBytes() {
        return inboxLimitBytes;
    }

    Collection<BulkLinkPort> all() {
        return ports.values();
    }

    int count() {
        return ports.size();
    }

    /** Returns the port of the link with this number, or null if the link has closed. */
    @Nullable
    BulkLinkPort get(int number) {
        return ports.get(number);
    }

    void opened(BulkLinkPort port, Link link) {
        if (driver.isOver()) {
            link.close(ENDED_REASON);
            return;
        }
        port.markOpened(++lastLinkNumber, link);
        ports.put(port.number(), port);
        parts.wiring().listener().linkOpened(port.peer());
        driver.handleInput(
                (core, now) -> core.linkOpened(now, port.number(), port.peer(), port.role(), port.isCrossSite()));
    }

    void closed(BulkLinkPort port, LinkEnd end) {
        sender.dropAll(port);
        if (ports.remove(port.number()) != null) {
            driver.handleInput((core, now) -> core.linkClosed(now, port.number()));
        }
        if (!driver.isOver()) {
            parts.wiring().listener().linkClosed(port.peer(), end, port.link() != null);
        }
    }

    void suspected(BulkLinkPort port, boolean suspected) {
        if (ports.containsKey(port.number())) {
            driver.handleInput((core, now) -> core.linkSuspected(now, port.number(), suspected));
        }
    }

    void drained(BulkLinkPort port) {
        sender.sendWhileWritable(port);
    }

    void receivedControl(BulkLinkPort port, BulkFrame frame) {
        TransferCore.Call call = (core, now) -> core.frameReceived(now, port.number(), frame);
        if (frame.isFrequent()) {
            driver.handleInBatch(call);
        } else {
            driver.handleInput(call);
        }
    }

    void receivedPage(BulkLinkPort port, DecodedFrame.Page page, ByteBuf payload) {
        if (driver.isOver()) {
            payload.release();
            return;
        }
        long handle = intake.hold(payload, false);
        driver.handleInput((core, now) -> core.pageReceived(now, port.number(), page.page(), page.bytes(), handle));
    }

    void receivedChunk(BulkLinkPort port, DecodedFrame.Chunk chunk, ByteBuf payload) {
        if (driver.isOver()) {
            payload.release();
            return;
        }
        int wireBytes = payload.readableBytes() - BulkCodec.INDEX_BYTES;
        parts.meter().countReceived(port, wireBytes);
        long handle = intake.hold(payload, chunk.compressed());
        driver.handleInBatch(
                (core, now) -> core.chunkReceived(now, port.number(), chunk.index(), chunk.bytes(), wireBytes, handle));
    }

    void countMalformed() {
        parts.meter().countMalformedFrame();
    }

    void close(TransferEffect.CloseLink effect) {
        BulkLinkPort port = ports.remove(effect.link());
        Link link = port == null ? null : port.link();
        if (port == null || link == null) {
            return;
        }
        sender.dropAll(port);
        switch (effect.cause()) {
            case TRANSFER_OVER, TOO_MANY_LINKS, STALLED -> link.close(effect.reason());
            case PROTOCOL_ERROR, BAD_CHUNKS -> link.closeWithError(LinkReason.MALFORMED_FRAME, effect.reason());
        }
    }

    /** Closes the links to a peer. The core is notified when each has closed. */
    void closeLinksTo(NodeId peer, String reason) {
        ports.values().stream()
                .filter(port -> port.peer().equals(peer))
                .toList()
                .forEach(port -> closeLink(port, reason));
    }

    /** Closes all links at the end of the transfer, and releases their unsent chunks. */
    void closeAll() {
        List<BulkLinkPort> open = List.copyOf(ports.values());
        ports.clear();
        for (BulkLinkPort port : open) {
            sender.dropAll(port);
            closeLink(port, ENDED_REASON);
        }
    }

    private static void closeLink(BulkLinkPort port, String reason) {
        Link link = port.link();
        if (link != null) {
            link.close(reason);
        }
    }
}
