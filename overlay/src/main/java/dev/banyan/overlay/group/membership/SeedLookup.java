package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.membership.core.SeedList;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Hosts;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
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
 * so each lookup has a thread of its own. Only one runs at a time, unless it hangs. Thread-safe.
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
    private static final int ADDRESSES_MAX = 1024;

    /** A lookup that has taken this long is interrupted, and no longer keeps the next one from starting. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The limit on threads, which lookups that ignore the interrupt keep occupied. */
    private static final int THREADS_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(SeedLookup.class);

    private final Sources sources;
    private final boolean canChange;
    private final @Nullable ClassLoader applicationLoader =
            Thread.currentThread().getContextClassLoader();

    private final WarningBackoff warnings = new WarningBackoff();
    private final List<Thread> threads = new ArrayList<>();
    private volatile Optional<List<String>> supplied = Optional.empty();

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
    public CompletableFuture<Void> refresh(Duration interval) {
        return refresh(interval, System.nanoTime());
    }

    synchronized CompletableFuture<Void> refresh(Duration interval, long nowNanos) {
        threads.removeIf(thread -> !thread.isAlive());
        Duration due = latest.isDone() ? interval : TIMEOUT;
        if (canChange && (startedNanos == null || nowNanos - startedNanos >= due.toNanos())) {
            if (!latest.isDone()) {
                warn(
                        "a lookup of its seeds has not returned for " + TIMEOUT.toSeconds()
                                + " s; give the supplier a timeout",
                        null);
                threads.forEach(Thread::interrupt);
                if (threads.size() >= THREADS_MAX) {
                    return latest;
                }
            }
            startedNanos = nowNanos;
            latest = CompletableFuture.runAsync(this::lookUp, task -> {
                Thread thread = LibraryThreads.daemon("banyan-" + sources.node() + "-seeds", task);
                thread.setContextClassLoader(applicationLoader);
                threads.add(thread);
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
        refusal.ifPresent(reason -> warn("seeds " + reason, null));
        return refusal.isEmpty();
    }

    private void ask(Supplier<List<String>> discovery) {
        try {
            List<String> listed = discovery.get();
            List<String> valid = lowest(listed.stream().flatMap(this::parseOrWarn));
            // A list of only invalid seeds does not show that no other instance is running.
            if (!valid.isEmpty() || listed.isEmpty()) {
                supplied = Optional.of(valid);
            }
        } catch (Exception | LinkageError e) {
            warn("its discovery has failed; keeping the previous seeds", e);
        }
    }

    private Stream<String> parseOrWarn(String seed) {
        try {
            return Stream.of(DataAddress.normalized(seed));
        } catch (IllegalArgumentException e) {
            warn("ignoring the supplied seed '" + seed + "': " + e.getMessage(), null);
            return Stream.empty();
        }
    }

    private synchronized void warn(String problem, @Nullable Throwable cause) {
        if (warnings.shouldLog(System.nanoTime())) {
            LOG.warn("node {}: {}", sources.node(), problem, cause);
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
