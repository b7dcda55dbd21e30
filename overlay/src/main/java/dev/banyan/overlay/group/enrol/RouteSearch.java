package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.enrol.EnrolResponse.Cause;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds the first route, direct or through a proxy, on which the issuer completes a handshake. Sends no token. Not thread-safe. */
public final class RouteSearch {
    /** The minimum wait for a probe before the next route is tried. A JVM's first TLS handshake can take this long. */
    private static final long PROBE_WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    private static final long PROBE_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final IssuerLocation issuer;
    private final List<ProxySettings> routes;

    /**
     * The latest probe of each route tried so far, in order of preference. A probe's result is its failure, or empty on
     * success.
     */
    private final Map<ProxySettings, CompletableFuture<Optional<EnrolException>>> probes = new LinkedHashMap<>();

    /** @param routes in order of preference; at least one */
    public RouteSearch(IssuerLocation issuer, List<ProxySettings> routes) {
        this.issuer = issuer;
        this.routes = List.copyOf(routes);
    }

    /**
     * Tries the routes in order until one works, all have failed permanently, or the timeout expires. Each probe is
     * awaited for only a share of the timeout (2 to 15 s), so that a route that drops packets leaves time for the
     * others. Blocks.
     *
     * @param onFirstRetry receives the reason for the first retry
     * @throws EnrolException with the failure of each route
     */
    public ProxySettings run(Duration timeout, Consumer<String> onFirstRetry) throws EnrolException {
        // One share of the timeout is reserved for the enrolment request that follows.
        long probeWaitNanos =
                Math.clamp(timeout.toNanos() / (routes.size() + 1), PROBE_WAIT_NANOS_MIN, PROBE_WAIT_NANOS_MAX);
        long endNanos = System.nanoTime() + Math.max(timeout.toNanos(), routes.size() * PROBE_WAIT_NANOS_MIN);
        return IssuerClient.retrying(() -> tryEachRoute(probeWaitNanos, endNanos), timeout, onFirstRetry);
    }

    private ProxySettings tryEachRoute(long probeWaitNanos, long endNanos) throws EnrolException {
        for (ProxySettings route : routes) {
            long waitNanos = Math.min(probeWaitNanos, endNanos - System.nanoTime());
            CompletableFuture<Optional<EnrolException>> probe = probes.get(route);
            // Do not retry a permanent failure: repeating a wrong proxy password could lock the account.
            if (probe == null || (waitNanos > 0 && mayRetry(probe))) {
                probe = startProbe(route);
                probes.put(route, probe);
            }
            probe.copy()
                    .completeOnTimeout(Optional.empty(), waitNanos, TimeUnit.NANOSECONDS)
                    .join();
            // The probe of a preferred route may have succeeded since the wait for it ended.
            for (var tried : probes.entrySet()) {
                if (tried.getValue().isDone() && tried.getValue().join().isEmpty()) {
                    return tried.getKey();
                }
            }
        }
        throw combinedFailure(Duration.ofNanos(probeWaitNanos));
    }

    private static boolean mayRetry(CompletableFuture<Optional<EnrolException>> probe) {
        return probe.getNow(Optional.empty()).filter(EnrolException::mayRetry).isPresent();
    }

    /** Starts a probe on a new thread, because its DNS lookup has no timeout and could block the search. */
    private CompletableFuture<Optional<EnrolException>> startProbe(ProxySettings route) {
        return CompletableFuture.supplyAsync(
                () -> probe(route),
                task -> LibraryThreads.daemon("banyan-issuer-probe", task).start());
    }

    private Optional<EnrolException> probe(ProxySettings route) {
        try {
            new IssuerClient(issuer, route).probe();
            return Optional.empty();
        } catch (EnrolException e) {
            return Optional.of(e);
        }
    }

    private EnrolException combinedFailure(Duration probeWait) {
        List<EnrolException> failures = new ArrayList<>();
        probes.forEach((route, probe) -> failures.add(probe.getNow(Optional.empty())
                .orElseGet(() -> new EnrolException(
                        Cause.RETRY,
                        "cannot reach the issuer: " + String.join(", ", issuer.addresses())
                                + route.proxy()
                                        .map(proxy -> " through the proxy " + proxy)
                                        .orElse("")
                                + ": no response within " + Durations.formatRounded(probeWait)
                                + "; check that its node is running and that firewalls allow this port"))));
        return new EnrolException(
                failures.stream().allMatch(one -> one.kind() == Cause.DENIED) ? Cause.DENIED : Cause.RETRY,
                failures.stream().map(one -> String.valueOf(one.getMessage())).collect(Collectors.joining("; then: ")),
                failures.stream().anyMatch(EnrolException::mayRetry));
    }
}
