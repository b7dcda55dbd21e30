package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One deployment during a rolling upgrade from the third 0.1.0 build. Every node is a member and a deployer. See {@link Release} for the builds. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class DeploymentUpgradeTest {
    private static final String SETTINGS = """
            link.threads = 1, security.insecure = on, deploy.from = [n1, n2, n3], labels.stage = live
            receive.hook = ["/bin/sh", "-c", "cat $BANYAN_PATH/version >>$BANYAN_PATH.log"]
            """;

    @TempDir
    Path directory;

    private List<NodeProcess> nodes = List.of();

    /** The versions whose hook each member should have run. */
    private final List<String> activated = new ArrayList<>();

    @Test
    @Tag("extended")
    void aDeploymentKeepsItsHistoryAndSharedPathsAndRefusesNewOptionsUntilAllAreUpgraded() throws Exception {
        try (ProcessFleet fleet = ProcessFleet.withEdges(directory, 3, SETTINGS)) {
            fleet.all().forEach(node -> node.install(Release.V0_1_0_THIRD.classPath()));
            nodes = fleet.startAll().all();
            NodeProcess last = fleet.node("n1");
            NodeProcess first = fleet.node("n2");
            runReleased(last, deploy("1") + " --shared uploads/");
            for (NodeProcess node : nodes) {
                Files.writeString(node.received("shop/uploads/photo"), node.name);
            }
            assertSwitchedTo("1");
            runReleased(first, deploy("2") + " --shared uploads/");
            assertSwitchedTo("2");

            upgrade(first);
            deployAndRollBackFromBothBuilds(last, first);
            assertNewOptionsAreRefused(first, "upgrade n1", "n3");
            // An old node must not ignore an option that it does not know.
            assertNewOptionsAreRefused(last, "unknown");
            upgrade(fleet.node("n3"));
            assertNewOptionsAreRefused(first, "upgrade n1");
            upgrade(last);

            useNewOptions(last);
        }
    }

    private void deployAndRollBackFromBothBuilds(NodeProcess old, NodeProcess upgraded) throws Exception {
        runReleased(old, deploy("3") + " --shared uploads/ --canary 1");
        assertSwitchedTo("3");
        run(upgraded, deploy("4") + " --canary 1");
        assertSwitchedTo("4");
        runReleased(old, "rollback shop");
        assertSwitchedTo("3");
        run(upgraded, "rollback shop");
        assertSwitchedTo("2");
    }

    private List<String> commandsWithNewOptions() throws IOException {
        return List.of(
                "rollback shop --now",
                deploy("5") + " --bake 1s",
                deploy("6") + " --unshare uploads/",
                deploy("blog", "7") + " --environment live --where stage=live");
    }

    private void assertNewOptionsAreRefused(NodeProcess deployer, String... texts) throws IOException {
        JsonNode before = history(deployer);
        for (String command : commandsWithNewOptions()) {
            RecordedConsole console = RecordedConsole.piped();
            assertThat(Main.run(console.console(), arguments(deployer, command)))
                    .as(command)
                    .isOne();
            assertThat(console.err()).contains(texts).doesNotContain("n2");
        }
        assertThat(history(deployer)).isEqualTo(before);
    }

    private void useNewOptions(NodeProcess deployer) throws IOException {
        List<String> commands = commandsWithNewOptions();
        run(deployer, commands.get(0));
        assertSwitchedTo("1");
        run(deployer, commands.get(1));
        assertSwitchedTo("5");
        run(deployer, commands.get(2));
        run(deployer, commands.get(3));
        for (NodeProcess node : nodes) {
            assertThat(node.received("shop/version")).hasContent("6");
            assertThat(node.received("shop/uploads/photo")).doesNotExist();
            assertThat(node.received("blog/version")).hasContent("7");
        }
    }

    private void upgrade(NodeProcess node) throws Exception {
        JsonNode before = history(node);
        assertThat(before).hasSameSizeAs(activated);

        RollingUpgradeTest.restart(node, CommandProcess.THIS_BUILD);

        nodes.forEach(member -> member.awaitTreeOf(nodes.size()));
        await().untilAsserted(() -> {
            JsonNode report = node.get("/v1/deployments/shop");
            assertThat(report.at("/counts/CURRENT").asInt())
                    .as(report.toString())
                    .isEqualTo(nodes.size());
        });
        nodes.forEach(member -> assertThat(history(member)).as(member.name).isEqualTo(before));
    }

    private static JsonNode history(NodeProcess node) {
        return node.get("/v1/deployments/shop/history").path("generations");
    }

    private void assertSwitchedTo(String version) {
        activated.add(version);
        for (NodeProcess node : nodes) {
            assertThat(node.received("shop/version")).hasContent(version);
            assertThat(node.received("shop.log")).hasContent(String.join("\n", activated));
            assertThat(node.received("shop/uploads/photo")).hasContent(node.name);
        }
    }

    private String deploy(String version) throws IOException {
        return deploy("shop", version);
    }

    /** Builds a version, and returns the command that deploys it. */
    private String deploy(String name, String version) throws IOException {
        Path build = Files.createDirectories(directory.resolve("build-" + version));
        Files.writeString(build.resolve("version"), version + "\n");
        return "deploy " + build + " --name " + name + " --timeout 3m";
    }

    private static String[] arguments(NodeProcess node, String command) {
        return (command + " --node " + node.config).split(" ", -1);
    }

    private static void run(NodeProcess node, String command) {
        RecordedConsole console = RecordedConsole.piped();
        assertThat(Main.run(console.console(), arguments(node, command)))
                .as(console.out() + console.err())
                .isZero();
    }

    private static void runReleased(NodeProcess node, String command) throws Exception {
        try (CommandProcess process =
                CommandProcess.start(CommandProcess.from(Release.V0_1_0_THIRD.classPath(), arguments(node, command)))) {
            assertThat(process.exitCode()).as(process.out() + process.err()).isZero();
        }
    }
}
