package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files between real nodes. The nodes are shared; each test has a group, and so a tree, of its own: a chain below "a". */
@Tag("long")
class OverlayNodeTest {
    @TempDir
    static Path directory;

    private static Path spool;
    private static Nodes nodes;

    @BeforeAll
    static void start() throws IOException {
        spool = Files.createDirectory(directory.resolve("spool"));
        nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c", "d"),
                        s -> s.with("banyan.tree.fan-out", 1)
                                .with("banyan.bulk.spool.directory", spool.toString())
                                .with("banyan.bulk.spool.limit", 1_000_000));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static MemberResult failed(Map<String, MemberResult> results, String member) {
        MemberResult result = results.get(member);
        assertThat(result.outcome()).as(result.toString()).isEqualTo(MemberResult.Outcome.FAILED);
        return result;
    }

    @Test
    void aSurveyFromAnyMemberShowsTheWholeTreeAndWhatWentOverItsLinks() throws Exception {
        Nodes.Party party = nodes.party("survey", "a", "b", "c", "d").receiveEverywhere();
        List<String> chain = party.chain();
        Path file = nodes.file("survey.bin", 400_000);
        Nodes.assertVerified(party.at("a").send(file), "b", "c", "d");

        // Whoever is below the root directly has no other place to measure; who is farther down does when it comes, or
        // later.
        String name = chain.get(2);
        TreeSurvey survey = await("all answers, and coordinates that were compared with a round trip")
                .until(
                        () -> Nodes.answer(party.at(chain.get(3))::survey),
                        // A member asks those that it has heard of, and the cluster's gossip may come after the tree.
                        found -> found.silent().isEmpty()
                                && found.members().size() == 4
                                && found.members().stream()
                                        .anyMatch(member ->
                                                member.coordinateErrorP50().isPresent()));

        assertThat(survey.root()).contains("a");
        assertThat(survey.members()).extracting(TreeSurvey.Member::name).containsExactly("a", "b", "c", "d");
        assertThat(survey.members())
                .allSatisfy(member ->
                        assertThat(member.attached()).as(member.toString()).isTrue());
        TreeSurvey.Member middle = survey.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(middle.parent()).contains(chain.get(1));
        assertThat(middle.neighbours())
                .extracting(TreeSurvey.Neighbour::name)
                .containsExactly(chain.get(1), chain.get(3));
        assertThat(middle.neighbours().get(0).bytesReceived()).isGreaterThan(400_000);
        assertThat(middle.neighbours().get(1).bytesSent()).isGreaterThan(400_000);
    }

    @ParameterizedTest
    @CsvSource({"a, 1000000, 0, 0", "b, 0, 1000000, 0", "a, 0, 0, 1000000"})
    void aLimitOfANodeHoldsForWhatIsUnderWayUntilItIsTakenAway(String node, long up, long down, long source)
            throws Exception {
        Nodes.Party party = nodes.party("limits-" + node + up, "a", "b").receiveEverywhere();
        Overlay limited = nodes.node(node);
        NodeLimits before = limited.limits();
        limited.limits(new NodeLimits(up, down, source));
        try {
            // 200 s at that rate, which is longer than anything is waited for here, and 1 s or so without.
            Transfer transfer = party.at("a").send(nodes.file("limits-" + node + up + ".bin", 25_000_000));
            await().until(() -> transfer.progressNow().verifiedBytes() > 0);
            assertThat(transfer.progressNow().verifiedBytes()).isLessThan(5_000_000);
            limited.limits(NodeLimits.none());
            Nodes.assertVerified(transfer, "b");
        } finally {
            limited.limits(before);
        }
    }

    @Test
    void theJournalTellsHowANodeCameToItsPlace() {
        Nodes.Party party = nodes.party("journal", "a", "b");
        assertThat(party.at("b").journal())
                .filteredOn(OverlayEvent.ParentChanged.class::isInstance)
                .last()
                .satisfies(event ->
                        assertThat(((OverlayEvent.ParentChanged) event).to()).contains("a"));
    }

    @Test
    void aMemberTellsTheOthersWhyItHasItsPlace() {
        Nodes.Party party = nodes.party("why", "a", "b");
        GroupMember asking = (GroupMember) party.at("a");
        await("a knows b").until(() -> asking.askLastChange("b").isPresent());

        assertThat(asking.askLastChange("b").orElseThrow().toCompletableFuture().join())
                .hasValueSatisfying(event -> assertThat(event)
                        .isInstanceOfSatisfying(OverlayEvent.ParentChanged.class, change -> {
                            assertThat(change.to()).contains("a");
                            assertThat(change.reason()).isPresent();
                            assertThat(change)
                                    .usingRecursiveComparison()
                                    .ignoringFields("at")
                                    .isIn(party.at("b").journal());
                        }));
        assertThat(asking.askLastChange("c")).isEmpty();
    }

