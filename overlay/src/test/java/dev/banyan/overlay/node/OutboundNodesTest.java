package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every feature between real nodes that only dial out. The only node that accepts connections is the hub. */
@Tag("long")
class OutboundNodesTest {
    private static final int FILE_BYTES = 2_000_000;
    private static final List<Overlay> STARTED = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static Overlay hubNode;
    private static Group hub;
    private static Group runner;
    private static Group device;

    @BeforeAll
    static void start() throws IOException {
        hubNode = start(settings("hub"));
        hub = Nodes.joined("hub", hubNode.join("g"));
        runner = outbound("runner");
        device = outbound("device");
        runner.awaitMembers(3, SOON).toCompletableFuture().join();
        await().until(() -> runner.members().size() == 3 && device.members().size() == 3);
    }

    @AfterAll
    static void stop() {
        STARTED.parallelStream().forEach(Overlay::crash);
    }

    private static OverlaySettings settings(String name) throws IOException {
        return Nodes.settings(name)
                .with("banyan.bulk.receive-directory", Files.createDirectories(directory.resolve(name)))
                .with("banyan.bulk.spool.directory", Files.createDirectories(directory.resolve("spool")))
                .with("banyan.origin.directory", directory.resolve("cache-" + name));
    }

    private static OverlaySettings edge(String name) throws IOException {
        return settings(name).withEdgeSeeds(List.of(hubNode.dataAddress()));
    }

    private static synchronized Overlay start(OverlaySettings settings) {
        Overlay node = Overlay.start(settings);
        STARTED.add(node);
        return node;
    }

    private static Group outbound(String name) throws IOException {
        return Nodes.joined(
                name, start(edge(name).with("banyan.link.inbound", false)).join("g"));
    }

    private static byte[] content(long seed) {
        byte[] content = new byte[FILE_BYTES];
        new Random(seed).nextBytes(content);
        return content;
    }

    private static SendOptions to(String... members) {
        return SendOptions.defaults().withReceivers(List.of(members));
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static long bytesSent(Transfer transfer) throws Exception {
        return get(transfer.completion()).bytesSent();
    }

    @Test
    void aMemberThatIsNoRecipientRelaysAFileAndItsDeltaWithoutKeepingOrListingIt() throws Exception {
        byte[] content = content(1);
        Path file = Files.write(directory.resolve("firmware"), content);
        Transfer first = runner.send(file, to("device"));
        Nodes.assertVerified(first, "device");
        assertThat(bytesSent(first)).isLessThanOrEqualTo(FILE_BYTES * 3L / 2);

        content[FILE_BYTES / 2]++;
        Path changed = Files.write(directory.resolve("changed"), content);
        Transfer dryRun = runner.send(changed, "firmware", to("device").asRehearsal());
        MemberResult lacking = Nodes.results(dryRun).get("device");
        assertThat(lacking.lackingBytes().orElseThrow()).isBetween(1L, FILE_BYTES / 10L);
        Transfer delta = runner.send(changed, "firmware", to("device"));
        Nodes.assertVerified(delta, "device");

        assertThat(directory.resolve("device/firmware")).hasBinaryContent(content);
        await().untilAsserted(() -> assertThat(device.transfers())
                .anyMatch(status -> status.id().equals(delta.id()) && status.resumedBytes() > 0));
        assertThat(hub.transfers()).noneMatch(status -> status.fileName().equals("firmware"));
        assertThat(directory.resolve("hub/firmware")).doesNotExist();
        assertThat(directory.resolve("spool")).isEmptyDirectory();
    }

    @Test
    void pipedInputIsRelayed() throws Exception {
        byte[] content = content(2);

        Transfer transfer = get(runner.send("piped", Source.single(ByteString.fromArray(content)), to("device")));

        Nodes.assertVerified(transfer, "device");
        assertThat(directory.resolve("device/piped")).hasBinaryContent(content);
    }

    @Test
    void releasesAreRolledBackAndALateMemberGetsTheVersionFromAnotherThatOnlyDialsOut() throws Exception {
        // The hub cannot store the versions, so it cannot supply them either.
        hub.receiveInto(directory.resolve("missing"));
        for (int version = 1; version <= 2; version++) {
            Path app = Files.createDirectories(
                    directory.resolve("build-" + version).resolve("app"));
            Files.write(app.resolve("binary"), content(10 + version));
            assertThat(Nodes.results(runner.send(app)).get("device").outcome())
                    .isEqualTo(MemberResult.Outcome.VERIFIED);
        }
        Transfer rollback = get(runner.rollback("app", Optional.empty(), SendOptions.defaults()));
        assertThat(Nodes.results(rollback).get("device").outcome()).isEqualTo(MemberResult.Outcome.VERIFIED);
        assertThat(directory.resolve("device/app/binary")).hasBinaryContent(content(11));

        Group late = outbound("late");

        await().untilAsserted(
                        () -> assertThat(directory.resolve("late/app/binary")).hasBinaryContent(content(11)));
        get(late.leave());
        hub.receiveInto(directory.resolve("hub"));
    }

    @Test
    void aDownloadIsSharedAlthoughNoReachableMemberRequestsIt() throws Exception {
        byte[] content = content(3);
        try (WebServer server = new WebServer().file("/image", content, "\"1\"")) {
            for (Group member : List.of(runner, device)) {
                try (InputStream stream = get(member.fetch(server.uri("/image"), FetchOptions.defaults())).stream(0)) {
                    assertThat(stream.readAllBytes()).isEqualTo(content);
                }
            }

            assertThat(server.sentBytes()).isLessThan(2L * FILE_BYTES);
        }
    }

    @Test
    void stateAndQueriesPassBetweenThem() throws Exception {
        get(runner.state("build", TopicCodec.text()).put("green"));
        await().until(() -> device.state("build", TopicCodec.text())
                .get("runner")
                .map(MemberValue::value)
                .equals(Optional.of("green")));

        AutoCloseable responder =
                device.questions("echo", TopicCodec.text(), TopicCodec.text()).answer(text -> text);
        var answers = get(
                runner.questions("echo", TopicCodec.text(), TopicCodec.text()).ask("hello", SOON, List.of("device")));
        responder.close();

        assertThat(answers.byMember()).containsEntry("device", "hello");
    }

    @Test
    void aRootThatNobodyCanReachGivesWayAndNamesTheSetting() throws Exception {
        // Bound, so that nothing else gets the port, but not listening.
        try (Socket closedPort = new Socket()) {
            closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Group reachable = Nodes.joined("hub", hubNode.join("nat"));
            Overlay node = start(edge("behind-nat")
                    .with("banyan.tree.root-preference", 1000)
                    .with("banyan.link.advertised-port", closedPort.getLocalPort()));
            Group behindNat = Nodes.joined("behind-nat", node.join("nat"));

            await().until(() -> Nodes.answer(behindNat::tree).parent().equals(Optional.of("hub")));

            assertThat(Nodes.answer(reachable::tree).root()).contains("hub");
            assertThat(behindNat.journal())
                    .anyMatch(event -> event instanceof OverlayEvent.TreeImpaired impaired
                            && impaired.detail().contains("banyan.link.inbound = off"));
        }
    }
}
