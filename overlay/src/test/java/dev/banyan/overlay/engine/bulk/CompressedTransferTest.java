package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class CompressedTransferTest extends TransferNodes {
    private static final int FILE_BYTES = 600_007;
    private static final int CHUNK_BYTES = 16 << 10;

    private TransferNode node(String name, String mode) throws IOException {
        return node(
                name,
                ConfigFactory.parseString("banyan.bulk.patch = " + mode).withFallback(TransferNode.CONFIG),
                EmulatedNetwork.NONE);
    }

    /** Random bytes, followed by letters. */
    private Path file(int randomBytes) throws IOException {
        Random random = new Random(1);
        byte[] content = new byte[FILE_BYTES];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) (i < randomBytes ? random.nextInt() : 'a' + random.nextInt(4));
        }
        return Files.write(root.resolve("file"), content);
    }

    /** Waits for the right content, and checks that the savings account for the rest of it. */
    private long wireBytes(TransferNode node) throws IOException {
        awaitVerified(node);
        assertThat(Files.mismatch(node.file(), root.resolve("file"))).isEqualTo(-1);
        TransferSnapshot end = node.snapshotAtEnd();
        long bytes = end.receivedPerPeer().values().stream()
                .mapToLong(TransferSnapshot.Received::bytes)
                .sum();
        assertThat(bytes + end.saved().compression())
                .isEqualTo(FILE_BYTES)
                .isEqualTo(end.stats().receivedBytes());
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {CHUNK_BYTES, 256 << 10})
    void aRelayForwardsCompressedChunksToThePeersThatAcceptThem(int chunkBytes) throws Exception {
        TransferNode source = node("source", "always");
        TransferNode relay = node("relay", "auto");
        TransferNode leaf = node("leaf", "auto");
        TransferNode plain = node("plain", "never");
        TransferHeader header = source.send(file(0), chunkBytes);
        relay.receive(header, relay.directory, source.id, FileOpener.SYSTEM);
        leaf.receive(header, relay);
        plain.receive(header, relay);
        await().until(() -> relay.snapshot().links() == 2
                && leaf.snapshot().stats().upstreamChanges() > 0
                && plain.snapshot().stats().upstreamChanges() > 0);
        relay.dial(source);

        assertThat(wireBytes(leaf)).isEqualTo(wireBytes(relay)).isLessThan(FILE_BYTES / 2);
        assertThat(wireBytes(plain)).isEqualTo(FILE_BYTES);
    }

    @Test
    void holesDoNotCrossAFastLink() throws Exception {
        TransferNode source = node("source", "auto");
        TransferNode leaf = node("leaf", "auto");
        byte[] content = new byte[FILE_BYTES];
        byte[] data = new byte[20_000];
        new Random(1).nextBytes(data);
        System.arraycopy(data, 0, content, 300_000, data.length);

        leaf.receive(source.send(Files.write(root.resolve("file"), content), 256 << 10), source);

        assertThat(wireBytes(leaf)).isLessThan(25_000);
    }

    @Test
    void incompressibleContentIsSentAsItIs() throws Exception {
        TransferNode source = node("source", "always");
        TransferNode leaf = node("leaf", "auto");
        leaf.receive(source.send(file(FILE_BYTES), CHUNK_BYTES), source);
        assertThat(wireBytes(leaf)).isEqualTo(FILE_BYTES);
    }

    @Test
    void underALimitTheCompressiblePartOfMixedContentIsCompressed() throws Exception {
        TransferNode source = node("source", "auto");
        TransferNode leaf = node("leaf", "auto");
        TransferHeader header = source.send(file(FILE_BYTES / 3), CHUNK_BYTES);
        source.actor().limit(100_000_000);
        leaf.receive(header, source);
        assertThat(wireBytes(leaf)).isLessThan(FILE_BYTES * 3 / 4);
    }

    @Test
    void aCompressedChunkWithoutAgreementCostsTheLink() throws Exception {
        TransferNode source = node("source", "never");
        TransferHeader header = source.send(file(0), CHUNK_BYTES);
        LinkEnd end = node("peer").dialRaw(source, header, link -> {
            ByteBuf chunk = Unpooled.buffer().writeInt(0).writeInt(CHUNK_BYTES).writeZero(9);
            link.send(BulkCodec.COMPRESSED_CHUNK, chunk);
            chunk.release();
        });
        assertThat(end.cause()).contains("compressed without agreement");
    }
}
