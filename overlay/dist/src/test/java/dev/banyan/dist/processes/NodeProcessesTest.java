package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.dist.processes.ProcessFleet.Interior;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes in processes of their own send files while some of them are killed, frozen, restarted or told to end. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "signals")
@Tag("long")
class NodeProcessesTest {
    private static final String SETTINGS = """
            tree.fan-out = 2
            link.threads = 1
            """;

    private static final int FILE_BYTES = 14_000_000;

    /** From the moment at which a parent stands still. */
    private static final Duration MOVED_WITHIN = Duration.ofSeconds(4);

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;

    @BeforeAll
    static void start() throws Exception {
        fleet = new ProcessFleet(directory, 5, SETTINGS).startAll();
    }

    /** A test that fails leaves nodes dead that the next one counts on. */
    @BeforeEach
    void complete() throws Exception {
        fleet.startDead();
    }

    @AfterAll
    static void stop() {
        fleet.close();
    }

    @Test
    void aKilledNodeCostsNobodyTheFileAndGoesOnWhereItWasWhenItIsBack() throws Exception {
        NodeProcess root = fleet.root();
        Path file = fleet.randomFile("killed.bin", FILE_BYTES);
        String sending = root.sendSlowly(file);
        Interior victim = fleet.interiorReceiving(root, file, 0.1);

        Instant killedAt = Instant.now();
        victim.node().kill();

        for (NodeProcess child : victim.children()) {
            JsonNode change = child.awaitMoveFrom(victim.node(), killedAt);
            assertThat(change.path("cause").asText()).as(child.output()).isEqualTo("PARENT_LOST");
            assertThat(change.path("to").isNull()).isFalse();
        }
        root.hurry(sending);
        for (NodeProcess node : fleet.without(root, victim.node())) {
            ProcessFleet.awaitFile(node, file);
        }
        victim.node().start().awaitTreeOf(5);
        ProcessFleet.awaitFile(victim.node(), file);
        victim.node()
                .awaitTransfer("its end", file, t -> t.path("state").asText().equals("COMPLETE"));
        JsonNode transfer = victim.node().transfer(file);
        assertThat(transfer.path("resumedBytes").asLong()).isPositive();
        assertThat(transfer.path("bytesReceived").asLong()
                        - transfer.path("duplicateBytes").asLong())
                .isEqualTo(FILE_BYTES - transfer.path("resumedBytes").asLong());
        assertThat(transfer.path("bytesReceived").asLong())
                .isLessThanOrEqualTo(FILE_BYTES - transfer.path("resumedBytes").asLong());
    }

    /** With a single peer, a duplicate can only come from the resumption, not from a change of upstream. */
    @Test
    void aKilledNodeReceivesNoChunkAgain(@TempDir Path own) throws Exception {
        try (ProcessFleet pair = ProcessFleet.withEdges(own, 2, SETTINGS).startAll()) {
            NodeProcess source = pair.node("n1");
            NodeProcess victim = pair.node("n2");
            Path file = pair.randomFile("killed.bin", FILE_BYTES);
            String sending = source.sendSlowly(file);
            ProcessFleet.awaitPart(victim, file, 0.1);

            victim.kill();
            source.hurry(sending);
            victim.start().awaitTreeOf(2);

            ProcessFleet.awaitFile(victim, file);
            victim.awaitTransfer("its end", file, t -> t.path("state").asText().equals("COMPLETE"));
            JsonNode transfer = victim.transfer(file);
            assertThat(transfer.path("resumedBytes").asLong()).isPositive();
            assertThat(transfer.path("bytesReceived").asLong())
                    .isEqualTo(FILE_BYTES - transfer.path("resumedBytes").asLong());
        }
    }

