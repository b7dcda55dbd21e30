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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The workload that deploys working and broken versions of one directory from random nodes, and rolls them back. */
final class Deployer extends Workload {
    static final String NAME = "shop";

    private static final Content SHOP = new Content(NAME, Content.PATCHABLE_BYTES / 3, true);
    private static final int SAME_SELECTOR_ONE_IN = 3;
    private static final List<Integer> BATCH_PERCENTS = List.of(50, 50, 100);

    /** Shortens the health checks, whose default durations would leave time for only a few rollouts in a run. */
    private static final List<String> HEALTH_OPTIONS = List.of("--min-healthy", "1s", "--health-timeout", "2s");

    private final Sources sources;
    private int version;
    /** Selects the stage to deploy to: an index into {@link Cluster#STAGES}, modulo its size. */
    private int selector;
    /** The number of successful deployments minus the number of rollback commands, including failed ones. */
    private int stableVersions;

    private boolean everRolledBack;

    /** Whether the last deployment was rolled back, by command or automatically. If so, the next step deploys. */
    private boolean lastRolledBack;

    Deployer(WorkloadContext context) {
        super(context, Duration.ofSeconds(4), Feature.DEPLOY, Feature.ROLLBACK);
        sources = new Sources(context.cluster().scratch());
        context.files().watch(SHOP);
    }

    @Override
    void step() throws IOException {
        Optional<Node> deployer = context.anyServing(context.writers());
        if (deployer.isEmpty()) {
            return;
        }
        if (stableVersions >= 2 && !lastRolledBack && (!everRolledBack || context.oneIn(2))) {
            rollBack(deployer.get());
        } else {
            // After the faults, the run waits for a rollback, which needs two working versions with the same selector.
            selector += context.faultPeriod().ended() || context.oneIn(SAME_SELECTOR_ONE_IN) ? 0 : 1;
            if (context.faultPeriod().ended()) {
                prepareNextVersion(false);
            }
            deploy(
                    deployer.get(),
                    Cluster.STAGES.get(selector % Cluster.STAGES.size()),
                    context.random().nextInt(2),
                    context.oneOf(BATCH_PERCENTS));
        }
    }

    private void deploy(Node deployer, String selector, int canaries, int batchPercent) throws IOException {
        Path path = sources.add(SHOP.write(sources.directory(), ++version));
        List<String> targets = context.cluster().selectedBy(selector);

        Operation.Waves waves = new Operation.Waves(canaries, Math.max(1, targets.size() * batchPercent / 100));
        List<String> arguments =
                new ArrayList<>(List.of("deploy", path.toString(), "--name", NAME, "--where", selector));
        arguments.addAll(List.of("--batch", batchPercent + "%", "--supersede", "--json"));
        arguments.addAll(HEALTH_OPTIONS);
        arguments.addAll(List.of("--canary", Integer.toString(waves.canaries())));
        long start = context.now();
        Reply reply = context.runCommand(deployer, arguments.toArray(String[]::new));
        lastRolledBack = SHOP.isBroken(version) && reply.json().path("finished").asBoolean();
        stableVersions += reply.result().succeeded() ? 1 : 0;
        context.record(
                start,
                deployer,
                new Operation.Deployed(
                        NAME,
                        version,
                        selector,
                        targets,
                        waves,
                        SHOP.isBroken(version),
                        reply.result(),
                        List.copyOf(currentVersions(reply).keySet())));
        recordStatus(start, deployer, reply, true);
        context.files().read(SHOP);
    }

    private void rollBack(Node deployer) throws IOException {
        long start = context.now();
        Reply reply = context.runCommand(deployer, "rollback", NAME, "--json");
        stableVersions--;
        lastRolledBack = reply.result().succeeded();
        everRolledBack |= reply.result().succeeded();
        context.record(
                start,
                deployer,
                new Operation.RolledBack(
                        NAME, reply.result(), reply.json().path("succeeded").asBoolean(), currentVersions(reply)));
        recordStatus(start, deployer, reply, true);
        context.files().read(SHOP);
    }

    private static Map<String, String> currentVersions(Reply report) {
        Map<String, String> versions = new TreeMap<>();
        WorkloadContext.membersInState(report, "CURRENT")
                .forEach(member -> versions.put(
                        member.path("name").asText(), member.path("version").asText()));
        return versions;
    }

    @Override
    void observe() throws IOException {
        for (Node node : context.writers()) {
            long start = context.now();
            recordStatus(start, node, node.get("/v1/deployments/" + NAME), false);
        }
        context.files().read(SHOP);
    }

    private void recordStatus(long start, Node node, Reply reply, boolean isCommandReport) {
        JsonNode status = reply.json();
        if (isCommandReport && !status.path("finished").asBoolean()) {
            return;
        }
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
        context.record(
                start,
                node,
                new Observation.Rollout(
                        NAME,
                        generation.path("id").asText(),
                        generation.path("state").asText(reply.result().toString()),
                        members,
                        isCommandReport));
    }

    /** Deploys a working version and then a broken one, to check waves and automatic rollback without faults. */
    @Override
    void finish() throws IOException {
        for (boolean broken : List.of(false, true)) {
            prepareNextVersion(broken);
            deploy(context.oneOf(context.writers()), Cluster.ALL, broken ? 0 : 1, BATCH_PERCENTS.getFirst());
        }
    }

    /** Skips version numbers until the next version is broken or working, as requested. */
    private void prepareNextVersion(boolean broken) {
        while (SHOP.isBroken(version + 1) != broken) {
            version++;
        }
    }
}
