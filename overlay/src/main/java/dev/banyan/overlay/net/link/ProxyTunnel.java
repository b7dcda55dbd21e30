package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.proxy.ConnectExchange;
import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.proxy.ProxyException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens an HTTP CONNECT tunnel on an outgoing connection to a proxy, and then removes itself from the pipeline. Until
 * the tunnel is open, the channel's connect future is pending and the other handlers see no event, so TLS starts inside
 * the tunnel. Confined to the channel's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close surfaces as the end of the connection
final class ProxyTunnel extends ChannelDuplexHandler {
    /**
     * An open tunnel.
     *
     * @param target a description of its far end, for messages
     * @param requestBytes the length of the CONNECT request, which does not reach the peer
     * @param responseBytes the length of the proxy's response, which does not come from the peer
     */
    record Opened(String target, int requestBytes, int responseBytes) {}

    private static final AttributeKey<Opened> OPENED = AttributeKey.valueOf(ProxyTunnel.class, "opened");

    private final ConnectExchange exchange;
    private final Duration timeout;
    private final Channel channel;

    /** The promise of the connect operation; null before it starts and after it has completed. */
    private @Nullable ChannelPromise connectPromise;

    private ProxyTunnel(ConnectExchange exchange, Duration timeout, Channel channel) {
        this.exchange = exchange;
        this.timeout = timeout;
        this.channel = channel;
    }

    /**
     * Adds a tunnel handler to a connection that is about to connect to the proxy.
     *
     * @param timeout the maximum time from the established connection to the end of the proxy's response
     */
    static void install(Connection connection, ConnectExchange exchange, Duration timeout) {
        ProxyTunnel tunnel = new ProxyTunnel(exchange, timeout, connection.channel());
        connection.channel().pipeline().addFirst(tunnel);
        connection.setStage(tunnel.new ConnectingStage());
    }

    /** Returns the channel's open tunnel; null if the channel is connected directly, or its tunnel is not open yet. */
    static @Nullable Opened of(Channel channel) {
        return channel.hasAttr(OPENED) ? channel.attr(OPENED).get() : null;
    }

    /** Describes why a connection attempt through the given proxy has failed. */
    static String describeFailure(HttpProxy proxy, Throwable cause) {
        Throwable described = cause instanceof ProxyException || cause instanceof NodeStoppedException
                ? cause
                : ProxyException.unreachable(proxy, SocketErrors.describe(cause));
        return String.valueOf(described.getMessage());
    }

    @Override
    public void connect(
            ChannelHandlerContext context, SocketAddress proxy, @Nullable SocketAddress local, ChannelPromise promise) {
        connectPromise = promise;
        context.connect(proxy, local).addListener(connected -> {
            if (!connected.isSuccess()) {
                fail(connected.cause());
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ChannelPromise pending = connectPromise;
        if (pending != null) {
            Future<?> timer = context.executor()
                    .schedule(() -> fail(exchange.timedOut(timeout)), timeout.toNanos(), TimeUnit.NANOSECONDS);
            pending.addListener(_ -> timer.cancel(false));
            context.writeAndFlush(Unpooled.wrappedBuffer(exchange.request()));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            while (connectPromise != null && bytes.isReadable()) {
                if (exchange.consume(bytes.readByte())) {
                    open(context);
                    if (bytes.isReadable()) {
                        context.fireChannelRead(bytes.retain());
                    }
                    context.pipeline().remove(this);
                }
            }
        } catch (ProxyException e) {
            fail(e);
        } finally {
            bytes.release();
        }
    }

    private void open(ChannelHandlerContext context) {
        String target = exchange.authority() + " through the proxy " + exchange.proxy();
        channel.attr(OPENED).set(new Opened(target, exchange.request().length, exchange.responseBytes()));
        ChannelPromise pending = connectPromise;
        connectPromise = null;
        if (pending != null) {
            pending.trySuccess();
        }
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(exchange.closed());
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(exchange.closed());
    }

    private void fail(Throwable cause) {
        ChannelPromise pending = connectPromise;
        connectPromise = null;
        if (pending == null) {
            return;
        }
        // Close from this handler's context to bypass the TLS handler, which would send an alert to the proxy.
        ChannelHandlerContext ownContext = channel.pipeline().context(this);
        if (ownContext != null) {
            ownContext.close();
        }
        pending.tryFailure(cause);
    }

    private static final class NodeStoppedException extends IOException {
        private static final long serialVersionUID = 1;

        NodeStoppedException() {
            super("this node has stopped");
        }
    }

    /**
     * Handles the connection's events while the tunnel is being opened. If the node stops, this class fails the
     * connection attempt, so that the node need not wait for the proxy. All other failures are reported through the
     * connect future.
     */
    private final class ConnectingStage implements Stage {
        @Override
        public void onFrame(Frame frame) {
            frame.release();
        }

        @Override
        public void fault(LinkReason reason, String detail) {}

        @Override
        public void onSocketClosed(Loss loss) {}

        @Override
        public void aborted() {
            fail(new NodeStoppedException());
        }

        @Override
        public void stop() {
            fail(new NodeStoppedException());
        }
    }
}
