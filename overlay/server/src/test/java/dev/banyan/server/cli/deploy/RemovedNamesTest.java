package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.group.records.core.RecordTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Short-lived names, such as one for each pull request. */
@Tag("long")
class RemovedNamesTest {
    private static final DeployOptions OPTIONS =
            DeployOptions.defaults().withSelector(Selector.parse("role=web")).withMinHealthy(Duration.ZERO);

    @TempDir
    Path root;

    @Test
    void moreNamesThanANodeHasRecordsAreDeployedAndNoneReturns() throws IOException {
        deployAndRemove(RecordTable.NODE_QUOTA + 6);
    }

    @Test
    @Tag("extended")
    void aThousandNamesAreDeployedAndNoneReturns() throws IOException {
        deployAndRemove(1000);
    }

    private static void deploy(Deployments deployer, Path build) {
        assertThat(deployer.deploy(build, build.getFileName().toString(), OPTIONS)
                        .thenCompose(deployer::completion)
                        .toCompletableFuture()
                        .join()
                        .succeeded())
                .isTrue();
    }

    private void deployAndRemove(int count) throws IOException {
        try (DeployCluster cluster = new DeployCluster(root)) {
            cluster.nodes.join(cluster.nodes.token("--name", "ci"), "ci").succeeds();
            Deployments ci = cluster.nodes.member("ci", "main").deployments();
            cluster.add("on");
            cluster.add("off");
            cluster.awaitMembers(DeployCluster.ISSUER, 4);
            deploy(ci, cluster.build("kept", "1"));
            deploy(ci, cluster.build("own", "1"));
            // The issuer's record goes on showing this one as deployed.
            cluster.deploy(cluster.build("foreign", "1")).succeeds();
            cluster.nodes.stop("off");

            List.of("own", "foreign")
                    .forEach(name -> ci.remove(name, true).toCompletableFuture().join());
            Path build = cluster.build("preview", "1");
            for (int number = 1; number <= count; number++) {
                DeploymentStatus started = ci.deploy(build, "preview-" + number, OPTIONS)
                        .toCompletableFuture()
                        .join();
                if (number % 50 == 0) {
                    assertThat(ci.completion(started)
                                    .toCompletableFuture()
                                    .join()
                                    .succeeded())
                            .isTrue();
                }
                ci.remove(started.name(), true).toCompletableFuture().join();
            }
            Deployments returned = cluster.start("off").deployments();
            cluster.awaitMembers(DeployCluster.ISSUER, 4);
            deploy(ci, cluster.build("preview-1", "again"));

            for (String member : List.of("on", "off")) {
                await().untilAsserted(() -> assertThat(
                                cluster.received(member, "").toFile().list((directory, name) -> !name.startsWith(".")))
                        .as(member)
                        .containsExactlyInAnyOrder("kept", "kept.versions", "preview-1", "preview-1.versions"));
            }
            assertThat(returned.list().toCompletableFuture().join())
                    .extracting(DeploymentStatus::name)
                    .containsExactly("kept", "preview-1");
            assertThat(root.toFile().list((directory, name) -> name.startsWith("off.preview")))
                    .containsExactly("off.preview-1.log");
            assertThat(cluster.hookRuns("off", "preview-1")).containsExactly("again");
        }
    }
}
