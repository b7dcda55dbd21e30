package dev.banyan.overlay.deploy;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.SlowResponses;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.member.MemberQueries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LateReportTest {
    /** Longer than the first survey waits. */
    private static final Duration LATE = Duration.ofMillis(2_200);

    @Test
    void theFinalStatusHasTheReportOfAMemberThatRespondsLate(@TempDir Path directory) throws IOException {
        try (Nodes nodes = new Nodes(directory)) {
            for (String name : List.of("deployer", "busy")) {
                nodes.start(
                        name,
                        settings -> settings.withStateDirectory(directory.resolve("state-" + name))
                                .withReceiveDirectory(directory.resolve("received-" + name))
                                .with("banyan.deploy.from", List.of("deployer")));
            }
            Nodes.Party party = nodes.party("g");
            Deployments deployments = party.at("deployer").deployments();
            Path file = Files.writeString(directory.resolve("site"), "first");
            Await.result(
                    deployments.deploy(file, "site", DeployOptions.defaults()).thenCompose(deployments::completion),
                    SOON);

            SlowResponses.delay(
                    MemberQueries.of(party.at("busy")), QueryService.RESERVED_PREFIX + "deploy-report", LATE);

            assertThat(Await.result(deployments.status("site"), SOON).count(DeploymentStatus.MemberState.CURRENT))
                    .isEqualTo(2);
        }
    }
}
