package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Period;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Enrols a temporary guest node, revokes it, and later kills it. Also records each node's view of the cluster. */
final class Administrator extends Workload {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration BETWEEN_GUESTS = Duration.ofSeconds(60);

    /** Limits the retries of a revocation once the faults have ended. Leaves the issuer time to restart. */
    private static final int LATE_RETRIES_MAX = 48;

    private int guests;

    Administrator(WorkloadContext clients) {
        super(clients, RETRY, Feature.JOIN, Feature.REVOKE);
    }

    @Override
    void step() throws IOException {
        Cluster cluster = clients.cluster();
        if (!cluster.issuer().serving()) {
            return;
        }
        Node guest = cluster.newGuest("guest-" + ++guests);
        long start = clients.now();
        Reply joined = cluster.join(guest);
        clients.record(start, guest, new Operation.Joined(joined.result()));
        Period period = clients.faults();
        if (joined.result().succeeded()) {
            guest.start();
            period.sleepUnlessEnded(OBSERVATION_TIME);
            // Retry even after the faults end: a killed, unrevoked guest stays a member, so every send would fail.
            for (int late = 0; !revoke(guest) && late < LATE_RETRIES_MAX; late += period.ended() ? 1 : 0) {
                Pause.of(RETRY);
            }
            period.sleepUnlessEnded(OBSERVATION_TIME);
        }
        cluster.killGuest(guest);
        period.sleepUnlessEnded(joined.result().succeeded() ? BETWEEN_GUESTS : Duration.ZERO);
    }

    private boolean revoke(Node guest) {
        Node issuer = clients.cluster().issuer();
        long start = clients.now();
        Reply reply = clients.command(issuer, "revoke", guest.name(), "--timeout", "15s", "--json");
        boolean everywhere =
                reply.json().path("confirmed").asInt() >= clients.nodes().size() - 1;
        clients.record(start, issuer, new Operation.Revoked(guest.name(), reply.result(), everywhere));
        return reply.result().succeeded();
    }

    @Override
    void observe() {
        for (Node node : clients.nodes()) {
            long start = clients.now();
            Observation.View view = view(clients.cluster(), node);
            clients.record(start, node, view);
        }
    }

    /** Returns a node's view of its cluster. */
    static Observation.View view(Cluster cluster, Node node) {
        Reply health = node.get("/health");
        JsonNode status = node.get("/v1/status").json();
        JsonNode members = node.get("/v1/members").json().path("members");
        String problem = health.result().succeeded()
                ? missingCores(cluster, node, status)
                : health.result().toString();
        List<String> branch = cluster.natNodes().stream().map(Node::name).toList();
        return new Observation.View(
                problem.isEmpty() ? NatCheck.problem(members, branch, Cluster.PUBLIC_ADDRESS) : problem,
                status.path("place").path("root").asText(),
                names(members),
                names(node.get("/v1/revocations").json()));
    }

    /** Empty unless {@code node} is a core that cannot reach another core. An intact tree can hide such a split. */
    private static String missingCores(Cluster cluster, Node node, JsonNode status) {
        List<Node> cores = cluster.nodes().subList(0, cluster.coreCount());
        Set<String> missing = cores.stream().map(Node::name).collect(Collectors.toCollection(TreeSet::new));
        for (JsonNode member : status.path("membership").path("members")) {
            if (member.path("reachable").asBoolean()) {
                missing.remove(member.path("name").asText());
            }
        }
        return missing.isEmpty() || !cores.contains(node) ? "" : "its cluster does not reach " + missing;
    }

    private static Set<String> names(JsonNode list) {
        return Set.copyOf(list.findValuesAsText("name"));
    }
}
