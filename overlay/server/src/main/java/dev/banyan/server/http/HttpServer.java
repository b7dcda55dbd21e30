package dev.banyan.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/1.1 server without TLS, for blocking handlers. One event loop does all socket I/O, so an idle connection
 * costs no thread. Request bodies are buffered up to a limit. Thread-safe.
 */
public final class HttpServer implements AutoCloseable {
    private static final int SHUTDOWN_SECONDS = 5;

    private final HttpLimits limits;
    private final Semaphore bodyBudget = new Semaphore(RequestBodies.TOTAL_BYTES_MAX);
    private final EventLoopGroup loop;
    private final Workers workers;
    private final ConnectionLimit connections;
    private final ChannelGroup channels;

    /** @param name prefix of the thread names; the threads are daemons */
    public HttpServer(String name, HttpLimits limits) {
        this.limits = limits;
        this.loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory(name + "-io", true), NioIoHandler.newFactory());
        this.connections = new ConnectionLimit(limits.connectionsMax(), loop.next());
        this.channels = new DefaultChannelGroup(loop.next(), /* stayClosed= */ true);
        this.workers = new Workers(name, limits.handlersMax());
    }

    /**
     * Binds an address and serves it until the server is closed.
     *
     * @return the bound address, with the chosen port if port 0 was given
     * @throws IOException if the address cannot be bound
     */
    public InetSocketAddress listen(InetSocketAddress address, HttpHandler handler) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                // Accept one connection at a time, so that the connection limit is checked after each.
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channels.add(channel);
                        new HttpConnection(
                                        channel, limits, connections, workers, handler, new RequestBodies(bodyBudget))
                                .install();
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        channels.add(bound.channel());
        loop.execute(() -> connections.addServerChannel(bound.channel()));
        return (InetSocketAddress) bound.channel().localAddress();
    }

    /** The loop that does all socket I/O. */
    public Executor eventLoop() {
        return loop.next();
    }

    /**
     * Releases the ports and aborts all responses. Handlers are not interrupted, because an interrupt would close any file channel that
     * they share with other threads; their next write fails.
     */
    @Override
    public void close() {
        if (!loop.isShuttingDown()) {
            // A loop that shuts down without a quiet period does not always close its channels.
            channels.close().awaitUninterruptibly();
        }
        loop.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        workers.shutdown();
    }
}
