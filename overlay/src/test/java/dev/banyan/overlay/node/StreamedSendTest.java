package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.DelayOverflowStrategy;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams between real nodes, which leave while the rest still comes. Each test has a group of its own. */
@Tag("long")
class StreamedSendTest {
    private static final int MEGABYTE = 1 << 20;

    @TempDir
    static Path directory;

    private static Path spool;
    private static Nodes nodes;

    private final byte[] content = new byte[5 * MEGABYTE + 17];

    /** Takes what the producer has, piece by piece. */
    private static final class Producer {
        final SourceQueueWithComplete<ByteString> queue;
        final CompletableFuture<Transfer> sent;

        Producer(Group group, String fileName, SendOptions options) {
            CompletableFuture<SourceQueueWithComplete<ByteString>> ready = new CompletableFuture<>();
            Source<ByteString, ?> source = Source.<ByteString>queue(100, OverflowStrategy.backpressure())
                    .mapMaterializedValue(queue -> {
                        ready.complete(queue);
                        return queue;
                    });
            this.sent = group.send(fileName, source, options).toCompletableFuture();
            this.queue = ready.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
        }

        void give(byte[] bytes, int from, int to) {
            queue.offer(ByteString.fromArray(Arrays.copyOfRange(bytes, from, to)));
        }
    }

    @BeforeAll
    static void start() throws IOException {
        spool = Files.createDirectory(directory.resolve("spool"));
        nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c", "d"),
                        s -> s.with("banyan.tree.fan-out", 2).with("banyan.bulk.spool.directory", spool.toString()));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    StreamedSendTest() {
        new Random(5).nextBytes(content);
    }

    private static TransferStatus only(Group group) {
        List<TransferStatus> transfers = group.transfers();
        return transfers.isEmpty() ? null : transfers.get(0);
    }

    private static void awaitBytes(Nodes.Party party, long bytes, String... members) {
        for (String member : members) {
            await(member).until(() -> {
                TransferStatus status = only(party.at(member));
                return status != null && status.verifiedBytes() >= bytes;
            });
        }
    }

    private static List<Path> files(Path in) throws IOException {
        try (Stream<Path> files = Files.list(in)) {
            return files.toList();
        }
    }

    @Test
    void allHaveWhatHasComeWhileTheProducerRests() throws Exception {
        Nodes.Party party = nodes.party("resting", "a", "b", "c").receiveEverywhere();
        Producer producer = new Producer(party.at("a"), "dump", SendOptions.defaults());
        producer.give(content, 0, 2 * MEGABYTE);

        awaitBytes(party, 2 * MEGABYTE, "b", "c");
        assertThat(producer.sent).isNotDone();
        assertThat(party.target("b").resolve("dump")).doesNotExist();
        TransferStatus atSource = only(party.at("a"));
        assertThat(atSource.state()).isEqualTo(TransferStatus.State.SENDING);
        assertThat(atSource.fileBytes()).isEqualTo(2 * MEGABYTE);

        // Before it is attached, because the running transfer is announced to it at once.
        Path target = Files.createDirectories(party.target("d"));
        nodes.node("d").member("resting").receiveInto(target);
        party.add("d");
        producer.give(content, 2 * MEGABYTE, content.length);
        producer.queue.complete();
        Transfer transfer = producer.sent.get(SOON.toSeconds(), TimeUnit.SECONDS);
        Nodes.assertVerified(transfer, "b", "c", "d");
        assertThat(transfer.progressNow().fileBytes()).isEqualTo(content.length);
        for (String member : List.of("b", "c", "d")) {
            assertThat(party.target(member).resolve("dump")).hasBinaryContent(content);
            assertThat(only(party.at(member)).fileBytes()).isEqualTo(content.length);
        }
        assertThat(spool).isEmptyDirectory();
    }

