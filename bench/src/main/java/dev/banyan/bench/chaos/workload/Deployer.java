package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Deploys working and broken versions of one name from changing deployers, and rolls them back. */
final class Deployer implements Workload {
    static final String NAME = "shop";

    private static final Content SHOP = new Content(NAME, 96 << 10, true);
    private static final int SAME_SELECTOR_ONE_IN = 3;

    private final Clients clients;
    private final List<String> selectors;
    private final Sources sources;
    private int version;
    private int selector;
    /** The successful deployments that no rollback has undone. */
    private int stable;

    private boolean rolledBack;

    /** @param selectors those from which each deployment chooses one */
    Deployer(Clients clients, List<String> selectors) {
        this.clients = clients;
        this.selectors = selectors;
        sources = new Sources(clients.cluster().scratch());
        clients.files().watch(SHOP);
    }

    @Override
    public List<Feature> features() {
        return List.of(Feature.DEPLOY, Feature.ROLLBACK);
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(4);
    }

    @Override
    public void step() throws IOException {
        Optional<Node> deployer = clients.any(clients.cluster().writers());
        if (deployer.isEmpty()) {
            return;
        }
        if (stable >= 2 && (!rolledBack || clients.oneIn(2))) {
            rollBack(deployer.get());
        } else {
            // After the faults, the run only waits for a first rollback, which needs two versions of one selector.
            selector += clients.faults().ended() || clients.oneIn(SAME_SELECTOR_ONE_IN) ? 0 : 1;
            deploy(deployer.get(), selectors.get(selector % selectors.size()));
        }
    }

    private void deploy(Node deployer, String selector) throws IOException {
        Path path = sources.add(SHOP.write(sources.directory(), ++version));
        String batch = clients.oneOf(List.of("50%", "100%"));
        long start = clients.recorder().now();
        Reply reply = clients.command(
                deployer,
                "deploy",
                path.toString(),
                "--name",
                NAME,
                "--where",
                selector,
                "--batch",
                batch,
                "--supersede",
                "--json");
        stable += reply.result().succeeded() ? 1 : 0;
        clients.recorder()
                .add(
                        start,
                        deployer.name(),
                        new Operation.Deployed(
                                NAME,
                                version,
                                selector,
                                clients.cluster().selectedBy(selector),
                                SHOP.broken(version),
                                reply.result(),
                                List.copyOf(current(reply).keySet())));
        clients.files().read(SHOP);
    }

    private void rollBack(Node deployer) throws IOException {
        long start = clients.recorder().now();
        Reply reply = clients.command(deployer, "rollback", NAME, "--json");
        stable--;
        rolledBack |= reply.result().succeeded();
        clients.recorder()
                .add(
                        start,
                        deployer.name(),
                        new Operation.RolledBack(
                                NAME,
                                reply.result(),
                                reply.json().path("succeeded").asBoolean(),
                                current(reply)));
        clients.files().read(SHOP);
    }

    private static Map<String, String> current(Reply report) {
        Map<String, String> versions = new TreeMap<>();
        Clients.members(report, "CURRENT")
                .forEach(member -> versions.put(
                        member.path("name").asText(), member.path("version").asText()));
        return versions;
    }

    @Override
    public void observe() throws IOException {
        for (Node node : clients.cluster().writers()) {
            long start = clients.recorder().now();
            Reply reply = node.admin().get("/v1/deployments/" + NAME);
            JsonNode status = reply.json();
            Map<String, Observation.Target> members = new TreeMap<>();
            for (JsonNode member : status.path("members")) {
                members.put(
                        member.path("name").asText(),
                        new Observation.Target(
                                member.path("state").asText(),
                                member.path("version").asText(),
                                member.path("detail").asText()));
            }
            JsonNode generation = status.path("generation");
            clients.recorder()
                    .add(
                            start,
                            node.name(),
                            new Observation.Rollout(
                                    NAME,
                                    generation.path("id").asText(),
                                    generation
                                            .path("state")
                                            .asText(reply.result().toString()),
                                    members));
        }
        clients.files().read(SHOP);
    }

    @Override
    public void finish() throws IOException {
        version += SHOP.broken(version + 1) ? 1 : 0;
        deploy(clients.oneOf(clients.cluster().writers()), Cluster.ALL);
    }
}