    @Test
    void aFileReachesEveryMember() throws Exception {
        Nodes.Party party = nodes.party("everyone", "a", "b", "c", "d").receiveEverywhere();
        Path file = nodes.file("everyone.bin", 3_000_000);
        Nodes.assertVerified(party.at("a").send(file), "b", "c", "d");
        party.assertReceived(file, "b", "c", "d");
        await().untilAsserted(() -> assertThat(party.at("a").transfers())
                .as("the source")
                .singleElement()
                .returns(TransferStatus.State.COMPLETE, TransferStatus::state));
    }

    @Test
    void aReceiverThatCannotWriteFailsAloneWithItsReasonAtTheSender() throws Exception {
        Nodes.Party party = nodes.party("unwritable", "a", "b", "c").receiveEverywhere();
        List<String> chain = party.chain();
        Path below = Files.writeString(directory.resolve("regular-file"), "not a directory")
                .resolve("below");
        party.at(chain.get(1)).receiveInto(below);
        Path file = nodes.file("unwritable.bin", 300_000);
        Map<String, MemberResult> results = Nodes.results(party.at("a").send(file));
        assertThat(failed(results, chain.get(1)).detail()).contains(below.toString());
        assertThat(results.get(chain.get(2)).outcome()).isEqualTo(MemberResult.Outcome.VERIFIED);
        party.assertReceived(file, chain.get(2));
    }

    @Test
    void aMemberWithoutReceiveDirectoryOnlyRelays() throws Exception {
        Nodes.Party party = nodes.party("relay", "a", "b", "c");
        List<String> chain = party.chain();
        party.receiveAt(chain.get(2));
        Path file = nodes.file("relay.bin", 300_000);
        Transfer toAll = party.at("a").send(file);

        Nodes.assertVerified(toAll, chain.get(2));
        party.assertReceived(file, chain.get(2));
        assertThat(toAll.notes()).containsExactly("skipped members without a receive directory: " + chain.get(1));
        assertThat(toAll.progressNow()).returns(1, TransferProgress::members).returns(0, TransferProgress::failed);
        assertThat(party.at("a").transfers().get(0).outcome()).contains(TransferStatus.Outcome.COMPLETE);
    }

