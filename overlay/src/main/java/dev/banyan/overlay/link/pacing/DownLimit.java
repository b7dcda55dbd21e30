package dev.banyan.overlay.link.pacing;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.traffic.GlobalTrafficShapingHandler;
import io.netty.handler.traffic.TrafficCounter;
import org.jspecify.annotations.Nullable;

/**
 * What all bulk links of a node take together, if that is limited: a link that has brought too much is not read for a while, and its
 * peer is slowed down by TCP. What goes out passes untouched, {@link Pacer}s have seen to it.
 */
@Sharable
public final class DownLimit extends GlobalTrafficShapingHandler {
    private static final int BITS_PER_BYTE = 8;

    private final EventLoopGroup loops;
    private volatile @Nullable Channel lastPaused;

    /** @param bitsPerSecond 0 for no limit */
    public DownLimit(EventLoopGroup loops, long bitsPerSecond) {
        super(loops, 0, bytesPerSecond(bitsPerSecond));
        this.loops = loops;
    }

    private static long bytesPerSecond(long bitsPerSecond) {
        return bitsPerSecond == 0 ? 0 : Math.max(1, bitsPerSecond / BITS_PER_BYTE);
    }

    /** Changes the limit for what is read from now on; a link that is not read at the moment ends that wait before. From any thread. */
    public void rate(long bitsPerSecond) {
        TrafficCounter former = trafficCounter;
        former.stop();
        // The former one would charge what came in the last second at the new rate, and stop all links for that.
        trafficCounter = new TrafficCounter(this, loops, former.name(), former.checkInterval());
        trafficCounter.start();
        setReadLimit(bytesPerSecond(bitsPerSecond));
    }

    /** Whether this limit is pausing the reads of a link. Any thread. */
    public boolean isThrottling() {
        Channel channel = lastPaused;
        return channel != null && channel.isActive() && !channel.config().isAutoRead();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        super.channelRead(context, message);
        if (!context.channel().config().isAutoRead()) {
            lastPaused = context.channel();
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the outcome is reported through the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        context.write(message, promise);
    }
}
