package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import dev.banyan.overlay.Patience;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.node.OverlayNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that have kept the identity of a cluster that was deleted and set up again. */
@Tag("long")
class ForeignIdentityTest {
    @TempDir
    Path root;

    @Test
    void aNodeNamesItsIdentityDirectoryAndTheRemedy() throws IOException {
        try (TokenCluster former = new TokenCluster(root.resolve("former")).init();
                TokenCluster current = new TokenCluster(root.resolve("current")).init()) {
            String ownToken = former.token();
            former.join(ownToken, "edge").succeeds();
            former.join(former.token("--core"), "core").succeeds();
            former.stop("issuer");

            Config edge = former.settings("edge").config();
            assertThat(Enrolment.foreignTokenWarning(edge, Map.of(JoinToken.ENVIRONMENT_VARIABLE, ownToken)))
                    .isEmpty();
            assertThat(Enrolment.foreignTokenWarning(edge, Map.of(JoinToken.ENVIRONMENT_VARIABLE, "damaged")))
                    .isEmpty();
            assertThat(Enrolment.foreignTokenWarning(edge, Map.of(JoinToken.ENVIRONMENT_VARIABLE, current.token()))
                            .orElseThrow())
                    .contains("another issuer", former.identity("edge").path().toString(), "banyan node reset")
                    .doesNotContain("banyan1.");

            Config seed = current.settings("issuer").config();
            for (String name : List.of("edge", "core")) {
                OverlayNode node = former.embed(
                        name,
                        "banyan.edge-seeds=[\"127.0.0.1:" + seed.getInt("banyan.link.port") + "\"]",
                        "banyan.seed-nodes=[\"127.0.0.1:" + seed.getInt("banyan.control.port") + "\"]");
                Optional<String> obstacle = await().atMost(Patience.SOON)
                        .until(() -> node.cluster().toCompletableFuture().join().obstacle(), Optional::isPresent);
                assertThat(obstacle.orElseThrow())
                        .contains(former.identity(name).path().toString(), "banyan node reset", "CA rotation")
                        .doesNotContain("certification path");
            }
        }
    }
}