    @Test
    void aMemberWithoutReceiveDirectoryIsSkippedAlthoughItsClockWasAhead(@TempDir Path own) throws Exception {
        Path state = Files.createDirectory(own.resolve("state"));
        long aheadMillis = System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1);
        Files.writeString(state.resolve("incarnation"), Long.toString(aheadMillis));
        try (Nodes cluster = new Nodes(own).startAll(List.of("a", "b"), s -> s)) {
            cluster.start("relay", s -> s.with("banyan.state-directory", state.toString()));
            Nodes.Party party = cluster.party("ahead");
            party.receiveAt("b");
            await().until(() -> party.at("a").members().size() == 3);

            Transfer toAll = party.at("a").send(cluster.file("ahead.bin", 300_000));

            Nodes.assertVerified(toAll, "b");
            assertThat(toAll.notes()).containsExactly("skipped members without a receive directory: relay");
            assertThat(party.at("a").transfers().get(0).outcome()).contains(TransferStatus.Outcome.COMPLETE);
        }
    }

    @Test
    void aMemberWithoutReceiveDirectoryFailsIfItIsNamedOrNobodyReceivesTheFile() throws Exception {
        Nodes.Party party = nodes.party("named-relay", "a", "b", "c");
        Path file = nodes.file("named-relay.bin", 300_000);

        Map<String, MemberResult> nobody = Nodes.results(party.at("a").send(file));
        party.receiveAt("c");
        Map<String, MemberResult> named =
                Nodes.results(party.at("a").send(file, SendOptions.defaults().withReceivers(List.of("b", "c"))));

        assertThat(List.of(failed(nobody, "b"), failed(nobody, "c"), failed(named, "b")))
                .allSatisfy(result -> assertThat(result.detail())
                        .as("released nodes send the same text")
                        .startsWith("no receive directory is set: set banyan.bulk.receive-directory")
                        .contains("receiveInto"));
        party.assertReceived(file, "c");
    }

    @Test
    void aFileForSomeReachesThemPastThoseThatDoNotTakeIt() throws Exception {
        Nodes.Party party = nodes.party("some", "a", "b", "c", "d").receiveEverywhere();
        List<String> chain = party.chain();
        Path file = nodes.file("some.bin", 3_000_000);

        Transfer transfer = party.at(chain.get(0))
                .send(file, SendOptions.defaults().withReceivers(List.of(chain.get(2), chain.get(3))));
        Nodes.assertVerified(transfer, chain.get(2), chain.get(3));
        party.assertReceived(file, chain.get(2), chain.get(3));
        assertThat(party.at(chain.get(1)).transfers()).isEmpty();

        Transfer absent = party.at(chain.get(0))
                .send(file, SendOptions.defaults().withReceivers(List.of("nobody", chain.get(2))));
        Map<String, MemberResult> results = Nodes.results(absent);
        assertThat(results.get("nobody").detail()).isEqualTo("not a member of the group");
        assertThat(results.get(chain.get(2)).outcome()).isEqualTo(MemberResult.Outcome.VERIFIED);
    }

    @Test
    void aLimitBoundsWhatEachNodeSendsUntilItIsLifted() throws Exception {
        Nodes.Party party = nodes.party("limited", "a", "b", "c").receiveEverywhere();
        String last = party.chain().get(2);
        // 200 s at that limit, which is longer than anything is waited for here.
        Path file = nodes.file("limited.bin", 20_000_000);

        Transfer transfer = party.at("a").send(file, SendOptions.defaults().withLimit(800_000));

        await("a part at the end of the chain")
                .until(() ->
                        statusAt(party, last).map(TransferStatus::verifiedBytes).orElse(0L) >= 262_144);
        // LinkSettings.UP_BURST may come at once.
        assertThat(transfer.elapsed())
                .isGreaterThan(Duration.ofMillis(262_144 * 8 / 800).minusMillis(50));
        assertThat(statusAt(party, last).orElseThrow().limitBitsPerSecond()).isEqualTo(800_000);
        transfer.limit(0);
        Nodes.assertVerified(transfer, "b", "c");
        await("the news at the end of the chain")
                .until(() -> statusAt(party, last).orElseThrow().limitBitsPerSecond() == 0);
    }

    private static Optional<TransferStatus> statusAt(Nodes.Party party, String member) {
        return party.at(member).transfers().stream().findFirst();
    }

    @Test
    void anyMemberMaySend() throws Exception {
        Nodes.Party party = nodes.party("leaf-sends", "a", "b", "c").receiveEverywhere();
        List<String> chain = party.chain();
        Path file = nodes.file("leaf.bin", 300_000);
        Nodes.assertVerified(party.at(chain.get(2)).send(file), "a", chain.get(1));
        party.assertReceived(file, "a", chain.get(1));
    }

    @Test
    void twoFilesAtOnceArrive() throws Exception {
        Nodes.Party party = nodes.party("two", "a", "b", "c").receiveEverywhere();
        Path one = nodes.file("one.bin", 1_000_000);
        Path two = nodes.file("two.bin", 700_000);
        Transfer first = party.at("a").send(one);
        Transfer second = party.at("b").send(two);
        Nodes.assertVerified(first, "b", "c");
        Nodes.assertVerified(second, "a", "c");
        party.assertReceived(one, "b", "c");
        party.assertReceived(two, "a", "c");
    }

    @Test
    void anEmptyFileArrivesOnlyIfItIsAllowed() throws Exception {
        Nodes.Party party = nodes.party("empty", "a", "b").receiveEverywhere();
        Path file = nodes.file("empty.bin", 0);
        assertThatThrownBy(() -> party.at("a").send(file)).hasMessageContaining("it is empty");
        Nodes.assertVerified(party.at("a").send(file, SendOptions.defaults().allowing(SendOptions.Allow.EMPTY)), "b");
        party.assertReceived(file, "b");
    }

    @Test
    void aFileThatIsSentWhileAnOlderOneOfItsNameIsOnItsWayTakesItsPlace() throws Exception {
        Nodes.Party party = nodes.party("corrected", "a", "b", "c").receiveEverywhere();
        Path file = nodes.file("corrected.bin", 3_000_000);
        Transfer wrong = party.at("a").send(file, Nodes.SLOWLY);
        party.awaitBegun("b", 0.01);
        // Overwriting the first file would fail its transfer for that reason instead.
        Files.createDirectory(file.resolveSibling("fixed"));
        Path fixed = nodes.file("fixed/corrected.bin", 200_000);
        Nodes.assertVerified(party.at("a").send(fixed), "b", "c");
        party.assertReceived(fixed, "b", "c");
        assertThat(Nodes.results(wrong).values())
                .allSatisfy(result -> assertThat(result.detail()).endsWith("superseded by a newer corrected.bin"));
    }

    @Test
    void ofManyFilesAtOnceEachIsReportedWholeThoughNotAllStayOnOffer() throws Exception {
        Nodes.Party party = nodes.party("many", "a", "b").receiveEverywhere();
        List<Transfer> transfers = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            transfers.add(party.at("a").send(nodes.file("many-" + i, 100 + i)));
        }
        for (Transfer transfer : transfers) {
            Nodes.assertVerified(transfer, "b");
            assertThat(transfer.progressNow().verified()).as(transfer.id()).isEqualTo(1);
        }
        assertThat(party.at("a").transfers())
                .filteredOn(status -> status.state() == TransferStatus.State.ENDED)
                .as("no longer on offer")
                .hasSizeGreaterThanOrEqualTo(28)
                .allSatisfy(status -> assertThat(status.detail()).isEmpty());
    }

    @Test
    void aStreamArrivesAsAFileAndIsReadAsAStream() throws Exception {
        Nodes.Party party = nodes.party("stream", "a", "b").receiveEverywhere();
        List<ByteString> parts = List.of(ByteString.fromString("one, "), ByteString.fromString("two"));
        CompletionStage<String> content = party.at("b")
                .received()
                .take(1)
                .flatMapConcat(ReceivedFile::content)
                .runFold(
                        ByteString.emptyByteString(),
                        ByteString::concat,
                        nodes.node("b").system())
                .thenApply(ByteString::utf8String);

        Transfer transfer = party.at("a")
                .send("words.txt", Source.from(parts), SendOptions.defaults())
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);

        Nodes.assertVerified(transfer, "b");
        assertThat(party.target("b").resolve("words.txt")).hasContent("one, two");
        assertThat(content.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo("one, two");
    }

    /** A process that is killed removes nothing. */
    @Test
    void whatAStreamHasBroughtSoFarHasNoName() throws Exception {
        Group group = nodes.party("slow-stream", "a").at("a");
        CompletableFuture<ByteString> rest = new CompletableFuture<>();
        CompletionStage<Transfer> sending = group.send(
                "f",
                Source.single(ByteString.fromString("a part")).concat(Source.completionStage(rest)),
                SendOptions.defaults());

        assertThat(spool).isEmptyDirectory();

        rest.complete(ByteString.fromString(" and the rest"));
        assertThat(sending).succeedsWithin(SOON);
    }

    @Test
    void aStreamThatFailsOrIsTooLongIsAFileNowhere() throws Exception {
        Nodes.Party party = nodes.party("bad-stream", "a", "b").receiveEverywhere();
        Group group = party.at("a");
        Source<ByteString, NotUsed> failing = Source.single(ByteString.fromString("a part"))
                .concat(Source.failed(new IllegalStateException("no more")));
        Source<ByteString, NotUsed> endless = Source.repeat(ByteString.fromArray(new byte[65_536]));

        assertThat(group.send("f", failing, SendOptions.defaults()))
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("cannot send f: the input failed")
                .withMessageContaining("no more");
        assertThat(group.send("f", endless, SendOptions.defaults()))
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("exceeds 1000000 bytes (banyan.bulk.spool.limit)");
        assertThatThrownBy(() -> group.send("../f", Source.empty(), SendOptions.defaults()))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("'../f'");

        assertThat(spool).isEmptyDirectory();
        await().until(() -> group.transfers().stream().allMatch(t -> t.state() == TransferStatus.State.ENDED));
        await().untilAsserted(() -> assertThat(party.target("b")).isEmptyDirectory());
    }

    @Test
    void aLateMemberGetsTheWholeFile() throws Exception {
        Nodes.Party party = nodes.party("late", "a", "b").receiveEverywhere();
        Path file = nodes.file("late.bin", 10_000_000);
        Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
        party.awaitBegun("b", 0.05);
        // It takes part as soon as it has a place, so where its files go must be known before.
        nodes.start(
                "late",
                s -> s.with(
                        "banyan.bulk.receive-directory", party.target("late").toString()));
        Files.createDirectories(party.target("late"));
        party.add("late");
        assertThat(transfer.progressNow().done())
                .as("over before the late one came")
                .isFalse();
        transfer.limit(0);
        Nodes.assertVerified(transfer, "b", "late");
        party.assertReceived(file, "b", "late");
    }

    @Test
    void aFileThatCannotBeReadIsRefusedWithItsName() throws IOException {
        Nodes.Party party = nodes.party("unreadable", "a");
        Path missing = directory.resolve("no-such-file");
        assertThatThrownBy(() -> party.at("a").send(missing))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining(missing.toString());
    }
}
