package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.overlay.net.actor.RestartPolicy;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Internal errors in each kind of transfer actor. No coordinator runs, so the tests dial the closed links again. */
@Tag("long")
class TransferRestartTest extends TransferNodes {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 300 * CHUNK_BYTES + 7;
    private static final int PART_BYTES = 100 * CHUNK_BYTES;
    private static final RestartPolicy ENDLESS_BACKOFF =
            new RestartPolicy(Duration.ofHours(1), Duration.ofHours(1), 1, Duration.ofHours(2));

    private final byte[] content = new byte[FILE_BYTES];
    private Path original;
    private TransferNode source;
    private TransferNode member;

    @BeforeEach
    void startTwo() throws IOException {
        new Random(1).nextBytes(content);
        original = Files.write(root.resolve("file"), content);
        source = node("source");
        member = node("member");
    }

    @Test
    void aRelayWritesItsVerifiedChunksAndFetchesOnlyTheOthers() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        StuckDisk disk = new StuckDisk(PART_BYTES);
        member.receive(header, source, disk);
        TransferNode leaf = node("leaf");
        leaf.receive(header, member);
        await().until(() -> leaf.snapshot().verifiedBytes() > PART_BYTES);

        TransferRun failed = member.fail();
        long acceptedBytes = member.onLoop(() -> failed.core.stats().receivedBytes());
        disk.release();
        member.awaitRunAfter(failed);
        member.redial(source);
        leaf.redial(member);

