package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rollout whose driver is killed. */
@Tag("long")
class DeployProcessTest {
    @TempDir
    Path directory;

    private static List<String> hookRuns(NodeProcess node) throws IOException {
        return Files.exists(node.received("shop.log")) ? Files.readAllLines(node.received("shop.log")) : List.of();
    }

    @Test
    void anotherDeployerResumesItWithoutSkippingOrRepeatingAHook() throws Exception {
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
            await().until(() ->
                    successor.get("/v1/deployments/shop").at("/counts/CURRENT").asInt() == 3);
            RecordedConsole console = RecordedConsole.piped();
            assertThat(Main.run(
                            console.console(),
                            "deployments",
                            "resume",
                            "shop",
                            "--timeout",
                            "3m",
                            "--node",
                            successor.config.toString()))
                    .as(console.err())
                    .isZero();

            for (NodeProcess node : fleet.without(driver)) {
                assertThat(hookRuns(node)).as(node.name).containsExactly("ran");
            }
        }
    }
}
