package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts whose driver is killed or frozen. */
@Tag("long")
class DeployProcessTest {
    @TempDir
    Path directory;

    private static List<String> hookRuns(NodeProcess node) throws IOException {
        return Files.exists(node.received("shop.log")) ? Files.readAllLines(node.received("shop.log")) : List.of();
    }

    @Test
    @Tag("extended")
    void anotherDeployerTakesOverWithoutSkippingOrRepeatingAHook() throws Exception {
        Path gate = directory.resolve("gate");
        Path build = Files.createDirectories(directory.resolve("shop"));
        // Only the canary passes before the gate opens.
        Files.writeString(build.resolve("hook"), """
                echo ran >>"$BANYAN_PATH.log"
                mkdir %1$s/canary 2>/dev/null || while [ -d %1$s ] && [ ! -e %2$s ]; do sleep 0.1; done
                """.formatted(directory, gate));
        String settings = """
                link.threads = 1, security.insecure = on, deploy.from = [n1, n2], labels.node = ${banyan.name}
                receive.hook = ["/bin/sh", "-c", ". $BANYAN_PATH/hook"]
                """;
        try (ProcessFleet fleet = ProcessFleet.withEdges(directory, 6, settings).startAll()) {
            NodeProcess driver = fleet.node("n2");
            NodeProcess successor = fleet.node("n1");
            String request =
                    "{\"file\": \"%s\", \"name\": \"shop\", \"where\": \"node!=n2\", \"canary\": 1, \"batch\": 2}"
                            .formatted(build);
            assertThat(driver.post("/v1/deploy", request).statusCode()).isEqualTo(202);
            await("wave 2")
                    .until(() -> successor
                                    .get("/v1/deployments/shop")
                                    .at("/counts/ACTIVATING")
                                    .asInt()
                            == 2);

            driver.kill();
            Files.createFile(gate);

            await().until(() ->
                    successor.get("/v1/deployments/shop").at("/counts/CURRENT").asInt() == 3);
            assertThat(successor.get("/v1/deployments/shop").path("reason").asText())
                    .contains("its driver n2 has stopped");
            NodeProcess finished = fleet.node("n3");
            finished.kill();
            finished.start();
            awaitState(successor, "SUCCEEDED");

            for (NodeProcess node : fleet.without(driver)) {
                assertThat(hookRuns(node)).as(node.name).containsExactly("ran");
            }
            assertThat(successor.run("deployment status shop")).contains("n1, which has taken over from n2");
            assertThat(successor.run("journal")).contains("n1 took over a rollout from n2 (generation 1 of shop)");
        }
    }

    @Test
    @Tag("extended")
    void theFleetReturnsToTheStableVersionAfterTheJobAndThenTheDriverDieWhileTheCanaryFails() throws Exception {
        try (ProcessFleet fleet = stableFleet("n1, n2")) {
            NodeProcess driver = fleet.node("n2");
            CommandProcess job = deploy(driver, "2", "--canary 1 --interval 10m --health-timeout 5s");
            try (job) {
                await().until(() -> hookRuns(fleet.node("n3")).contains("2"));
            }
            assertThat(job.exitCode()).isNotZero();
            driver.kill();

            Files.createFile(directory.resolve("broken-2"));

            awaitState(fleet.node("n1"), "ROLLED_BACK");
            assertThat(hookRuns(fleet.node("n3"))).containsExactly("1", "2", "1");
            assertThat(hookRuns(fleet.node("n4"))).containsExactly("1");
            assertThat(fleet.node("n3").received("shop/version")).hasContent("1");
            assertThat(fleet.node("n1").output()).contains("n1 has taken over generation 2 of shop from n2");
        }
    }

    @Test
    @Tag("extended")
    void aRestartedDriverResumesItsRollout() throws Exception {
        try (ProcessFleet fleet = stableFleet("n2")) {
            NodeProcess driver = fleet.node("n2");
            Path gate = Files.createFile(directory.resolve("broken-2"));
            try (CommandProcess job = deploy(driver, "2", "--canary 1 --health-timeout 5m --detach")) {
                assertThat(job.exitCode()).as(job.err()).isZero();
            }
            await().until(() -> hookRuns(fleet.node("n3")).contains("2"));
            driver.kill();
            Files.delete(gate);

            driver.start();

            awaitState(fleet.node("n3"), "SUCCEEDED");
            assertThat(hookRuns(fleet.node("n3"))).containsExactly("1", "2");
            assertThat(hookRuns(fleet.node("n4"))).containsExactly("1", "2");
            assertThat(driver.run("journal")).contains("n2 resumed its rollout");
        }
    }

    @Test
    @Tag("extended")
    void theCommandOfAFrozenDriverReportsTheResultOfItsSuccessor() throws Exception {
        try (ProcessFleet fleet = stableFleet("n1, n2")) {
            NodeProcess driver = fleet.node("n2");
            Path gate = Files.createFile(directory.resolve("broken-2"));
            try (CommandProcess job = deploy(driver, "2", "--canary 1 --health-timeout 5m")) {
                await().until(() -> hookRuns(fleet.node("n3")).contains("2"));
                driver.signal("STOP");
                Files.delete(gate);
                awaitState(fleet.node("n1"), "SUCCEEDED");

                driver.signal("CONT");

                assertThat(job.exitCode()).as(job.out() + job.err()).isZero();
                assertThat(job.out()).contains("n1 has taken over from n2", "shop: succeeded");
            }
            assertThat(hookRuns(fleet.node("n4"))).containsExactly("1", "2");
            await().untilAsserted(() -> assertThat(driver.run("journal")).contains("n1 took over a rollout from n2"));
        }
    }

    /** Four nodes, of which n3 and n4 run version 1. The health check of a version fails while the file {@code broken-VERSION} exists. */
    private ProcessFleet stableFleet(String deployers) throws Exception {
        String settings = """
                link.threads = 1, security.insecure = on, deploy.from = [%s], labels.node = ${banyan.name}
                receive.hook = ["/bin/sh", "-c", "cat $BANYAN_PATH/version >>$BANYAN_PATH.log"]
                receive.health-check = ["/bin/sh", "-c", "[ ! -e %s/broken-$(cat $BANYAN_PATH/version) ]"]
                """.formatted(deployers, directory);
        ProcessFleet fleet = ProcessFleet.withEdges(directory, 4, settings).startAll();
        try (CommandProcess job = deploy(fleet.node("n2"), "1", "--batch 2")) {
            assertThat(job.exitCode()).as(job.err()).isZero();
            return fleet;
        } catch (Exception | AssertionError e) {
            fleet.close();
            throw e;
        }
    }

    private CommandProcess deploy(NodeProcess node, String version, String options) throws IOException {
        Path build = Files.createDirectories(directory.resolve("build-" + version));
        Files.writeString(build.resolve("version"), version + "\n");
        return CommandProcess.start(CommandProcess.from(
                CommandProcess.THIS_BUILD,
                NodeProcess.words(
                        "deploy --name shop --where node!=n1,node!=n2 --min-healthy 0s " + options + " --node",
                        node.config,
                        build)));
    }

    private static void awaitState(NodeProcess node, String state) {
        await().ignoreExceptions().untilAsserted(() -> {
            JsonNode report = node.get("/v1/deployments/shop");
            assertThat(report.at("/generation/state").asText())
                    .as(report.toString())
                    .isEqualTo(state);
            assertThat(report.path("finished").asBoolean())
                    .as(report.toString())
                    .isTrue();
        });
    }
}
