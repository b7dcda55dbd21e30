package dev.banyan.overlay.net.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * Encrypts each buffer that a link writes with one call of the TLS engine. {@link SslHandler} makes one call per record
 * of 16 KiB, and copies a large frame to join the frame to its header. The {@code SslHandler} remains responsible for
 * decrypting, flushing and closing the session. Both handlers write each record as soon as it is encrypted, so the records
 * stay in order. Confined to the event loop.
 */
final class BulkEncryption extends ChannelOutboundHandlerAdapter {
    private static final int RECORD_BYTES = 16_384;

    /** An upper bound on the overhead per record. In TLS 1.3, the header, content type and tag take 22 bytes. */
    private static final int OVERHEAD_BYTES = 64;

    /** Room for the engine's own messages, such as a key update, and the free space that it requires in its output. */
    private static final int SPARE_BYTES = 512;

    private final SSLEngine engine;
    private final ChannelHandlerContext sslHandlerContext;

    private BulkEncryption(SSLEngine engine, ChannelHandlerContext sslHandlerContext) {
        this.engine = engine;
        this.sslHandlerContext = sslHandlerContext;
    }

    /** Takes over the writes of an established session. Does nothing for the JDK's engine, which encrypts only one record per call. */
    static void install(ChannelPipeline pipeline, SslHandler tls) {
        ChannelHandlerContext context = pipeline.context(tls);
        if (context != null && tls.engine() instanceof ReferenceCountedOpenSslEngine) {
            pipeline.addAfter(context.name(), null, new BulkEncryption(tls.engine(), context));
            // Empty the SslHandler's queue only now, so that any writes that the flush triggers bypass that queue.
            pipeline.flush();
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the outcome is reported through the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf plain = (ByteBuf) message;
        try {
            sslHandlerContext.write(plain.isReadable() ? encrypt(context, plain) : plain.retain(), promise);
        } catch (SslClosedEngineException e) {
            promise.setFailure(e);
        } catch (SSLException | RuntimeException | Error e) {
            // End the link, even on an OutOfMemoryError: otherwise the peer would mistake later bytes for the missing
            // bytes.
            promise.setFailure(e);
            sslHandlerContext.fireExceptionCaught(e);
        } finally {
            plain.release();
        }
    }

    private ByteBuf encrypt(ChannelHandlerContext context, ByteBuf plain) throws SSLException {
        ByteBuffer[] records = splitIntoRecords(plain);
        int bytes = plain.readableBytes() + records.length * OVERHEAD_BYTES + SPARE_BYTES;
        ByteBuf encrypted = context.alloc().directBuffer(bytes, bytes);
        try {
            ByteBuffer into = encrypted.nioBuffer(0, bytes);
            SSLEngineResult result;
            do {
                // If the engine emits only a message of its own, it consumes no plaintext and must be called again.
                result = engine.wrap(records, into);
            } while (result.getStatus() == SSLEngineResult.Status.OK
                    && result.bytesConsumed() == 0
                    && result.bytesProduced() > 0);
            encrypted.writerIndex(into.position());
            if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                // The buffer may hold the engine's reply to the peer's close_notify, so it is still sent.
                var _ = sslHandlerContext.write(encrypted.retain());
                throw new SslClosedEngineException("the TLS session has ended");
            }
            if (result.bytesConsumed() != plain.readableBytes()) {
                throw new SSLException("cannot encrypt " + plain.readableBytes() + " bytes: " + result);
            }
            return encrypted.retain();
        } finally {
            encrypted.release();
        }
    }

    /** Splits the plaintext into record-sized slices, because the engine produces at most one record per source buffer. */
    private static ByteBuffer[] splitIntoRecords(ByteBuf plain) {
        List<ByteBuffer> records = new ArrayList<>(1 + plain.readableBytes() / RECORD_BYTES);
        for (ByteBuffer part : plain.nioBuffers()) {
            int end = part.limit();
            for (int at = part.position(); at < end; at += RECORD_BYTES) {
                records.add(part.slice(at, Math.min(RECORD_BYTES, end - at)));
            }
        }
        return records.toArray(new ByteBuffer[0]);
    }
}
