package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.server.admin.json.DeploymentReport;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeploymentTextTest {
    @Test
    void theDetailsOfAThousandMembersInAllStatesFitOnOneScreen() {
        DeploymentStatus.MemberState[] states = DeploymentStatus.MemberState.values();
        List<DeploymentStatus.Member> members = IntStream.range(0, 1000)
                .mapToObj(index -> new DeploymentStatus.Member(
                        "web-" + index, states[index % states.length], "", "the hook failed", List.of("no such table")))
                .toList();
        DeploymentGeneration generation = new DeploymentGeneration(
                7,
                "id",
                "deploy",
                DeploymentState.ROLLING_OUT,
                "a".repeat(64),
                "b".repeat(64),
                "role=web",
                "ci",
                Instant.EPOCH,
                "Fix login");
        DeploymentStatus status = new DeploymentStatus(
                "shop", generation, "", "ci", 50, Collections.nCopies(50, 20), members, 0, List.of(), false, List.of());

        assertThat(DeploymentText.details(DeploymentReport.of(status)))
                .hasSizeLessThan(24)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }
}
