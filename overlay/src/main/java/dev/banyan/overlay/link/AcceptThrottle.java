package dev.banyan.overlay.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops accepting connections while the event loops are too busy to register those already accepted. Further connections then wait in the
 * kernel's backlog, where they use no file descriptor. A handler of the listening channel.
 */
final class AcceptThrottle extends ChannelInboundHandlerAdapter {
    private static final int UNREGISTERED_MAX = 8;

    private final LinkCounters counters;
    private final AtomicInteger unregistered = new AtomicInteger();

    AcceptThrottle(LinkCounters counters) {
        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        counters.socketOpened();
        if (unregistered.incrementAndGet() >= UNREGISTERED_MAX) {
            context.channel().config().setAutoRead(false);
        }
        context.fireChannelRead(accepted);
    }

    /** Called on the event loop of an accepted connection when it has been registered there. */
    void registered(Channel accepted) {
        accepted.closeFuture().addListener(closed -> counters.socketClosed());
        if (unregistered.getAndDecrement() >= UNREGISTERED_MAX) {
            Channel server = accepted.parent();
            try {
                // On its loop, so that this cannot overtake the pause.
                server.eventLoop().execute(() -> server.config().setAutoRead(true));
            } catch (RejectedExecutionException e) {
                // The node is stopping, and accepts nothing any more.
            }
        }
    }
}
