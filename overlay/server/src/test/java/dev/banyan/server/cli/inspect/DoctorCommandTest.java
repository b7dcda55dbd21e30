package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DoctorCommandTest extends AdminCommandTest {
    @Test
    void aConfigurationThatCannotBeReadIsAProblemToo() throws IOException {
        admin.configure("fan-out = 3");

        assertThat(run("doctor")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out())
                .startsWith("PROBLEM configuration: ")
                .contains("banyan.fan-out")
                .hasLineCount(1);
    }

    @Test
    void asksTheNodeIfItRuns() {
        admin.answers("GET /health", 200, "{\"ok\":true,\"problems\":[]}")
                .answers("GET /v1/status", 409, "{\"error\":\"it is starting\"}");

        assertThat(run("doctor", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out())
                .startsWith(
                        "{\"running\":false,\"findings\":[{\"check\":\"node\",\"problem\":true,\"text\":\"the node at ")
                .contains("it is starting");
    }

    @Test
    void namesTheUpgradeStepsOfTheConfiguration() throws IOException {
        admin.configure("topic.durable = [orders]");

        run("doctor");

        assertThat(recorded.out()).contains("note upgrade: since 0.4.0, the store has no default limits");
    }
}
