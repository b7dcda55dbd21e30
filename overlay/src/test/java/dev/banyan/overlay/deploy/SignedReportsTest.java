package dev.banyan.overlay.deploy;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.core.Driver;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.Tampering;
import dev.banyan.overlay.engine.state.core.StateMessage.Answer;
import dev.banyan.overlay.engine.state.core.StateMessage.Asked;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.node.StolenNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The hook of the canary fails, and its reports pass through a stolen node. "web" is the second wave. */
@Tag("long")
class SignedReportsTest {
    private static final String CANARY = "canary";

    private final AtomicInteger lies = new AtomicInteger();

    @TempDir
    private Path directory;

    private StolenNode rig;
    private Tampering thief;
    private Deployments deployments;

    private void start(StolenNode.Place place) throws Exception {
        rig = new StolenNode(directory, place, List.of("deployer", CANARY, "web"), (name, base) -> {
            var settings = base.with("banyan.deploy.from", List.of("deployer"));
            return switch (name) {
                case CANARY ->
                    settings.withReceiveDirectory(directory.resolve(name))
                            .with("banyan.receive.hook", List.of("false"))
                            .with("banyan.receive.hook-from", List.of("deployer"));
                case "web" -> settings.withReceiveDirectory(directory.resolve(name));
                default -> settings;
            };
        });
        thief = new Tampering(rig);
        deployments = rig.at("deployer").deployments();
        await().until(() -> rig.at("deployer").members().size() == 4);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenCanaryFailsTheRolloutWhateverItsRelayReports(StolenNode.Place place) throws Exception {
        start(place);
        AtomicReference<Answer> earlier = new AtomicReference<>();
        thief.responses(QueryService.DEPLOYMENT_REPORT_TOPIC, CANARY, (query, real) -> {
            if (!hasFailed(real)) {
                earlier.set(real);
                return List.of(real);
            }
            return List.of(
                    thief.forged(query, CANARY, as(Report.State.CURRENT, real)),
                    Tampering.altered(real, as(Report.State.CURRENT, real)),
                    Tampering.altered(real, as(Report.State.OTHER, real)),
                    earlier.get(),
                    Tampering.unsigned(CANARY, as(Report.State.CURRENT, real)),
                    new Answer(CANARY, Optional.empty(), Optional.empty()),
                    real);
        });

        assertThat(Await.result(deployments.completion(deploy()), SOON).succeeded())
                .isFalse();
        assertThat(rig.signatures("deployer").rejections(Kind.REPORT)).isGreaterThanOrEqualTo(6);
        assertOneWave();
    }

    /** The driver waits 30 s for a silent member. A real departure is the best forgery of one. */
    @Test
    void aCanaryThatIsHiddenAndThenSaidToHaveLeftFailsTheRollout() throws Exception {
        start(StolenNode.Place.ROOT);
        replaceFailures((query, real) -> List.of(Tampering.unsigned(CANARY, as(Report.State.CURRENT, real))));
        var started = deploy();
        await().until(() -> lies.get() > 0);

        rig.node(CANARY).close();

        await().until(() -> rig.at("deployer").members().size() == 3);
        var status = Await.result(deployments.completion(started), SOON.plus(Driver.SILENCE_TIMEOUT));
        assertThat(status.succeeded()).isFalse();
        assertThat(status.failures())
                .singleElement()
                .matches(failure ->
                        failure.member().equals(CANARY) && failure.detail().contains("stopped responding"));
        assertOneWave();
    }

    private void replaceFailures(BiFunction<Asked, Answer, List<Answer>> lie) {
        thief.responses(QueryService.DEPLOYMENT_REPORT_TOPIC, CANARY, (query, real) -> {
            if (!hasFailed(real)) {
                return List.of(real);
            }
            lies.incrementAndGet();
            return lie.apply(query, real);
        });
    }

    private DeploymentStatus deploy() throws Exception {
        Path file = Files.writeString(directory.resolve("site"), "broken");
        DeployOptions options = DeployOptions.defaults()
                .withCanary(1)
                .withMinHealthy(Duration.ZERO)
                .withInterval(Duration.ZERO)
                .withMinReachable(0);
        return Await.result(deployments.deploy(file, "site", options), SOON);
    }

    private void assertOneWave() {
        assertThat(Await.result(deployments.status("site"), SOON).waveSizes()).hasSize(1);
        assertThat(directory.resolve("web/site")).doesNotExist();
    }

    private static List<Report> reports(Answer real) {
        try {
            return DeployMessages.REPORTS.decode(ByteBuffer.wrap(Tampering.valueOf(real)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasFailed(Answer real) {
        return reports(real).get(0).state() == Report.State.FAILED;
    }

    private static byte[] as(Report.State state, Answer real) {
        Report report = reports(real).get(0);
        try {
            return DeployMessages.REPORTS
                    .encode(List.of(new Report(state, report.token(), report.version(), "", List.of(), report.flags())))
                    .array();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
