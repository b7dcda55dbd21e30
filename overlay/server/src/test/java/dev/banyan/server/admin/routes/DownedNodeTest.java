package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static dev.banyan.server.admin.routes.AdminNode.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.server.admin.json.TransferReport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients of a standalone node do not notice that its cluster downs it. */
@Tag("long")
class DownedNodeTest {
    private static final int DOWNINGS = 3;
    private static final int FILE_BYTES = 64_000_000;

    /** At this limit, the transfer outlasts every wait of the test. */
    private static final SendOptions SLOWLY = SendOptions.defaults().withLimit(2_400_000);

    private static final List<String> POLLED_BY_CONSOLE = List.of(
            "/console/session", "/v1/status", "/v1/tree", "/v1/members", "/v1/transfers", "/v1/topics", "/v1/state");

    @TempDir
    Path directory;

    private final List<String> published = new ArrayList<>();

    @Test
    void aRelayIsDownedThreeTimesDuringATransferATopicAndAnOpenConsole() throws Exception {
        Files.writeString(directory.resolve("topic-tokens.conf"), "");
        byte[] content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("payload.bin"), content);
        try (OverlayNode root = startRoot();
                TopicNode relay = startStandalone("relay", root);
                TopicNode leaf = startStandalone("leaf", root)) {
            Group group = root.member(root.settings().mainGroup());
            assertThat(leaf.client().status().place().parent()).contains("relay");
            ConsoleSession console = ConsoleSession.logIn(relay);
            Iterator<JsonNode> stateChanges = events(relay, console.request("/v1/state/load/changes"));
            Iterator<JsonNode> inbound = subscribe(relay, "inbound");
            Iterator<JsonNode> outbound = subscribe(leaf, "outbound");
            Publisher<byte[]> publisher =
                    group.topic("inbound", TopicCodec.bytes()).publisher();
            Await.result(publisher.awaitSubscribers(1, SOON), SOON);
            RecordingListener reports = new RecordingListener();
            WebSocket socket = relay.socket("/v1/topics/outbound/publish?minMembers=1", reports);
            Transfer transfer = group.send(file, SLOWLY);
            Runnable traffic = () -> {
                String message = "message " + published.size();
                published.add(message);
                var _ = publisher.publish(message.getBytes(UTF_8));
                socket.sendBinary(ByteBuffer.wrap(message.getBytes(UTF_8)), true)
                        .join();
            };

            for (int downing = 1; downing <= DOWNINGS; downing++) {
                long before = verifiedBytes(leaf);
                during(
                        traffic,
                        console,
                        () -> verifiedBytes(leaf) > before
                                && addressIfUp(root, "relay").isPresent());
                Cluster.get(root.clusterSystem())
                        .manager()
                        .tell(new Down(addressIfUp(root, "relay").orElseThrow()));
                int expected = downing;
                during(traffic, console, () -> console.journalCount("CONTROL_RESTORED") == expected);
            }
            traffic.run();

            assertThat(console.journalCount("CONTROL_LOST")).isEqualTo(DOWNINGS);
            assertThat(console.journalCount("ORPHANED")).isZero();
            assertThat(console.journalCount("CHILD_DETACHED")).isZero();
            assertThat(next(inbound, published.size())).isEqualTo(published);
            assertThat(next(outbound, published.size())).isEqualTo(published);
            socket.sendText("{\"end\":true}", true).join();
            assertThat(reports.all()).last().isEqualTo("{\"published\":" + published.size() + "}");
            leaf.send(leaf.request("/v1/state/load").POST(BodyPublishers.ofString("{\"value\":\"0.4\"}")));
            assertThat(stateChanges.next().path("value").asText()).isEqualTo("0.4");

            // Checked before the limit is lifted: the root may then plan other stripes for the new rates, and the
            // chunks
            // in flight on the former paths arrive twice.
            for (TopicNode recipient : List.of(relay, leaf)) {
                assertThat(transferOf(recipient).verifiedBytes()).isLessThan(FILE_BYTES);
                assertThat(transferOf(recipient).duplicateBytes()).isZero();
            }
            transfer.limit(0);
            assertThat(Await.result(transfer.completion(), SOON).members())
                    .extracting(MemberResult::outcome)
                    .containsExactly(MemberResult.Outcome.VERIFIED, MemberResult.Outcome.VERIFIED);
            for (TopicNode recipient : List.of(relay, leaf)) {
                TransferReport report = transferOf(recipient);
                assertThat(report.bytesReceived() - report.duplicateBytes()).isEqualTo(FILE_BYTES);
            }
        }
    }

    private static TransferReport transferOf(TopicNode node) {
        List<TransferReport> reports = node.client().transfers().list();
        assertThat(reports).hasSize(1);
        return reports.getFirst();
    }

    /** The nodes form a chain, and the cluster soon notices that a downed node is gone. */
    private static OverlaySettings settings(String name) {
        return Nodes.settings(name)
                .with("banyan.tree.fan-out", 1)
                .with("banyan.pekko.cluster.failure-detector.heartbeat-interval", "500 ms")
                .with("banyan.pekko.cluster.failure-detector.acceptable-heartbeat-pause", "2 s");
    }

    private static OverlayNode startRoot() {
        OverlayNode root = (OverlayNode) Overlay.start(settings("root").with("banyan.tree.root-preference", 100));
        Nodes.joined("root", root.join(root.settings().mainGroup()));
        return root;
    }

    private TopicNode startStandalone(String name, OverlayNode seed) throws IOException {
        Config config = settings(name)
                .withSeeds(List.of(seed.controlAddress()))
                .with("banyan.bulk.receive-directory", directory.resolve(name + "-files"))
                .config()
                .getConfig("banyan");
        String lines = Stream.of("seed-nodes", "bulk", "link", "live", "membership", "tree", "pekko")
                .map(key -> key + " = " + config.getValue(key).render(ConfigRenderOptions.concise()))
                .collect(Collectors.joining("\n"));
        return new TopicNode(directory, name, lines);
    }

    /** Publishes messages and polls as the console does, until the condition holds. A failed request fails the test. */
    private static void during(Runnable traffic, ConsoleSession console, Callable<Boolean> condition) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(100)).until(() -> {
            traffic.run();
            for (String path : POLLED_BY_CONSOLE) {
                console.get(path);
            }
            return condition.call();
        });
    }

    private static Optional<Address> addressIfUp(OverlayNode observer, String name) {
        return Await.result(observer.cluster(), SOON).members().stream()
                .filter(member -> member.name().equals(name) && member.status().equals("Up"))
                .map(member -> AddressFromURIString.parse("pekko://banyan@" + member.address()))
                .findFirst();
    }

    private static long verifiedBytes(TopicNode node) {
        return node.client().transfers().list().stream()
                .mapToLong(TransferReport::verifiedBytes)
                .sum();
    }

    /** Returns the Server-Sent Events that follow the notice that the subscription is ready. */
    private static Iterator<JsonNode> subscribe(TopicNode node, String topic) throws IOException, InterruptedException {
        Iterator<JsonNode> events =
                events(node, node.request("/v1/topics/" + topic + "/messages").header("Accept", "text/event-stream"));
        assertThat(events.next().path("type").asText()).isEqualTo("ready");
        return events;
    }

    private static Iterator<JsonNode> events(TopicNode node, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return node.open(request)
                .filter(line -> line.contains("{"))
                .map(line -> json(line.substring(line.indexOf('{'))))
                .iterator();
    }

    /** Returns the value of each message, and the whole JSON of any other event. */
    private static List<String> next(Iterator<JsonNode> events, int count) {
        return Stream.generate(events::next)
                .limit(count)
                .map(event -> event.path("value").asText(event.toString()))
                .toList();
    }

    private record ConsoleSession(TopicNode node, String cookie, String key) {
        static ConsoleSession logIn(TopicNode node) throws IOException, InterruptedException {
            String path = json(node.send(node.request("/v1/console").POST(BodyPublishers.ofString("{}")))
                            .body())
                    .path("path")
                    .asText();
            HttpResponse<String> login = node.send(HttpRequest.newBuilder(URI.create(node.url + "/console/session"))
                    .POST(BodyPublishers.ofString("{\"code\":\"" + path.substring(path.indexOf('#') + 1) + "\"}")));
            return new ConsoleSession(
                    node,
                    login.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0],
                    json(login.body()).path("key").asText());
        }

        HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create(node.url + path))
                    .header("Cookie", cookie)
                    .header("Banyan-Console", key);
        }

        JsonNode get(String path) throws IOException, InterruptedException {
            HttpResponse<String> response = node.send(request(path));
            assertThat(response.statusCode())
                    .as("%s: %s", path, response.body())
                    .isEqualTo(200);
            return json(response.body());
        }

        long journalCount(String kind) throws IOException, InterruptedException {
            return get("/v1/journal?limit=1000").findValuesAsText("kind").stream()
                    .filter(kind::equals)
                    .count();
        }
    }
}
