package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.tree.config.NonBlockingThread;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;

/**
 * Creates event loops that poll their sockets frequently, however many tasks are queued. Supports Netty 4.2, and also
 * 4.1, which an embedding application may supply. The default loops of Netty 4.1 suffice, because they divide their
 * time equally between sockets and tasks. On Netty 4.2, {@link PromptLoops} replaces the default loops.
 */
public final class LinkLoops {
    private static final boolean NETTY_4_2 = isClassPresent("io.netty.channel.MultiThreadIoEventLoopGroup");

    private LinkLoops() {}

    private static final class LoopThread extends FastThreadLocalThread implements NonBlockingThread {
        LoopThread(ThreadGroup group, Runnable task, String name) {
            super(group, task, name);
        }
    }

    private static final class LoopThreadFactory extends DefaultThreadFactory {
        LoopThreadFactory(String name) {
            super(name, true);
        }

        @Override
        protected Thread newThread(Runnable task, String name) {
            return LibraryThreads.track(new LoopThread(threadGroup, task, name));
        }
    }

    /** Starts epoll or NIO event loops on daemon threads whose names begin with {@code name}. */
    static EventLoopGroup start(int threads, String name, boolean epoll) {
        ThreadFactory factory = new LoopThreadFactory(name);
        return NETTY_4_2 ? PromptLoops.start(threads, factory, epoll) : startOnNetty41(threads, factory, epoll);
    }

    @SuppressWarnings("deprecation") // deprecated only in Netty 4.2, where this method is not called
    private static EventLoopGroup startOnNetty41(int threads, ThreadFactory factory, boolean epoll) {
        // Do not merge these branches into a conditional expression. Newer compilers would then refer to the common
        // superclass of the two types in the class file, and Netty 4.1 does not have that class.
        if (epoll) {
            return new EpollEventLoopGroup(threads, factory);
        }
        return new NioEventLoopGroup(threads, factory);
    }

    private static boolean isClassPresent(String type) {
        try {
            Class.forName(type, false, LinkLoops.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /**
     * Runs a task at the end of the event loop's current turn (iteration), for example to flush all writes of the turn.
     *
     * <p>End-of-turn tasks run in order until none remain, so a task must not resubmit itself here indefinitely. Call
     * only on the loop. On a loop without turns, such as Netty's {@link DefaultEventLoop}, the task is queued like any
     * other.
     */
    public static void atEndOfTurn(EventLoop loop, Runnable task) {
        if (loop instanceof SingleThreadEventLoop iteratingLoop && !(loop instanceof DefaultEventLoop)) {
            iteratingLoop.executeAfterEventLoopIteration(task);
        } else {
            loop.execute(task);
        }
    }
}
