package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static dev.banyan.overlay.engine.bulk.TransferNode.CONFIG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.FullDisk;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class TransferActorTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 5 * 1024 * 1024 + 7;

    @Test
    void theLeakDetectorOfTheseTestsFindsALostBuffer() {
        assertThat(LEAKS.findsALostBuffer()).isTrue();
    }

    @Test
    @Tag("smoke")
    void aFileReachesTwoLeavesThroughARelay() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode relay = receiver("relay", header, source);
        TransferNode left = receiver("left", header, relay);
        TransferNode right = receiver("right", header, relay);

        awaitVerified(relay, left, right);

        for (TransferNode node : List.of(relay, left, right)) {
            assertSameContent(node.file(), original);
            assertThat(names(node.directory)).containsExactly("file");
        }
        assertThat(source.recount().sentBytes())
                .as("one copy leaves the source")
                .isEqualTo(FILE_BYTES);
        assertThat(relay.recount().sentBytes()).isEqualTo(2L * FILE_BYTES);
        assertThat(relay.recount().sentBytesPerPeer())
                .containsEntry(left.id, (long) FILE_BYTES)
                .containsEntry(right.id, (long) FILE_BYTES);
        assertThat(relay.snapshot().verifiedBytes()).isEqualTo(FILE_BYTES);
        assertThat(relay.snapshot().verifiedChunks()).isEqualTo(header.chunkCount());
        assertThat(relay.snapshot().stats().duplicateBytes()).isZero();
    }

    @Test
    void aFileThatCameWithItsAnnouncementNeedsNoLink() throws Exception {
        Path original = file(20_000);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, 16 * 1024);
        TransferNode member = node("member");
        member.receive(header, member.directory, source.id, contentOf(original), FileOpener.SYSTEM);
        awaitVerified(member);
        assertSameContent(member.file(), original);
        assertThat(names(member.directory)).containsExactly("file");
        assertThat(member.snapshot().verifiedBytes()).isEqualTo(20_000);
        assertThat(member.snapshot().resumedBytes()).isZero();

        TransferNode late = receiver("late", header, member);
        awaitVerified(late);
        assertThat(Files.mismatch(original, late.file()))
                .as("and it is offered on")
                .isEqualTo(-1);
        assertThat(source.recount().sentBytes()).isZero();
    }

    @Test
    void aFileThatCameWithItsAnnouncementAndCannotBeWrittenFailsTheMember() throws Exception {
        Path original = file(20_000);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, 16 * 1024);
        TransferNode member = node("member");
        member.receive(header, root.resolve("missing"), source.id, contentOf(original), FileOpener.SYSTEM);
        await().untilAsserted(() -> assertThat(member.states).last().isInstanceOf(MemberState.Failed.class));
    }

    @Test
    void whoHearsThatAFileIsWholeKnowsAllFiguresOfIt() throws Exception {
        Path original = file(CHUNK_BYTES + 1);
        TransferNode source = node("source");
        TransferNode leaf = receiver("leaf", source.send(original, CHUNK_BYTES), source);
        awaitVerified(leaf);
        assertThat(leaf.snapshotAtEnd().verifiedBytes()).isEqualTo(CHUNK_BYTES + 1);
        assertThat(leaf.snapshotAtEnd().stats().receivedBytes()).isEqualTo(CHUNK_BYTES + 1);
    }

    private static Optional<InlineContent> contentOf(Path file) throws IOException {
        return Optional.of(new InlineContent(Files.readAllBytes(file)));
    }

    @Test
    void aLateJoinerIsServedFromTheFile() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode relay = receiver("relay", header, source);
        awaitVerified(relay);
        TransferNode late = receiver("late", header, relay);
        awaitVerified(late);
        assertSameContent(late.file(), original);
        assertThat(source.recount().sentBytes()).isEqualTo(FILE_BYTES);
    }

    @Test
    void childrenOfADeadRelayFetchOnlyWhatIsMissing() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode relay = receiver("relay", header, source);
        StuckDisk leftDisk = new StuckDisk(FILE_BYTES / 2);
        TransferNode left = receiver("left", header, relay, leftDisk);
        StuckDisk rightDisk = new StuckDisk(FILE_BYTES / 2);
        TransferNode right = receiver("right", header, relay, rightDisk);
        await().until(() -> left.snapshot().verifiedBytes() > FILE_BYTES / 3
                && right.snapshot().verifiedBytes() > FILE_BYTES / 3);
        relay.crash();
        await().until(() -> left.ends.size() == 1 && right.ends.size() == 1);
        assertThat(left.isVerified()).isFalse();

        leftDisk.release();
        rightDisk.release();
        left.dial(source);
        right.dial(source);
        awaitVerified(left, right);

        for (TransferNode node : List.of(left, right)) {
            assertSameContent(node.file(), original);
            assertThat(node.snapshot().stats().receivedBytes()).isLessThan(FILE_BYTES + FILE_BYTES / 50);
            assertThat(source.recount().sentBytesPerPeer().get(node.id)).isLessThan(FILE_BYTES * 3L / 4);
            assertThat(node.snapshot().longestGap()).isPositive();
        }
    }

    @Test
    void everySurvivorEndsWithTheFileThoughInteriorNodesDieOneAfterTheOther() throws Exception {
        Path original = file(FILE_BYTES);
        EmulatedNetwork far = network(100_000_000, Duration.ofMillis(5));
        TransferNode source = node("source", CONFIG, far);
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode a = receiver("a", header, source, far);
        TransferNode b = receiver("b", header, source, far);
        TransferNode c = receiver("c", header, a, far);
        TransferNode d = receiver("d", header, a, far);
        TransferNode e = receiver("e", header, b, far);
        TransferNode f = receiver("f", header, e, far);
        awaitReceived(c, FILE_BYTES / 5);
        a.crash();
        await().until(() -> !c.ends.isEmpty() && !d.ends.isEmpty());
        c.dial(b);
        d.dial(c);
        awaitReceived(d, FILE_BYTES / 2);
        b.crash();
        await().until(() -> c.ends.size() > 1 && !e.ends.isEmpty());
        c.dial(source);
        e.dial(d);

        awaitVerified(c, d, e, f);

        for (TransferNode survivor : List.of(c, d, e, f)) {
            assertSameContent(survivor.file(), original);
            assertThat(survivor.snapshot().stats().duplicateBytes()).isLessThan(FILE_BYTES / 50);
        }
    }

    @Test
    void aWrongChunkIsDetectedAndFetchedElsewhere() throws Exception {
        Path original = file(FILE_BYTES);
        // Nothing hot: the relay must read its copy back, from a disk that flips a bit in one place.
        Config cold = ConfigFactory.parseString("banyan.bulk.hot-bytes = 0").withFallback(CONFIG);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode rotten = node("rotten", cold, EmulatedNetwork.NONE);
        AtomicBoolean committed = new AtomicBoolean();
        rotten.receive(
                header, rotten.directory, source.id, RottenDisk.flippingBitAt(100L * CHUNK_BYTES + 77, committed::get));
        rotten.dial(source);
        awaitVerified(rotten);
        committed.set(true);

        TransferNode child = receiver("child", header, rotten);
        await().until(() -> child.snapshot().stats().rejectedChunks() > 0);
        assertThat(child.isVerified()).isFalse();
        child.dial(source);
        awaitVerified(child);

        assertSameContent(child.file(), original);
        assertThat(child.snapshot().stats().rejectedChunks())
                .as("at most BAD_CHUNK_LIMIT")
                .isBetween(1L, 3L);
        assertThat(child.snapshot().stats().receivedBytes())
                .as("only the wrong chunk comes again")
                .isLessThanOrEqualTo(FILE_BYTES + FILE_BYTES / 50);
    }

    @Test
    void aRelayWhosePartialCopyIsCorruptedFailsAndItsChildStillGetsTheFile() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode rotten = node("rotten");
        rotten.receive(
                header, rotten.directory, source.id, RottenDisk.flippingBitAt(100L * CHUNK_BYTES + 77, () -> true));
        rotten.dial(source);
        await().until(() -> rotten.state().isFinal());

        assertThat(rotten.state())
                .isInstanceOfSatisfying(
                        MemberState.Failed.class,
                        failed -> assertThat(failed.reason()).contains("was corrupted", "check the disk"));
        assertThat(rotten.file()).doesNotExist();
        TransferNode child = receiver("child", header, rotten);
        awaitVerified(child);
        assertSameContent(child.file(), original);
    }

    @Test
    void anUnwritableDirectoryFailsOnlyThatReceiver() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode broken = node("broken");
        Path belowAFile = Files.createFile(broken.directory.resolve("occupied")).resolve("sub");
        broken.receive(header, belowAFile, source.id, FileOpener.SYSTEM);
        broken.dial(source);
        TransferNode leaf = receiver("leaf", header, broken);

        awaitVerified(leaf);

        assertSameContent(leaf.file(), original);
        awaitFailure(broken, "cannot receive into", "occupied");
        assertThat(names(broken.directory)).containsExactly("occupied");
    }

    @Test
    void aDiskThatFillsUpFailsOnlyThatReceiver() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode full = node("full");
        full.receive(header, full.directory, source.id, FullDisk.withRoomFor(FILE_BYTES / 2));
        full.dial(source);
        TransferNode leaf = receiver("leaf", header, full);

        awaitVerified(leaf);

        assertSameContent(leaf.file(), original);
        awaitFailure(full, "disk full");
        await().untilAsserted(() -> assertThat(names(full.directory)).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES, CHUNK_BYTES + 1, 256 * CHUNK_BYTES})
    void filesOfEverySizeArrive(int bytes) throws Exception {
        Path original = file(bytes);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode relay = receiver("relay", header, source);
        TransferNode leaf = receiver("leaf", header, relay);
        awaitVerified(relay, leaf);
        assertSameContent(relay.file(), original);
        assertSameContent(leaf.file(), original);
    }

    @Test
    void aSlowChildGatesNobodyAndMemoryStaysBounded() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode relay = receiver("relay", header, source);
        StuckDisk stuck = new StuckDisk(0);
        TransferNode slow = receiver("slow", header, relay, stuck);
        TransferNode quick = receiver("quick", header, relay);

        awaitVerified(relay, quick);

        assertThat(relay.hot.usedBytes()).isLessThanOrEqualTo(relay.hot.maxBytes());
        assertThat(relay.fileBufferBytes())
                .as("chunks read for two links, four each, besides the hot ones")
                .isLessThanOrEqualTo(relay.hot.maxBytes() + 8L * (CHUNK_BYTES + BulkCodec.INDEX_BYTES));
        assertThat(slow.snapshot().stats().receivedBytes())
                .as("no more than its window")
                .isLessThanOrEqualTo(1 << 20);
        assertThat(slow.isVerified()).isFalse();
        stuck.release();
        awaitVerified(slow);
        assertSameContent(slow.file(), original);
    }

    @Test
    void aSourceThatChangesEndsTheTransferWithTheReason() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        StuckDisk stuck = new StuckDisk(FILE_BYTES / 2);
        TransferNode leaf = receiver("leaf", header, source, stuck);
        await().until(() -> leaf.snapshot().verifiedChunks() > 10);
        Files.write(original, new byte[100]);
        stuck.release();
        await().until(source.ended::isDone);
        awaitFailure(source, "changed while it was being sent");
        assertThat(leaf.isVerified()).isFalse();
    }

    @Test
    void aPeerThatBreaksTheRulesLosesItsLinkAndNobodyElseDoes() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        StuckDisk stuck = new StuckDisk(FILE_BYTES / 2);
        TransferNode leaf = receiver("leaf", header, source, stuck);
        TransferNode hostile = node("hostile");
        LinkEnd end = hostile.dialRaw(source, header, link -> {
            ByteBuf map = BulkCodec.encode(
                            new BulkFrame.HaveMap(
                                    Bitmap.none(header.chunkCount()), Bitmap.none(header.pageCount()), false),
                            CompressionSupport.NO,
                            ByteBufAllocator.DEFAULT)
                    .payload();
            link.send(BulkCodec.HAVE_MAP, map);
            map.release();
            ByteBuf absurd = ByteBufAllocator.DEFAULT.buffer().writeLong(-1);
            link.send(BulkCodec.GRANT, absurd);
            absurd.release();
        });
        assertThat(end.reason()).isEqualTo(LinkReason.CLOSED_BY_PEER);
        assertThat(end.cause()).contains("grant of 18446744073709551615 bytes");

        stuck.release();
        awaitVerified(leaf);
        await().until(() -> source.snapshot().malformedFrames() == 1);
        assertThat(source.ends).singleElement().asString().contains("hostile").contains("MALFORMED_FRAME");
        assertThat(leaf.ends).isEmpty();
    }

    @Test
    void chunksBeyondTheGrantCostTheLink() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode leaf = node("leaf");
        leaf.receive(header, leaf.directory, source.id, FileOpener.SYSTEM);
        TransferNode hostile = node("hostile");
        LinkEnd end = hostile.dialRaw(leaf, header, link -> {
            for (int type : new int[] {BulkCodec.CHUNK, BulkCodec.PAGE}) {
                ByteBuf bytes = ByteBufAllocator.DEFAULT.buffer().writeInt(0);
                if (type == BulkCodec.CHUNK) {
                    bytes.writeZero(CHUNK_BYTES);
                } else {
                    bytes.writeZero(header.pageBytes(0) + header.pageChecksumBytes(0))
                            .writeInt(BulkCodec.pageChecksum(bytes.nioBuffer()));
                }
                link.send(type, bytes);
                bytes.release();
            }
        });
        assertThat(end.cause()).contains("exceeded its credit");
        await().until(() -> leaf.snapshot().stats().protocolErrors() == 1);

        leaf.dial(source);
        awaitVerified(leaf);
        assertSameContent(leaf.file(), original);
    }

    @Test
    void aRecurringInternalFaultEndsTheTransferAtThatNodeOnly() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        TransferNode faulty = node("faulty");
        faulty.throwsOnLinks = true;
        faulty.receive(header, source);
        for (int restart = 0; restart < faulty.restarts.restartsMax(); restart++) {
            int closedLinks = restart + 1;
            await().until(() -> faulty.ends.size() == closedLinks
                    && faulty.onLoop(() -> !faulty.actor().run().isOver()));
            assertThat(faulty.states).isEmpty();
            faulty.dial(source);
        }
        await().until(faulty.ended::isDone);
        assertThat(faulty.states)
                .singleElement()
                .isInstanceOfSatisfying(
                        MemberState.Failed.class,
                        failed -> assertThat(failed.reason()).contains("internal error"));
        assertThat(names(faulty.directory)).isEmpty();

        TransferNode leaf = receiver("leaf", header, source);
        awaitVerified(leaf);
    }

    @Test
    void aCancelledReceiverLeavesNoFile() throws Exception {
        Path original = file(FILE_BYTES);
        TransferNode source = node("source");
        TransferHeader header = source.send(original, CHUNK_BYTES);
        StuckDisk stuck = new StuckDisk(FILE_BYTES / 2);
        TransferNode leaf = receiver("leaf", header, source, stuck);
        await().until(() -> leaf.snapshot().verifiedChunks() > 10);
        leaf.actor().cancel("no longer wanted", false);
        stuck.release();
        await().until(leaf.ended::isDone);
        assertThat(names(leaf.directory)).isEmpty();
        assertThat(leaf.hot.usedBytes()).isZero();
    }

    private TransferNode receiver(String name, TransferHeader header, TransferNode parent) throws IOException {
        TransferNode node = node(name);
        node.receive(header, parent);
        return node;
    }

    private TransferNode receiver(String name, TransferHeader header, TransferNode parent, FileOpener opener)
            throws IOException {
        TransferNode node = node(name);
        node.receive(header, parent, opener);
        return node;
    }

    private TransferNode receiver(String name, TransferHeader header, TransferNode parent, EmulatedNetwork emulation)
            throws IOException {
        TransferNode node = node(name, CONFIG, emulation);
        node.receive(header, parent);
        return node;
    }

    private static void awaitReceived(TransferNode node, long bytes) {
        await().until(() -> node.snapshot().verifiedBytes() > bytes);
    }

    private static void awaitFailure(TransferNode node, String... words) {
        await().untilAsserted(() -> assertThat(node.states)
                .last()
                .isInstanceOfSatisfying(
                        MemberState.Failed.class,
                        failed -> assertThat(failed.reason()).contains(words)));
    }

    private Path file(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return Files.write(root.resolve("file"), content);
    }

    private static EmulatedNetwork network(long bitsPerSecond, Duration oneWay) {
        return new EmulatedNetwork() {
            @Override
            public long oneWayNanos(String fromNodeName, String toNodeName) {
                return oneWay.toNanos();
            }

            @Override
            public long uplinkBitsPerSecond(String nodeName) {
                return bitsPerSecond;
            }
        };
    }
}
