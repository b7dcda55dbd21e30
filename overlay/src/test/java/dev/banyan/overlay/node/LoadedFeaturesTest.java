package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads the JVM's log of loaded and initialized classes, from the start of a real process to its exit. */
@Tag("long")
class LoadedFeaturesTest {
    private static final String FEATURES = "(engine.bulk|files|deploy|topic.store)\\..*";

    /** Every node validates all its settings. */
    private static final String SETTINGS =
            ".*Settings|topic.store.RetentionRule|engine.bulk.PatchMode|files.hook.HookProgramValidator|deploy.core.Follower|files.fetch.origin.(OriginException|ProxyRules|TlsFiles)|files.fetch.origin.core.(RangeRules|SharingRules|SignatureParameters)";

    /** They notice the first use. The coordinator is part of the group's state machine, and must know the members before the first transfer. */
    private static final String WATCHERS =
            "deploy.records.DeploymentWatch|topic.store.(DurableTopics|ReplayRequest)|engine.bulk.disk.DiskPool|engine.bulk.coordinator..*|engine.bulk.plan.RosterMember|engine.bulk.transfer.AccessRate";

    /** The JVM loads the types in the signature of a lambda, without running any of their code. */
    private static final String SIGNATURES =
            "deploy.(common.DeployHost|DeploymentService)|files.fetch.FetchResources|files.patch.PatchResources|files.release.(Releases|ReleaseSender|receive.ReceiveStorage)|topic.store.StoreService|files.transfers.(TransferFactory|TransferHistory)"
                    + "|engine.bulk.transfer.(MemberState|TransferId)|engine.bulk.plan.Routing";

    private static final Pattern LOADED =
            Pattern.compile("^dev\\.banyan\\.overlay\\.([\\w.]+)\\S* source: ", Pattern.MULTILINE);
    private static final Pattern INITIALIZED = Pattern.compile("Initializing 'dev/banyan/overlay/([\\w/]+)");

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(NodeRole.class)
    void aProgramWithOnlyTopicsStartsNoOtherFeature(NodeRole role) throws Exception {
        run(role, group -> {});

        assertThat(classes(INITIALIZED)).contains("topic.LivePublisher", "node.NodeShutdown");
        assertThat(classes(LOADED)).contains("topic.LivePublisher");
        assertThat(features(LOADED))
                .filteredOn(name -> !name.matches(SIGNATURES))
                .isEmpty();
        assertThat(features(INITIALIZED)).isEmpty();
    }

    @Test
    void aRecipientOfAFileStartsNoDownloadsPatchesOrDeployments() throws Exception {
        Path file = Files.write(directory.resolve("file"), new byte[2_000_000]);
        run(NodeRole.EDGE, group -> Nodes.assertVerified(group.send(file), "echo"));

        assertThat(directory.resolve("received/file")).hasSameBinaryContentAs(file);
        assertThat(features(INITIALIZED))
                .contains("engine.bulk.TransferActor")
                .filteredOn(name -> name.matches("(files.fetch|files.patch|engine.bulk.patch|deploy|topic.store)\\..*"))
                // They record whether a patch was offered, and how fast the link is.
                .containsOnly("files.patch.Patches", "files.patch.PatchPolicy");
    }

    private List<String> features(Pattern event) throws IOException {
        return classes(event).stream()
                .filter(name -> name.matches(FEATURES) && !name.matches(SETTINGS) && !name.matches(WATCHERS))
                .toList();
    }

    private List<String> classes(Pattern event) throws IOException {
        return event.matcher(Files.readString(directory.resolve("classes.log")))
                .results()
                .map(match -> match.group(1).replace('/', '.'))
                .distinct()
                .toList();
    }

    private void run(NodeRole role, ThrowingConsumer<Group> afterEcho) throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            Overlay seed = nodes.start("a", settings -> settings);
            Group group = nodes.party("g").at("a");
            CompletableFuture<String> echo = new CompletableFuture<>();
            group.topic("echoes", TopicCodec.text())
                    .onMessage(SubscribeOptions.earliest(), message -> echo.complete(message.value()), gap -> {});
            Publisher<String> calls = group.topic("calls", TopicCodec.text()).publisher();
            Process program = start(role, seed);
            try {
                Await.result(calls.awaitSubscribers(1, SOON), SOON);
                assertThat(calls.tryPublish("hello")).isTrue();
                assertThat(Await.result(echo, SOON)).isEqualTo("hello");
                await().until(() -> group.members().size() == 2);
                afterEcho.accept(group);
                program.getOutputStream().close();
                assertThat(Await.result(program.onExit(), SOON).exitValue())
                        .as(Files.readString(directory.resolve("output")))
                        .isZero();
            } finally {
                program.destroyForcibly();
            }
        }
    }

    private Process start(NodeRole role, Overlay seed) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load,class+init:file=" + directory.resolve("classes.log") + ":none:filecount=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dbanyan.name=echo",
                        "-Dbanyan.role=" + role.text(),
                        role == NodeRole.EDGE
                                ? "-Dbanyan.edge-seeds.0=" + seed.dataAddress()
                                : "-Dbanyan.seed-nodes.0=" + seed.controlAddress(),
                        "-Dbanyan.state-directory=" + directory.resolve("state"),
                        "-Dbanyan.bulk.receive-directory=" + directory.resolve("received"),
                        EchoProgram.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }
}
