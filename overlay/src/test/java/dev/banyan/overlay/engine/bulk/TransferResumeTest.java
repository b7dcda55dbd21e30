package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static dev.banyan.overlay.Patience.SOON;
import static dev.banyan.overlay.engine.bulk.TransferNode.CONFIG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A receiver that begins where an earlier life, or an earlier transfer of the file, left an unfinished copy. */
@Tag("long")
class TransferResumeTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 5 * 1024 * 1024 + 7;

    private Path original;
    private TransferNode source;
    private TransferNode first;
    private TransferHeader header;

    /** The first life has received some of the file and is suspended in mid-transfer. */
    @BeforeEach
    void receiveAPart() throws Exception {
        byte[] content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        original = Files.write(root.resolve("file"), content);
        source = node("source");
        header = source.send(original, CHUNK_BYTES);
        first = node("first");
        StuckDisk stuck = new StuckDisk(FILE_BYTES / 2);
        first.receive(header, source, stuck);
        awaitReceived(first, FILE_BYTES / 4);
        first.actor().cancel("the node stops", true);
        stuck.release();
        await().until(first.ended::isDone);
        assertThat(first.isVerified()).isFalse();
        assertThat(names(first.directory)).hasSize(2);
    }

    @Test
    void onlyWhatIsMissingIsFetched() throws Exception {
        TransferNode again = restarted();
        again.receive(header, source);
        awaitVerified(again);

        assertSameContent(again.file(), original);
        assertThat(names(again.directory)).containsExactly("file");
        TransferSnapshot end = again.snapshot();
        assertThat(end.resumedBytes()).isGreaterThan(FILE_BYTES / 5).isLessThan(FILE_BYTES);
        assertThat(end.stats().receivedBytes()).isEqualTo(FILE_BYTES - end.resumedBytes());
        assertThat(end.verifiedBytes()).isEqualTo(FILE_BYTES);
        assertThat(end.verifiedChunks()).isEqualTo(header.chunkCount());
        assertThat(end.stats().rejectedChunks()).isZero();
    }

    @Test
    void aClaimedChunkThatIsWrongIsFetchedAgain() throws Exception {
        TransferNode again = restarted();
        int claimed = claimedChunks(again);
        flip(again, ".part", 5L * CHUNK_BYTES + 77);
        again.receive(header, source);
        awaitVerified(again);

        assertSameContent(again.file(), original);
        assertThat(again.snapshot().resumedBytes()).isEqualTo((claimed - 1L) * CHUNK_BYTES);
        assertThat(again.snapshot().stats().receivedBytes())
                .isEqualTo(FILE_BYTES - again.snapshot().resumedBytes());
    }

    @Test
    void aClaimIsNotBelieved() throws Exception {
        TransferNode again = restarted();
        int right = rightChunks(again);
        try (FileChannel state = FileChannel.open(left(again, ".state"), StandardOpenOption.WRITE)) {
            byte[] all = new byte[header.chunkCount()];
            Arrays.fill(all, (byte) 1);
            state.write(ByteBuffer.wrap(all), 64);
        }
        again.receive(header, source);
        awaitVerified(again);
        assertSameContent(again.file(), original);
        assertThat(again.snapshot().resumedBytes()).isEqualTo((long) right * CHUNK_BYTES);
    }

    @Test
    void aLaterTransferOfTheFileTakesUpWhatAnEarlierOneLeftAndPassesItOn() throws Exception {
        TransferNode again = restarted();
        long right = (long) rightChunks(again) * CHUNK_BYTES;
        TransferNode sender = sendAgainSlowly(again);
        TransferNode child = node("child");
        child.receive(again.actor().header(), again);
        awaitReceived(child, right - 1);
        sender.actor().limit(0);
        awaitVerified(again, child);

        assertSameContent(again.file(), original);
        assertSameContent(child.file(), original);
        assertThat(names(again.directory)).containsExactly("file");
        assertTookUp(again, right);
        assertThat(again.snapshot().verifiedChunks()).isEqualTo(header.chunkCount());
    }

    @Test
    void ofAFileThatHasChangedSinceOnlyWhatIsStillRightIsTakenUp() throws Exception {
        TransferNode again = restarted();
        byte[] content = Files.readAllBytes(original);
        for (int at = 0; at < FILE_BYTES; at += 10 * CHUNK_BYTES) {
            content[at] ^= 1;
        }
        Files.write(original, content);
        long right = (long) rightChunks(again) * CHUNK_BYTES;
        TransferNode sender = sendAgainSlowly(again);
        awaitReceived(again, right - 1);
        sender.actor().limit(0);
        awaitVerified(again);

        assertSameContent(again.file(), original);
        assertTookUp(again, right);
    }

    @Test
    void whatALaterTransferTookUpItsNextLifeHasAtOnce() throws Exception {
        TransferNode again = restarted();
        long right = (long) rightChunks(again) * CHUNK_BYTES;
        sendAgainSlowly(again);
        awaitReceived(again, right - 1);
        again.actor().cancel("the node stops", true);
        await().until(again.ended::isDone);
        TransferNode next = node("next");
        copyLeft(again, next);

        next.receive(again.actor().header(), next.directory, source.id, FileOpener.SYSTEM);
        awaitReceived(next, right - 1);
        assertThat(next.snapshot().links()).isZero();
    }

    /** The source was started again and sends the file in another transfer, at first hardly anything of it. */
    private TransferNode sendAgainSlowly(TransferNode to) throws IOException {
        TransferNode sender = node("source");
        TransferHeader anew = sender.send(original, CHUNK_BYTES, 2);
        sender.actor().limit(1_000_000);
        to.receive(anew, sender);
        return sender;
    }

    private static void assertTookUp(TransferNode node, long right) {
        TransferSnapshot end = node.snapshot();
        assertThat(end.resumedBytes()).isBetween(right * 3 / 4, right);
        assertThat(end.verifiedBytes()).isEqualTo(FILE_BYTES);
        assertThat(end.stats().receivedBytes() - end.stats().duplicateBytes())
                .isEqualTo(FILE_BYTES - end.resumedBytes());
        assertThat(end.stats().duplicateBytes()).isLessThan(right / 2);
        assertThat(end.stats().rejectedChunks()).isZero();
    }

    /** Chunks that are in the copy as they should be; there may be more than were claimed when the node stopped. */
    private int rightChunks(TransferNode node) throws IOException {
        byte[] whole = Files.readAllBytes(original);
        byte[] copy = Files.readAllBytes(left(node, ".part"));
        int right = 0;
        for (int end = CHUNK_BYTES; end <= copy.length; end += CHUNK_BYTES) {
            right += Arrays.equals(whole, end - CHUNK_BYTES, end, copy, end - CHUNK_BYTES, end) ? 1 : 0;
        }
        return right;
    }

    @Test
    void aTemporaryFileCutShortLosesItsEndOnly() throws Exception {
        TransferNode again = restarted();
        try (FileChannel part = FileChannel.open(left(again, ".part"), StandardOpenOption.WRITE)) {
            part.truncate(10L * CHUNK_BYTES + 1);
        }
        again.receive(header, source);
        awaitVerified(again);
        assertSameContent(again.file(), original);
        assertThat(again.snapshot().resumedBytes()).isEqualTo(10L * CHUNK_BYTES);
    }

    @Test
    void aCopyThatOnlyLacksItsNameIsFinishedWithoutALink() throws Exception {
        CountDownLatch synced = new CountDownLatch(1);
        CountDownLatch maySync = new CountDownLatch(1);
        TransferNode again = restarted();
        again.receive(header, again.directory, source.id, syncing(synced, maySync));
        again.dial(source);
        assertThat(synced.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        TransferNode late = node("late");
        copyLeft(again, late);
        maySync.countDown();
        awaitVerified(again);

        late.receive(header, late.directory, source.id, FileOpener.SYSTEM);
        awaitVerified(late);
        assertSameContent(late.file(), original);
        assertThat(names(late.directory)).containsExactly("file");
        assertThat(late.snapshot().stats().receivedBytes()).isZero();
        assertThat(late.snapshot().resumedBytes()).isEqualTo(FILE_BYTES);
    }

    /** A disk that says when a file is synced and waits before it does. */
    private static FileOpener syncing(CountDownLatch synced, CountDownLatch maySync) {
        return (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
            @Override
            public void force(boolean metaData) throws IOException {
                synced.countDown();
                waitFor(maySync);
                super.force(metaData);
            }
        };
    }

    private static void waitFor(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }

    @Test
    void aLinkThatOpensWhileTheCopyIsCheckedWorksWhenItIs() throws Exception {
        StuckReads stuck = new StuckReads();
        TransferNode again = restarted();
        again.receive(header, again.directory, source.id, stuck);
        again.dial(source);
        TransferNode child = node("child");
        child.receive(header, again);
        await().until(() -> stuck.reading.get() == 1);
        await().until(() -> again.snapshot().links() == 2);
        assertThat(again.snapshot().stats().receivedBytes()).isZero();

        stuck.released.countDown();
        awaitVerified(again, child);
        assertSameContent(child.file(), original);
        assertThat(again.snapshot().stats().receivedBytes())
                .isEqualTo(FILE_BYTES - again.snapshot().resumedBytes());
    }

    @Test
    void aTransferThatIsCancelledWhileItsCopyIsCheckedRemovesItAndReadsNoMore() throws Exception {
        StuckReads stuck = new StuckReads();
        TransferNode again = restarted();
        again.receive(header, again.directory, source.id, stuck);
        await().until(() -> stuck.reading.get() == 1);
        again.actor().cancel("ended by its source", false);
        await().until(() -> names(again.directory).isEmpty());
        stuck.released.countDown();
        await().until(again.ended::isDone);
        assertThat(again.snapshot().resumedBytes()).isZero();
        assertThat(again.states).isEmpty();
    }

    @Test
    void nothingOutlivesTheNodeWhereNothingIsToBeKept() throws Exception {
        Config never = ConfigFactory.parseString("banyan.bulk.resume-keep = 0s").withFallback(CONFIG);
        TransferNode again = node("never", never, EmulatedNetwork.NONE);
        copyLeft(first, again);
        StuckDisk stuck = new StuckDisk(FILE_BYTES / 2);
        again.receive(header, source, stuck);
        awaitReceived(again, FILE_BYTES / 4);
        assertThat(again.snapshot().resumedBytes()).isZero();
        assertThat(names(again.directory)).singleElement().asString().endsWith(".part");
        again.actor().cancel("the node stops", true);
        stuck.release();
        await().until(again.ended::isDone);
        assertThat(names(again.directory)).isEmpty();
    }

    /** A disk whose reads of copies do not end before they are released. */
    private static final class StuckReads implements FileOpener {
        private final CountDownLatch released = new CountDownLatch(1);
        private final AtomicInteger reading = new AtomicInteger();

        @Override
        public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            FileChannel file = FileChannel.open(path, options, attributes);
            if (!path.toString().endsWith(".part")) {
                return file;
            }
            return new ForwardingChannel(file) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    reading.incrementAndGet();
                    waitFor(released);
                    return super.read(target, position);
                }
            };
        }
    }

    /** A second life of the receiver, in a directory that holds what the first one left. */
    private TransferNode restarted() throws IOException {
        TransferNode again = node("again");
        copyLeft(first, again);
        return again;
    }

    private static void copyLeft(TransferNode from, TransferNode to) throws IOException {
        for (String name : names(from.directory)) {
            Files.copy(from.directory.resolve(name), to.directory.resolve(name));
        }
    }

    private int claimedChunks(TransferNode node) throws IOException {
        byte[] state = Files.readAllBytes(left(node, ".state"));
        int claimed = 0;
        for (int at = 64; at < 64 + header.chunkCount(); at++) {
            claimed += state[at];
        }
        return claimed;
    }

    private static Path left(TransferNode node, String suffix) throws IOException {
        return node.directory.resolve(names(node.directory).stream()
                .filter(name -> name.endsWith(suffix))
                .findFirst()
                .orElseThrow());
    }

    private static void flip(TransferNode node, String suffix, long at) throws IOException {
        try (FileChannel file =
                FileChannel.open(left(node, suffix), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, at);
            file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1)}), at);
        }
    }

    private static void awaitReceived(TransferNode node, long bytes) {
        await().until(() -> node.snapshot().verifiedBytes() > bytes);
    }
}
