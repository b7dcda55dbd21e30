package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.net.link.Link;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Negotiates compression on one link of a transfer. Each end states in its have-map whether it accepts compressed
 * chunks. A node that has not loaded the zstd library yet states {@link CompressionSupport#UNKNOWN}. The peer then
 * sends that node a query before the first compressed chunk, and the node tries to load the library before it replies.
 * A recipient therefore loads the library only when it is needed. Used on the transfer's event loop only.
 */
final class CompressionHandshake {
    private final PatchMode mode;
    private final DiskQueue disk;
    private CompressionSupport peerSupport = CompressionSupport.UNKNOWN;
    private boolean querySent;
    private boolean queryAnswered;

    CompressionHandshake(PatchMode mode, DiskQueue disk) {
        this.mode = mode;
        this.disk = disk;
    }

    CompressionSupport localSupport() {
        return mode == PatchMode.NEVER ? CompressionSupport.NO : ChunkCompression.support();
    }

    CompressionSupport peerSupport() {
        return peerSupport;
    }

    /** Whether neither end has ruled out compression. */
    boolean isPossible() {
        return localSupport() != CompressionSupport.NO && peerSupport != CompressionSupport.NO;
    }

    /**
     * Records whether the peer accepts compressed chunks. The first value other than {@link CompressionSupport#UNKNOWN}
     * is final for this link.
     */
    void recordPeerSupport(CompressionSupport support) {
        if (peerSupport == CompressionSupport.UNKNOWN) {
            peerSupport = support;
        }
    }

    void sendQueryOnce(Link link) {
        if (!querySent) {
            querySent = true;
            link.send(BulkCodec.COMPRESSION_QUERY, Unpooled.EMPTY_BUFFER);
        }
    }

    void answerQueryOnce(Link link) {
        if (!queryAnswered) {
            queryAnswered = true;
            disk.run(
                    () -> mode == PatchMode.NEVER ? CompressionSupport.NO : ChunkCompression.loadLibrary(),
                    support -> reply(link, support),
                    _ -> reply(link, CompressionSupport.NO));
        }
    }

    private static void reply(Link link, CompressionSupport support) {
        ByteBuf payload = Unpooled.copyBoolean(support == CompressionSupport.YES);
        try {
            link.send(BulkCodec.COMPRESSION_REPLY, payload);
        } finally {
            payload.release();
        }
    }
}
