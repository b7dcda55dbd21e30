package dev.banyan.overlay.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.net.security.TestAuthority;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measured")
class ReportVerificationSpeedTest {
    private static final int MEMBERS = 1000;

    /** The first survey also parses and validates every member's certificate. */
    @Test
    void aDriverVerifiesTheReportsOfAThousandMembersInOneCpuSecond(@TempDir Path directory) throws Exception {
        assertThat(Signer.preloadFastEcdsa().toCompletableFuture().join()).isTrue();
        TestAuthority authority = new TestAuthority(directory, "ca");
        QuerySignatures driver = signatures(authority, "driver");
        List<QuerySignatures> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            members.add(signatures(authority, "member-" + i));
        }
        Outcome report = Outcome.of(Optional.of(new Value(new byte[200])));

        for (int survey = 1; survey <= 3; survey++) {
            StateMessage.Asked query = StateMessage.Asked.signed(
                    survey, QueryService.DEPLOYMENT_REPORT_TOPIC, new Value(new byte[100]), 8000, List.of());
            List<StateMessage.Answer> reports = members.stream()
                    .map(member -> new StateMessage.Answer(
                            member.self(), Optional.of(member.encodeEnvelope(query, report, false)), Optional.empty()))
                    .toList();

            long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            List<StateMessage.Answer> authentic = new ResponseVerifier(driver, query).verify(reports);
            Duration cpu = Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos);

            System.out.println("survey " + survey + ": " + cpu.toMillis() + " ms of CPU time, "
                    + reports.get(0).wireBytes() + " bytes per report");
            assertThat(authentic).hasSize(MEMBERS);
            assertThat(cpu).isLessThan(Duration.ofSeconds(1));
        }
    }

    private static QuerySignatures signatures(TestAuthority authority, String node) throws Exception {
        return new QuerySignatures(
                new MessageSignatures("c", Optional.of(authority.tls(node, "jdk")), Optional.empty()), "g", node);
    }
}
