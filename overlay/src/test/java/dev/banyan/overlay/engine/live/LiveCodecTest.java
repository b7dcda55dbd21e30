package dev.banyan.overlay.engine.live;

import static dev.banyan.overlay.engine.live.LiveFrameSamples.VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.Extent;
import dev.banyan.overlay.engine.live.core.Floor;
import dev.banyan.overlay.engine.live.core.HeldRange;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.RootTerm;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.TopicInterest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LiveCodecTest {
    private static final int LIMIT = 4096;
    private final LiveCodec codec = new LiveCodec(LiveFrameSamples.HEAP, LIMIT);
    private final LiveDecoder decoder = new LiveDecoder();

    @Test
    void everyFrameComesBackAsItWasSaid() throws LiveFormatException {
        LiveCodec wide = new LiveCodec(LiveFrameSamples.HEAP, 64 << 10);
        for (LiveFrame frame : LiveFrameSamples.all()) {
            List<ByteBuf> payloads = wide.encode(frame, VERSION);
            assertThat(payloads).hasSize(1);
            ByteBuf payload = payloads.get(0);
            assertThat(payload.readableBytes()).isEqualTo(LiveFrameSize.of(frame));
            assertThat(decoder.decode(payload)).isEqualTo(frame);
            assertThat(payload.readableBytes()).isEqualTo(LiveFrameSize.of(frame));
            assertThat(payload.release()).isTrue();
        }
    }

    @Test
    void thePreviousReleaseIsNotSentTheStartOfALog() {
        assertThat(codec.encode(new LiveFrame.LogStart(LiveFrameSamples.LONG_STREAM, 1), 5))
                .isEmpty();
    }

    @Test
    void whatIsSaidAllTheTimeIsShort() {
        assertThat(LiveFrameSize.of(new LiveFrame.Grant(1, 1L << 29, 1L << 29))).isEqualTo(10);
        assertThat(LiveFrameSize.of(
                        new LiveFrame.Positions(List.of(new HeldRange(1, new StreamPosition(1, 1), 1L << 29)))))
                .isEqualTo(9);
    }

    @Test
    void aReportThatIsTooLongTravelsInPartsAndArrivesWhole() throws LiveFormatException {
        LiveFrame.Report report = LiveFrameSamples.largeReport(10_000);
        List<ByteBuf> payloads = codec.encode(report, VERSION);
        assertThat(payloads).hasSizeGreaterThan(100);
        List<@Nullable LiveFrame> decoded = decoded(payloads);
        assertThat(decoded.get(decoded.size() - 1)).isEqualTo(report);
        assertThat(decoded.subList(0, decoded.size() - 1)).containsOnlyNulls();
        assertThat(decoder.decode(codec.encode(new LiveFrame.Revoke(1), VERSION).get(0)))
                .as("what follows")
                .isEqualTo(new LiveFrame.Revoke(1));
    }

    @Test
    void partsAreNearlyFull() {
        LiveFrame.Report report = LiveFrameSamples.largeReport(10_000);
        assertThat(codec.encode(report, VERSION)).hasSizeLessThan(LiveFrameSize.of(report) / (LIMIT - 150) + 2);
    }

    @Test
    @Tag("long")
    void listsOfIndependentChangesAreCutIntoSeveralFrames() throws LiveFormatException {
        List<HeldRange> held = numbers(i -> new HeldRange(i, new StreamPosition(i, i), i));
        List<HeldRange> heldBack = new ArrayList<>();
        for (LiveFrame frame : cut(new LiveFrame.Positions(held))) {
            heldBack.addAll(((LiveFrame.Positions) frame).held());
        }
        assertThat(heldBack).isEqualTo(held);

        List<TopicInterest> wishes = numbers(i -> new TopicInterest("topic " + i, i % 2 == 0));
        List<TopicInterest> wishesBack = new ArrayList<>();
        for (LiveFrame frame : cut(new LiveFrame.Interest(wishes))) {
            wishesBack.addAll(((LiveFrame.Interest) frame).interests());
        }
        assertThat(wishesBack).isEqualTo(wishes);

        RootTerm term = new RootTerm(LiveFrameSamples.LONG_NODE, 7);
        List<Floor> floors = numbers(i -> new Floor(i, i, true, i));
        List<Floor> floorsBack = new ArrayList<>();
        for (LiveFrame frame : cut(new LiveFrame.Floors(term, floors))) {
            assertThat(((LiveFrame.Floors) frame).term()).isEqualTo(term);
            floorsBack.addAll(((LiveFrame.Floors) frame).floors());
        }
        assertThat(floorsBack).isEqualTo(floors);

        List<Departed> departed = numbers(i -> new Departed(
                LiveFrameSamples.LONG_NODE, Optional.of(LiveFrameSamples.LONG_STREAM), Departed.Cause.DEMOTED));
        List<Departed> departedBack = new ArrayList<>();
        for (LiveFrame frame : cut(new LiveFrame.Evicted(departed))) {
            departedBack.addAll(((LiveFrame.Evicted) frame).departed());
        }
        assertThat(departedBack).isEqualTo(departed);
    }

    private static <T> List<T> numbers(IntFunction<T> entry) {
        return IntStream.rangeClosed(1, 5000).mapToObj(entry).toList();
    }

    private List<LiveFrame> cut(LiveFrame frame) throws LiveFormatException {
        List<ByteBuf> payloads = codec.encode(frame, VERSION);
        assertThat(payloads).hasSizeGreaterThan(1).allMatch(payload -> payload.readableBytes() <= LIMIT);
        List<LiveFrame> frames = new ArrayList<>();
        for (ByteBuf payload : payloads) {
            LiveFrame part = decoder.decode(payload);
            assertThat(part).isNotNull();
            frames.add(part);
        }
        return frames;
    }

    private List<@Nullable LiveFrame> decoded(List<ByteBuf> payloads) throws LiveFormatException {
        List<@Nullable LiveFrame> decoded = new ArrayList<>();
        for (ByteBuf payload : payloads) {
            assertThat(payload.readableBytes()).isLessThanOrEqualTo(LIMIT);
            decoded.add(decoder.decode(payload));
        }
        return decoded;
    }

    @Test
    void nothingMayComeBetweenThePartsOfAReport() throws LiveFormatException {
        List<ByteBuf> payloads = codec.encode(LiveFrameSamples.largeReport(1000), VERSION);
        decoder.decode(payloads.get(0));
        assertRefused(codec.encode(new LiveFrame.Revoke(1), VERSION).get(0), "kind 4 between the parts of a report");
    }

    @Test
    @Tag("long")
    void thePartsOfAReportAddUpToNoMoreThanTheLimit() throws LiveFormatException {
        ByteBuf part = codec.encode(LiveFrameSamples.largeReport(1000), VERSION).get(0);
        for (int i = 0; i < LiveCodec.SPLIT_FRAME_BYTES_MAX / part.readableBytes(); i++) {
            assertThat(decoder.decode(part)).isNull();
        }
        assertRefused(part, "at most 33554432 are allowed");
    }

    @Test
    void aFrameTooLargeForAnyReaderIsNotWritten() {
        List<Departed> departed = Collections.nCopies(
                20_000,
                new Departed(
                        LiveFrameSamples.LONG_NODE, Optional.of(LiveFrameSamples.LONG_STREAM), Departed.Cause.GONE));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(new LiveFrame.Evicted(departed), VERSION))
                .withMessageContaining("banyan.live.roster-limit");
    }

    @Test
    void everyTruncationIsRefused() throws LiveFormatException {
        LiveCodec wide = new LiveCodec(LiveFrameSamples.HEAP, 64 << 10);
        for (LiveFrame frame : LiveFrameSamples.all()) {
            ByteBuf payload = wide.encode(frame, VERSION).get(0);
            for (int bytes = 0; bytes < payload.readableBytes(); bytes++) {
                assertRefused(payload.slice(0, bytes), "");
            }
        }
    }

    @Test
    void fieldsOfALaterVersionAreSkipped() throws LiveFormatException {
        for (LiveFrame frame : LiveFrameSamples.all()) {
            ByteBuf payload = Unpooled.wrappedBuffer(
                    new LiveCodec(LiveFrameSamples.HEAP, 64 << 10)
                            .encode(frame, VERSION)
                            .get(0),
                    Unpooled.buffer().writeByte(0));
            assertThat(new LiveDecoder().decode(payload)).isEqualTo(frame);
        }
    }

    @Test
    void framesOfALaterVersionAreSkippedAlsoBetweenThePartsOfAReport() throws LiveFormatException {
        LiveFrame report = LiveFrameSamples.largeReport(1000);
        LiveDecoder decoder = new LiveDecoder();
        LiveFrame read = null;
        for (ByteBuf part : codec.encode(report, VERSION)) {
            assertThat(decoder.decode(frame(200))).isNull();
            read = decoder.decode(part);
        }
        assertThat(read).isEqualTo(report);
    }

    @Test
    void absurdNumbersAreNamed() {
        long tooFar = LiveCodec.OFFSET_MAX + 1;
        assertRefused(frame(0), "unknown topic frame kind 0");
        assertRefused(frame(FrameKinds.REVOKE, 0), "stream alias is 0; expected 1 to 2147483647");
        assertRefused(frame(FrameKinds.REVOKE, 1L << 31), "is 2147483648");
        assertRefused(frame(FrameKinds.GRANT, 1, 5, 4), "invalid credit range for stream 1: 5 to 4");
        assertRefused(frame(FrameKinds.GRANT, 1, 5, tooFar), "end of a credit range is " + tooFar);
        assertRefused(frame(FrameKinds.POSITIONS, 1 << 29, 1), "number of positions is 536870912, but the rest");
        assertRefused(frame(FrameKinds.POSITIONS, 1, 1, tooFar, 0, 0), "first position is " + tooFar);
        assertRefused(frame(FrameKinds.POSITIONS, 1, 1, 0, 0, tooFar + 1), "end of the log is " + (tooFar + 1));
        assertRefused(frame(FrameKinds.DEMOTED, 1, 2), "the demotion flag is 2");
        assertRefused(frame(FrameKinds.REPORT, 2), "report continuation flag is 2");
        assertRefused(frame(FrameKinds.REPORT, 0, 256, 0, 0, 0, 0), "height is 256; expected 0 to 255");
        assertRefused(
                frame(FrameKinds.REPORT, 0, 0, 0, 0, 1, 1, 8, 1, tooFar, 0),
                "highest position of an extent is " + tooFar);
        assertRefused(frame(FrameKinds.TOPIC_SYNCED, 601), "the topic is 601; expected 0 to 600");
        assertRefused(frame(FrameKinds.TOPIC_SYNCED, 1, ' '), "a topic name must have 1 to 200 characters");
        assertRefused(raw(FrameKinds.TOPIC_SYNCED, 2, 'a', '\n'), "control character 10 at index 1");
        assertRefused(raw(FrameKinds.TOPIC_SYNCED, 1, 0xC3), "the topic (1 bytes) is not valid UTF-8");
        assertRefused(raw(FrameKinds.LEAVING, 1, ' '), "the node name is blank");
        assertRefused(raw(FrameKinds.LEAVING, 1, 'n', 255, 0, 0, 0, 0, 0, 0, 0, 0), "node incarnation is 1837");
    }

    @Test
    void unknownCausesAreRefused() {
        ByteBuf ended = codec.encode(
                        new LiveFrame.Ended(LiveFrameSamples.STREAM, StreamPosition.START, EndCause.LOST), VERSION)
                .get(0);
        ended.setByte(ended.writerIndex() - 1, 2);
        assertRefused(ended, "the cause of a stream's end has the unknown value 2");
    }

    @Test
    void aLogDoesNotEndBeforeItsLastMessage() {
        assertRefused(
                codec.encode(
                                new LiveFrame.StreamAnnounced(
                                        1,
                                        LiveFrameSamples.STREAM,
                                        StreamPosition.START,
                                        new StreamPosition(1, 8),
                                        7,
                                        0,
                                        false),
                                VERSION)
                        .get(0),
                "the last message ends at offset 8, beyond the end of the log at 7");
    }

    @Test
    void numbersThatNoStreamHasAreNotWritten() {
        assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(new LiveFrame.Grant(1, -1, 0), VERSION));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(
                        new LiveFrame.Report(
                                0,
                                List.of(),
                                List.of(),
                                List.of(new Extent(1, Long.MAX_VALUE - 1, StreamPosition.START, false, 0)),
                                List.of()),
                        VERSION));
    }

    @Test
    void dataSaysWhichBytesOfWhichStreamFollow() throws LiveFormatException {
        ByteBuf payload = LiveCodec.dataHeader(LiveFrameSamples.HEAP, 7, 1L << 50);
        assertThat(payload.readableBytes()).isEqualTo(LiveCodec.DATA_HEADER_BYTES);
        ByteBuf whole = Unpooled.wrappedBuffer(payload, Unpooled.buffer().writeByte(42));
        assertThat(LiveCodec.readDataHeader(whole)).isEqualTo(new LiveCodec.DataHeader(7, 1L << 50));
        assertThat(whole.readableBytes()).isEqualTo(1);
        assertThat(whole.readByte()).isEqualTo((byte) 42);
    }

    @Test
    void dataWithoutBytesOrWithAbsurdNumbersIsRefused() {
        assertDataRefused(Unpooled.buffer(), "a data frame has 0 bytes; at least 13 are required");
        assertDataRefused(data(1, 0, 0), "a data frame has 12 bytes");
        assertDataRefused(data(0, 0, 1), "data for stream alias 0");
        assertDataRefused(data(-1, 0, 1), "data for stream alias 4294967295");
        assertDataRefused(data(1, -1, 1), "at offset 18446744073709551615");
        assertDataRefused(data(1, LiveCodec.OFFSET_MAX, 1), "1 bytes at offset 1152921504606846976");
        assertDataRefused(data(1, Long.MAX_VALUE, 1), "1 bytes at offset 9223372036854775807");
    }

    private static ByteBuf data(int alias, long offset, int bytes) {
        return Unpooled.buffer().writeInt(alias).writeLong(offset).writeZero(bytes);
    }

    private static void assertDataRefused(ByteBuf payload, String message) {
        assertThatThrownBy(() -> LiveCodec.readDataHeader(payload))
                .isInstanceOf(LiveFormatException.class)
                .hasMessageContaining(message);
    }

    private static ByteBuf frame(long... numbers) {
        ByteBuf payload = Unpooled.buffer();
        FrameOut out = new FrameBuffer(payload);
        for (long number : numbers) {
            out.number(number);
        }
        return payload;
    }

    private static ByteBuf raw(int... bytes) {
        ByteBuf payload = Unpooled.buffer();
        IntStream.of(bytes).forEach(payload::writeByte);
        return payload;
    }

    private void assertRefused(ByteBuf payload, String message) {
        assertThatThrownBy(() -> decoder.decode(payload))
                .isInstanceOf(LiveFormatException.class)
                .hasMessageContaining(message);
    }
}
