package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.membership.SeedCheck.Diagnosis;
import dev.banyan.overlay.group.membership.SeedCheck.Outcome;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.SeedProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks an edge node's seeds whether they would admit it, and checks that it does not advertise a loopback address to remote seeds. */
final class EdgeCheck {
    private EdgeCheck() {}

    /** @param hasParent whether the node is running and attached to a parent; if so, it needs no seed for now */
    static List<Finding> run(OverlaySettings configured, NodeSettings settings, boolean hasParent, Machine machine) {
        List<Finding> findings = new ArrayList<>();
        String host = settings.link().listen().advertisedHost();
        List<String> seeds = new ArrayList<>(settings.edge().seeds());
        seeds.remove(settings.link()
                .listen()
                .advertisedAddress(settings.link().listen().port()));
        if (settings.edge().inbound()
                && ClusterCheck.isLoopback(host)
                && seeds.stream().anyMatch(seed -> ClusterCheck.resolvesToNonLoopback(ClusterCheck.hostOf(seed)))) {
            findings.add(Finding.problem(
                    "host",
                    "this node advertises " + host + ", which other machines cannot reach; set banyan.link.host to this"
                            + " machine's network address, or set banyan.link.inbound = off"));
            return findings;
        }
        List<Diagnosis> diagnoses = SeedProbe.run(configured.config(), seeds, machine::now);
        boolean hasParentOrWorkingSeed =
                hasParent || diagnoses.stream().anyMatch(one -> one.outcome() == Outcome.ANSWERS);
        for (Diagnosis one : diagnoses) {
            describeFault(one)
                    .ifPresent(text -> findings.add(new Finding(
                            "seeds", !hasParentOrWorkingSeed || one.outcome() == Outcome.DISTRUSTED, text)));
        }
        return findings;
    }

    private static Optional<String> describeFault(Diagnosis diagnosis) {
        String seed = diagnosis.address() + " (banyan.edge-seeds)";
        String detail = diagnosis.detail().isEmpty() ? "" : " (" + diagnosis.detail() + ")";
        String linkPortAdvice = "check that this is its link port (banyan.link.port), not its control port";
        return switch (diagnosis.outcome()) {
            case ANSWERS -> Optional.empty();
            case NOBODY ->
                Optional.of("the seed " + seed + " refuses connections; start that node, or correct the host and port");
            case UNKNOWN_HOST, DROPPED ->
                Optional.of("cannot connect to the seed " + seed + detail
                        + "; check the host name, that the machine is up, and that firewalls allow this port");
            case UNFIT -> Optional.of("the seed " + seed + " cannot admit this node: " + diagnosis.detail());
            case DISTRUSTED ->
                Optional.of("TLS with the seed " + seed + " fails: " + diagnosis.detail()
                        + "; give both nodes certificates from the same CA");
            case MUTE ->
                Optional.of("the seed " + seed + " accepts connections but does not respond" + detail + "; "
                        + linkPortAdvice);
        };
    }
}
