package dev.banyan.overlay.node;

import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.records.RecordVisits;
import dev.banyan.overlay.group.records.RevocationPaths;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.node.control.StateDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconciles a node's durable records with nodes that are not its tree neighbours. A <em>visit</em> is a short-lived link for this
 * purpose ({@link RecordVisits}). Most visits go to <em>anchors</em>: the issuer, the core nodes and the seeds. Thread-safe.
 */
final class RecordExchange {
    /**
     * The maximum interval between pulls (visits to a random anchor). Pulls are the fallback for a revocation that
     * none of the {@link RevocationPaths} has delivered. Each pull costs a core node one handshake.
     */
    private static final Duration PULL_INTERVAL = Duration.ofMinutes(5);

    /** A node on a metered connection pulls less often, because each pull transfers about 7 kB. */
    private static final Duration METERED_PULL_INTERVAL = Duration.ofHours(1);

    private static final int VISITED_ANCHORS_MAX = 4;
    private static final int CONFIRMATION_PEERS_MAX = 16;

    private final NodeTrust.Wiring wiring;
    private final RecordVisits visits;
    private volatile List<String> coreAddresses;
    private volatile long pullDueNanos;

    RecordExchange(NodeTrust.Wiring wiring, RecordVisits visits) {
        this.wiring = wiring;
        this.visits = visits;
        this.pullDueNanos = nextPullNanos();
        this.coreAddresses = wiring.state().map(StateDirectory::cores).orElse(List.of());
    }

    private long nextPullNanos() {
        long nanos = (wiring.settings().group().metered() ? METERED_PULL_INTERVAL : PULL_INTERVAL).toNanos();
        return System.nanoTime() + ThreadLocalRandom.current().nextLong(nanos / 2, nanos);
    }

    /** Reconciles records with the node at a link address, in the background. */
    void visit(String address) {
        if (!address.equals(wiring.linkAddress())) {
            var _ = visits.visit(address);
        }
    }

    void acceptVisit(OfferedLink visit) {
        visits.offered(visit);
    }

    /** Learns the revocations that were issued while the node was down. Call before joining a group. Blocks for at most one handshake timeout. */
    void catchUp() {
        if (wiring.credentials().isEmpty()) {
            return;
        }
        List<String> known = anchors();
        // A slow lookup of the seeds must not delay the visits to the anchors that are known without it.
        CompletableFuture<Boolean> visitedKnown = visitAnchors();
        CompletableFuture<Void> lookup = wiring.settings().edge().isEdge()
                ? wiring.seeds().refresh(SeedLookup.SEARCH_INTERVAL)
                : CompletableFuture.completedFuture(null);
        lookup.thenCompose(_ -> anchors().equals(known) ? visitedKnown : visitAnchors())
                .thenCombine(visitedKnown, Boolean::logicalOr)
                .completeOnTimeout(
                        false, wiring.settings().link().handshakeTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Visits the first few {@link #anchors}, and completes with whether any has responded. */
    CompletableFuture<Boolean> visitAnchors() {
        return anchors().stream()
                .limit(VISITED_ANCHORS_MAX)
                .map(address -> visits.visit(address)
                        .thenApply(outcome -> outcome.peer().isPresent()))
                .reduce(
                        CompletableFuture.completedFuture(false),
                        (one, other) -> one.thenCombine(other, Boolean::logicalOr));
    }

    /** The link addresses of the anchors. */
    private List<String> anchors() {
        return Stream.of(
                        wiring.credentials()
                                .flatMap(NodeCredentials::renewal)
                                .flatMap(Renewal::issuer)
                                .map(IssuerLocation::addresses)
                                .orElse(List.of()),
                        coreAddresses,
                        wiring.settings().edge().isEdge()
                                ? wiring.seeds().current().targets()
                                : List.<String>of())
                .flatMap(List::stream)
                .filter(address -> !address.equals(wiring.linkAddress()))
                .distinct()
                .toList();
    }

    /** The link addresses to which an edge node keeps links open in order to receive revocations; see {@link RevocationPaths#standbyAddresses}. */
    Set<String> standbyAddresses() {
        if (wiring.settings().group().metered()) {
            return Set.of();
        }
        return wiring.revocationPaths()
                .flatMap(group -> group.standbyAddresses(!wiring.linkAddress().isEmpty(), anchors()).stream())
                .collect(Collectors.toSet());
    }

    /** Makes a pull due, so that the next call of {@link #maintain} performs it. */
    void pullSoon() {
        pullDueNanos = System.nanoTime();
    }

    /** Stores the addresses of the core nodes, and pulls records from a random anchor if that is due. Blocking. */
    void maintain() {
        rememberCores();
        if (System.nanoTime() - pullDueNanos >= 0) {
            pullDueNanos = nextPullNanos();
            List<String> anchors = anchors();
            if (!anchors.isEmpty()) {
                var _ = visits.visit(anchors.get(ThreadLocalRandom.current().nextInt(anchors.size())));
            }
        }
    }

    private void rememberCores() {
        List<String> others = wiring.cores().stream()
                .filter(core -> !core.name().equals(wiring.settings().name()))
                .map(CoreCluster.Core::linkAddress)
                .toList();
        if (!others.isEmpty() && !others.equals(coreAddresses)) {
            coreAddresses = others;
            wiring.state().ifPresent(directory -> directory.rememberCores(others));
        }
    }

    /**
     * If this node cannot be dialled, visits the anchors or, if none responds, other members, so that they learn which
     * revocations it has stored.
     */
    void confirmIfUndialable() {
        if (wiring.linkAddress().isEmpty() || wiring.links().isBehindNat()) {
            var _ = visitAnchors().thenAccept(responded -> {
                if (!responded) {
                    wiring.revocationPaths()
                            .flatMap(RevocationPaths::peerAddresses)
                            .distinct()
                            .limit(CONFIRMATION_PEERS_MAX)
                            .forEach(this::visit);
                }
            });
        }
    }
}
