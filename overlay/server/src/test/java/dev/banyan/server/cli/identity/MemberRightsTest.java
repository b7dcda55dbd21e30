package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The permissions of members in a cluster from {@code init} and {@code join}. "issuer" is the deployer, and "web" has the default permissions. */
@Tag("long")
class MemberRightsTest {
    @TempDir
    private static Path directory;

    private static TokenCluster cluster;
    private static Group app;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TokenCluster(directory).init();
        String token = cluster.token();
        for (String name : List.of("web", "store", "app")) {
            cluster.join(token, name).succeeds();
        }
        Files.writeString(
                cluster.config("web"),
                "banyan { receive.require-signature = off, security.require-signatures = off }\n",
                StandardOpenOption.APPEND);
        cluster.start("web", "banyan.receive.from=[\"st*\", issuer]", "banyan.topic.durable=[\"shared.>\"]");
        cluster.start(
                "store",
                "banyan.topic.durable=[\"orders.>\", \"shared.>\", \"scratch.>\"]",
                "banyan.topic.purge-from={\"scratch.>\"=[web]}");
        app = cluster.member("app", cluster.settings("app").config().getString("banyan.group"));
        for (String name : List.of("issuer", "web", "store")) {
            await().untilAsserted(() -> {
                assertThat(cluster.at(name, "member", "list").out()).contains("issuer", "web", "store", "app");
                assertThat(cluster.at(name, "topic", "list").out()).contains("orders.>", "web");
            });
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TokenCluster.Run send(String from, String text, String to) throws IOException {
        Path file = Files.writeString(directory.resolve(from + ".txt"), text);
        return cluster.at(from, "send", file.toString(), "--name", "app-of-" + to, "--to", to);
    }

    @Test
    void aMemberCannotReplaceWhatTheDeployerHasSent() throws IOException {
        send("issuer", "v1", "store").succeeds();

        TokenCluster.Run refused = send("web", "other", "store");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.out() + refused.err()).contains("add web to banyan.receive.from");
        assertThat(cluster.directory("store").resolve("received/app-of-store")).hasContent("v1");
    }

    @Test
    void aListedPatternMaySend() throws IOException {
        send("store", "mine", "web").succeeds();
    }

    private static String firstStored(String node, String topic) {
        return cluster.at(node, "subscribe", topic, "--from", "earliest", "--count", "1")
                .out();
    }

    @Test
    void aMemberCannotPurgeButTheDeployerAndTheStoreCan() {
        cluster.at("web", "publish", "orders.eu", "order 17", "--ack", "stored").succeeds();

        cluster.at("web", "topic", "purge", ">", "--pattern").fails("web is not listed in banyan.topic.purge-from");

        assertThat(firstStored("store", "orders.eu")).isEqualTo("order 17\n");
        cluster.at("issuer", "topic", "purge", "orders.eu").succeeds();
        cluster.at("web", "publish", "orders.us", "order 18", "--ack", "stored").succeeds();
        cluster.at("store", "topic", "purge", "orders.us").succeeds();
    }

    @Test
    void aStoreWhosePurgeAnotherRefusesKeepsItsOwnCopy() {
        cluster.at("web", "publish", "shared.a", "kept", "--ack", "stored").succeeds();

        TokenCluster.Run refused = cluster.at("web", "topic", "purge", "shared.a");

        refused.fails("banyan.topic.purge-from");
        assertThat(refused.err()).doesNotContain("other stores have accepted it");
        assertThat(firstStored("web", "shared.a")).isEqualTo("kept\n");
    }

    @Test
    void aListedMemberMayPurge() {
        cluster.at("web", "publish", "scratch.a", "x", "--ack", "stored").succeeds();

        cluster.at("web", "topic", "purge", "scratch.a").succeeds();
    }

    /** The responder ends with the cluster. */
    private static void answer(String node, String... arguments) {
        RecordedConsole console = RecordedConsole.piped();
        String[] words = Stream.concat(
                        Stream.of("answer", "--node", cluster.config(node).toString()), Stream.of(arguments))
                .toArray(String[]::new);
        Thread responder = new Thread(() -> Main.run(console.console(), words));
        responder.setDaemon(true);
        responder.start();
        await().until(() -> console.err().contains("responding"));
    }

    @Test
    void aMemberCannotRunAResponderButTheDeployerAndItsOwnNodeCan() {
        Path restarted = directory.resolve("restarted");
        answer("store", "restart", "--", "touch", restarted.toString());

        cluster.at("web", "ask", "restart", "--timeout", "1m").fails("answer --from");

        assertThat(restarted).doesNotExist();
        cluster.at("issuer", "ask", "restart", "--timeout", "1m").succeeds();
        cluster.at("store", "ask", "restart", "--timeout", "1m").succeeds();
        assertThat(restarted).exists();
    }

    @Test
    void aQueryFailsUnlessEveryMemberThatItIsMeantForResponds() {
        answer("store", "open", "--from", "*", "--", "true");
        cluster.at("web", "ask", "open", "--timeout", "1m").succeeds();
        cluster.at("web", "ask", "open", "--timeout", "1m", "--to", "store,issuer")
                .fails("only 1 of 2 members responded");

        answer("issuer", "open", "--", "true");
        cluster.at("web", "ask", "open", "--timeout", "1m").fails("pass --min-members 1");
        cluster.at("web", "ask", "open", "--timeout", "1m", "--min-members", "1")
                .succeeds();
        cluster.at("web", "ask", "open", "--timeout", "1m", "--min-members", "2")
                .fails("only 1 of the 2");
    }

    @Test
    void anApplicationsResponderHasTheSameDefault() {
        Questions<String, String> echo = app.questions("echo", TopicCodec.text(), TopicCodec.text());
        echo.answerLater(CompletableFuture::completedFuture);

        cluster.at("web", "ask", "echo", "--timeout", "1m").fails("web is not a permitted asker");
        cluster.at("issuer", "ask", "echo", "--timeout", "1m").succeeds();
        QueryResult<String> own = echo.query("self", Duration.ofMinutes(1), List.of("app"))
                .toCompletableFuture()
                .join();
        assertThat(own.answers().byMember()).containsEntry("app", "self");
    }

    @Test
    void aMachineThatJoinsWithoutDeployersPermitsNobody() throws IOException {
        cluster.join(cluster.token("--deploy-from", ""), "lone").succeeds();

        NodeSettings settings = NodeSettings.of(cluster.settings("lone").config());

        assertThat(settings.sources().from().patterns()).isEmpty();
        assertThat(settings.authorized()).contains(new NodeNames(List.of()));
    }

    @Test
    void everyNodeRequiresSignaturesWhateverItsConfigurationSays() {
        for (String name : List.of("issuer", "web", "store")) {
            assertThat(cluster.at(name, "status", "--json").out()).containsPattern("\"required\" ?: ?true");
        }
    }
}
