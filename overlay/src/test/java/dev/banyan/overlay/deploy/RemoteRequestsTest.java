package dev.banyan.overlay.deploy;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.node.Nodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The member {@code web} has the label {@code role=web}, and the deployer has none. Each test uses its own name. */
@Tag("long")
class RemoteRequestsTest {
    private static final Selector WEB = Selector.parse("role=web");
    private static final DeployOptions PLAIN = DeployOptions.defaults();

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static ClientDeployments local;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory);
        for (String name : List.of("deployer", "web")) {
            nodes.start(
                    name,
                    settings -> settings.withStateDirectory(directory.resolve("state-" + name))
                            .withReceiveDirectory(directory.resolve(name))
                            .with("banyan.labels.role", name)
                            .with("banyan.deploy.from", List.of("deployer")));
        }
        local = (ClientDeployments) nodes.party("g").at("deployer").deployments();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Deployments client(String requestKey) {
        return local.onBehalfOf(new Requester("ci", "job\n" + requestKey, requestKey, Optional.of(WEB)));
    }

    private static Deployments client() {
        return client(UUID.randomUUID().toString());
    }

    private static Path build(String text) {
        try {
            return Files.writeString(
                    Files.createTempDirectory(directory, "build").resolve("app"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static DeploymentStatus finish(CompletionStage<DeploymentStatus> started) {
        return Await.result(started.thenCompose(local::completion), SOON);
    }

    private static Throwable refusal(Supplier<CompletionStage<?>> command) {
        Throwable failure = Await.result(command.get().handle((result, thrown) -> Optional.ofNullable(thrown)), SOON)
                .orElseThrow();
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    @Test
    void theLimitSelectsTheMembersAndTheHistoryNamesTheClient() {
        DeploymentStatus status = finish(client("7").deploy(build("1"), "first", PLAIN));

        assertThat(status.members()).extracting(DeploymentStatus.Member::name).containsExactly("web");
        assertThat(status.generation().selector()).isEqualTo("role=web");
        assertThat(local.requesters("first").get(status.generation().id()))
                .extracting(Requester::subject, Requester::job)
                .containsExactly("ci", "job 7");
        assertThat(finish(client().deploy(build("2"), "first", PLAIN.withAllMembers()))
                        .generation()
                        .selector())
                .isEqualTo("role=web");
        assertThat(refusal(() ->
                        client().deploy(build("3"), "first", PLAIN.withSelector(Selector.parse("role=deployer")))))
                .isInstanceOf(OutsideLimitException.class);
    }

    @Test
    void aDeploymentThatReachesBeyondTheLimitCannotBeChanged() {
        finish(local.deploy(build("1"), "wide", PLAIN));
        finish(local.deploy(build("2"), "wide", PLAIN));

        List<Supplier<CompletionStage<?>>> commands = List.of(
                () -> client().deploy(
                                build("3"), "wide", PLAIN.withSelector(WEB).withSupersede(true)),
                () -> client().plan(build("3"), "wide", PLAIN),
                () -> client().rollback("wide", RollbackOptions.defaults().withSelector(WEB)),
                () -> client().pause("wide"),
                () -> client().resume("wide", false),
                () -> client().repair("wide"),
                () -> client().remove("wide", true));
        assertThat(commands)
                .allSatisfy(command -> assertThat(refusal(command)).isInstanceOf(OutsideLimitException.class));
        assertThat(local.history("wide")).hasSize(2);
    }

    @Test
    void aRollbackDoesNotRestoreASelectorBeyondTheLimit() {
        finish(local.deploy(build("1"), "narrowed", PLAIN));
        finish(local.deploy(build("2"), "narrowed", PLAIN.withSelector(WEB)));

        DeploymentStatus status =
                finish(client().rollback("narrowed", RollbackOptions.defaults().withMessage("too slow")));

        assertThat(status.generation().selector()).isEqualTo("role=web");
        assertThat(status.generation().message()).isEqualTo("too slow");
        assertThat(directory.resolve("web/narrowed")).hasContent("1");
    }

    @Test
    void aRepeatedRequestTakesEffectOnceAndASecondRollbackMustNameItsVersion() {
        String first =
                finish(client().deploy(build("1"), "twice", PLAIN)).generation().version();
        finish(client().deploy(build("2"), "twice", PLAIN));
        CompletionStage<DeploymentStatus> lost = client("deploy").deploy(build("3"), "twice", PLAIN);
        assertThat(finish(client("deploy").deploy(build("3"), "twice", PLAIN))
                        .generation()
                        .id())
                .isEqualTo(finish(lost).generation().id());

        finish(client("undo").rollback("twice", Optional.empty()));
        assertThat(finish(client("undo").rollback("twice", Optional.empty())).succeeded())
                .isTrue();
        assertThat(refusal(() -> client().rollback("twice", Optional.empty())))
                .hasMessageContaining("--version-id " + first.substring(0, 12));
        assertThat(local.history("twice")).hasSize(4);
        assertThat(directory.resolve("web/twice")).hasContent("2");

        finish(client().rollback("twice", Optional.of(first)));
        assertThat(directory.resolve("web/twice")).hasContent("1");
    }

    @Test
    void jobsWaitBehindARolloutAndStartInTheOrderOfTheirArrival() {
        DeployOptions quick = PLAIN.withBake(Duration.ZERO);
        finish(client().deploy(build("1"), "queued", PLAIN));
        Await.result(client("slow").deploy(build("2"), "queued", PLAIN.withBake(Duration.ofHours(1))), SOON);

        assertThat(refusal(() -> client("a").deploy(build("3"), "queued", quick)))
                .isInstanceOf(DeploymentBusyException.class)
                .hasMessageContaining("generation 2 from ci (job slow)");
        assertThat(refusal(() -> client("b").deploy(build("4"), "queued", quick)))
                .isInstanceOf(DeploymentBusyException.class);
        finish(client().rollback("queued", Optional.empty()));

        assertThat(refusal(() -> client("b").deploy(build("4"), "queued", quick)))
                .hasMessageContaining("1 earlier request");
        finish(client("a").deploy(build("3"), "queued", quick));
        finish(client("b").deploy(build("4"), "queued", quick));
        assertThat(directory.resolve("web/queued")).hasContent("4");
    }
}
