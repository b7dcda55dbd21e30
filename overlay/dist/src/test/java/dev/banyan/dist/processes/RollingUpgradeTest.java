package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.status.BuildVersion;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of a release are upgraded to this build, one after the other. {@code -Dbanyan.former} is the output of {@code .ci/former-build}. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class RollingUpgradeTest {
    private static final int NODES = Integer.getInteger("banyan.nodes", 3);
    private static final String THIRD = Release.V0_1_0_THIRD.classPath();
    private static final String SECOND = Release.V0_1_0_SECOND.classPath();

    private static final int FILE_BYTES = 20_000_000;

    /** The file takes ten minutes at this rate, so it is on its way during all restarts. */
    private static final String CRAWLING = "250kbit";

    @TempDir
    Path directory;

    @Test
    void filesTopicsAndReleasesContinueWithoutLossDuringAnUpgradeFromTheLatestRelease() throws Exception {
        upgradeFrom(Release.LATEST.classPath());
    }

    static Stream<Release> earlierReleases() {
        return Stream.of(Release.values()).filter(release -> release != Release.LATEST);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("extended")
    void filesTopicsAndReleasesContinueWithoutLossDuringAnUpgradeFromAnEarlierRelease(Release release)
            throws Exception {
        upgradeFrom(release.classPath());
    }

    @Test
    @Tag("extended")
    void edgeNodesOfEitherBuildExchangeFilesThroughACoreNodeOfTheOther() throws Exception {
        try (ProcessFleet fleet = new ProcessFleet(directory, 2, "link.threads = 1")) {
            fleet.node("n1").install(THIRD);
            fleet.startAll();
            NodeProcess current = edge("current", fleet.node("n1")).start();
            NodeProcess released =
                    edge("released", fleet.node("n2")).install(THIRD).start();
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
                for (String name : List.of("n2", "current")) {
                    awaitVersions(name, "current " + own, "n1 0.1.0", "n2 " + own, "released 0.1.0");
                }
                awaitVersions("n1", "current null", "n1 0.1.0", "n2 " + own, "released null");
                assertThat(outputAt("current", "doctor"))
                        .contains("note versions: the members run different versions: 2 on 0.1.0 (n1, released)");

                restart(current, THIRD);
                awaitVersions("n2", "current 0.1.0", "n1 0.1.0", "n2 " + own, "released 0.1.0");
            } finally {
                current.end();
                released.end();
            }
        }
    }

    private void awaitVersions(String node, String... expected) {
        await().untilAsserted(() -> assertThat(Json.read(outputAt(node, "members", "--json"), MemberLine[].class))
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

    private void upgradeFrom(String release) throws Exception {
        String settings = "tree.fan-out = 2, link.threads = 1, " + OldAndNewReleases.hookSettings(directory, NODES);
        try (ProcessFleet fleet = new ProcessFleet(directory, NODES, settings)) {
            fleet.all().forEach(node -> node.install(release));
            List<NodeProcess> nodes = fleet.startAll().all();
            awaitRoster(fleet);
            int half = (NODES + 1) / 2;
            OldAndNewReleases releases = new OldAndNewReleases(
                    fleet,
                    directory,
                    nodes.get(NODES - 1),
                    nodes.get(1),
                    release.equals(SECOND) ? ".app.versions" : "app.versions");
            releases.storeWithTheFormerBuild(CRAWLING);
            // The first source runs the former build, the second one this build.
            upgradeUnderLoad(fleet, nodes.get(NODES - 1), nodes.subList(0, half));
            releases.assertThatWhatWasStoredIsWhole();
            releases.releaseAndRollBackFromTheFormerBuild();
            releases.releaseAndRollBackFromThisBuild();
            if (release.equals(SECOND)) {
                releases.assertThatADeploymentIsRefused();
            } else {
                releases.deployToBothBuilds();
            }
            upgradeUnderLoad(fleet, nodes.get(1), nodes.subList(half, NODES));
            releases.rollForwardByAnIdOfTheFormerBuild();
            releases.deployOverWhatTheFormerBuildStored();
        }
    }

    @Test
    @Tag("extended")
    void anEdgeWaitsForTheUpgradeAndThenShutsOutTheFormerBuildUntilAReset() throws Exception {
        try (ProcessFleet fleet = new ProcessFleet(directory, 2, "link.threads = 1")) {
            // The first seed, which would found the cluster.
            NodeProcess former = fleet.node("n1").install(SECOND);
            NodeProcess core = fleet.startAll().node("n2");
            NodeProcess edge = edge("edge", core).start();
            try {
                awaitOutput(edge, "nodes of an earlier release: upgrade n1 at ");
                await("the edge reports that it is not a member")
                        .ignoreExceptions()
                        .until(() -> !edge.isMember());
                restart(former, CommandProcess.THIS_BUILD);
                edge.awaitTreeOf(3);
            } finally {
                edge.end();
            }

            restart(former, SECOND);
            assertThatItIsRefused(former, core);
            former.kill();
            core.kill();
            former.start();
            assertThatItIsRefused(former, core.start());

            await("the reset").until(() -> core.post("/v1/edges/reset", "").statusCode() == 200);
            former.kill();
            former.start().awaitTreeOf(2);
        }
    }

    @Test
    @Tag("extended")
    void signedFilesReachTheFormerBuildButARevocationFailsUntilItIsUpgraded() throws Exception {
        String ca = directory.resolve("ca").toString();
        String settings = withCertificates("n1", "n2", "stolen");
        try (ProcessFleet fleet = new ProcessFleet(directory, 2, settings)) {
            NodeProcess former = fleet.node("n1").install(SECOND);
            Path file = fleet.randomFile("signed", 100_000);
            fleet.startAll().node("n2").send(file);
            ProcessFleet.awaitFile(former, file);
            await().untilAsserted(
                            () -> assertThat(fleet.node("n2").get("/v1/members").findValuesAsText("version"))
                                    .containsExactly("0.1.0", BuildVersion.get()));
            awaitVersions("n1", "n1 0.1.0", "n2 " + BuildVersion.get());

            String[] revoke = {
                "revoke",
                "stolen",
                "--ca",
                ca,
                "--node",
                directory.resolve("n2/node.conf").toString()
            };
            RecordedConsole refused = RecordedConsole.piped();
            assertThat(run(refused, revoke)).isEqualTo(1);
            assertThat(refused.err()).contains("stolen can still connect to n1");

            restart(former, CommandProcess.THIS_BUILD);
            former.awaitTreeOf(2);
            assertThat(run(RecordedConsole.piped(), revoke)).isZero();
            assertThat(former.get("/v1/revocations").toString()).contains("stolen");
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
    void anUpgradeFromTheLatestReleaseEndsWithSignaturesRequired() throws Exception {
        String settings = withCertificates("n1", "n2", "n3") + "labels.host = ${banyan.name}";
        String advice = "note security: all members can sign";
        try (ProcessFleet fleet = new ProcessFleet(directory, 3, settings)) {
            // The root, through which the upgraded nodes get each other's values without signatures.
            NodeProcess relay = fleet.node("n1").install(Release.LATEST.classPath());
            fleet.startAll().all().forEach(node -> node.run("state put load", node.name));
            awaitAllValues(fleet);
            assertThat(outputAt("n2", "doctor")).doesNotContain(advice);

            restartWithItsValue(fleet, relay);
            for (NodeProcess node : fleet.all()) {
                await().until(() ->
                        node.get("/v1/status").at("/signatures/unsignedMembers").isEmpty());
            }
            assertThat(outputAt("n2", "doctor")).contains(advice, "no problems found");

            for (NodeProcess node : fleet.all()) {
                node.configure("security.require-signatures = on");
                assertThat(node.run("reload")).contains("restart required: banyan.security.require-signatures");
                restartWithItsValue(fleet, node);
            }
            for (NodeProcess node : fleet.all()) {
                assertThat(node.get("/v1/status").at("/signatures/required").asBoolean())
                        .isTrue();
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
            List.of("n2", "n3", "n6").forEach(name -> fleet.node(name).install(SECOND));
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

    private static void awaitOutput(NodeProcess node, String... texts) {
        await().untilAsserted(() -> assertThat(node.output()).contains(texts));
    }

    static void restart(NodeProcess node, String build) throws Exception {
        node.signal("TERM");
        assertThat(node.exitCode()).isZero();
        node.install(build).start();
    }

    private static void assertThatItIsRefused(NodeProcess former, NodeProcess core) {
        awaitOutput(former, "too old", "upgrade it");
        awaitOutput(core, "too old", "banyan reset-edges");
        for (NodeProcess node : List.of(former, core)) {
            await(node.name + " is a cluster of its own")
                    .ignoreExceptions()
                    .until(() -> node.isMember() && node.members() == 1);
        }
    }

    /** A send of a released build omits the members that the root does not list yet. */
    private static void awaitRoster(ProcessFleet fleet) {
        await("all members in the roster of the root")
                .until(() -> fleet.node("n1")
                                .get("/v1/status")
                                .at("/place/subtreeMembers")
                                .asInt()
                        == NODES - 1);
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
                awaitRoster(fleet);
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
