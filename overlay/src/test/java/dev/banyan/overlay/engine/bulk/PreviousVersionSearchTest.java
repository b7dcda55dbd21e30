package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A receiver whose directory has an earlier version of the file. */
@Tag("long")
class PreviousVersionSearchTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 6 * 1024 * 1024 + 7;

    private byte[] content;
    private Path original;
    private TransferNode source;

    @BeforeEach
    void startSource() throws IOException {
        content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        original = Files.write(root.resolve("file"), content);
        source = node("source");
    }

    private TransferNode nodeThatHas(String name, byte[] previous) throws IOException {
        TransferNode node = node(name);
        Files.write(node.directory.resolve("file"), previous);
        return node;
    }

    /** The content without some bytes, and with others in their place. */
    private byte[] replaced(int from, int bytes, int by) {
        byte[] previous = new byte[FILE_BYTES - bytes + by];
        System.arraycopy(content, 0, previous, 0, from);
        System.arraycopy(content, from + bytes, previous, from + by, FILE_BYTES - from - bytes);
        return previous;
    }

    private void receivesWithAtMost(TransferNode member, int chunks) throws IOException {
        await(member.id.toString()).until(member::isVerified);
        assertSameContent(member.file(), original);
        assertThat(member.snapshot().stats().receivedBytes()).isLessThanOrEqualTo((long) chunks * CHUNK_BYTES);
        try (Stream<Path> files = Files.list(member.directory)) {
            assertThat(files).containsExactly(member.file());
        }
    }

    @Test
    void whatWasInsertedIsFetchedAndNothingBehindIt() throws Exception {
        TransferNode member = nodeThatHas("member", replaced(100, 10, 0));
        member.receive(source.send(original, CHUNK_BYTES), source);
        receivesWithAtMost(member, 1);
    }

    @Test
    void changesInPlaceCostTheirChunks() throws Exception {
        byte[] previous = content.clone();
        for (int at : new int[] {0, FILE_BYTES / 3, FILE_BYTES / 2}) {
            previous[at] ^= 1;
        }
        TransferNode member = nodeThatHas("member", previous);
        member.receive(source.send(original, CHUNK_BYTES), source);
        receivesWithAtMost(member, 3);
    }

    @Test
    void aMemberWithoutAnEarlierVersionPassesOnTheDigestsThatAnotherNeeds() throws Exception {
        TransferNode relay = node("relay");
        TransferNode member = nodeThatHas("member", replaced(10, 1, 5));
        TransferHeader header = source.send(original, CHUNK_BYTES);
        // Holds back the relay's chunks while the member searches its disk.
        source.actor().limit(500_000);
        relay.receive(header, source);
        member.receive(header, relay);
        receivesWithAtMost(member, 1);
        assertThat(relay.isVerified())
                .as("the digests came long before its chunks")
                .isFalse();
        source.actor().limit(0);
        receivesWithAtMost(relay, FILE_BYTES / CHUNK_BYTES + 2);
    }

    @Test
    void oneOfManyEqualChunksIsEnough() throws Exception {
        Arrays.fill(content, FILE_BYTES / 2, FILE_BYTES, (byte) 0);
        Files.write(original, content);
        TransferNode member = nodeThatHas("member", Arrays.copyOf(content, FILE_BYTES / 2 + 2 * CHUNK_BYTES));
        member.receive(source.send(original, CHUNK_BYTES), source);
        receivesWithAtMost(member, 1);
    }

    @Test
    void anotherFileOfTheNameIsReplaced() throws Exception {
        byte[] another = new byte[FILE_BYTES / 2];
        Arrays.fill(another, (byte) 7);
        TransferNode member = nodeThatHas("member", another);
        member.receive(source.send(original, CHUNK_BYTES), source);
        receivesWithAtMost(member, FILE_BYTES / CHUNK_BYTES + 2);
    }
}
