package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.CommandProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of an earlier build get this one, one after the other. {@code -Dbanyan.former} names the directory with the earlier jars. */
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the build of .ci/former-build")
class RollingUpgradeTest {
    private static final int NODES = Integer.getInteger("banyan.nodes", 3);
    private static final int FILE_BYTES = 20_000_000;

    /** The file takes ten minutes at this rate, so it is on its way during all restarts. */
    private static final String CRAWLING = "250kbit";

    @TempDir
    Path directory;

    @Test
    void filesTopicsAndReleasesGoOnWithoutLossWhileNodesAreUpgraded() throws Exception {
        String settings = "tree.fan-out = 2, link.threads = 1, " + OldAndNewReleases.hookSettings(directory, NODES);
        try (ProcessFleet fleet = new ProcessFleet(directory, NODES, settings)) {
            fleet.all().forEach(node -> node.install(System.getProperty("banyan.former") + "/*"));
            List<NodeProcess> nodes = fleet.startAll().all();
            int half = (NODES + 1) / 2;
            OldAndNewReleases releases = new OldAndNewReleases(fleet, directory, nodes.get(NODES - 1), nodes.get(1));
            releases.storeWithTheFormerBuild(CRAWLING);
            // The first source runs the former build, the second one this build.
            upgradeUnderLoad(fleet, nodes.get(NODES - 1), nodes.subList(0, half));
            releases.assertThatWhatWasStoredIsWhole();
            releases.releaseAndRollBackFromTheFormerBuild();
            releases.releaseAndRollBackFromThisBuild();
            upgradeUnderLoad(fleet, nodes.get(1), nodes.subList(half, NODES));
            releases.rollForwardByAnIdOfTheFormerBuild();
        }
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
                // A root that starts again is a tree of its own at first.
                await("one tree")
                        .until(() -> fleet.node("n1")
                                        .get("/v1/status")
                                        .at("/place/subtreeMembers")
                                        .asInt()
                                == NODES - 1);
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
