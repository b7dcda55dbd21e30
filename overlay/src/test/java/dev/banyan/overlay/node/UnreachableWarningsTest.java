package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that has failed counts as a recipient of a transfer, and is named by a deployment. */
@Tag("long")
class UnreachableWarningsTest {
    private static final String WARNING = "unreachable and not counted: edge; ";
    private static final String REPEAT = WARNING + "if they need the content, repeat the command when they return";
    private static final String CATCH_UP = WARNING + "targets catch up when they return";

    @TempDir
    Path directory;

    private Overlay startSource(Nodes nodes) {
        return nodes.start("source", settings -> settings.withStateDirectory(directory.resolve("state")));
    }

    private void startEdge(Nodes nodes, String name) {
        nodes.start(
                name,
                settings -> settings.withSeeds(List.of())
                        .withEdgeSeeds(List.of(nodes.node("source").dataAddress()))
                        .withStateDirectory(directory.resolve("state-" + name))
                        .withReceiveDirectory(directory.resolve("received-" + name))
                        .with("banyan.labels.role", "web")
                        .with("banyan.labels.host", name)
                        .with("banyan.deploy.from", List.of("source")));
    }

    private static SendOptions where(String selector) {
        return SendOptions.defaults().withSelector(Selector.parse(selector));
    }

    /** Closes the source as soon as it notices the failure, which is usually before its next poll. */
    private void failEdgeAndCloseSource() {
        try (Nodes nodes = new Nodes(directory)) {
            Overlay source = startSource(nodes);
            startEdge(nodes, "edge");
            Group group = nodes.party("g").at("source");
            await().until(() -> ((GroupMember) group).membersWithKnownLabels().size() == 2);
            nodes.node("edge").crash();
            await().until(() -> group.members().size() == 1);
            source.close();
        }
    }

    @Test
    void aFailedMemberIsCountedByItsLastLabelsAfterARestartUntilItReturns() throws Exception {
        failEdgeAndCloseSource();
        try (Nodes nodes = new Nodes(directory)) {
            startSource(nodes);
            startEdge(nodes, "web");
            Nodes.Party party = nodes.party("g");
            Group group = party.at("source");
            await().until(() -> ((GroupMember) group).membersWithKnownLabels().size() == 2);
            Path file = nodes.file("file", 100);

            for (SendOptions options : List.of(SendOptions.defaults(), where("role=web"))) {
                TransferResult result = group.send(file, options).waitFor(SOON);
                assertThat(result.verified()).isEqualTo(1);
                assertThat(result.missing()).extracting(MemberResult::member).containsExactly("edge");
            }
            assertThat(group.send(file, where("host=web")).waitFor(SOON).succeeded())
                    .isTrue();
            Transfer allowing = group.send(file, SendOptions.defaults().allowing(SendOptions.Allow.UNREACHABLE));
            assertThat(allowing.notes()).containsExactly(REPEAT);
            assertThat(allowing.waitFor(SOON).succeeded()).isTrue();
            assertThat(group.send(file, SendOptions.defaults().withReceivers(List.of("web")))
                            .waitFor(SOON)
                            .succeeded())
                    .isTrue();

            Deployments deployments = group.deployments();
            assertThat(Await.result(deployments.plan(file, "app", DeployOptions.defaults()), SOON)
                            .notes())
                    .containsExactly(CATCH_UP);
            DeployOptions onlyWeb = DeployOptions.defaults().withSelector(Selector.parse("host=web"));
            assertThat(Await.result(deployments.plan(file, "app", onlyWeb), SOON)
                            .notes())
                    .as("a client that is limited to other members must not learn the name")
                    .isEmpty();
            DeploymentStatus started = Await.result(deployments.deploy(file, "app", DeployOptions.defaults()), SOON);
            assertThat(List.of(
                            started,
                            Await.result(deployments.completion(started), SOON),
                            Await.result(deployments.status("app"), SOON),
                            Await.result(deployments.list(), SOON).get(0)))
                    .allSatisfy(status -> assertThat(status.notes()).containsExactly(CATCH_UP));

            startEdge(nodes, "edge");
            party.add("edge");
            await().untilAsserted(() -> assertThat(directory.resolve("state/unreachable-g"))
                    .content()
                    .doesNotContain("edge"));
            assertThat(group.send(file).waitFor(SOON).succeeded()).isTrue();
        }
    }

    @Test
    void aFailedCoreNodeIsCounted() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), settings -> settings)) {
            GroupMember group = (GroupMember) nodes.party("g").at("a");
            nodes.node("b").crash();
            await().until(() -> !group.unreachableMembers().names("").isEmpty());

            assertThat(group.send(nodes.file("file", 100)).waitFor(SOON).missing())
                    .extracting(MemberResult::member)
                    .containsExactly("b");
        }
    }
}
