package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.membership.SeedCheck;
import dev.banyan.overlay.group.membership.SeedCheck.Diagnosis;
import dev.banyan.overlay.group.membership.SeedCheck.Outcome;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.SeedList;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.LinkServiceException;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.SeedProbe;
import dev.banyan.tree.config.Durations;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Probes a core node's seeds as a joining node would, and compares their clocks with the local one. */
final class ClusterCheck {
    private static final String CHECK = "seeds";

    /** Clocks without a time server differ by some seconds, which is harmless. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    private final OverlaySettings overlaySettings;
    private final NodeSettings nodeSettings;
    private final Machine machine;
    /** Whether the node is running in a cluster with at least one other reachable member. */
    private final boolean isClusteredWithOthers;

    private final String ownAddress;
    private final List<Finding> findings = new ArrayList<>();

    ClusterCheck(
            OverlaySettings overlaySettings,
            NodeSettings nodeSettings,
            Optional<NodeStatus> runningStatus,
            Machine machine) {
        this.overlaySettings = overlaySettings;
        this.nodeSettings = nodeSettings;
        this.machine = machine;
        this.isClusteredWithOthers = runningStatus
                .filter(status -> status.membership().state().equals("MEMBER"))
                // A node that is cut off also reports MEMBER, for a cluster of its own.
                .filter(status -> status.membership().members().stream()
                                .filter(member -> member.reachable())
                                .count()
                        > 1)
                .isPresent();
        this.ownAddress =
                nodeSettings.control().advertisedAddress(nodeSettings.control().port());
    }

    /** @param isOwnPortFree whether the probe may bind the node's control port, and so test connections to that port */
    List<Finding> run(boolean isOwnPortFree) {
        List<String> seeds = new ArrayList<>();
        for (String listed : nodeSettings.seeds()) {
            SeedList.Seed seed =
                    SeedLookup.resolve(listed, nodeSettings.control().advertisedHost());
            seeds.addAll(seed.isOnly(ownAddress) ? List.of(ownAddress) : seed.targets());
        }
        boolean isSeed = seeds.removeIf(ownAddress::equals);
        if (!isLoopback(nodeSettings.control().advertisedHost())) {
            seeds.removeIf(this::reportIfLoopback);
        }
        seeds.removeAll(checkLinkPorts(seeds));
        if (seeds.isEmpty()) {
            return findings;
        }
        try {
            List<Diagnosis> diagnoses = SeedProbe.run(
                    (isOwnPortFree ? overlaySettings : withEphemeralControlPort()).config(), seeds, machine::now);
            boolean anySeedAnswers = diagnoses.stream().anyMatch(diagnosis -> diagnosis.outcome() == Outcome.ANSWERS);
            for (Diagnosis diagnosis : diagnoses) {
                // If this node is a seed itself, the other seeds need not be running: it then founds the cluster.
                boolean isHarmless =
                        isClusteredWithOthers || anySeedAnswers || (isSeed && diagnosis.outcome() == Outcome.NOBODY);
                describeFault(diagnosis)
                        .ifPresent(text -> findings.add(
                                new Finding(CHECK, !isHarmless || diagnosis.outcome() == Outcome.DISTRUSTED, text)));
            }
            checkClocks(diagnoses);
        } catch (OverlayException e) {
            findings.add(Finding.problem("port", String.valueOf(e.getMessage())));
        }
        return findings;
    }

    private OverlaySettings withEphemeralControlPort() {
        return overlaySettings.with("banyan.control.port", 0).with("banyan.control.advertised-port", 0);
    }

    private boolean reportIfLoopback(String seed) {
        boolean loopback = isLoopback(hostOf(seed));
        if (loopback) {
            findings.add(Finding.problem(
                    CHECK,
                    "the seed " + seed
                            + " (banyan.seed-nodes) is a loopback address, which other machines cannot"
                            + " reach; use the seed's network address"));
        }
        return loopback;
    }

