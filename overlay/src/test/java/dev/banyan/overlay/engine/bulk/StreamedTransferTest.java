package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream on its way from its source to a chain of receivers, over real links and to real files. */
@Tag("long")
class StreamedTransferTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final long MOST_BYTES = 1L << 33;

    private final byte[] content = new byte[200 * CHUNK_BYTES + 7];
    private TransferNode source;
    private TransferNode.Streamed stream;

    @BeforeEach
    void begin() throws IOException {
        new Random(1).nextBytes(content);
        source = node("source");
        stream = source.stream("file", CHUNK_BYTES, MOST_BYTES, 1);
    }

    private TransferNode receiver(String name, TransferNode parent) throws IOException {
        TransferNode receiver = node(name);
        receiver.receive(stream.header(), parent);
        return receiver;
    }

    private void append(int from, int to) throws IOException {
        stream.file().append(ByteBuffer.wrap(content, from, to - from));
    }

    private static void awaitBytes(TransferNode node, long bytes) {
        await(node.id.toString()).until(() -> node.snapshot().verifiedBytes() == bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 200 * CHUNK_BYTES, 200 * CHUNK_BYTES + 7})
    void arrivesWholeWhereverItEnds(int bytes) throws Exception {
        TransferNode first = receiver("first", source);
        TransferNode second = receiver("second", first);
        append(0, bytes);
        stream.file().end();

        TransferNode late = receiver("late", second);
        for (TransferNode node : List.of(first, second, late)) {
            await(node.id.toString()).until(node::isVerified);
            assertThat(Files.readAllBytes(node.file())).isEqualTo(Arrays.copyOf(content, bytes));
            assertThat(names(node.directory)).containsExactly("file");
            assertThat(node.snapshotAtEnd().fileBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void isAtTheLastReceiverAsFarAsItHasCome() throws Exception {
        TransferNode first = receiver("first", source);
        TransferNode second = receiver("second", first);
        append(0, 10 * CHUNK_BYTES + 100);
        awaitBytes(second, 10 * CHUNK_BYTES);
        assertThat(second.snapshot().fileBytes()).isEqualTo(10 * CHUNK_BYTES);
        assertThat(names(second.directory)).hasSize(2).allMatch(name -> name.startsWith(".file."));

        append(10 * CHUNK_BYTES + 100, content.length);
        stream.file().end();
        await().until(second::isVerified);
        assertThat(second.file()).hasBinaryContent(content);
    }

    @Test
    void aReceiverThatStartsAgainGoesOnWithWhatItHas() throws Exception {
        TransferNode first = receiver("first", source);
        append(0, 50 * CHUNK_BYTES);
        awaitBytes(first, 50 * CHUNK_BYTES);
        first.actor().cancel("the node stops", true);
        first.ended.get(SOON.toSeconds(), TimeUnit.SECONDS);
        append(50 * CHUNK_BYTES, 90 * CHUNK_BYTES);

        TransferNode again = node("again");
        for (String name : names(first.directory)) {
            Files.copy(first.directory.resolve(name), again.directory.resolve(name));
        }
        again.receive(stream.header(), source);
        awaitBytes(again, 90 * CHUNK_BYTES);
        assertThat(again.snapshot().resumedBytes()).isEqualTo(50 * CHUNK_BYTES);
        append(90 * CHUNK_BYTES, content.length);
        stream.file().end();
        await().until(again::isVerified);
        assertThat(again.file()).hasBinaryContent(content);
        assertThat(again.snapshotAtEnd().stats().receivedBytes()).isEqualTo(content.length - 50 * CHUNK_BYTES);
    }

    /** What was sent first under the name was longer, and began alike. */
    @Test
    void aShorterStreamTakesUpWhatALongerOneHasLeft() throws Exception {
        TransferNode first = receiver("first", source);
        append(0, 100 * CHUNK_BYTES);
        awaitBytes(first, 100 * CHUNK_BYTES);
        first.actor().cancel("another is sent", true);
        first.ended.get(SOON.toSeconds(), TimeUnit.SECONDS);

        TransferNode sender = node("source");
        TransferNode.Streamed next = sender.stream("file", CHUNK_BYTES, MOST_BYTES, 2);
        TransferNode again = node("again");
        for (String name : names(first.directory)) {
            Files.copy(first.directory.resolve(name), again.directory.resolve(name));
        }
        next.file().append(ByteBuffer.wrap(content, 0, 30 * CHUNK_BYTES + 5));
        next.file().end();
        again.receive(next.header(), sender);
        await().until(again::isVerified);
        assertThat(again.file()).hasBinaryContent(Arrays.copyOf(content, 30 * CHUNK_BYTES + 5));
    }

    @Test
    void isNotSentToAMemberThatHasTheSameFileAlready() throws Exception {
        TransferNode member = node("member");
        Files.write(member.directory.resolve("file"), content);
        member.receive(stream.header(), source);
        append(0, content.length);
        stream.file().end();
        await().until(member::isVerified);
        assertThat(member.snapshotAtEnd().stats().receivedBytes()).isZero();
        assertThat(names(member.directory)).containsExactly("file");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30 * CHUNK_BYTES, 30 * CHUNK_BYTES + 5, 200 * CHUNK_BYTES, 250 * CHUNK_BYTES})
    void takesTheBeginOfAFormerFileOfAnotherLength(int previousBytes) throws Exception {
        TransferNode member = node("member");
        Files.write(member.directory.resolve("file"), Arrays.copyOf(content, previousBytes));
        member.receive(stream.header(), source);
        append(0, content.length);
        stream.file().end();
        await().until(member::isVerified);
        assertThat(member.file()).hasBinaryContent(content);
        assertThat(names(member.directory)).containsExactly("file");
        int same = previousBytes > content.length ? content.length : previousBytes / CHUNK_BYTES * CHUNK_BYTES;
        assertThat(member.snapshotAtEnd().stats().receivedBytes()).isEqualTo(content.length - same);
    }

    @Test
    void leavesNothingWhereItBreaksOff() throws Exception {
        TransferNode first = receiver("first", source);
        append(0, 10 * CHUNK_BYTES);
        awaitBytes(first, 10 * CHUNK_BYTES);
        stream.file().fail("the producer is gone");
        await().until(() ->
                source.states.stream().anyMatch(state -> state.equals(new MemberState.Failed("the producer is gone"))));
        // As the directory has it end there.
        first.actor().cancel("the source failed: the producer is gone", false);
        first.ended.get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(names(first.directory)).isEmpty();
    }
}