    @Test
    void whatBreaksOffIsAFileNowhereAndAllAreToldWhy() throws Exception {
        Nodes.Party party = nodes.party("broken", "a", "b", "c").receiveEverywhere();
        Producer producer = new Producer(party.at("a"), "dump", SendOptions.defaults());
        producer.give(content, 0, MEGABYTE);
        awaitBytes(party, MEGABYTE, "b", "c");
        producer.queue.fail(new IllegalStateException("the database has gone"));

        assertThat(producer.sent)
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("cannot send dump: the input failed")
                .withMessageContaining("the database has gone");
        for (String member : List.of("b", "c")) {
            await(member).until(() -> only(party.at(member)).state() == TransferStatus.State.ENDED);
            assertThat(only(party.at(member)).detail()).contains("the database has gone");
            await(member).until(() -> files(party.target(member)).isEmpty());
        }
    }

    @Test
    void whoeverLeavesTheGroupBeforeTheFirstChunkIsToldThat() throws Exception {
        Nodes.Party party = nodes.party("left", "a", "b");
        Producer producer = new Producer(party.at("a"), "dump", SendOptions.defaults());
        party.at("a").leave().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
        producer.give(content, 0, MEGABYTE);
        assertThat(producer.sent)
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .withMessageStartingWith("cannot send dump to group left: ");
    }

    @Test
    void isCancelledLikeAnyTransferThoughItsProducerRests() throws Exception {
        Nodes.Party party = nodes.party("cancelled", "a", "b").receiveEverywhere();
        CompletableFuture<Transfer> begun = new CompletableFuture<>();
        Source<ByteString, ?> restless =
                Source.single(ByteString.fromArray(content)).concat(Source.maybe());
        CompletableFuture<Transfer> sent = ((GroupMember) party.at("a"))
                .send("dump", restless, SendOptions.defaults(), begun::complete)
                .toCompletableFuture();
        Transfer transfer = begun.get(SOON.toSeconds(), TimeUnit.SECONDS);
        awaitBytes(party, 5 * MEGABYTE, "b");
        transfer.cancel("nobody needs it");

        assertThat(sent).failsWithin(SOON).withThrowableThat().withMessageContaining("nobody needs it");
        assertThat(Nodes.results(transfer).get("b").outcome()).isEqualTo(MemberResult.Outcome.CANCELLED);
        await().until(() -> files(party.target("b")).isEmpty());
    }

    @Test
    void goesToThoseThatAreNamedAndWithinTheLimit() throws Exception {
        Nodes.Party party = nodes.party("some", "a", "b", "c").receiveEverywhere();
        Producer producer = new Producer(
                party.at("a"),
                "dump",
                SendOptions.defaults().withLimit(400_000_000).withReceivers(List.of("c")));
        producer.give(content, 0, content.length);
        producer.queue.complete();
        Transfer transfer = producer.sent.get(SOON.toSeconds(), TimeUnit.SECONDS);
        Nodes.assertVerified(transfer, "c");
        assertThat(party.target("c").resolve("dump")).hasBinaryContent(content);
        assertThat(party.target("b")).isEmptyDirectory();
        assertThat(only(party.at("a")).limitBitsPerSecond()).isEqualTo(400_000_000);
    }

    /** The admin API hands over an upload as the tail of a stream, which Pekko would by default cancel after 5 s. */
    @Test
    void anUploadSurvivesAStallBeforeItsFirstByte() throws Exception {
        Nodes.Party party = nodes.party("stalled").receiveEverywhere();
        Source<ByteString, ?> upload = Source.single(ByteString.fromString("late"))
                .prefixAndTail(0)
                .delay(Duration.ofSeconds(6), DelayOverflowStrategy.backpressure())
                .flatMapConcat(Pair::second);

        Transfer transfer = party.at("a")
                .send("late.txt", upload, SendOptions.defaults())
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);

        Nodes.assertVerified(transfer, "b", "c", "d");
        assertThat(party.target("d").resolve("late.txt")).hasContent("late");
    }
}