    @Test
    void aNodeThatIsKilledWhileADirectoryComesHasTheFormerVersionUntilTheNewOneIsThere() throws Exception {
        NodeProcess root = fleet.root();
        NodeProcess victim = fleet.interior(root).node();
        Path app = Files.createDirectory(directory.resolve("app"));
        root.send(version(app, 1));
        for (NodeProcess node : fleet.without(root)) {
            awaitVersion(node, 1);
        }
        String sending = root.sendSlowly(version(app, 2));
        // Both versions have the same name, and the first one is already complete.
        Predicate<JsonNode> isSecond =
                t -> sending.equals("/v1/transfers/" + t.path("id").asText());
        victim.awaitTransfer("version 2", app, isSecond);
        ProcessFleet.awaitPart(victim, app, 0.1);

        victim.kill();

        assertVersion(victim, 1);
        root.hurry(sending);
        victim.start().awaitTreeOf(5);
        for (NodeProcess node : fleet.without(root)) {
            awaitVersion(node, 2);
        }
        assertThat(victim.get("/v1/transfers").path("transfers"))
                .filteredOn(isSecond)
                .singleElement()
                .matches(t -> t.path("resumedBytes").asLong() > 0, "has resumed");
    }

    /** Writes the number at both ends of each file, with incompressible bytes between. */
    private static Path version(Path app, int number) throws IOException {
        byte[] content = new byte[100_000];
        Random random = new Random(number);
        for (int file = 0; file < FILE_BYTES / content.length; file++) {
            random.nextBytes(content);
            content[0] = (byte) number;
            content[content.length - 1] = (byte) number;
            Files.write(app.resolve("file-" + file), content);
        }
        return app;
    }

    private static void awaitVersion(NodeProcess node, int number) {
        Awaitility.await(node.name + " has version " + number)
                .ignoreExceptions()
                .untilAsserted(() -> assertVersion(node, number));
    }

    private static void assertVersion(NodeProcess node, int number) throws IOException {
        Path version = node.received("app").toRealPath();
        for (int file = 0; file < FILE_BYTES / 100_000; file++) {
            byte[] content = Files.readAllBytes(version.resolve("file-" + file));
            assertThat(content).hasSize(100_000).startsWith(number).endsWith(number);
        }
    }

    @Test
    void aSourceThatWasKilledSendsTheFileAgainAndTheOthersGoOnWithWhatTheyHave() throws Exception {
        // Not the first seed, which is the root: started again on a busy machine, it may found a cluster of its own,
        // and that
        // takes a while to mend.
        NodeProcess source = fleet.without(fleet.root()).get(0);
        Path file = fleet.randomFile("again.bin", FILE_BYTES + 3);
        source.sendSlowly(file);
        for (NodeProcess receiver : fleet.without(source)) {
            ProcessFleet.awaitPart(receiver, file, 0.1);
        }

        source.kill();
        source.start().awaitTreeOf(5);
        String again = source.sendSlowly(file);

        for (NodeProcess receiver : fleet.without(source)) {
            receiver.awaitTransfer(
                    "what it took up", file, t -> t.path("resumedBytes").asLong() > 0);
        }
        source.hurry(again);
        for (NodeProcess receiver : fleet.without(source)) {
            ProcessFleet.awaitFile(receiver, file);
        }
        // On offer, it would be one more transfer of whoever the next test starts again.
        assertThat(source.post(again + "/cancel", "").statusCode()).isEqualTo(200);
    }

    @Test
    void theChildrenOfAFrozenNodeMoveAwayAndItFinishesWhenItThaws() throws Exception {
        freeze("frozen-1.bin");
    }

    @Test
    @Tag("measured")
    void theChildrenOfAFrozenNodeMoveAwayQuickly() throws Exception {
        assertThat(freeze("frozen-2.bin"))
                .as("time until all children have another parent")
                .isLessThan(MOVED_WITHIN);
    }

