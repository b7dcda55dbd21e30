package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("older-netty")
class LinkLoopsTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int ECHOES = 30;
    /** Processor time of the loop. By Netty's default tasks would take a second of it for each of them. */
    private static final Duration ALL_ECHOES_MAX = Duration.ofSeconds(ECHOES / 2);

    private final EventLoopGroup loops = LinkLoops.start(1, "test-loops", false);

    /** Always has itself as the next task. */
    private final class Flood implements Runnable {
        private final EventLoop loop = loops.next();
        private volatile boolean over;

        @Override
        public void run() {
            if (!over) {
                loop.execute(this);
            }
        }
    }

    @Sharable
    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the test checks the echoed bytes
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.writeAndFlush(bytes);
        }
    }

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void socketsAreReadWhileTasksNeverEnd() throws Exception {
        Channel server = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new Echo())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        Flood flood = new Flood();
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) server.localAddress()).getPort())) {
            client.setSoTimeout((int) SOON.toMillis());
            client.setTcpNoDelay(true);
            client.getOutputStream().write(0);
            assertThat(client.getInputStream().read()).isZero();
            long thread =
                    flood.loop.submit(() -> Thread.currentThread().threadId()).get();
            flood.loop.execute(flood);

            long begin = THREADS.getThreadCpuTime(thread);
            for (int i = 1; i <= ECHOES; i++) {
                client.getOutputStream().write(i);
                assertThat(client.getInputStream().read()).isEqualTo(i);
            }

            assertThat(Duration.ofNanos(THREADS.getThreadCpuTime(thread) - begin))
                    .isLessThan(ALL_ECHOES_MAX);
        } finally {
            flood.over = true;
        }
    }

    @Test
    void whatIsPutOffToTheEndOfATurnComesAfterTheTasksThatItsTasksBring() throws Exception {
        EventLoop loop = loops.next();
        List<String> done = new CopyOnWriteArrayList<>();
        CountDownLatch ended = new CountDownLatch(1);

        loop.execute(() -> {
            LinkLoops.atEndOfTurn(loop, () -> {
                done.add("end");
                ended.countDown();
            });
            loop.execute(() -> {
                done.add("second");
                loop.execute(() -> done.add("third"));
            });
            done.add("first");
        });

        assertThat(ended.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(done).containsExactly("first", "second", "third", "end");
    }

    @Test
    void threadsAreDaemonsWithTheirName() throws Exception {
        Thread thread = loops.next().submit(Thread::currentThread).get(SOON.toSeconds(), TimeUnit.SECONDS);

        assertThat(thread.isDaemon()).isTrue();
        assertThat(thread.getName()).startsWith("test-loops");
    }
}
