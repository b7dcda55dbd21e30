package dev.banyan.overlay.net.link.pacing;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;

/**
 * Applies the node's receive rate limit to one link. After a read, the link pauses until the {@link Pacer} has
 * granted those bytes, and TCP flow control then slows the peer. A link thus waits only for its own bytes, however much
 * other links read. Confined to the link's event loop.
 */
public final class ReceiveLimit extends ChannelDuplexHandler implements Pacer.Sender {
    /**
     * A link may read ahead of its grants by the bytes that the limit allows in this time. This avoids a pause after
     * every read at high rates.
     */
    private static final int AHEAD_MILLIS = 5;

    private final Pacer pacer;
    private final Channel channel;
    private final int weight;
    private long ungrantedBytes;
    private boolean paused;

    /** @param weight see {@link Pacer.Sender#weight} */
    public ReceiveLimit(Pacer pacer, Channel channel, int weight) {
        this.pacer = pacer;
        this.channel = channel;
        this.weight = weight;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (pacer.rate() > 0 && message instanceof ByteBuf bytes && bytes.isReadable()) {
            // The pacer request is not cancelled when the link closes, so that a series of short links cannot exceed
            // the limit.
            ungrantedBytes += bytes.readableBytes();
            pacer.request(this, bytes.readableBytes());
            paused = isTooFarAhead();
            if (paused) {
                channel.config().setAutoRead(false);
            }
        }
        context.fireChannelRead(message);
    }

    private boolean isTooFarAhead() {
        return ungrantedBytes > pacer.rate() / Byte.SIZE * AHEAD_MILLIS / 1000;
    }

    /** Ignores read requests during a pause. Decoders make such requests while a frame is incomplete, even with auto-read off. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!paused) {
            context.read();
        }
    }

    @Override
    public void granted(int bytes) {
        ungrantedBytes -= bytes;
        if (paused && !isTooFarAhead()) {
            paused = false;
            channel.config().setAutoRead(true);
            channel.read();
        }
    }

    @Override
    public EventLoop loop() {
        return channel.eventLoop();
    }

    @Override
    public int weight() {
        return weight;
    }
}
