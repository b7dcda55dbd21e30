package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.DefaultNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;

/** Resolves host names on a separate thread pool, because the JDK's resolver would block the event loop. */
final class HostLookup extends AddressResolverGroup<InetSocketAddress> {
    /** The default resolver, shared by all nodes of this JVM. */
    static final HostLookup INSTANCE = new HostLookup(false);

    /**
     * Picks one of a name's addresses at random, because a seed's name may stand for several nodes, some of them down.
     */
    static final HostLookup RANDOM_ADDRESS = new HostLookup(true);

    /** The size of the pool. Lookups that hang delay the other lookups only if this many hang at once. */
    private static final int THREADS_MAX = 16;

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    /** The queue has no limit, but in practice holds only the pending connection attempts of this JVM's nodes, each of which has a timeout. */
    private static final Executor THREADS = LibraryThreads.endThreadsWithLastNode(ThreadPools.queueing(
            THREADS_MAX, IDLE_TIMEOUT, new LinkedBlockingQueue<>(), LibraryThreads.factory("banyan-lookup", true)));

    private final boolean picksRandomly;

    private HostLookup(boolean picksRandomly) {
        this.picksRandomly = picksRandomly;
    }

    /** Picks a random address in the family (IPv4 or IPv6) of the first address, because a node usually listens in only one family. */
    static InetAddress pickRandom(InetAddress[] addresses) {
        List<InetAddress> sameFamily = Arrays.stream(addresses)
                .filter(address -> address.getClass() == addresses[0].getClass())
                .toList();
        return sameFamily.get(ThreadLocalRandom.current().nextInt(sameFamily.size()));
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new DefaultNameResolver(loop) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> found) {
                THREADS.execute(() -> {
                    try {
                        found.setSuccess(
                                picksRandomly
                                        ? pickRandom(InetAddress.getAllByName(host))
                                        : InetAddress.getByName(host));
                    } catch (UnknownHostException e) {
                        found.setFailure(e);
                    }
                });
            }
        }.asAddressResolver();
    }
}