    /** Freezes a node in mid-transfer until all others have the file. @return the longest time that a child of it took to move away */
    private static Duration freeze(String fileName) throws Exception {
        NodeProcess root = fleet.root();
        Path file = fleet.randomFile(fileName, FILE_BYTES + 1);
        String sending = root.sendSlowly(file);
        Interior frozen = fleet.interiorReceiving(root, file, 0.1);

        Instant frozenAt = Instant.now();
        frozen.node().signal("STOP");

        Duration slowest = Duration.ZERO;
        for (NodeProcess child : frozen.children()) {
            JsonNode change = child.awaitMoveFrom(frozen.node(), frozenAt);
            Duration took =
                    Duration.between(frozenAt, Instant.parse(change.path("at").asText()));
            slowest = took.compareTo(slowest) > 0 ? took : slowest;
        }
        root.hurry(sending);
        for (NodeProcess node : fleet.without(root, frozen.node())) {
            ProcessFleet.awaitFile(node, file);
        }
        frozen.node().signal("CONT");
        ProcessFleet.awaitFile(frozen.node(), file);
        root.awaitTreeOf(5);
        return slowest;
    }

    @Test
    void aNodeThatIsToldToEndMovesItsChildrenFirst() throws Exception {
        NodeProcess root = fleet.root();
        Interior leaver = fleet.interior(root);

        Instant toldAt = Instant.now();
        leaver.node().signal("TERM");

        assertThat(leaver.node().exitCode()).isZero();
        root.awaitTreeOf(4);
        for (NodeProcess child : leaver.children()) {
            JsonNode change = child.awaitMoveFrom(leaver.node(), toldAt);
            assertThat(change.path("cause").asText()).as(child.output()).isEqualTo("PARENT_LEFT");
            assertThat(change.path("detachedMillis").asDouble()).isZero();
        }
        leaver.node().start();
        root.awaitTreeOf(5);
    }

    private static void awaitLimit(NodeProcess node, Path file, String limit) {
        long bitsPerSecond = BitRate.parse(limit).bitsPerSecond();
        node.awaitTransfer(
                "a limit of " + limit, file, t -> t.path("limitBitsPerSecond").asLong() == bitsPerSecond);
    }

    @Test
    void aTransferIsLimitedAndCancelledWhileItRunsAndNotAfterwards() throws Exception {
        NodeProcess root = fleet.root();
        Path file = fleet.randomFile("cancelled.bin", FILE_BYTES + 2);
        // The transfer must not finish, so it would take minutes at either limit.
        String path = root.sendAt("800kbit", file);
        for (NodeProcess node : fleet.all()) {
            awaitLimit(node, file, "800kbit");
        }
        ProcessFleet.awaitPart(fleet.without(root).get(0), file, 0.01);

        assertThat(root.post(path + "/limit", "{\"limit\": \"400kbit\"}").statusCode())
                .isEqualTo(200);
        for (NodeProcess node : fleet.all()) {
            awaitLimit(node, file, "400kbit");
        }
        assertThat(root.post(path + "/cancel", "").statusCode()).isEqualTo(200);

        for (NodeProcess node : fleet.all()) {
            node.awaitTransfer("its end", file, t -> t.path("state").asText().equals("ENDED"));
            assertThat(node.received("cancelled.bin")).doesNotExist();
        }
        HttpResponse<String> late = root.post(path + "/limit", "{\"limit\": \"0\"}");
        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("cancelled.bin has ended: cancelled by an operator");
    }

    @Test
    void aSecondNodeOfTheSameStateDirectoryIsToldWhoHasIt() throws Exception {
        NodeProcess first = fleet.all().get(4);
        NodeProcess second = new NodeProcess("twin", directory.resolve("twin"), """
                banyan { name = "twin", state-directory = "%s", link.port = 0 }
                """.formatted(
                        directory.resolve(first.name).resolve("state")));

        second.start();

        assertThat(second.exitCode()).isEqualTo(1);
        assertThat(second.output()).contains("process " + first.pid(), "banyan.state-directory");
        assertThat(first.isAlive()).isTrue();
    }
}