        assertReceivedOnce(member, leaf);
        assertThat(acceptedBytes).isBetween((long) PART_BYTES, FILE_BYTES - 1L);
        assertThat(member.snapshotAtEnd().verifiedBytes()).isEqualTo(FILE_BYTES);
    }

    @Test
    void aSourceKeepsItsDigestsAndAnnouncesThemOnce() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        StuckDisk disk = new StuckDisk(PART_BYTES);
        member.receive(header, source, disk);
        await().until(() -> member.snapshot().verifiedBytes() > PART_BYTES);
        source.restart();
        disk.release();
        member.redial(source);
        assertReceivedOnce(member);

        source.restart();
        assertServes(source, header);
        assertThat(source.digestCount).hasValue(1);
        assertThat(source.states).isEmpty();
    }

    @Test
    void aSourceWhoseFileHasChangedMeanwhileFails() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.receive(header, source);
        awaitVerified(member);
        Files.write(original, new byte[FILE_BYTES - 1]);
        source.restart();
        node("late").receive(header, source);

        await().until(source.ended::isDone);
        assertThat(source.states).singleElement().isInstanceOf(MemberState.Failed.class);
    }

    @Test
    void aCompleteRecipientServesAgainWithoutASecondCommitOrResult() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.receive(header, source);
        awaitVerified(member);
        List<MemberState> states = List.copyOf(member.states);

        member.restart();

        assertServes(member, header);
        assertReceivedOnce(member);
        assertThat(member.states).isEqualTo(states);
    }

    @Test
    void aCommitThatOutlastsItsRunIsReportedByTheNext() throws Exception {
        CompletableFuture<Void> mayCommit = new CompletableFuture<>();
        member.duringCommit = mayCommit::join;
        member.receive(source.send(original, CHUNK_BYTES), source);
        await().until(() -> member.commitCount.get() == 1);

        member.fail();
        mayCommit.complete(null);

        assertReceivedOnce(member);
    }

    @Test
    void aCompleteRecipientKeepsItsResultAtTheLimit() throws Exception {
        member.receive(source.send(original, CHUNK_BYTES), source);
        awaitVerified(member);

        failUntilTheLimit(member);

        assertReceivedOnce(member);
    }

    @Test
    void aSourceFailsAtTheLimit() throws Exception {
        source.send(original, CHUNK_BYTES);

        failUntilTheLimit(source);

        assertThat(source.states)
                .containsExactly(new MemberState.Failed(
                        "internal error: java.lang.IllegalStateException: a fault made by this test"));
    }

    @Test
    void pipedInputContinuesThroughRestartsOfBothEnds() throws Exception {
        TransferNode.Streamed stream = sendPartOfPipedInput();
        TransferRun failed = source.fail();
        stream.file().append(ByteBuffer.wrap(content, PART_BYTES, FILE_BYTES - PART_BYTES));
        stream.file().end();
        source.awaitRunAfter(failed);
        member.restart();
        member.redial(source);
        assertReceivedOnce(member);

        member.restart();
        assertServes(member, stream.header());
        source.restart();
        assertServes(source, stream.header());
        assertThat(source.digestCount).hasValue(1);
    }

    @Test
    void aFailureOfPipedInputOutlastsTheRestart() throws Exception {
        TransferNode.Streamed stream = sendPartOfPipedInput();
        source.actor().tell(new TransferEvent.TaskDue(() -> {
            stream.file().fail("the pipe broke");
            throw new IllegalStateException("a fault made by this test");
        }));

        await().until(source.ended::isDone);
        assertThat(source.states).containsExactly(new MemberState.Failed("the pipe broke"));
    }

    @Test
    void chunksThatMatchedTheExistingFileAreStillCopied() throws Exception {
        byte[] existing = content.clone();
        existing[2 * PART_BYTES] ^= 1;
        Files.write(member.directory.resolve("file"), existing);
        TransferNode.Streamed stream = source.stream("file", CHUNK_BYTES, 1L << 30, 1);
        member.receive(stream.header(), source);
        stream.file().append(ByteBuffer.wrap(content, 0, PART_BYTES));
        await().until(() -> member.snapshot().verifiedBytes() == PART_BYTES);
        assertThat(member.snapshot().resumedBytes()).isPositive();

        member.restart();
        member.redial(source);
        stream.file().append(ByteBuffer.wrap(content, PART_BYTES, FILE_BYTES - PART_BYTES));
        stream.file().end();

        awaitVerified(member);
        assertThat(member.file()).hasBinaryContent(content);
    }

    @Test
    void aDownloadContinuesWhileItsActorRestarts() throws Exception {
        TransferHeader header = header(new TransferKind.Fetched(new OriginFetch("key", 1)));
        CompletableFuture<DownloadWriter> started = new CompletableFuture<>();
        source.start(
                header,
                (wiring, core) -> TransferActors.fetch(
                        wiring, core, source.directory, CompletableFuture.completedFuture(null), started::complete));
        await().until(started::isDone);
        DownloadWriter writer = started.join();
        writer.resume();
        writer.append(content, PART_BYTES);
        member.receive(header, source);
        await().until(() -> member.snapshot().verifiedBytes() == PART_BYTES);

        TransferRun failed = source.fail();
        writer.append(Arrays.copyOfRange(content, PART_BYTES, FILE_BYTES), FILE_BYTES - PART_BYTES);
        source.awaitRunAfter(failed);
        source.restart();
        member.redial(source);

        awaitVerified(member, source);
        assertThat(member.directory.resolve(StoredName.of("key"))).hasBinaryContent(content);
        assertThat(source.states).containsExactly(new MemberState.Verified());
    }

    @Test
    void aDryRunReportsOnceAndStillRelaysItsPages() throws Exception {
        TransferHeader header = header(new TransferKind.DryRun(Optional.empty()));
        SourceFile file = SourceFile.open(original, FileOpener.SYSTEM);
        source.start(header, (wiring, core) -> TransferActors.send(wiring, core, file));
        member.start(header, source, (wiring, core) -> TransferActors.dryRun(wiring, core, member.directory));
        awaitVerified(member);

        member.restart();
        TransferNode leaf = node("leaf");
        leaf.start(header, member, (wiring, core) -> TransferActors.dryRun(wiring, core, leaf.directory));

        awaitVerified(leaf);
        assertThat(member.states).isEqualTo(leaf.states).hasSize(1);
    }

    @Test
    void aRelayFromMemoryFailsOnceAndStillRelays() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.start(header, source, (wiring, core) -> TransferActors.relayFromMemory(wiring, core, "no room"));
        await().until(() -> member.snapshot().links() == 1);

        member.restart();
        member.redial(source);

        assertServes(member, header);
        assertThat(member.states).containsExactly(new MemberState.Failed("no room"));
    }

    @Test
    void aRelayKeepsItsTemporaryFile() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.start(
                header, source, (wiring, core) -> TransferActors.relayViaTemporaryFile(wiring, core, member.directory));
        awaitVerified(member);

        member.restart();

        assertServes(member, header);
        assertThat(names(member.directory)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancellationDoesNotWaitForTheBackoff(boolean keepsPartialCopy) throws Exception {
        member.restarts = ENDLESS_BACKOFF;
        sendPartOfPipedInput();
        member.fail();

        member.actor().cancel("no longer wanted", keepsPartialCopy);

        await().until(member.ended::isDone);
        assertThat(names(member.directory)).hasSize(keepsPartialCopy ? 2 : 0);
        assertThat(member.states).noneMatch(MemberState::isFinal);
    }

    @Test
    void theCrossSiteLimitStillAppliesAndASlotIsRequestedAgain() throws Exception {
        TransferHeader header = source.send(original, CHUNK_BYTES);
        member.receive(header, member.directory, source.id, FileOpener.SYSTEM);
        member.actor().tell(new TransferCommand.SetCrossSiteLimit(1_000_000));

        for (int run = 1; run <= 2; run++) {
            member.dial(source, Optional.of(new Site("far", false)));
            long requestCount = run;
            await().until(() -> member.forwarded.stream()
                            .filter(TransferEffect.SlotWanted.class::isInstance)
                            .count()
                    == requestCount);
            member.restart();
        }

        assertThat(member.snapshot().verifiedBytes()).isZero();
    }

    @Test
    void aLinkThatOpensDuringTheBackoffIsClosed() throws Exception {
        source.restarts = ENDLESS_BACKOFF;
        TransferHeader header = source.send(original, CHUNK_BYTES);
        source.fail();

        member.receive(header, source);

        await().until(() -> member.ends.size() == 1 && source.ends.size() == 1);
        assertThat(member.ends.getFirst()).contains("interrupted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pendingChunksAreReleased(boolean stops) throws Exception {
        source.send(original, CHUNK_BYTES);
        TransferActor actor = source.actor();
        BulkLinkPort port = new BulkLinkPort(actor, member.id, LinkRole.CHILD, Optional.empty());
        ByteBuf payload = Unpooled.buffer().writeZero(BulkCodec.INDEX_BYTES + CHUNK_BYTES);

        actor.tell(new TransferEvent.TaskDue(() -> {
            if (stops) {
                actor.cancel("no longer wanted", false);
            }
            actor.tell(new TransferEvent.ChunkReceived(port, new DecodedFrame.Chunk(0, CHUNK_BYTES, false), payload));
            throw new IllegalStateException("a fault made by this test");
        }));

        await().until(() -> payload.refCnt() == 0);
    }

    private TransferHeader header(TransferKind kind) {
        return new TransferHeader(
                new TransferId("source", 1, 1),
                source.id,
                kind instanceof TransferKind.DryRun ? "rehearsal of file" : "file",
                FILE_BYTES,
                FileMetadata.UNKNOWN,
                CHUNK_BYTES,
                1,
                RecipientSet.ALL,
                kind);
    }

    private TransferNode.Streamed sendPartOfPipedInput() throws IOException {
        TransferNode.Streamed stream = source.stream("file", CHUNK_BYTES, 1L << 30, 1);
        member.receive(stream.header(), source);
        stream.file().append(ByteBuffer.wrap(content, 0, PART_BYTES));
        await().until(() -> member.snapshot().verifiedBytes() == PART_BYTES);
        return stream;
    }

    private static void failUntilTheLimit(TransferNode node) {
        for (int restart = 0; restart < node.restarts.restartsMax(); restart++) {
            node.restart();
        }
        node.fail();
        await().until(node.ended::isDone);
    }

    private void assertServes(TransferNode parent, TransferHeader header) throws IOException {
        TransferNode child = node("child-of-" + parent.id.name());
        child.receive(header, parent);
        assertReceivedOnce(child);
    }

    /** Chunks that were in flight on a closed link are stray, and are not part of the received bytes. */
    private void assertReceivedOnce(TransferNode... recipients) {
        awaitVerified(recipients);
        for (TransferNode node : recipients) {
            assertThat(node.file()).hasBinaryContent(content);
            TransferStats stats = node.snapshotAtEnd().stats();
            assertThat(stats.receivedBytes()).as(node.id.name()).isEqualTo(FILE_BYTES);
            assertThat(node.commitCount).hasValue(1);
            assertThat(node.states).filteredOn(MemberState::isFinal).containsExactly(new MemberState.Verified());
        }
    }
}
