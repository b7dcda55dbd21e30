package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that ends in mid-transfer and is started again under its name, with the same receive directory. */
@Tag("long")
class NodeResumeTest {
    private static final int FILE_BYTES = 6_000_000;

    @TempDir
    Path directory;

    @Test
    void aNodeThatCrashedGoesOnWhereItWas() throws Exception {
        assertGoesOnAfter(Overlay::crash);
    }

    @Test
    void aNodeThatWasClosedGoesOnWhereItWas() throws Exception {
        assertGoesOnAfter(Overlay::close);
    }

    private void assertGoesOnAfter(Consumer<Overlay> end) throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), NodeResumeTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            String leaf = chain.get(2);
            Path file = nodes.file("payload.bin", FILE_BYTES);
            Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
            party.awaitBegun(leaf, 0.1);

            end.accept(nodes.node(leaf));
            nodes.start(
                    leaf,
                    s -> inAChain(s)
                            .with(
                                    "banyan.bulk.receive-directory",
                                    party.target(leaf).toString()));
            party.add(leaf);
            awaitTakenUp(party, leaf);
            transfer.limit(0);

            await("the file at " + leaf)
                    .until(() -> party.at(leaf).transfers().stream()
                            .anyMatch(status -> status.state() == TransferStatus.State.COMPLETE));
            party.assertReceived(file, leaf);
            assertThat(party.target(leaf))
                    .isDirectoryNotContaining(path -> path.toString().endsWith(".state"));
            TransferStatus status = party.at(leaf).transfers().get(0);
            assertThat(status.verifiedBytes()).isEqualTo(FILE_BYTES);
            assertThat(status.bytesReceived() - status.duplicateBytes())
                    .isLessThanOrEqualTo(FILE_BYTES - status.resumedBytes());
            assertThat(Nodes.results(transfer)).as("one result per name").containsOnlyKeys(chain.get(1), leaf);
        }
    }

    @Test
    void aFileThatItsSourceSendsAnewAfterACrashIsTakenUpWhereItWas() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), NodeResumeTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            String sender = chain.get(2);
            String[] receivers = {chain.get(0), chain.get(1)};
            Path file = nodes.file("payload.bin", FILE_BYTES);
            party.at(sender).send(file, Nodes.SLOWLY);
            for (String receiver : receivers) {
                party.awaitBegun(receiver, 0.1);
            }

            nodes.node(sender).crash();
            nodes.start(sender, NodeResumeTest::inAChain);
            party.add(sender);
            await("a place below the others for " + sender)
                    .until(() -> party.tree(sender).parent().isPresent());
            Transfer again = party.at(sender).send(file);
            Nodes.assertVerified(again, receivers);

            party.assertReceived(file, receivers);
            for (String receiver : receivers) {
                List<TransferStatus> transfers = party.at(receiver).transfers();
                assertThat(transfers).hasSize(2);
                assertThat(transfers.get(0).detail()).contains("superseded by a newer payload.bin");
                assertThat(transfers.get(1).resumedBytes())
                        .as("not sent again to " + receiver + ", however slow its disk is")
                        .isGreaterThan(FILE_BYTES / 20);
                assertThat(party.target(receiver))
                        .isDirectoryNotContaining(path -> path.toString().endsWith(".part"));
            }
        }
    }

    @Test
    void aFileThatItsSourceSendsAnewIsNotSentToWhoHasIt() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), NodeResumeTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            String sender = chain.get(2);
            String[] receivers = {chain.get(0), chain.get(1)};
            Path file = nodes.file("payload.bin", FILE_BYTES);
            Nodes.assertVerified(party.at(sender).send(file), receivers);
            List<Object> before = new ArrayList<>();
            for (String receiver : receivers) {
                before.add(identity(party, receiver));
            }

            nodes.node(sender).crash();
            FileTime touched = FileTime.from(Instant.parse("2020-02-02T02:02:02Z"));
            Files.setLastModifiedTime(file, touched);
            nodes.start(sender, NodeResumeTest::inAChain);
            party.add(sender);
            await("a place below the others for " + sender)
                    .until(() -> party.tree(sender).parent().isPresent());
            Transfer again = party.at(sender).send(file);
            Nodes.assertVerified(again, receivers);

            assertThat(again.progressNow().bytesSent()).isZero();
            for (int i = 0; i < receivers.length; i++) {
                List<TransferStatus> transfers = party.at(receivers[i]).transfers();
                assertThat(transfers).hasSize(2);
                assertThat(transfers.get(1).bytesReceived()).isZero();
                assertThat(identity(party, receivers[i])).as("the same file").isEqualTo(before.get(i));
                assertThat(Files.getLastModifiedTime(party.target(receivers[i]).resolve("payload.bin")))
                        .isEqualTo(touched);
                assertThat(party.target(receivers[i]))
                        .isDirectoryNotContaining(path -> path.toString().endsWith(".part"));
            }
        }
    }

    private static Object identity(Nodes.Party party, String member) throws IOException {
        Path file = party.target(member).resolve("payload.bin");
        return String.valueOf(
                Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    /** While the rest still comes slowly: what comes before it is found need not be found. */
    private static void awaitTakenUp(Nodes.Party party, String member) {
        await("a part of the file that " + member + " had")
                .until(() -> party.at(member).transfers().stream()
                        .anyMatch(transfer -> transfer.resumedBytes() > FILE_BYTES / 20));
    }

    static OverlaySettings inAChain(OverlaySettings settings) {
        return settings.with("banyan.tree.fan-out", 1).with("banyan.bulk.compare-patience", "1 minute");
    }
}
