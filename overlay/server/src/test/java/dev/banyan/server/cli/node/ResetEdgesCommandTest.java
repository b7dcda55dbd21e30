package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.Test;

class ResetEdgesCommandTest extends AdminCommandTest {
    @Test
    void namesTheCoreNodesThatHaveConfirmed() {
        admin.answers("POST /v1/edges/reset", 200, "{\"coreNodes\":[\"a\",\"b\"]}");

        assertThat(run("reset-edges")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("nodes of earlier releases are accepted again by a, b\n");
    }

    @Test
    void failsWithTheReasonWhileEdgesAreRunning() {
        admin.answers("POST /v1/edges/reset", 409, "{\"error\":\"core node b still sees edge nodes\"}");

        assertThat(run("reset-edges")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("core node b still sees edge nodes");
    }
}
