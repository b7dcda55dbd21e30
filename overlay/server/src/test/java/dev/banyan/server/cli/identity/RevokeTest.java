package dev.banyan.server.cli.identity;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.tree.config.Section;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A revoked node runs unchanged, so it ignores its revocation and keeps dialling. */
class RevokeTest {
    private static final Duration CUT_OFF = Duration.ofSeconds(5);
    private static final String ANY_SENDER = "banyan.receive.from=[\"*\"]";
    private static final String CHAIN = "banyan.tree.fan-out=1";

    @TempDir
    Path directory;

    private TokenCluster cluster;

    @BeforeEach
    void create() {
        cluster = new TokenCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static TreeSnapshot tree(Group group) {
        return group.tree().toCompletableFuture().join();
    }

    private static Group join(OverlayNode node, String group) {
        return node.join(group)
                .toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static long refusals(OverlayNode node) {
        return node.linkCounters().ended().getOrDefault(LinkReason.REVOKED, 0L);
    }

    /** Records a gap as -1. A subscriber that is cut off for some seconds is also told that the publisher was lost, which loses no message. */
    private static List<Long> listen(Group group) {
        List<Long> heard = new CopyOnWriteArrayList<>();
        group.topic("ticks", TopicCodec.cbor(Long.class)).listen(SubscribeOptions.latest(), delivery -> {
            boolean announcesLoss =
                    delivery.marksInterruption() && !delivery.publisher().equals(PublisherId.NONE);
            if (!announcesLoss && !(delivery instanceof Delivery.PublisherEnded)) {
                heard.add(delivery instanceof Delivery.Message<Long> message ? message.value() : -1L);
            }
        });
        return heard;
    }

    @ParameterizedTest
    @CsvSource({"edge, false", "core, false", "edge, true", "core, true"})
    @Tag("long")
    void aRelayIsCutOffDuringATransferAndATopicAndItsChildrenLoseNothing(String role, boolean isRoot) throws Exception {
        revokeARelayUnderLoad(role, isRoot);
    }

    @ParameterizedTest
    @CsvSource({"edge, false", "core, false", "edge, true", "core, true"})
    @Tag("measured")
    void aRelayIsCutOffWithinFiveSeconds(String role, boolean isRoot) throws Exception {
        assertThat(revokeARelayUnderLoad(role, isRoot)).isLessThan(CUT_OFF);
    }

    /**
     * Returns how long the command took. The issuer is in another group, so the thief is the only connection between the source and the leaf.
     */
    private Duration revokeARelayUnderLoad(String role, boolean isRoot) throws Exception {
        cluster.init();
        String token = cluster.token();
        cluster.join(role.equals("core") ? cluster.token("--core") : token, "thief")
                .succeeds();
        cluster.join(token, "source").succeeds();
        cluster.join(token, "leaf").succeeds();
        Group source = isRoot ? null : cluster.member("source", "g", CHAIN, "banyan.tree.root-preference=100");
        OverlayNode thiefNode = cluster.embed("thief", ANY_SENDER, isRoot ? "banyan.tree.root-preference=100" : CHAIN);
        Group thief = join(thiefNode, "g");
        source = isRoot ? cluster.member("source", "g", "banyan.tree.fan-out=0") : source;
        Group leaf = cluster.member("leaf", "g", ANY_SENDER);
        await().until(() -> tree(leaf).parent().equals(Optional.of("thief"))
                && tree(thief).root().equals(Optional.of(isRoot ? "thief" : "source")));
        source.awaitMembers(3, SOON).toCompletableFuture().join();
        List<Long> atLeaf = listen(leaf);
        List<Long> atThief = listen(thief);
        Publisher<Long> publisher =
                source.topic("ticks", TopicCodec.cbor(Long.class)).publisher(PublisherOptions.defaults());
        publisher.awaitSubscribers(2, SOON).toCompletableFuture().join();
        AtomicLong published = new AtomicLong();
        ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
        var _ = ticks.scheduleAtFixedRate(
                () -> publisher.publish(published.getAndIncrement()), 0, 20, TimeUnit.MILLISECONDS);
        byte[] content = new byte[6_000_000];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("data"), content);
        Transfer transfer = source.send(file, SendOptions.defaults().withLimit(1_000_000));
        await().until(() -> leaf.transfers().stream().anyMatch(status -> status.verifiedBytes() > 0));

        long startNanos = System.nanoTime();
        assertThat(cluster.at("issuer", "revoke", "thief").succeeds().out())
                .contains("confirmed by this node and 2 others");
        long firstAfter = published.get();
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        transfer.limit(0);
        thief.send(Files.writeString(directory.resolve("malware"), "x"));

        Path received = cluster.directory("leaf").resolve("received");
        await().until(() -> Files.exists(received.resolve("data")) && published.get() > firstAfter + 100);
        ticks.shutdown();
        assertThat(ticks.awaitTermination(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await().until(() -> atLeaf.contains(published.get() - 1));
        assertThat(atLeaf)
                .isEqualTo(LongStream.range(0, published.get()).boxed().toList());
        assertThat(received.resolve("data")).hasSameBinaryContentAs(file);
        assertThat(atThief).allMatch(tick -> tick < firstAfter);
        assertThat(cluster.directory("thief").resolve("received/data")).doesNotExist();
        assertThat(Stream.of(leaf, source).flatMap(group -> group.transfers().stream()))
                .noneMatch(status -> status.source().equals("thief"));
        return took;
    }

    @Test
    @Tag("long")
    void aRevokedNodeStaysOutAfterRestartsAndAtANodeThatWasOfflineUntilItJoinsAnew() throws Exception {
        cluster.init();
        String token = cluster.token();
        cluster.join(token, "thief").succeeds();
        cluster.join(token, "offline").succeeds();
        cluster.at("issuer", "revoke", "theif").fails("no node named theif");
        TokenCluster.Run revoked =
                cluster.at("issuer", "revoke", "THIEF", "--keep-token").succeeds();
        assertThat(revoked.out()).contains("probably offline: offline");
        cluster.stop("issuer");
        cluster.start("issuer");

        OverlayNode offline = cluster.embed("offline");
        join(offline, "other");
        OverlayNode thief = cluster.embed("thief", "banyan.edge-seeds=[\"" + offline.dataAddress() + "\"]");
        CompletionStage<Group> attempt = thief.join("other");
        await().until(() -> refusals(offline) > 1);
        cluster.stop("offline");
        cluster.stop("issuer");
        OverlayNode alone = cluster.embed("offline");
        await().until(() -> refusals(alone) > 0);

        assertThat(attempt).isNotDone();
        assertThat(thief.certificateStatus().orElseThrow().revoked()).contains("was revoked at");
        cluster.start("issuer");
        cluster.join(token, "thief", "wiped").fails("has been revoked");
        cluster.join(cluster.token("--name", "thief"), "thief", "wiped").succeeds();
        cluster.member("wiped", "main");
        long before = refusals(alone);
        await().until(() -> refusals(alone) > before);
    }

    @Test
    void aRevokedMachineCannotJoinUnderAnotherNameWithItsToken() throws Exception {
        cluster.init();
        String token = cluster.token();
        String unrelated = cluster.token();
        cluster.join(token, "retired").succeeds();
        cluster.at("issuer", "revoke", "retired", "--keep-token").succeeds();
        cluster.join(token, "thief").succeeds();

        assertThat(cluster.at("issuer", "revoke", "thief").succeeds().err())
                .contains("deleted token " + JoinToken.parse(token).id());

        cluster.join(token, "alias").fails("without --keep-token");
        cluster.join(unrelated, "web").succeeds();
    }

    @Test
    void anExportReplacesOnlyAnEarlierExport() throws Exception {
        String ca = directory.resolve("ca").toString();
        TokenCluster.run("ca", "init", "--directory", ca).succeeds();
        Path key = directory.resolve("ca/ca.key");
        String before = Files.readString(key);

        TokenCluster.run("revoke", "web", "--force", "--ca", ca, "--export", key.toString())
                .fails("is not a revocation");

        assertThat(key).hasContent(before);
        for (int run = 0; run < 2; run++) {
            TokenCluster.run("revoke", "web", "--force", "--ca", ca, "--export", ca + "/web.revocation")
                    .succeeds();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tokens/ID.json", "uses/ID.json", "nodes/thief.json"})
    @Tag("long")
    void aDamagedFileOfTheIssuerDoesNotBlockARevocation(String name) throws Exception {
        cluster.init();
        String token = cluster.token();
        cluster.join(token, "thief").succeeds();
        String file = name.replace("ID", JoinToken.parse(token).id());
        Files.writeString(cluster.directory("issuer").resolve("state/issuer").resolve(file), "{");

        assertThat(cluster.at("issuer", "revoke", "thief").succeeds().err())
                .contains(name.startsWith("nodes") ? file : "deleted token");

        assertThat(cluster.at("issuer", "revocation", "list").out()).contains("thief");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "issuer"})
    @Tag("long")
    void aNodeThatCannotStoreARevocationEnforcesItButDoesNotConfirmIt(String full) throws Exception {
        cluster.init();
        cluster.join(cluster.token(), "web").succeeds();
        OverlayNode web = cluster.embed("web");
        join(web, "main");
        String ca = cluster.directory("issuer").resolve("state/issuer").toString();
        Path file = directory.resolve("revocation");
        TokenCluster.run("revoke", "thief", "--force", "--ca", ca, "--export", file.toString())
                .succeeds();
        Path name = RecordFiles.in(directory).write(RecordFiles.read(file)).getFileName();
        Path obstacle = Files.createDirectories(
                cluster.directory(full).resolve("state/records/" + name + AtomicFile.TEMPORARY_SUFFIX + "/obstacle"));

        cluster.at("issuer", "revoke", "--import", file.toString(), "--timeout", "2s")
                .fails(full.equals("web") ? "not confirmed within 2 s by web" : "this node has not stored");
        TokenCluster.Run json =
                cluster.at("issuer", "revoke", "--import", file.toString(), "--timeout", "1s", "--json");
        assertThat(json.out()).containsIgnoringWhitespaces("\"unconfirmed\":[\"" + full + "\"");
        await().until(() ->
                !web.trust().tls().orElseThrow().trust().revocationsOf("thief").isEmpty());

        Files.move(obstacle.getParent(), directory.resolve("removed"));
        assertThat(cluster.at("issuer", "revoke", "--import", file.toString())
                        .succeeds()
                        .out())
                .contains("confirmed by this node and 1 other");
    }

    @Test
    @Tag("long")
    void aCaThatCannotStoreARevocationRevokesNothingUntilTheCommandIsRepeated() throws Exception {
        cluster.init();
        cluster.join(cluster.token(), "thief").succeeds();
        Path obstacle = Files.createFile(cluster.directory("issuer").resolve("state/issuer/revocations.d"));

        TokenCluster.Run failed = cluster.at("issuer", "revoke", "thief");

        assertThat(failed.out()).isEmpty();
        assertThat(cluster.at("issuer", "revocation", "list").out()).doesNotContain("thief");
        failed.fails("no revocation of thief was issued: cannot write to " + obstacle);
        Files.delete(obstacle);
        cluster.at("issuer", "revoke", "thief").succeeds();
    }

    @Test
    @Tag("long")
    void aClusterWithoutAnIssuerRevokesWithItsCaKeyAndCanAdoptOne() throws Exception {
        String ca = directory.resolve("ca").toString();
        TokenCluster.run("ca", "init", "--directory", ca).succeeds();
        int seedPort = FreePorts.next();
        for (String name : List.of("issuer", "thief", "old")) {
            Files.createDirectories(cluster.directory(name));
            Files.writeString(
                    cluster.config(name),
                    TokenCluster.run("ca", "issue", name, "--directory", ca)
                                    .succeeds()
                                    .out()
                            + """
                    banyan { name = %s, state-directory = "%s", seed-nodes = ["127.0.0.1:%d"], control.port = %d }
                    """.formatted(
                                            name,
                                            cluster.directory(name).resolve("state"),
                                            seedPort,
                                            name.equals("issuer") ? seedPort : 0));
        }
        cluster.start("issuer");
        OverlayNode thief = cluster.embed("thief");
        OverlayNode old = cluster.embed("old");
        join(thief, "main");
        join(old, "other");
        await().until(() -> old.cluster().toCompletableFuture().join().members().size() == 3);
        String other = directory.resolve("other-ca").toString();
        String file = directory.resolve("revocation").toString();
        TokenCluster.run("ca", "init", "--directory", other).succeeds();
        cluster.at("issuer", "revoke", "thief").fails("is not the issuer");
        cluster.at("issuer", "revoke", "thief", "--ca", other).fails("not signed by a CA in banyan.security.trusted");

        TokenCluster.run("revoke", "thief", "--ca", ca, "--export", file).succeeds();
        assertThat(cluster.at("issuer", "revoke", "--import", file).succeeds().out())
                .contains("confirmed by this node and 1 other");

        Section security = Section.at(cluster.settings("thief").config(), "banyan.security");
        try (NodeTls tls = NodeTls.of(security, "thief").orElseThrow()) {
            Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(),
                    DataAddress.parse(old.controlAddress()).getPort());
            socket.setSoTimeout((int) SOON.toMillis());
            assertThat(tls.probeTrustFailure(socket)).isPresent();
        }
        assertThat(cluster.at("issuer", "ca", "adopt", "--directory", ca)
                        .succeeds()
                        .out())
                .contains("imported 3 names");
        String token = cluster.token();
        cluster.join(token, "old", "second").fails("belongs to another machine");
        cluster.join(token, "new").succeeds();
        assertThat(cluster.identity("new").issuer()).isPresent();
        cluster.at("issuer", "revoke", "new").succeeds();
        await().until(() -> old.certificateStatus().orElseThrow().renewal() != null);
    }

    @Test
    @Tag("long")
    void theControlConnectionsOfARevokedCoreNodeCarryNothingMore() throws Exception {
        cluster.init();
        cluster.join(cluster.token("--core"), "thief").succeeds();
        OverlayNode thief = cluster.embed("thief");
        join(thief, "main");

        cluster.at("issuer", "revoke", "thief").succeeds();

        await().until(() -> thief.cluster().toCompletableFuture().join().members().stream()
                .anyMatch(member -> member.name().equals("issuer") && !member.reachable()));
        assertThat(tree(join(thief, "main")).parent()).isEmpty();
    }

    @Test
    @Tag("long")
    void removingACaClosesTheLinksThatReliedOnIt() throws Exception {
        cluster.init();
        cluster.join(cluster.token(), "web").succeeds();
        String other = directory.resolve("other-ca").toString();
        TokenCluster.run("ca", "init", "--directory", other).succeeds();
        OverlayNode web = cluster.embed("web");
        Group group = join(web, "main");
        await().until(() -> tree(group).parent().isPresent());

        TokenCluster.run(
                        "ca",
                        "issue",
                        "web",
                        "--edge",
                        "--replace",
                        "--directory",
                        other,
                        "--into",
                        cluster.identity("web").path().toString())
                .succeeds();
        web.certificateWatch().orElseThrow().reload();

        await().until(() -> group.journal().toString().contains("is no longer in banyan.security.trusted"));
        assertThat(tree(group).parent()).isEmpty();
    }

    @Test
    @Tag("long")
    void aNodeThatOnlyDialsOutLearnsThatItsParentIsRevokedWhileNoCoreNodeRuns() throws Exception {
        cluster.init();
        String token = cluster.token();
        for (String name : List.of("thief", "operator", "hidden")) {
            cluster.join(token, name).succeeds();
        }
        cluster.member("thief", "g", "banyan.tree.root-preference=100");
        cluster.start("operator", "banyan.group=g", "banyan.tree.fan-out=0");
        OverlayNode hidden = cluster.embed("hidden", "banyan.link.inbound=off");
        Group group = join(hidden, "g");
        group.awaitMembers(3, SOON).toCompletableFuture().join();
        await().until(() -> cluster.at("operator", "member", "list").out().contains("hidden"));
        assertThat(tree(group).parent()).hasValue("thief");
        cluster.stop("issuer");

        String ca = cluster.directory("issuer").resolve("state/issuer").toString();
        assertThat(cluster.at("operator", "revoke", "thief", "--ca", ca)
                        .succeeds()
                        .out())
                .contains("confirmed by this node and 1 other");

        assertThat(hidden.trust().tls().orElseThrow().trust().revocationsOf("thief"))
                .hasSize(1);
    }
}
