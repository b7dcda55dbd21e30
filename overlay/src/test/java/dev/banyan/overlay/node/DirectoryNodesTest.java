package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.files.release.SampleTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories between real nodes, which are shared; each test has a group of its own: a chain below "a". */
@Tag("long")
class DirectoryNodesTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), s -> s.with("banyan.tree.fan-out", 1));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Nodes.Party party(String group) {
        return nodes.party(group, "a", "b", "c");
    }

    private static void assertArrived(Path original, Nodes.Party party, String... members) throws IOException {
        for (String member : members) {
            assertThat(SampleTree.listing(party.target(member).resolve(original.getFileName())))
                    .as("at " + member)
                    .isEqualTo(SampleTree.listing(original));
        }
    }

    @Test
    void aDirectoryReachesAllMembersAndItsNextVersionTakesItsPlace() throws Exception {
        Nodes.Party party = party("versions").receiveEverywhere();
        List<ReceivedFile> received = new CopyOnWriteArrayList<>();
        party.at("c").received().runForeach(received::add, nodes.node("c").system());
        Path app = SampleTree.make(directory.resolve("v1").resolve("app"), 400, 1);

        Nodes.assertVerified(party.at("a").send(app), "b", "c");
        assertArrived(app, party, "b", "c");
        Path next = SampleTree.make(directory.resolve("v2").resolve("app"), 300, 2);
        Nodes.assertVerified(party.at("a").send(next), "b", "c");
        assertArrived(next, party, "b", "c");

        Awaitility.await().until(() -> received.size() == 2);
        assertThat(received).allSatisfy(file -> {
            assertThat(file.isDirectory()).isTrue();
            assertThat(file.path()).isEqualTo(party.target("c").resolve("app"));
        });
        assertThat(party.at("c").transfers()).allMatch(TransferStatus::isDirectory);
    }

    @Test
    void aSmallDirectoryComesWithItsAnnouncementAndOneThatIsThereAlreadyIsNotSentAgain() throws Exception {
        Nodes.Party party = party("again").receiveEverywhere();
        Path small = Files.createDirectories(directory.resolve("again").resolve("small"));
        Files.writeString(small.resolve("file"), "text");
        Nodes.assertVerified(party.at("a").send(small), "b", "c");
        assertArrived(small, party, "b", "c");

        Path large = SampleTree.make(directory.resolve("again").resolve("large"), 200, 3);
        Nodes.assertVerified(party.at("a").send(large), "b", "c");
        Path version = party.target("b").resolve("large").toRealPath();
        Transfer again = party.at("a").send(large);
        Nodes.assertVerified(again, "b", "c");

        assertThat(again.progressNow().bytesSent()).isZero();
        assertThat(party.target("b").resolve("large").toRealPath()).isEqualTo(version);
    }

    @Test
    void ofTheNextVersionOnlyTheDifferenceIsSent() throws Exception {
        Nodes.Party party = party("difference").receiveEverywhere();
        Path app = Files.createDirectories(directory.resolve("difference").resolve("app"));
        Random random = new Random(5);
        for (int file = 0; file < 100; file++) {
            byte[] content = new byte[60_000];
            random.nextBytes(content);
            Files.write(app.resolve("file-" + file), content);
        }
        Nodes.assertVerified(party.at("a").send(app), "b", "c");

        Files.delete(app.resolve("file-20"));
        Files.writeString(app.resolve("file-50"), "more", StandardOpenOption.APPEND);
        for (int file = 60; file < 100; file++) {
            Files.setLastModifiedTime(app.resolve("file-" + file), FileTime.fromMillis(1_000_000L * file));
        }
        Transfer next = party.at("a").send(app);
        Nodes.assertVerified(next, "b", "c");

        assertArrived(app, party, "b", "c");
        assertThat(next.progressNow().bytesSent()).isLessThan(600_000);
    }

    @Test
    void membersGoBackToTheVersionBeforeAndForthAgain() throws Exception {
        Nodes.Party party = party("rollback").receiveEverywhere();
        List<Path> versions = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Path app = SampleTree.make(directory.resolve("rollback" + number).resolve("app"), 20, number);
            versions.add(app);
            Nodes.assertVerified(party.at("a").send(app, keeping(2)), "b", "c");
        }

        Nodes.assertVerified(rollback(party, Optional.empty()), "b", "c");
        assertArrived(versions.get(1), party, "b", "c");
        Nodes.assertVerified(rollback(party, Optional.of(suggestedVersion(party.at("a")))), "b", "c");
        assertArrived(versions.get(0), party, "b", "c");
        assertThatThrownBy(() -> rollback(party, Optional.empty()))
                .hasMessageContaining("no member has the version of app that preceded");

        GatheredAnswers<List<ReleaseVersion>> held =
                party.at("a").releases(Optional.of("app")).toCompletableFuture().join();
        assertThat(held.byMember().get("b"))
                .hasSize(3)
                .filteredOn(ReleaseVersion::isPresent)
                .hasSize(1);
        String last = held.byMember().get("c").stream()
                .filter(version -> version.transfer().endsWith("/" + lastTransfer(held)))
                .findFirst()
                .orElseThrow()
                .version();
        Nodes.assertVerified(rollback(party, Optional.of(last.substring(0, 12))), "b", "c");
        assertArrived(versions.get(2), party, "b", "c");

        // The node that gives the order has received the directory too.
        Nodes.assertVerified(rollbackAt(party.at("b")), "b", "c");
        assertArrived(versions.get(1), party, "b", "c");
        assertThat(party.target("a").resolve("app"))
                .as("at the node that only sent it")
                .doesNotExist();
        Nodes.assertVerified(
                party.at("b")
                        .rollback(
                                "app",
                                Optional.of(suggestedVersion(party.at("b"))),
                                SendOptions.defaults().withReceivers(List.of("b")))
                        .toCompletableFuture()
                        .join(),
                "b");
        assertArrived(versions.get(0), party, "b");
        assertArrived(versions.get(1), party, "c");
    }

    /** Repeats a finished rollback, and returns the earlier version that the refusal names. */
    private static String suggestedVersion(Group group) {
        String refusal = assertThatThrownBy(() -> rollbackAt(group))
                .hasMessageContaining("has already been rolled back")
                .actual()
                .getMessage();
        return refusal.substring(refusal.lastIndexOf(' ') + 1);
    }

    private static Transfer rollbackAt(Group group) {
        return group.rollback("app", Optional.empty(), SendOptions.defaults())
                .toCompletableFuture()
                .join();
    }

    private static Path build(String name, int seed) throws IOException {
        return SampleTree.make(directory.resolve(name).resolve("app"), 20, seed);
    }

    @Test
    void listsMoreVersionsThanFitIntoOneResponse() throws Exception {
        Nodes.Party party = party("many").receiveEverywhere();
        for (int i = 0; i < 40; i++) {
            Nodes.assertVerified(
                    party.at("a").send(SampleTree.make(directory.resolve("many").resolve("app" + i), 20, i)), "b", "c");
        }

        assertThat(party.at("a")
                        .releases(Optional.empty())
                        .toCompletableFuture()
                        .join()
                        .byMember()
                        .get("b"))
                .map(ReleaseVersion::name)
                .hasSize(40)
                .doesNotHaveDuplicates();
    }

    @Test
    void aMemberThatJoinsAfterARollbackGetsTheVersionFromAnother() throws Exception {
        Nodes.Party party = nodes.party("joiner", "a", "b").receiveEverywhere();
        Path good = build("joiner-good", 1);
        Nodes.assertVerified(party.at("a").send(good), "b");
        Nodes.assertVerified(party.at("a").send(build("joiner-bad", 2)), "b");
        Transfer back = rollbackAt(party.at("a"));
        Nodes.assertVerified(back, "b");

        Path in = Files.createDirectories(party.target("d"));
        nodes.start("d", s -> s.with("banyan.bulk.receive-directory", in.toString()));
        party.add("d");
        Awaitility.await().until(() -> Files.exists(in.resolve("app")));

        assertArrived(good, party, "d");
        assertThat(party.at("d")
                        .releases(Optional.of("app"))
                        .toCompletableFuture()
                        .join()
                        .byMember()
                        .get("d"))
                .extracting(ReleaseVersion::version)
                .containsExactly(back.rollbackVersion().orElseThrow());
    }

    @Test
    void aMemberWhoseCopyWasModifiedRollsBackButIsNotVerified() throws Exception {
        Nodes.Party party = party("modified").receiveEverywhere();
        Path good = build("modified-good", 1);
        Files.writeString(good.resolve("index"), "good");
        Nodes.assertVerified(party.at("a").send(good), "b", "c");
        Path copy = party.target("c").resolve("app").toRealPath();
        Nodes.assertVerified(party.at("a").send(build("modified-bad", 2)), "b", "c");
        Files.delete(copy.resolve("index"));

        Map<String, MemberResult> results = Nodes.results(rollbackAt(party.at("a")));

        assertThat(results.get("b").outcome()).isEqualTo(MemberResult.Outcome.VERIFIED);
        assertThat(results.get("c").detail()).isEqualTo("rolled back, but its copy is modified: index is missing");
        assertThat(party.target("c").resolve("app").toRealPath()).isEqualTo(copy);
    }

    @Test
    void aLaterReleaseOfAnotherSenderEndsAnEarlierOne() throws Exception {
        Nodes.Party party = party("two-senders").receiveEverywhere();
        Path slow = build("two-senders-slow", 1);
        Files.move(nodes.file("two-senders-data", 4_000_000), slow.resolve("data"));
        Path later = build("two-senders-later", 2);

        Transfer earlier = party.at("a").send(slow, SendOptions.defaults().withLimit(100_000));
        Awaitility.await().until(() -> !party.at("c").transfers().isEmpty());
        Nodes.assertVerified(party.at("b").send(later), "a", "c");

        assertThat(Nodes.results(earlier).get("c").detail()).contains("superseded by a later release");
        assertArrived(later, party, "a", "c");
    }

    @Test
    void aReleaseComesAfterOneWhoseSenderHadAClockFarAhead() throws Exception {
        Nodes.Party party = party("skew").receiveEverywhere();
        Nodes.assertVerified(party.at("a").send(build("skew-first", 1)), "b", "c");
        Path state = party.target("c").resolve("app.versions/banyan-state");
        Files.writeString(state, Files.readAllLines(state).get(0).replace("\"appliedMillis\":", "\"appliedMillis\":1"));
        Path next = build("skew-next", 2);

        Nodes.assertVerified(party.at("a").send(next), "b", "c");

        assertArrived(next, party, "b", "c");
    }

    private static long lastTransfer(GatheredAnswers<List<ReleaseVersion>> held) {
        return held.byMember().get("b").stream()
                .mapToLong(version -> Long.parseLong(version.transfer().replaceFirst(".*/", "")))
                .max()
                .orElseThrow();
    }

    private static SendOptions keeping(int versions) {
        return SendOptions.defaults().withDirectory(DirectoryOptions.defaults().withKeepVersions(versions));
    }

    private static Transfer rollback(Nodes.Party party, Optional<String> version) {
        try {
            return party.at("a")
                    .rollback("app", version, SendOptions.defaults())
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw (OverlayException) e.getCause();
        }
    }

    @Test
    void aNameThatSomethingElseHasIsRefusedThereAlone() throws Exception {
        Nodes.Party party = party("taken").receiveEverywhere();
        Path app = SampleTree.make(directory.resolve("taken").resolve("app"), 20, 4);
        Path own = Files.createDirectory(party.target("b").resolve("app"));

        Map<String, MemberResult> results = Nodes.results(party.at("a").send(app));

        assertThat(results.get("b").outcome()).isEqualTo(MemberResult.Outcome.FAILED);
        assertThat(results.get("b").detail()).contains("a directory with this name exists", "move or remove it");
        assertThat(own).isEmptyDirectory();
        assertArrived(app, party, "c");
    }

    @Test
    void aDirectoryThatCannotBeReadIsRefusedAtOnce() {
        Nodes.Party party = party("unreadable");

        assertThatThrownBy(() -> party.at("a").send(Path.of("/")))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("it has no name");
    }
}
