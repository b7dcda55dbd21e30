package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.status.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeploymentCheckTest {
    private static List<Finding> examine(String state, boolean behind, boolean unhealthy) {
        return DeploymentCheck.run(
                List.of(new NodeStatus.Deployment("shop", 1, state, "", behind, false, "live", unhealthy)));
    }

    @Test
    void reportsWhatNeedsAnOperator() {
        for (String state : List.of("FAILED", "DRIFTED", "UNCHANGED")) {
            assertThat(examine(state, true, false))
                    .singleElement()
                    .matches(Finding::problem)
                    .asString()
                    .contains("'banyan deployment status shop --environment live'");
        }
        assertThat(examine("FAILED", false, true).toString()).contains("health check");
    }

    @Test
    void acceptsCurrentAndProgressingDeployments() {
        assertThat(examine("CURRENT", false, false)).isEmpty();
        assertThat(examine("UNCHANGED", false, false)).isEmpty();
        assertThat(examine("FETCHING", true, false)).isEmpty();
    }
}
