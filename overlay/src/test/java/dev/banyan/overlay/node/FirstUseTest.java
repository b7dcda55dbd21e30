package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.node.member.MemberQueries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose applications use no feature take part in those of the others. */
@Tag("long")
class FirstUseTest {
    @TempDir
    Path directory;

    private Nodes nodes;

    @BeforeEach
    void createNodes() {
        nodes = new Nodes(directory);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private Overlay start(String name) {
        return nodes.start(name, settings -> settings.withStateDirectory(directory.resolve("state-" + name)));
    }

    private Overlay startFollower() {
        return nodes.start(
                "follower",
                settings -> settings.withStateDirectory(directory.resolve("state-follower"))
                        .withReceiveDirectory(directory.resolve("received"))
                        .with("banyan.deploy.from", List.of("deployer")));
    }

    @Test
    void aMemberRelaysTheFirstTransferThatItHearsOf() throws Exception {
        nodes.startAll(List.of("a", "b", "c"), settings -> settings.with("banyan.tree.fan-out", 1));
        Nodes.Party party = nodes.party("g");
        String last = party.chain().get(2);
        party.receiveAt(last);
        Path file = nodes.file("file", 300_000);

        Await.result(party.at("a").send(file).completion(), SOON);

        party.assertReceived(file, last);
    }

    @Test
    void theRootRespondsToTheFirstQueryOfEachFeature() {
        String seed = start("root").dataAddress();
        nodes.start("child", settings -> settings.withSeeds(List.of()).withEdgeSeeds(List.of(seed)));
        for (String query : List.of(
                "deploy-report",
                "deploy-holding",
                "deploy-order",
                "deploy-savings",
                "root.deploy-permit",
                "root.deploy-content",
                "image-report",
                "releases",
                "release-clock",
                "release-supply",
                "transfer-links",
                "patch-offer",
                "patch-repeat",
                "durable-topics",
                "root.topic-stores")) {
            // In a new group, no feature has started.
            Group child = nodes.party(query.replace('.', '-')).at("child");
            List<StateMessage.Answer> answers = new CopyOnWriteArrayList<>();

            Await.result(
                    MemberQueries.of(child).poll("banyan." + query, SOON, Optional.of("root"), answers::add), SOON);

            // The query is empty, which some responders reject. Without a responder, there is neither a value nor a
            // failure.
            assertThat(answers)
                    .as(query)
                    .singleElement()
                    .matches(answer ->
                            answer.value().isPresent() || answer.failure().isPresent());
        }
    }

    @Test
    void aFollowerAppliesADeploymentAndResumesItAfterARestart() throws Exception {
        List.of("root", "deployer").forEach(this::start);
        Overlay follower = startFollower();
        Deployments deployments = nodes.party("g").at("deployer").deployments();
        Path source = Files.createDirectory(directory.resolve("site"));
        Files.writeString(source.resolve("index"), "first");

        Await.result(
                deployments.deploy(source, "site", DeployOptions.defaults()).thenCompose(deployments::completion),
                SOON);
        assertThat(directory.resolve("received/site/index")).hasContent("first");

        // No query of the deployer may start the feature.
        nodes.node("deployer").close();
        follower.close();
        GroupMember restarted =
                (GroupMember) Nodes.joined("follower", startFollower().join("g"));
        await().untilAsserted(() -> assertThat(restarted.deploymentSummary())
                .extracting(NodeStatus.Deployment::state)
                .containsExactly("CURRENT"));
    }

    @Test
    void aFeatureThatIsFirstUsedAfterLeavingFails() throws Exception {
        start("a");
        Group group = nodes.party("g").at("a");
        Path file = nodes.file("file", 300_000);
        Await.result(group.leave(), SOON);

        assertThatThrownBy(() -> Await.result(group.send(file).completion(), SOON))
                .hasMessageContaining("left");
        assertThatThrownBy(() -> Await.result(group.deployments().deploy(file, "file", DeployOptions.defaults()), SOON))
                .hasMessageContaining("left");
        Await.result(group.onReceived(received -> {}).ended(), SOON);
    }
}
