package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.threads.Shared;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The socket factories and event loops of a node, using epoll or NIO. */
final class LinkTransport {
    private static final int BACKLOG = 1024;

    private final LinkSettings settings;
    private final boolean epoll;

    /** This node's lease on the event loops that the nodes of this JVM share; empty if this node has its own loops. */
    private final Optional<Shared<Loops>.Lease> lease;

    private final Loops loops;
    private final EventLoop groupLoop;

    /** Starts this node's own event loops, or uses those of the JVM if the settings ask for shared loops. */
    LinkTransport(LinkSettings settings, String nodeName) {
        this.settings = settings;
        this.epoll = shouldUseEpoll(settings);
        this.lease = settings.shared() ? Optional.of(Loops.shared(epoll).lease()) : Optional.empty();
        this.loops = lease.map(shared -> shared.get())
                .orElseGet(() -> Loops.start(settings.threads(), 1, "banyan-" + nodeName, epoll));
        this.groupLoop = loops.groupLoops().next();
    }

    /**
     * The two sets of event loops. File transfers can occupy a loop for a long time, especially on a machine that is
     * short of CPU time. The protocols that maintain the distribution trees therefore run on separate loops, because a
     * node that is silent for a second is suspected of having failed.
     *
     * @param fileLoops the loops that accept connections, and carry file transfers and mail links
     * @param groupLoops the loops that run the protocols of groups, and carry their tree links
     */
    private record Loops(EventLoopGroup fileLoops, EventLoopGroup groupLoops) {
        private static final Map<Boolean, Shared<Loops>> SHARED = new ConcurrentHashMap<>();

        static Loops start(int fileThreads, int groupThreads, String name, boolean epoll) {
            return new Loops(
                    LinkLoops.start(fileThreads, name + "-link", epoll),
                    LinkLoops.start(groupThreads, name + "-group", epoll));
        }

        static Shared<Loops> shared(boolean epoll) {
            int processors = Runtime.getRuntime().availableProcessors();
            return SHARED.computeIfAbsent(
                    epoll,
                    useEpoll -> new Shared<>(
                            () -> start(processors, processors, "banyan-shared", useEpoll), loops -> loops.stop(0)));
        }

        @SuppressWarnings("FutureReturnValueIgnored") // a listener on these futures would start Netty's global executor
        void stop(long atMostMillis) {
            fileLoops.shutdownGracefully(0, atMostMillis, TimeUnit.MILLISECONDS);
            groupLoops.shutdownGracefully(0, atMostMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Begins to stop the event loops, unless other nodes use them. */
    void stop(long atMostMillis) {
        lease.ifPresentOrElse(shared -> shared.end(), () -> loops.stop(atMostMillis));
    }

    /**
     * Waits up to {@code atMostMillis} for the event loops to stop, unless they are shared with other nodes. An
     * interrupt does not end the wait, because the listening port could then still be in use when this method returns.
     */
    void awaitStop(long atMostMillis) {
        if (lease.isEmpty()) {
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(atMostMillis);
            for (EventLoopGroup group : List.of(loops.fileLoops(), loops.groupLoops())) {
                group.terminationFuture().awaitUninterruptibly(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static boolean shouldUseEpoll(LinkSettings settings) {
        if (settings.transport() == LinkSettings.Transport.EPOLL && EpollSupport.UNAVAILABILITY_CAUSE.isPresent()) {
            throw new LinkServiceException("banyan.link.transport is epoll, which cannot be loaded on this machine: "
                    + EpollSupport.UNAVAILABILITY_CAUSE.get()
                    + "; set it to auto or nio, or on Linux add io.netty:netty-transport-native-epoll");
        }
        return settings.usesEpoll();
    }

    EventLoopGroup fileLoops() {
        return loops.fileLoops();
    }

    EventLoop groupLoop() {
        return groupLoop;
    }

    /** Whether the calling thread is one of this node's event loops. */
    boolean isOwnThread() {
        return Stream.of(loops.fileLoops(), loops.groupLoops())
                .flatMap(group -> StreamSupport.stream(group.spliterator(), false))
                .anyMatch(EventExecutor::inEventLoop);
    }

    @SuppressWarnings("deprecation") // Netty 4.1 lacks the new name of RCVBUF_ALLOCATOR
    ServerBootstrap serverBootstrap() {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.fileLoops())
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, BufferPools.MESSAGES)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .childOption(ChannelOption.RCVBUF_ALLOCATOR, new ReadBuffers());
        if (epoll) {
            bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) settings.unsentLimit());
        }
        return bootstrap;
    }

    @SuppressWarnings("deprecation") // Netty 4.1 lacks the new name of RCVBUF_ALLOCATOR
    Bootstrap clientBootstrap() {
        Bootstrap bootstrap = new Bootstrap()
                .group(loops.fileLoops())
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.min(Integer.MAX_VALUE, settings.handshakeTimeout().toMillis()))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, BufferPools.MESSAGES)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .option(ChannelOption.RCVBUF_ALLOCATOR, new ReadBuffers());
        if (epoll) {
            bootstrap.option(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) settings.unsentLimit());
        }
        return bootstrap;
    }

    private WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(settings.unsentLimit() / 2, settings.unsentLimit());
    }
}
