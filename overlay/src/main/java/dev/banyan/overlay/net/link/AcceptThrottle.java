package dev.banyan.overlay.net.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stops accepting connections while the event loops are too busy to register the connections already accepted. Further
 * connections then wait in the kernel's listen queue, where they use no file descriptor. This is a handler of the
 * listening channel, and is confined to that channel's event loop.
 */
final class AcceptThrottle extends ChannelInboundHandlerAdapter {
    private static final int UNREGISTERED_MAX = 8;
    private static final long PAUSE_MILLIS = 2;

    private final LinkCounters counters;
    private final List<Channel> unregistered = new ArrayList<>();

    AcceptThrottle(LinkCounters counters) {
        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        counters.socketOpened();
        unregistered.add((Channel) accepted);
        context.fireChannelRead(accepted);
        if (context.channel().config().isAutoRead()) {
            pauseOrResume(context.channel());
        }
    }

    private void pauseOrResume(Channel server) {
        unregistered.removeIf(channel -> channel.isRegistered() || !channel.isOpen());
        boolean pause = unregistered.size() >= UNREGISTERED_MAX;
        if (server.isOpen()) {
            server.config().setAutoRead(!pause);
            if (pause) {
                var _ = server.eventLoop().schedule(() -> pauseOrResume(server), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
