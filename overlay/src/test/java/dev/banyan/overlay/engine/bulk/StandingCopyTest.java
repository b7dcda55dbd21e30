package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A receiver whose directory has a file of the name and size already. */
@Tag("long")
class StandingCopyTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 5 * 1024 * 1024 + 7;
    private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2020-02-02T20:20:20Z"));

    private byte[] content;
    private Path original;
    private TransferNode source;
    private TransferNode member;

    @BeforeEach
    void startTwo() throws IOException {
        content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        original = Files.write(root.resolve("file"), content);
        source = node("source");
        member = node("member");
    }

    /** The member has a file of the name, written long ago. */
    private Path has(byte[] bytes) throws IOException {
        Path file = Files.write(member.directory.resolve("file"), bytes);
        return Files.setLastModifiedTime(file, LONG_AGO);
    }

    private byte[] edited(int at) {
        byte[] edited = content.clone();
        edited[at] ^= 1;
        return edited;
    }

    private static Object identity(Path file) throws IOException {
        return String.valueOf(
                Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    @Test
    void theFileThatIsSentIsRecognisedKeptAndPassedOn() throws Exception {
        Path there = has(content);
        Object before = identity(there);
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.receive(header, source);
        awaitVerified(member);

        assertThat(identity(there)).isEqualTo(before);
        assertThat(Files.getLastModifiedTime(there))
                .as("that of the original")
                .isEqualTo(Files.getLastModifiedTime(original));
        assertThat(names(member.directory)).containsExactly("file");
        assertThat(member.snapshot().stats().receivedBytes()).isZero();
        assertThat(member.snapshot().resumedBytes()).isEqualTo(FILE_BYTES);
        assertThat(member.snapshot().verifiedBytes()).isEqualTo(FILE_BYTES);

        TransferNode child = node("child");
        child.receive(header, member);
        awaitVerified(child);
        assertSameContent(child.file(), original);
        assertThat(source.recount().sentBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, FILE_BYTES / 2, FILE_BYTES - 1})
    void aFileThatWasEditedIsReplaced(int at) throws Exception {
        has(edited(at));
        member.receive(source.send(original, CHUNK_BYTES), source);
        awaitVerified(member);

        assertSameContent(member.file(), original);
        assertThat(Files.getLastModifiedTime(member.file())).isEqualTo(Files.getLastModifiedTime(original));
        assertThat(names(member.directory)).containsExactly("file");
        assertThat(member.snapshot().stats().receivedBytes()).isBetween(1L, (long) FILE_BYTES);
    }

    @Test
    void aFileThatWasEditedStaysUntilTheNewOneIsThere() throws Exception {
        byte[] edited = content.clone();
        byte[] half = new byte[FILE_BYTES / 2];
        new Random(2).nextBytes(half);
        System.arraycopy(half, 0, edited, half.length, half.length);
        has(edited);
        TransferHeader header = source.send(original, CHUNK_BYTES);
        source.actor().limit(1_000_000);
        member.receive(header, source);
        await().until(() -> member.snapshot().stats().receivedBytes() > 0);
        member.actor().cancel("ended by its source", false);
        await().until(member.ended::isDone);

        assertThat(Files.readAllBytes(member.directory.resolve("file"))).isEqualTo(edited);
        assertThat(names(member.directory)).containsExactly("file");
    }

    @Test
    void aLinkToTheFileThatIsSentIsReplacedByAFile() throws Exception {
        Path elsewhere = Files.write(root.resolve("elsewhere"), content);
        Files.createSymbolicLink(member.directory.resolve("file"), elsewhere);
        member.receive(source.send(original, CHUNK_BYTES), source);
        awaitVerified(member);

        assertThat(Files.isSymbolicLink(member.file())).isFalse();
        assertSameContent(member.file(), original);
    }

    @Test
    void aFileThatCameWithItsAnnouncementIsRecognisedToo() throws Exception {
        content = new byte[20_000];
        Files.write(original, content);
        Path there = has(content);
        Object before = identity(there);
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.receive(header, member.directory, source.id, Optional.of(new InlineContent(content)), FileOpener.SYSTEM);
        awaitVerified(member);

        assertThat(identity(there)).isEqualTo(before);
        assertThat(names(member.directory)).containsExactly("file");
    }

    @Test
    void anEmptyFileIsRecognisedToo() throws Exception {
        Files.write(original, new byte[0]);
        Path there = has(new byte[0]);
        Object before = identity(there);
        member.receive(source.send(original, CHUNK_BYTES), source);
        awaitVerified(member);

        assertThat(identity(there)).isEqualTo(before);
        assertThat(names(member.directory)).containsExactly("file");
    }

    @Test
    void aFileThatIsRemovedWhileItIsComparedFailsTheMember() throws Exception {
        Path there = has(content);
        CountDownLatch comparing = new CountDownLatch(1);
        CountDownLatch removed = new CountDownLatch(1);
        member.receive(
                source.send(original, CHUNK_BYTES), member.directory, source.id, waiting(there, comparing, removed));
        member.dial(source);
        assertThat(comparing.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        Files.delete(there);
        removed.countDown();

        await().untilAsserted(() -> assertThat(member.states)
                .last()
                .asString()
                .contains("was replaced or removed during the transfer", "send it again"));
    }

    /** A disk that says when the file is read, and waits before it does. */
    private static FileOpener waiting(Path file, CountDownLatch reading, CountDownLatch mayRead) {
        return (path, options, attributes) -> {
            FileChannel channel = FileChannel.open(path, options, attributes);
            return !path.equals(file)
                    ? channel
                    : new ForwardingChannel(channel) {
                        @Override
                        public int read(ByteBuffer target, long position) throws IOException {
                            reading.countDown();
                            try {
                                mayRead.await();
                            } catch (InterruptedException e) {
                                throw new IOException("interrupted", e);
                            }
                            return super.read(target, position);
                        }
                    };
        };
    }
}
