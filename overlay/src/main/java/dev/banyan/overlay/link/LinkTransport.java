package dev.banyan.overlay.link;

import dev.banyan.overlay.buffer.BufferPools;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.PromiseCombiner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The sockets and event loops of a node: epoll or the JDK's. */
final class LinkTransport {
    private static final int MIN_READ_BYTES = 2048;
    private static final int FIRST_READ_BYTES = 16_384;
    private static final int MAX_READ_BYTES = 131_072;
    /** Most reads of one socket before the others have their turn. */
    private static final int READS_PER_TURN = 4;

    private static final int BACKLOG = 1024;

    private final LinkSettings settings;
    private final boolean epoll;

    private final Loops loops;
    private final EventLoop groupLoop;

    /** Starts the event loops; they are daemons named after the node. */
    LinkTransport(LinkSettings settings, String nodeName) {
        this.settings = settings;
        this.epoll = epoll(settings);
        this.loops = settings.shared()
                ? Loops.shared(epoll)
                : Loops.start(settings.threads(), 1, "banyan-" + nodeName, epoll);
        this.groupLoop = loops.groups().next();
    }

    /**
     * The event loops of groups apart from those of files. Work for a file may keep a loop for a while, above all on a machine that is short of
     * processors, and a member that says nothing for a second is taken for gone.
     *
     * @param links accept connections and carry files
     * @param groups carry the tree links of groups, with all that these decide
     */
    private record Loops(EventLoopGroup links, EventLoopGroup groups) {
        private static final Map<Boolean, Loops> SHARED = new ConcurrentHashMap<>();

        static Loops start(int forLinks, int forGroups, String name, boolean epoll) {
            return new Loops(
                    LinkLoops.start(forLinks, name + "-link", epoll),
                    LinkLoops.start(forGroups, name + "-group", epoll));
        }

        /** For many nodes in one JVM; they live as long as it does. */
        static Loops shared(boolean epoll) {
            int processors = Runtime.getRuntime().availableProcessors();
            return SHARED.computeIfAbsent(epoll, kind -> start(processors, processors, "banyan-shared", kind));
        }
    }

    /** Stops the event loops unless other nodes may use them. @return completes when they have stopped */
    Future<?> stop(long atMostMillis) {
        if (settings.shared()) {
            return ImmediateEventExecutor.INSTANCE.newSucceededFuture(null);
        }
        PromiseCombiner both = new PromiseCombiner(ImmediateEventExecutor.INSTANCE);
        both.add(loops.links().shutdownGracefully(0, atMostMillis, TimeUnit.MILLISECONDS));
        both.add(loops.groups().shutdownGracefully(0, atMostMillis, TimeUnit.MILLISECONDS));
        Promise<Void> stopped = ImmediateEventExecutor.INSTANCE.newPromise();
        both.finish(stopped);
        return stopped;
    }

    private static boolean epoll(LinkSettings settings) {
        if (settings.transport() == LinkSettings.Transport.EPOLL && !Epoll.isAvailable()) {
            throw new LinkServiceException(
                    "banyan.link.transport is epoll, which cannot be loaded on this machine: "
                            + Epoll.unavailabilityCause() + "; set it to auto or nio",
                    Epoll.unavailabilityCause());
        }
        return settings.usesEpoll();
    }

    /** The loops that carry files. */
    EventLoopGroup fileLoops() {
        return loops.links();
    }

    /** The loop that carries this node's groups. */
    EventLoop groupLoop() {
        return groupLoop;
    }

    /** Whether the calling thread is one of the loops. */
    boolean isOwnThread() {
        return Stream.of(loops.links(), loops.groups())
                .flatMap(group -> StreamSupport.stream(group.spliterator(), false))
                .anyMatch(EventExecutor::inEventLoop);
    }

    ServerBootstrap server() {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.links())
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, BufferPools.MESSAGES)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .childOption(ChannelOption.RCVBUF_ALLOCATOR, reads());
        if (epoll) {
            bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) settings.unsentLimit());
        }
        return bootstrap;
    }

    Bootstrap client() {
        Bootstrap bootstrap = new Bootstrap()
                .group(loops.links())
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.min(Integer.MAX_VALUE, settings.handshakeTimeout().toMillis()))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, BufferPools.MESSAGES)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .option(ChannelOption.RCVBUF_ALLOCATOR, reads());
        if (epoll) {
            bootstrap.option(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) settings.unsentLimit());
        }
        return bootstrap;
    }

    private WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(settings.unsentLimit() / 2, settings.unsentLimit());
    }

    private static AdaptiveRecvByteBufAllocator reads() {
        AdaptiveRecvByteBufAllocator reads =
                new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, FIRST_READ_BYTES, MAX_READ_BYTES);
        // Set as an option it would read once a turn: Netty puts more into its own only.
        reads.maxMessagesPerRead(READS_PER_TURN);
        return reads;
    }
}
