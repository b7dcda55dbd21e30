package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.DataAddress;
import dev.banyan.overlay.group.membership.core.SeedList;
import dev.banyan.overlay.net.link.Hosts;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's {@link SeedList} current: asks the application for its seeds, and resolves their names. Both may block,
 * so each lookup has a thread of its own, and only one runs at a time. Thread-safe.
 */
public final class SeedLookup {
    /**
     * The sources of a node's seeds.
     *
     * @param discovery the application's supplier of further seeds
     * @param ownHost the host that the node advertises
     * @param resolvesNames false if a proxy resolves them
     * @param refusal returns why a seed must not be dialled, as the rest of a sentence that starts with "seeds"; may block
     */
    public record Sources(
            String node,
            List<String> configured,
            Optional<Supplier<List<String>>> discovery,
            String ownHost,
            boolean resolvesNames,
            Function<String, Optional<String>> refusal) {}

    /** The interval between lookups while a node is searching. */
    public static final Duration SEARCH_INTERVAL = Duration.ofSeconds(1);

    /** The limit on the supplied seeds, and on the addresses of a name. The lowest are kept, so that all nodes agree. */
    private static final int ADDRESSES_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(SeedLookup.class);

    private final Sources sources;
    private final boolean canChange;
    private final @Nullable ClassLoader applicationLoader =
            Thread.currentThread().getContextClassLoader();

    // Only the running lookup uses these two.
    private final WarningBackoff warnings = new WarningBackoff();
    private Optional<List<String>> supplied = Optional.empty();

    private volatile SeedList current;
    private CompletableFuture<Void> latest = CompletableFuture.completedFuture(null);
    private @Nullable Long startedNanos;

    /** Starts the first lookup. The application's supplier runs with the calling thread's context class loader. */
    public SeedLookup(Sources sources) {
        this.sources = sources;
        this.current = SeedList.of(sources.configured(), sources.discovery().isPresent());
        this.canChange = current.awaitsDiscovery()
                || sources.configured().stream()
                        .anyMatch(seed -> DataAddress.parse(seed).isUnresolved());
        var _ = refresh(Duration.ZERO);
    }

    public SeedList current() {
        return current;
    }

    /**
     * Starts a lookup, unless one is running or has started within {@code interval}. Does not block.
     *
     * @return the same future until another lookup starts; completes once {@link #current} has its result
     */
    public synchronized CompletableFuture<Void> refresh(Duration interval) {
        long nowNanos = System.nanoTime();
        if (canChange && latest.isDone() && (startedNanos == null || nowNanos - startedNanos >= interval.toNanos())) {
            startedNanos = nowNanos;
            latest = CompletableFuture.runAsync(this::lookUp, task -> {
                Thread thread = LibraryThreads.daemon("banyan-" + sources.node() + "-seeds", task);
                thread.setContextClassLoader(applicationLoader);
                thread.start();
            });
        }
        return latest;
    }

    private void lookUp() {
        sources.discovery().ifPresent(this::ask);
        List<SeedList.Seed> seeds = Stream.concat(sources.configured().stream(), supplied.orElse(List.of()).stream())
                .distinct()
                .filter(this::isAllowed)
                .map(seed ->
                        sources.resolvesNames() ? resolve(seed, sources.ownHost()) : new SeedList.Seed(seed, List.of()))
                .toList();
        current = new SeedList(seeds, sources.discovery().isPresent() && supplied.isEmpty());
    }

    /** Tested at every lookup, because the addresses of a name can change. */
    private boolean isAllowed(String seed) {
        Optional<String> refusal = sources.refusal().apply(seed);
        if (refusal.isPresent() && warnings.shouldLog(System.nanoTime())) {
            LOG.warn("node {}: seeds {}", sources.node(), refusal.get());
        }
        return refusal.isEmpty();
    }

    private void ask(Supplier<List<String>> discovery) {
        try {
            supplied = Optional.of(lowest(discovery.get().stream().map(DataAddress::normalized)));
        } catch (Exception | LinkageError e) {
            if (warnings.shouldLog(System.nanoTime())) {
                LOG.warn("node {}: its discovery has failed; keeping the previous seeds", sources.node(), e);
            }
        }
    }

    /**
     * Resolves a seed, and blocks meanwhile. Of a name with both IPv4 and IPv6 addresses, returns only those of the
     * family of {@code ownHost}, because the others lead to the same nodes.
     */
    public static SeedList.Seed resolve(String seed, String ownHost) {
        InetSocketAddress parsed = DataAddress.parse(seed);
        List<InetAddress> all;
        try {
            all = parsed.isUnresolved() ? List.of(InetAddress.getAllByName(parsed.getHostString())) : List.of();
        } catch (UnknownHostException e) {
            all = List.of();
        }
        List<InetAddress> ownFamily = all.stream()
                .filter(address -> address instanceof Inet6Address == ownHost.contains(":"))
                .toList();
        return new SeedList.Seed(
                seed,
                lowest((ownFamily.isEmpty() ? all : ownFamily)
                        .stream().map(address -> Hosts.withPort(NetUtil.toAddressString(address), parsed.getPort()))));
    }

    private static List<String> lowest(Stream<String> addresses) {
        return addresses.distinct().sorted().limit(ADDRESSES_MAX).toList();
    }
}
