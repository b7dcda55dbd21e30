package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Numbers the open bulk links of one run, and passes their events and frames to {@link TransferCore}. Used on the transfer's
 * event loop.
 */
final class BulkLinkPorts {
    static final String ENDED_REASON = "the transfer has ended on this node";
    private static final String INTERRUPTED_REASON = "the transfer was interrupted on this node";

    private final TransferParts parts;
    private final TransferRun run;
    private final Map<Integer, BulkLinkPort> ports = new LinkedHashMap<>();

    BulkLinkPorts(TransferParts parts) {
        this.parts = parts;
        this.run = parts.run();
    }

    Collection<BulkLinkPort> all() {
        return ports.values();
    }

    /** Runs an action on the port of the link with this number, unless the link has closed. */
    void ifOpen(int number, Consumer<BulkLinkPort> action) {
        BulkLinkPort port = ports.get(number);
        if (port != null) {
            action.accept(port);
        }
    }

    void opened(BulkLinkPort port, Link link) {
        port.markOpened(parts.checkpoint().nextLinkNumber(), link);
        if (run.isOver()) {
            link.close(INTERRUPTED_REASON);
            return;
        }
        ports.put(port.number(), port);
        parts.wiring().listener().linkOpened(port.peer());
        run.input((core, now) -> core.linkOpened(now, port.number(), port.peer(), port.role(), port.isCrossSite()));
    }

    void closed(BulkLinkPort port, LinkEnd end) {
        run.sender.dropAll(port);
        if (ports.remove(port.number()) != null) {
            run.input((core, now) -> core.linkClosed(now, port.number()));
        }
        // Also during a back-off, or the peer would never be dialled again.
        parts.wiring().listener().linkClosed(port.peer(), end, port.number() >= 0);
    }

    void receivedControl(BulkLinkPort port, DecodedFrame.Signal signal) {
        port.frameTaken(BulkLinkPort.CONTROL_COST_BYTES);
        switch (signal) {
            case DecodedFrame.Control control -> {
                port.recordCapabilities(control);
                passToCore(port, control.frame());
            }
            case DecodedFrame.CompressionQuery _ -> port.compression().answerQueryOnce(port.link());
            case DecodedFrame.CompressionReply reply -> {
                port.compression().recordPeerSupport(reply.support());
                run.sender.sendWhileWritable(port);
            }
        }
    }

    private void passToCore(BulkLinkPort port, BulkFrame frame) {
        TransferCore.Call call = (core, now) -> core.frameReceived(now, port.number(), frame);
        if (frame.isFrequent()) {
            run.inputInBatch(call);
        } else {
            run.input(call);
        }
    }

    void receivedPage(BulkLinkPort port, DecodedFrame.Page page, ByteBuf payload) {
        port.frameTaken(page.bytes());
        if (run.isOver()) {
            payload.release();
            return;
        }
        long handle = run.intake.hold(payload, false);
        run.input((core, now) -> core.pageReceived(now, port.number(), page.page(), page.bytes(), handle));
    }

    void receivedChunk(BulkLinkPort port, DecodedFrame.Chunk chunk, ByteBuf payload) {
        port.frameTaken(chunk.bytes());
        if (run.isOver()) {
            payload.release();
            return;
        }
        int wireBytes = payload.readableBytes() - BulkCodec.INDEX_BYTES;
        parts.meter().countReceived(port, wireBytes);
        long handle = run.intake.hold(payload, chunk.compressed());
        run.inputInBatch(
                (core, now) -> core.chunkReceived(now, port.number(), chunk.index(), chunk.bytes(), wireBytes, handle));
    }

    void close(TransferEffect.CloseLink effect) {
        BulkLinkPort port = ports.remove(effect.link());
        if (port == null) {
            return;
        }
        Link link = port.link();
        run.sender.dropAll(port);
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
                .forEach(port -> port.link().close(reason));
    }

    /** Closes the links that the core has not closed, and releases their unsent chunks. */
    void closeAll() {
        List<BulkLinkPort> open = List.copyOf(ports.values());
        ports.clear();
        for (BulkLinkPort port : open) {
            run.sender.dropAll(port);
            port.link().close(INTERRUPTED_REASON);
        }
    }
}
