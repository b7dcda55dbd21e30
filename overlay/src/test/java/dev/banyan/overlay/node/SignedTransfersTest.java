package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chain build, relay, web: the relay is malicious, and web runs a hook for what build sends. */
@Tag("long")
class SignedTransfersTest {
    @TempDir
    static Path directory;

    private static TestAuthority authority;
    private static Nodes nodes;
    private static Nodes.Party party;
    private static TamperingRelay relay;

    @BeforeAll
    static void startChain() throws Exception {
        authority = new TestAuthority(directory, "ours");
        Map<String, Object> relayFiles = authority.issue("relay");
        Map<String, Object> webFiles = authority.issue("web");
        int relayPort = FreePorts.next();
        relay = new TamperingRelay(relayFiles, webFiles, relayPort);
        nodes = new Nodes(directory);
        Map<String, Object> buildFiles = authority.issue("build");
        nodes.start("build", settings -> strict(settings, "build", buildFiles));
        nodes.start(
                "relay",
                settings -> strict(settings, "relay", relayFiles)
                        .with("banyan.link.port", relayPort)
                        .with("banyan.link.advertised-port", relay.port()));
        party = nodes.party("g");
        nodes.start(
                "web",
                settings -> strict(settings, "web", webFiles)
                        // Otherwise it may displace the relay, whose proxy adds latency.
                        .with("banyan.tree.fan-out", 0)
                        .with("banyan.receive.signature-timeout", Duration.ofSeconds(3)));
        party.add("web");
        party.awaitTreeOf(3);
        assertThat(party.chain()).containsExactly("build", "relay", "web");
    }

    private static OverlaySettings strict(OverlaySettings settings, String name, Map<String, Object> files) {
        return Nodes.secured(settings, files)
                .with("banyan.tree.fan-out", 1)
                .with("banyan.bulk.stripes", 1)
                .with("banyan.state-directory", directory.resolve(name + "-state"))
                .with("banyan.bulk.receive-directory", directory.resolve(name))
                .with("banyan.receive.from", List.of("build"))
                .with("banyan.receive.hook-from", List.of("build"))
                .with(
                        "banyan.receive.hook",
                        List.of("sh", "-c", "echo $BANYAN_NAME >>" + directory.resolve(name + ".hooks")));
    }

    @AfterEach
    void stopTampering() {
        relay.rewrite(UnaryOperator.identity());
        relay.substitute(null);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
        relay.close();
    }

    private static List<String> hookRuns(String member) throws IOException {
        Path log = directory.resolve(member + ".hooks");
        return Files.exists(log) ? Files.readAllLines(log) : List.of();
    }

    private static void assertRejected(Transfer transfer, String name, String reason) throws Exception {
        MemberResult result = Nodes.results(transfer).get("web");
        assertThat(result.outcome()).isEqualTo(MemberResult.Outcome.FAILED);
        assertThat(result.detail()).contains(reason);
        assertRejected(transfer.id(), reason);
        assertThat(directory.resolve("web").resolve(name)).doesNotExist();
        assertThat(hookRuns("web")).doesNotContain(name);
    }

    private static void assertRejected(String id, String reason) {
        await().untilAsserted(() -> assertThat(party.at("web").transfers())
                .filteredOn(status -> status.id().equals(id))
                .singleElement()
                .extracting(TransferStatus::detail)
                .asString()
                .contains(reason));
    }

    private static TransferMessage.Announce announcing(TransferHeader header, Optional<InlineContent> content) {
        return new TransferMessage.Announce(
                header, false, true, TransferLimit.NONE, content, Optional.empty(), Optional.empty());
    }

    private static Transfer release(String name, String text, SendOptions options) throws IOException {
        Path source = Files.createDirectories(directory.resolve("source").resolve(name));
        Files.writeString(source.resolve("version"), text);
        return party.at("build").send(source, options);
    }

    @Test
    void chunksThatMatchTheirForgedDigestsAreRejected() throws Exception {
        // A larger file would have larger chunks than the relay forges.
        relay.substitute(new byte[60_000]);

        assertRejected(
                party.at("build").send(nodes.file("chunked", 60_000)),
                "chunked",
                "its content differs from what build has signed");
    }

    @Test
    void alteredInlineContentIsRejected() throws Exception {
        relay.rewrite(message ->
                message instanceof TransferMessage.Announce one && one.content().isPresent()
                        ? announcing(one.header(), Optional.of(new InlineContent(new byte[100])))
                        : message);

        assertRejected(party.at("build").send(nodes.file("inline", 100)), "inline", "its content differs");
    }

    @Test
    void aRenamedReleaseIsRejected() throws Exception {
        relay.rewrite(message -> message instanceof TransferMessage.Announce one
                        && one.header().fileName().equals("docs")
                ? announcing(
                        one.header().withNameAndKind("renamed", one.header().kind()), one.content())
                : message);

        assertRejected(release("docs", "1", SendOptions.defaults()), "renamed", "its name differs");
    }