    /** Whether the host resolves to an address other than loopback. False if it does not resolve. */
    static boolean resolvesToNonLoopback(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    /**
     * Probes each seed's link port, assuming that it has the same number as this node's. Reports seeds of another cluster, and
     * firewalls that block the link port but not the control port.
     *
     * @return the seeds that belong to another cluster
     */
    private List<String> checkLinkPorts(List<String> seeds) {
        int port = nodeSettings.link().listen().port();
        List<String> foreign = new ArrayList<>();
        if (port == 0 || seeds.isEmpty()) {
            return foreign;
        }
        try (ClusterNameProbe nameProbe = new ClusterNameProbe(overlaySettings)) {
            for (String seed : seeds) {
                String address = hostOf(seed) + ":" + port;
                if (address.equals(nodeSettings.link().listen().advertisedAddress(port))) {
                    // The seed runs on this machine, where that port belongs to this node, not to the seed.
                    continue;
                }
                InetSocketAddress linkAddress = DataAddress.parse(address);
                // Skip the TCP test if links use a proxy, because the test would connect directly.
                Optional<Outcome> failure =
                        nodeSettings.link().proxy().proxyFor(linkAddress).isPresent()
                                ? Optional.empty()
                                : SeedCheck.tryConnect(address);
                if (failure.isEmpty()) {
                    nameProbe.clusterMismatch(linkAddress, seed).ifPresent(why -> {
                        foreign.add(seed);
                        findings.add(Finding.problem(
                                CHECK,
                                "the seed " + seed + " (banyan.seed-nodes) belongs to another cluster: " + why
                                        + "; set banyan.cluster to the same name on all nodes"));
                    });
                } else if (failure.get() == Outcome.DROPPED
                        && SeedCheck.tryConnect(seed).isEmpty()) {
                    findings.add(Finding.problem(
                            CHECK,
                            "connections to " + address + " (banyan.link.port) time out although the seed " + seed
                                    + " is reachable, so a firewall drops them; allow TCP port " + port
                                    + " between the nodes"));
                }
            }
        } catch (LinkServiceException e) {
            findings.add(Finding.problem("port", String.valueOf(e.getMessage())));
        }
        return foreign;
    }

    private Optional<String> describeFault(Diagnosis diagnosis) {
        String seed = diagnosis.address() + " (banyan.seed-nodes)";
        String port = diagnosis.address().substring(diagnosis.address().lastIndexOf(':') + 1);
        return switch (diagnosis.outcome()) {
            case ANSWERS -> Optional.empty();
            case UNKNOWN_HOST ->
                Optional.of(
                        "the host of the seed " + seed + " does not resolve; correct the name, or use an IP address");
            case NOBODY ->
                Optional.of("the seed " + seed + " refuses connections; start that node, or correct the host and port");
            case DROPPED ->
                Optional.of("connections to the seed " + seed
                        + " time out: a firewall drops them, or the machine is down; allow TCP port " + port
                        + " between the nodes");
            case UNFIT -> Optional.of("the seed " + seed + " cannot admit this node: " + diagnosis.detail());
            case DISTRUSTED ->
                Optional.of("TLS with the seed " + seed + " fails: " + diagnosis.detail()
                        + "; give both nodes certificates from the same CA");
            case MUTE ->
                Optional.of("the seed " + seed + " accepts connections but does not respond; check that this is its"
                        + " control port (banyan.control.port) and not its link port, compare the address and"
                        + " banyan.cluster ('" + nodeSettings.cluster()
                        + "' here) with what 'banyan status' shows there, and allow TCP from there to " + ownAddress);
        };
    }

    /** Reports clock skew. If the local clock disagrees with those of most seeds, it is assumed to be the wrong one. */
    private void checkClocks(List<Diagnosis> diagnoses) {
        List<Diagnosis> withKnownClock = diagnoses.stream()
                .filter(diagnosis -> diagnosis.clockAhead().isPresent())
                .toList();
        List<Diagnosis> skewed = withKnownClock.stream()
                .filter(diagnosis -> diagnosis.clockAhead().orElseThrow().abs().compareTo(CLOCK_SKEW_MAX) > 0)
                .toList();
        boolean isLocalClockWrong = 2 * skewed.size() > withKnownClock.size();
        for (Diagnosis diagnosis : skewed) {
            Duration ahead = diagnosis.clockAhead().orElseThrow();
            Duration skew = ahead.abs().plusSeconds(30).truncatedTo(ChronoUnit.MINUTES);
            findings.add(new Finding(
                    "clock",
                    isLocalClockWrong,
                    "the clock of this machine (" + machine.now() + ") is " + Durations.formatRounded(skew)
                            + (ahead.isNegative() ? " ahead of" : " behind") + " that of " + diagnosis.address()
                            + "; certificate checks and timestamps depend on it, so enable NTP on "
                            + (isLocalClockWrong ? "this" : "that") + " machine: 'timedatectl set-ntp true'"));
        }
    }
}
