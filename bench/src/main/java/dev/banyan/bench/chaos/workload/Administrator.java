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
    /** How long a guest runs before its revocation, and again after it. */
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(10);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration BETWEEN_GUESTS = Duration.ofSeconds(60);

    /** Limits the retries of a revocation once the faults have ended. Leaves the issuer time to restart. */
    private static final int LATE_RETRIES_MAX = 48;

    private int guestCount;

    Administrator(WorkloadContext context) {
        super(context, RETRY_INTERVAL, Feature.JOIN, Feature.REVOKE);
    }

    @Override
    void step() throws IOException {
        Cluster cluster = context.cluster();
        if (!cluster.issuer().serving()) {
            return;
        }
        Node guest = cluster.newGuest("guest-" + ++guestCount);
        long start = context.now();
        Reply joined = cluster.join(guest);
        context.record(start, guest, new Operation.Joined(joined.result()));
        Period faultPeriod = context.faultPeriod();
        if (joined.result().succeeded()) {
            guest.start();
            faultPeriod.sleepUnlessEnded(OBSERVATION_TIME);
            // Retry even after the faults end: a killed, unrevoked guest stays a member, so every send would fail.
            for (int lateRetries = 0;
                    !revoke(guest) && lateRetries < LATE_RETRIES_MAX;
                    lateRetries += faultPeriod.ended() ? 1 : 0) {
                Pause.of(RETRY_INTERVAL);
            }
            faultPeriod.sleepUnlessEnded(OBSERVATION_TIME);
        }
        cluster.killGuest(guest);
        faultPeriod.sleepUnlessEnded(joined.result().succeeded() ? BETWEEN_GUESTS : Duration.ZERO);
    }

    private boolean revoke(Node guest) {
        Node issuer = context.cluster().issuer();
        long start = context.now();
        Reply reply = context.runCommand(issuer, "revoke", guest.name(), "--timeout", "15s", "--json");
        boolean everywhere =
                reply.json().path("confirmed").asInt() >= context.nodes().size() - 1;
        context.record(start, issuer, new Operation.Revoked(guest.name(), reply.result(), everywhere));
        return reply.result().succeeded();
    }

    @Override
    void observe() {
        for (Node node : context.nodes()) {
            long start = context.now();
            Observation.View view = view(context.cluster(), node);
            context.record(start, node, view);
        }
    }

    /** Returns a node's view of its cluster. */
    static Observation.View view(Cluster cluster, Node node) {
        Reply health = node.get("/health");
        JsonNode status = node.get("/v1/status").json();
        JsonNode members = node.get("/v1/members").json().path("members");
        String problem = health.result().succeeded()
                ? describeUnreachableCores(cluster, node, status)
                : health.result().toString();
        List<String> behindNat = cluster.natNodes().stream().map(Node::name).toList();
        return new Observation.View(
                problem.isEmpty() ? NatCheck.problem(members, behindNat, Cluster.PUBLIC_ADDRESS) : problem,
                status.path("place").path("root").asText(),
                names(members),
                names(node.get("/v1/revocations").json()));
    }

    /** Empty unless {@code node} is a core that cannot reach another core. An intact tree can hide such a split. */
    private static String describeUnreachableCores(Cluster cluster, Node node, JsonNode status) {
        List<Node> cores = cluster.nodes().subList(0, cluster.coreCount());
        Set<String> unreachable = cores.stream().map(Node::name).collect(Collectors.toCollection(TreeSet::new));
        for (JsonNode member : status.path("membership").path("members")) {
            if (member.path("reachable").asBoolean()) {
                unreachable.remove(member.path("name").asText());
            }
        }
        return unreachable.isEmpty() || !cores.contains(node) ? "" : "its cluster does not reach " + unreachable;
    }

    private static Set<String> names(JsonNode list) {
        return Set.copyOf(list.findValuesAsText("name"));
    }
}
