package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.Main;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of the latest release are upgraded to this build, one after the other. {@code -Dbanyan.former} is the output of {@code .ci/former-build}. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class RollingUpgradeTest {
    private static final int NODES = Integer.getInteger("banyan.nodes", 3);
    private static final String RELEASE = Release.classPath();

    private static final int FILE_BYTES = 20_000_000;

    /** The file takes ten minutes at this rate, so it is on its way during all restarts. */
    private static final String CRAWLING = "250kbit";

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void edgeNodesOfEitherBuildExchangeFilesThroughACoreNodeOfTheOther() throws Exception {
        try (ProcessFleet fleet = new ProcessFleet(directory, 2, "link.threads = 1")) {
            fleet.node("n1").install(RELEASE);
            fleet.startAll();
            NodeProcess current = edge("current", fleet.node("n1")).start();
            NodeProcess released =
                    edge("released", fleet.node("n2")).install(RELEASE).start();
            try {
                List<NodeProcess> all = List.of(fleet.node("n1"), fleet.node("n2"), current, released);
                all.forEach(node -> node.awaitTreeOf(all.size()));
                for (NodeProcess source : List.of(current, released)) {
                    Path file = fleet.randomFile("from-" + source.name, FILE_BYTES / 4);
                    source.send(file);
                    all.stream()
                            .filter(node -> !node.equals(source))
                            .forEach(node -> ProcessFleet.awaitFile(node, file));
                }
                String own = BuildVersion.get();
                String old = Release.VERSION;
                for (String name : List.of("n1", "n2", "current")) {
                    awaitVersions(name, "current " + own, "n1 " + old, "n2 " + own, "released " + old);
                }
                assertThat(outputAt("current", "doctor"))
                        .contains("the members run different versions", "2 on " + old + " (n1, released)");

                restart(current, RELEASE);
                awaitVersions("n2", "current " + old, "n1 " + old, "n2 " + own, "released " + old);
            } finally {
                current.end();
                released.end();
            }
        }
    }

    private void awaitVersions(String node, String... expected) {
        await().untilAsserted(
                        () -> assertThat(Json.read(outputAt(node, "member", "list", "--json"), MemberLine[].class))
                                .extracting(member -> member.name() + " " + member.version())
                                .containsExactly(expected));
    }

    private String outputAt(String node, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add("--node=" + directory.resolve(node).resolve("node.conf"));
        RecordedConsole console = RecordedConsole.piped();
        int exitCode = run(console, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s%s", console.out(), console.err()).isZero();
        return console.out();
    }

    @Test
    @Tag("extended")
    void filesTopicsAndReleasesContinueWithoutLossDuringAnUpgrade() throws Exception {
        String settings = "tree.fan-out = 2, link.threads = 1, " + OldAndNewReleases.hookSettings(directory, NODES);
        try (ProcessFleet fleet = new ProcessFleet(directory, NODES, settings)) {
            fleet.all().forEach(node -> node.install(RELEASE));
            List<NodeProcess> nodes = fleet.startAll().all();
            int half = (NODES + 1) / 2;
            OldAndNewReleases releases = new OldAndNewReleases(fleet, directory, nodes.get(NODES - 1), nodes.get(1));
            releases.storeWithTheFormerBuild(CRAWLING);
            // The first source runs the former build, the second one this build.
            upgradeUnderLoad(fleet, nodes.get(NODES - 1), nodes.subList(0, half));
            releases.assertThatWhatWasStoredIsWhole();
            releases.releaseAndRollBackFromTheFormerBuild();
            releases.releaseAndRollBackFromThisBuild();
            releases.deployToBothBuilds();
            upgradeUnderLoad(fleet, nodes.get(1), nodes.subList(half, NODES));
            releases.rollForwardByAnIdOfTheFormerBuild();
            releases.deployOverWhatTheFormerBuildStored();
        }
    }

    /** Creates a CA and certificates, and returns the settings that use them. */
    private String withCertificates(String... names) {
        String ca = directory.resolve("ca").toString();
        assertThat(run(RecordedConsole.piped(), "ca", "init", "--directory", ca))
                .isZero();
        for (String name : names) {
            assertThat(run(RecordedConsole.piped(), "ca", "issue", name, "--directory", ca))
                    .isZero();
        }
        return """
                link.threads = 1
                security.certificate = "%1$s/"${banyan.name}"/certificate.pem"
                security.key = "%1$s/"${banyan.name}"/key.pem"
                security.trusted = "%1$s/ca.pem"
                """.formatted(ca);
    }

    @Test
    void signedValuesAndLabelsPassThroughBothBuilds() throws Exception {
        String settings = withCertificates("n1", "n2", "n3") + "labels.host = ${banyan.name}";
        try (ProcessFleet fleet = new ProcessFleet(directory, 3, settings)) {
            // The root, through which the upgraded nodes get each other's values.
            NodeProcess relay = fleet.node("n1").install(RELEASE);
            fleet.startAll().all().forEach(node -> node.run("state put load", node.name));
            awaitAllValues(fleet);

            restartWithItsValue(fleet, relay);

            for (NodeProcess node : fleet.all()) {
                assertThat(node.get("/v1/status").at("/signatures/rejected")).allMatch(count -> count.asLong() == 0);
            }
        }
    }

    private static void restartWithItsValue(ProcessFleet fleet, NodeProcess node) throws Exception {
        restart(node, CommandProcess.THIS_BUILD);
        node.awaitTreeOf(3);
        node.run("state put load", node.name);
        awaitAllValues(fleet);
    }

    private static void awaitAllValues(ProcessFleet fleet) {
        for (NodeProcess node : fleet.all()) {
            await().untilAsserted(() -> {
                assertThat(node.get("/v1/state/load").findValuesAsText("value")).containsExactly("n1", "n2", "n3");
                assertThat(node.get("/v1/members").findValuesAsText("host"))
                        .containsExactlyInAnyOrder("n1", "n2", "n3");
            });
        }
    }

    private static int run(RecordedConsole console, String... arguments) {
        return Main.run(console.console(), arguments);
    }

    @Test
    @Tag("extended")
    void anIdleMixedClusterChangesNoParent() throws Exception {
        // Unlike other tests, with the default threshold for moving to a better parent.
        try (ProcessFleet fleet =
                new ProcessFleet(directory, 6, "tree.fan-out = 2, tree.attach.improve-minimum = 2ms")) {
            List.of("n2", "n3", "n6").forEach(name -> fleet.node(name).install(RELEASE));
            List<NodeProcess> nodes = fleet.startAll().all();
            await("the tree has settled")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() ->
                            movedSince(nodes, Instant.now().minusSeconds(30)).isEmpty());

            Instant since = Instant.now();
            Duration idle = Duration.ofMinutes(Long.getLong("banyan.idle-minutes", 1));
            // Not polled meanwhile, so that the nodes really are idle.
            await().pollDelay(idle).atMost(idle.plusMinutes(1)).until(() -> true);

            assertThat(movedSince(nodes, since)).isEmpty();
            nodes.forEach(node -> node.awaitTreeOf(nodes.size()));
        }
    }

    private static List<String> movedSince(List<NodeProcess> nodes, Instant since) {
        return nodes.stream()
                .filter(node -> node.journalHas("PARENT_CHANGED", since))
                .map(node -> node.name)
                .toList();
    }

    private NodeProcess edge(String name, NodeProcess seed) throws IOException {
        Path home = directory.resolve(name);
        return new NodeProcess(name, home, """
                banyan { name = %s, role = edge, edge-seeds = ["%s"], state-directory = "%s", bulk.receive-directory = "%s" }
                """.formatted(
                        name,
                        seed.get("/v1/status").path("dataAddress").asText(),
                        home.resolve("state"),
                        home.resolve("received")));
    }

    static void restart(NodeProcess node, String build) throws Exception {
        node.signal("TERM");
        assertThat(node.exitCode()).isZero();
        node.install(build).start();
    }

    private static void upgradeUnderLoad(ProcessFleet fleet, NodeProcess source, List<NodeProcess> upgraded)
            throws Exception {
        List<NodeProcess> receivers = fleet.without(source);
        Path whole = fleet.randomFile("before-" + source.name, FILE_BYTES / 20);
        source.send(whole);
        receivers.forEach(node -> ProcessFleet.awaitFile(node, whole));

        Path file = fleet.randomFile("during-" + source.name, FILE_BYTES);
        String sending = source.sendAt(CRAWLING, file);
        try (CountingTopic topic = new CountingTopic(source)) {
            for (NodeProcess node : receivers) {
                topic.subscribeAt(node);
            }
            topic.assertUnbroken();
            for (NodeProcess node : upgraded) {
                ProcessFleet.awaitPart(node, file, Double.MIN_VALUE);
                node.signal("TERM");
                assertThat(node.exitCode()).isZero();
                node.install(CommandProcess.THIS_BUILD).start().awaitTreeOf(NODES);
                topic.subscribeAt(node);
                topic.assertUnbroken();
                node.awaitTransfer(
                        "what the former build stored",
                        file,
                        t -> t.path("resumedBytes").asLong() > 0);
            }
            source.hurry(sending);
            receivers.forEach(node -> ProcessFleet.awaitFile(node, file));
            topic.assertUnbroken();
        }
    }
}
