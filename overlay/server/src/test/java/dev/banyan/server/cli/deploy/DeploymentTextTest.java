package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.base.text.ProgramOutput;
import dev.banyan.overlay.deploy.Requester;
import dev.banyan.server.admin.json.DeploymentReport;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
                "shop",
                generation,
                "",
                "ci",
                50,
                Collections.nCopies(50, 20),
                members,
                0,
                List.of(),
                false,
                List.of(),
                false);

        assertThat(DeploymentText.details(DeploymentReport.of(status)))
                .hasSizeLessThan(24)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void theDetailsNameTheClientAndTheHooksAndImagesThatAFailedRolloutHasReturnedTo() {
        String image = "shop@sha256:" + "c".repeat(64);
        DeployedApplication stable = new DeployedApplication(
                Map.of(DeployHook.HEALTH_CHECK, List.of("check"), DeployHook.ACTIVATE, List.of("start")),
                List.of(image));
        DeployedApplication failed = new DeployedApplication(Map.of(), List.of("shop@sha256:" + "d".repeat(64)));
        DeploymentGeneration generation = new DeploymentGeneration(
                7,
                "id",
                "deploy",
                DeploymentState.ROLLED_BACK,
                "a".repeat(64),
                "b".repeat(64),
                "",
                "deploy-1",
                Instant.EPOCH,
                "");
        DeploymentStatus status = new DeploymentStatus(
                "shop", generation, "", "deploy-1", 0, List.of(), List.of(), 0, List.of(), true, List.of(), false);

        DeploymentReport report = DeploymentReport.of(
                status,
                null,
                Map.of("id", new Requester("ana", "https://ci.example/42", "", Optional.empty())),
                Map.of(generation.version(), failed, generation.stableVersion(), stable),
                null);

        assertThat(DeploymentText.details(report))
                .endsWith(
                        "client      ana https://ci.example/42",
                        "hooks       activate, health-check",
                        "image       " + image);
    }

    @Test
    void aProgramThatFailsSilentlyIsNotQuotedEvenIfALogFollows() {
        List<String> output = List.of(ProgramOutput.LOG_HEADING, "Exception in main");

        assertThat(DeploymentText.cause(new DeploymentReport.Member(
                        "web-1", DeploymentStatus.MemberState.FAILED, "", "the hook failed", output, false)))
                .isEqualTo("the hook failed");
    }
}
