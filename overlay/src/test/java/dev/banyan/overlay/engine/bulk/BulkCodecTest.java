package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.StripeSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.tree.Cases;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BulkCodecTest {
    private static final int CHUNKS = 300;
    private static final int PAGES = 5;
    private static final TransferHeader HEADER = new TransferHeader(
            new TransferId("s", 1, 1),
            new NodeId("s", 1, "127.0.0.1:1"),
            "file",
            (CHUNKS - 1) * 16_384L + 5,
            FileMetadata.UNKNOWN,
            16_384,
            1,
            RecipientSet.ALL,
            TransferKind.File.UNORDERED);
    private final BulkCodec codec = new BulkCodec(HEADER);

    @Test
    void everyControlFrameComesBackAsItWasSent() {
        BitSet some = new BitSet();
        some.set(3, 200);
        some.set(CHUNKS - 1);
        for (BulkFrame frame : List.of(
                new BulkFrame.HaveMap(Bitmap.of(CHUNKS, some), Bitmap.all(PAGES), false),
                new BulkFrame.HaveMap(Bitmap.none(CHUNKS), Bitmap.none(PAGES), false),
                new BulkFrame.Have(0, CHUNKS - 1),
                new BulkFrame.Upstream(new StripeSet(4, 1)),
                new BulkFrame.Upstream(new StripeSet(4, 0)),
                new BulkFrame.Stopped(0),
                new BulkFrame.Grant(1L << 40),
                new BulkFrame.Request(List.of(0, 7, CHUNKS - 1)),
                new BulkFrame.Request(IntStream.range(0, CHUNKS).boxed().toList()),
                new BulkFrame.HaveMap(Bitmap.all(7), Bitmap.none(0), false),
                BulkFrame.End.of(1L << 40, "0123456789abcdef".repeat(4)),
                new BulkFrame.HaveMap(Bitmap.none(CHUNKS), Bitmap.none(PAGES), true),
                new BulkFrame.Status(new StripeSet(4, 5), true, false, true, false, false),
                new BulkFrame.Status(new StripeSet(4, 0), false, true, true, false, true),
                new BulkFrame.Pull(List.of(0, CHUNKS - 1)),
                new BulkFrame.Decline(List.of(7)),
                new BulkFrame.HaveList(List.of(1, 9)),
                new BulkFrame.PagesWanted(PAGES),
                new BulkFrame.PureRelay())) {
            Frame encoded = BulkCodec.encode(frame, CompressionSupport.UNKNOWN, UnpooledByteBufAllocator.DEFAULT);
            ByteBuf payload = encoded.payload();
            assertThat(codec.decode(encoded)).isEqualTo(new DecodedFrame.Control(frame));
            assertThat(payload.readerIndex()).isZero();
            assertThat(BulkFrameSizes.controlFrameBytes(frame)).isEqualTo(payload.readableBytes());
            assertThat(payload.release()).isTrue();
        }
    }

    @Test
    void chunksAndPagesMustHaveTheLengthTheHeaderSays() {
        assertThat(decode(BulkCodec.CHUNK, number(0).writeZero(16_384)))
                .isEqualTo(new DecodedFrame.Chunk(0, 16_384, false));
        assertThat(decode(BulkCodec.CHUNK, number(CHUNKS - 1).writeZero(5)))
                .isEqualTo(new DecodedFrame.Chunk(CHUNKS - 1, 5, false));
        assertThat(decode(BulkCodec.PAGE, page(4, 45 * 32 + 44 * 8))).isEqualTo(new DecodedFrame.Page(4, 45 * 32));
        assertMalformed(BulkCodec.CHUNK, number(0).writeZero(16_383), "chunk 0 has 16383 instead of 16384 bytes");
        assertMalformed(BulkCodec.CHUNK, number(CHUNKS - 1).writeZero(6), "6 instead of 5");
        assertMalformed(BulkCodec.CHUNK, number(CHUNKS), "chunk index 300 is out of range; the count is 300");
        assertMalformed(BulkCodec.CHUNK, number(-1), "chunk index 4294967295 is out of range; the count is 300");
        assertMalformed(BulkCodec.PAGE, page(4, 44 * 32), "page 4");
        assertMalformed(BulkCodec.PAGE, number(4), "page 4 has -4 instead of 1792 bytes");
        assertMalformed(BulkCodec.PAGE, number(5), "page index 5 is out of range; the count is 5");
    }

    @Test
    void theSimulatorCountsWhatIsAroundChunksAndPages() {
        assertThat(BulkFrameSizes.chunkFrameBytes(16_384))
                .isEqualTo(number(0).writeZero(16_384).readableBytes());
        assertThat(BulkFrameSizes.pageFrameBytes(45 * 32))
                .isEqualTo(page(4, 45 * 32).readableBytes());
    }

    private static ByteBuf page(int page, int bytes) {
        ByteBuf frame = number(page).writeZero(bytes);
        return frame.writeInt(BulkCodec.pageChecksum(frame.nioBuffer()));
    }

    @Test
    void aPageInWhichABitFlippedOnTheWayIsRefused() {
        for (int bit = 0; bit < 8; bit++) {
            ByteBuf frame = page(1, 64 * 40);
            int at = BulkCodec.INDEX_BYTES + 250 * bit;
            frame.setByte(at, frame.getByte(at) ^ 1 << bit);
            assertMalformed(BulkCodec.PAGE, frame, "page 1 has a checksum mismatch");
        }
    }

    @Test
    void anEndOfAStreamInWhichABitFlippedOnTheWayIsRefused() {
        BulkFrame end = BulkFrame.End.of(1L << 40, "0123456789abcdef".repeat(4));
        for (int at = 1; at < Long.BYTES + 32 + Integer.BYTES; at++) {
            ByteBuf payload = BulkCodec.encode(end, CompressionSupport.UNKNOWN, UnpooledByteBufAllocator.DEFAULT)
                    .payload();
            payload.setByte(at, payload.getByte(at) ^ 1 << at % 8);
            assertMalformed(BulkCodec.END, payload, "");
            payload.release();
        }
    }

    @Test
    void absurdNumbersAreNamedInTheReason() {
        assertMalformed(BulkCodec.GRANT, Unpooled.buffer().writeLong(-1), "grant of 18446744073709551615 bytes");
        assertMalformed(BulkCodec.STOPPED, Unpooled.buffer().writeLong(Long.MAX_VALUE), "stopped of");
        assertMalformed(BulkCodec.HAVE, number(7).writeInt(6), "invalid have range: chunk 7 to 6");
        assertMalformed(BulkCodec.HAVE, number(7).writeInt(CHUNKS), "have index 300 is out of range");
        assertMalformed(
                BulkCodec.UPSTREAM,
                Unpooled.buffer().writeByte(1).writeLong(2),
                "upstream: stripe mask 10 exceeds the stripe count 1");
        assertMalformed(
                BulkCodec.UPSTREAM,
                Unpooled.buffer().writeByte(65).writeLong(2),
                "upstream: stripes must be 1..64, was 65");
        assertMalformed(BulkCodec.REQUEST, Unpooled.buffer().writeShort(0), "request of 0 chunks");
        assertMalformed(BulkCodec.REQUEST, Unpooled.buffer().writeShort(65_535), "request of 65535 chunks");
        assertMalformed(
                BulkCodec.REQUEST, Unpooled.buffer().writeShort(2).writeInt(4).writeInt(4), "chunk 4 after 4");
        assertMalformed(BulkCodec.REQUEST, Unpooled.buffer().writeShort(4000).writeInt(4), "is truncated");
        assertMalformed(BulkCodec.GRANT, number(0), "is truncated");
        // 300 chunks take 38 bytes, so the highest four bits of the last one must be clear.
        assertMalformed(
                BulkCodec.HAVE_MAP, number(CHUNKS).writeZero(37).writeByte(0xFF).writeByte(0), "have-map");
        assertMalformed(BulkCodec.HAVE_MAP, number(CHUNKS).writeZero(38), "is truncated");
        assertMalformed(BulkCodec.HAVE_MAP, number(CHUNKS + 1), "have-map of 301 chunks; the maximum is 300");
    }

    @Test
    void fieldsOfALaterVersionAreSkipped() {
        assertThat(decode(BulkCodec.GRANT, Unpooled.buffer().writeLong(7).writeInt(1)))
                .isEqualTo(new DecodedFrame.Control(new BulkFrame.Grant(7)));
        assertThat(decode(BulkCodec.PURE_RELAY, number(0)))
                .isEqualTo(new DecodedFrame.Control(new BulkFrame.PureRelay()));
    }

    @Test
    void framesOfALaterVersionAreNotKnown() {
        assertThat(IntStream.range(BulkCodec.HAVE, 64).filter(BulkCodec::supportsFrameType))
                .containsExactly(32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 48, 49, 50);
    }

    @Test
    void randomBytesNeverThrowAndKeepTheBuffer() {
        int readable = 0;
        for (long seed = 1; seed <= Cases.damagedMessages(); seed++) {
            Random random = new Random(seed);
            byte[] bytes = new byte[random.nextInt(60)];
            random.nextBytes(bytes);
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = random.nextBoolean() ? 0 : bytes[i];
            }
            ByteBuf payload = Unpooled.wrappedBuffer(bytes);
            int type = 30 + random.nextInt(20);
            DecodedFrame incoming = codec.decode(new Frame(type, payload));
            readable += incoming instanceof DecodedFrame.Malformed ? 0 : 1;
            assertThat(payload.refCnt()).as("seed %d", seed).isEqualTo(1);
            assertThat(payload.readableBytes()).as("seed %d", seed).isEqualTo(bytes.length);
        }
        assertThat(readable)
                .as("frames that could be read: the fuzzing reaches beyond the first check")
                .isPositive();
    }

    @Test
    void aCompressedChunkMustDeclareItsLengthAndBeSmaller() {
        int type = BulkCodec.COMPRESSED_CHUNK;
        assertThat(decode(type, number(0).writeInt(16_384).writeZero(9)))
                .isEqualTo(new DecodedFrame.Chunk(0, 16_384, true));
        assertMalformed(type, number(0).writeInt(Integer.MAX_VALUE).writeZero(9), "instead of 16384");
        assertMalformed(type, number(0).writeInt(-1).writeZero(9), "instead of 16384");
        assertMalformed(type, number(0).writeInt(16_384).writeZero(16_380), "is compressed to 16380");
        assertMalformed(type, number(0).writeInt(16_384), "is compressed to 0");
    }

    private DecodedFrame decode(int type, ByteBuf payload) {
        return codec.decode(new Frame(type, payload));
    }

    private void assertMalformed(int type, ByteBuf payload, String reason) {
        assertThat(decode(type, payload))
                .isInstanceOfSatisfying(
                        DecodedFrame.Malformed.class,
                        m -> assertThat(m.reason()).contains(reason));
    }

    private static ByteBuf number(int value) {
        return Unpooled.buffer().writeInt(value);
    }
}