    @Test
    void aTransferWhoseSignatureIsStrippedIsRejected() throws Exception {
        relay.rewrite(message -> message instanceof TransferMessage.Signed ? null : message);

        assertRejected(release("stripped", "1", SendOptions.defaults()), "stripped", "no signature arrived");
    }

    @Test
    void aRelayCannotSignInTheNameOfAnotherNode() throws Exception {
        NodeId build = nodes.node("build").id();
        TransferHeader header = new TransferHeader(
                new TransferId("build", build.incarnation(), 1_000_000),
                build,
                "forged",
                0,
                FileMetadata.UNKNOWN,
                16_384,
                1,
                RecipientSet.ALL,
                new TransferKind.File(1));
        SourcePolicy forger = new SourcePolicy(
                nodes.node("relay").settings().sources(),
                "banyan",
                nodes.node("relay").trust().tls(),
                Optional.empty(),
                InstantSource.system());
        Nodes.assertVerified(party.at("build").send(nodes.file("first", 10)), "relay", "web");

        relay.inject(announcing(header, Optional.empty()));
        relay.inject(new TransferMessage.Signed(
                header.id(), forger.sign("g", header, new byte[0]).orElseThrow()));

        assertRejected(header.id().toString(), "it claims to come from build, but was signed by [relay]");
        assertThat(directory.resolve("web/forged")).doesNotExist();
        assertThat(hookRuns("web")).doesNotContain("forged");
    }

    @Test
    void anOldFileOrReleaseThatWasWithheldIsRejectedAfterANewerOne() throws Exception {
        List<TransferMessage> withheld = new CopyOnWriteArrayList<>();
        relay.rewrite(message -> {
            if (message instanceof TransferMessage.Announce || message instanceof TransferMessage.Signed) {
                withheld.add(message);
            }
            return null;
        });
        Transfer oldFile = party.at("build").send(Files.writeString(directory.resolve("config"), "old"));
        Transfer oldRelease = release("app", "old", SendOptions.defaults());
        await().until(() -> withheld.stream()
                        .filter(TransferMessage.Signed.class::isInstance)
                        .distinct()
                        .count()
                >= 2);
        relay.rewrite(UnaryOperator.identity());
        List<Transfer> newer = List.of(
                party.at("build").send(Files.writeString(directory.resolve("config"), "new")),
                release("app", "new", SendOptions.defaults()));
        for (Transfer transfer : newer) {
            Nodes.assertVerified(transfer, "relay", "web");
            relay.inject(new TransferMessage.Ended(TransferId.parse(transfer.id()), "finished", false));
        }
        relay.rewrite(message -> null);

        for (TransferMessage message : withheld) {
            relay.inject(message);
        }

        assertRejected(oldFile.id(), "rejected as a replay");
        assertRejected(oldRelease.id(), "superseded by a later release");
        assertThat(directory.resolve("web/config")).hasContent("new");
        assertThat(directory.resolve("web/app/version")).hasContent("new");
        assertThat(hookRuns("web")).containsOnlyOnce("config", "app");
    }

    @Test
    void aSourceThatIsNotListedIsRefused() throws Exception {
        assertRejected(
                party.at("relay").send(nodes.file("unasked", 100)),
                "unasked",
                "add relay to banyan.receive.from on this node");
    }

    @Test
    @Tag("extended")
    void everyKindOfTransferVerifiesAlsoAtAMemberThatJoinsLater() throws Exception {
        Group build = party.at("build");
        Path piped = nodes.file("piped", 700_000);
        List<Path> files = List.of(nodes.file("empty", 0), nodes.file("small", 100), nodes.file("large", 2_000_000));
        for (Path file : files) {
            Nodes.assertVerified(
                    build.send(file, SendOptions.defaults().allowing(SendOptions.Allow.EMPTY)), "relay", "web");
        }
        Nodes.assertVerified(
                build.send(
                                "piped",
                                Source.single(ByteString.fromArray(Files.readAllBytes(piped))),
                                SendOptions.defaults())
                        .toCompletableFuture()
                        .join(),
                "relay",
                "web");
        Nodes.assertVerified(release("shop", "one", SendOptions.defaults()), "relay", "web");
        Nodes.assertVerified(release("shop", "second", SendOptions.defaults()), "relay", "web");
        Nodes.assertVerified(
                build.rollback("shop", Optional.empty(), SendOptions.defaults())
                        .toCompletableFuture()
                        .join(),
                "relay",
                "web");
        // The late member lacks the version of the rollback, and gets it from a member that may not send.
        Map<String, Object> lateFiles = authority.issue("late");
        relay.admit(lateFiles);
        Overlay late = nodes.start("late", settings -> strict(settings, "late", lateFiles));
        try {
            party.add("late");

            await().untilAsserted(
                            () -> assertThat(hookRuns("late")).contains("empty", "small", "large", "piped", "shop"));
            assertThat(directory.resolve("late/piped")).hasSameBinaryContentAs(piped);
            assertThat(directory.resolve("late/large")).hasSameBinaryContentAs(files.get(2));
            assertThat(directory.resolve("late/shop/version")).hasContent("one");
        } finally {
            late.close();
        }
    }
}
