package dev.banyan.overlay.topic.signing;

import static dev.banyan.overlay.topic.signing.SignedTopic.STREAM;
import static dev.banyan.overlay.topic.signing.SignedTopic.altered;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifiedSubscriptionTest {
    private static final Duration SKEW = Duration.ofMinutes(10);
    private static final int HELD_BYTES_MAX = 1 << 20;

    private final List<String> heard = new ArrayList<>();
    private SignedTopic topic;
    private VerifiedSubscription subscription;
    private Executor serial = Runnable::run;
    private long credit;

    @BeforeEach
    void subscribe(@TempDir Path directory) throws Exception {
        topic = new SignedTopic(directory);
        restart();
    }

    private void restart() {
        heard.clear();
        subscription = new VerifiedSubscription(
                new VerifiedSubscription.Wiring(
                        topic.verifier,
                        SKEW,
                        topic.micros - TimeUnit.MICROSECONDS.convert(SKEW),
                        () -> CompletableFuture.completedFuture(true),
                        HELD_BYTES_MAX,
                        3 * HELD_BYTES_MAX,
                        2,
                        serial),
                new Listener(),
                listener -> new IncomingStreams() {
                    @Override
                    public void grant(long bytes) {
                        credit = bytes;
                    }

                    @Override
                    public void cancel() {}

                    @Override
                    public void drain() {}
                });
        subscription.started(STREAM, StreamPosition.START, 1);
    }

    private void send(byte[]... messages) {
        send(STREAM, List.of(messages));
    }

    private void send(List<byte[]> messages) {
        send(STREAM, messages);
    }

    private void send(StreamId stream, List<byte[]> messages) {
        subscription.delivered(stream, Unpooled.wrappedBuffer(SignedTopic.join(messages)));
    }

    private void sendWhole(StreamId stream, List<byte[]> messages) {
        subscription.started(stream, StreamPosition.START, 1);
        send(stream, messages);
        subscription.ended(stream, EndCause.CLOSED);
    }

    @Test
    void deliversABatchWhenItsSignatureHasArrived() {
        for (byte next : SignedTopic.join(topic.batch(0, "a", "b", "c"))) {
            assertThat(heard).isEmpty();
            send(new byte[] {next});
        }

        assertThat(heard).containsExactly("1 a", "2 b", "3 c");
        assertThat(topic.rejections()).isZero();
    }

    @Test
    void splitsBatchesAtTheirLimits() {
        String[] texts =
                IntStream.range(0, 2500).mapToObj(i -> "x".repeat(i % 1500)).toArray(String[]::new);
        topic.batch(0, texts).forEach(this::send);

        assertThat(heard).hasSize(2500).last().isEqualTo("2500 " + texts[2499]);
    }

    @Test
    void insertedMessagesDisplaceNone() {
        List<byte[]> real = topic.batch(0, "a", "b", "c");

        send(topic.unsigned("forged"), real.get(0), topic.unsigned("forged"), real.get(1), altered(real.get(2)));
        send(topic.batch(topic.thief, STREAM, 2, "forged"));
        send(real.get(2));
        send(topic.batch(3, "d"));
        subscription.ended(STREAM, EndCause.CLOSED);

        assertThat(heard).containsExactly("1 a", "2 b", "3 c", "4 d", "CLOSED");
        assertThat(topic.rejections()).isEqualTo(4);
    }

    @Test
    void anAlteredMessageBecomesAGap() {
        List<byte[]> real = topic.batch(0, "a", "b", "c");

        send(real.get(0), altered(real.get(1)), real.get(2));

        assertThat(heard).containsExactly("1 a", "gap 2-2", "3 c");
        assertThat(topic.rejections()).isEqualTo(1);
    }

    @Test
    void aWithheldMessageBecomesAGapOnceALaterOneArrives() {
        send(topic.batch(0, "a"));
        send(topic.batch(3, "d"));

        assertThat(heard).containsExactly("1 a", "gap 2-3", "4 d");
    }

    @Test
    void aForgedGapOrEndHidesNoMessage() {
        send(topic.batch(0, "a"));
        subscription.gap(STREAM, new StreamPosition(1000, 100_000), GapReason.SLOW);
        send(topic.batch(1, "b"));
        subscription.ended(STREAM, EndCause.CLOSED);
        subscription.started(STREAM, new StreamPosition(2000, 200_000), 2001);
        send(topic.batch(2, "c"));

        assertThat(heard).containsExactly("1 a", "2 b", "CLOSED", "3 c");
    }

    @Test
    void aLossAtTheEndIsAnInterruption() {
        send(topic.batch(0, "a"));
        send(topic.unsigned("stripped"));
        subscription.ended(STREAM, EndCause.CLOSED);

        assertThat(heard).containsExactly("1 a", "interrupted", "CLOSED");
        assertThat(topic.rejections()).isEqualTo(1);
    }

    @Test
    void aLostPublisherCompletesItsBatchWhenItReturns() {
        List<byte[]> real = topic.batch(0, "a", "b");

        send(real.get(0));
        subscription.ended(STREAM, EndCause.LOST);
        subscription.started(STREAM, new StreamPosition(1, 30), LiveEffect.StreamStarted.AFTER_LAST_DELIVERED);
        send(real.get(1));

        assertThat(heard).containsExactly("1 a", "2 b");
    }

    @Test
    void startsInTheMiddleOfABatch() {
        StreamId other = new StreamId("config", STREAM.publisher(), 2);
        subscription.started(other, new StreamPosition(1, 30), 2);
        send(other, topic.batch(topic.build, other, 0, "a", "b", "c").subList(1, 3));

        assertThat(heard).containsExactly("2 b", "3 c");
    }

    @Test
    void rejectsAReplayInTheSameOrAnotherStream() {
        List<byte[]> real = topic.batch(0, "a", "b");

        send(real);
        send(real);
        subscription.ended(STREAM, EndCause.CLOSED);
        sendWhole(STREAM, real);
        sendWhole(new StreamId("config", STREAM.publisher(), 2), real);
        sendWhole(new StreamId("config", NodeId.outbound("build", 8), 1), real);

        assertThat(heard).filteredOn(line -> line.contains(" ")).containsExactly("1 a", "2 b");
        assertThat(topic.rejections()).isEqualTo(8);
    }

    @Test
    void rejectsAReplayUnderAnotherAddressOfThePublisher() {
        List<byte[]> real = topic.batch(0, "a");

        send(real);
        sendWhole(new StreamId("config", new NodeId("build", 7, "elsewhere:1"), 1), real);

        assertThat(heard).filteredOn(line -> line.contains(" ")).containsExactly("1 a");
        assertThat(topic.rejections()).isEqualTo(1);
    }

    @Test
    void forgedStreamsDoNotMakeItForgetWhatWasDelivered() {
        List<byte[]> real = topic.batch(0, "a");
        sendWhole(STREAM, real);

        for (int number = 2; number < 6; number++) {
            StreamId forged = new StreamId("config", STREAM.publisher(), number);
            subscription.started(forged, StreamPosition.START, 1);
            send(forged, List.of(new byte[] {0}));
            subscription.ended(forged, EndCause.LOST);
        }
        sendWhole(STREAM, real);

        assertThat(heard).filteredOn(line -> line.contains(" ")).containsExactly("1 a");
    }

    @Test
    void rejectsAReplayOfAStreamThatItHasForgotten() {
        topic.micros -= 1000;
        List<byte[]> real = topic.batch(0, "old");
        sendWhole(STREAM, real);

        for (int number = 2; number < 6; number++) {
            topic.micros++;
            StreamId later = new StreamId("config", STREAM.publisher(), number);
            sendWhole(later, topic.batch(topic.build, later, 0, "new"));
        }
        sendWhole(STREAM, real);

        assertThat(heard)
                .filteredOn(line -> line.contains(" "))
                .containsExactly("1 old", "1 new", "1 new", "1 new", "1 new");
    }

    /** A store would confirm such a message, which no reader of the store accepts. */
    @Test
    void aFirstMessageWithoutItsMarkIsAltered() {
        List<byte[]> real = topic.batch(0, "a", "b");

        send(topic.batch(0, "decoy", "unused").get(0), topic.unsigned("a"), real.get(1));

        assertThat(heard).containsExactly("gap 1-1", "2 b");
    }

    /** A stopping node discards its backlog right after it has granted credit for it. */
    @Test
    void creditDoesNotWaitForVerification() {
        List<Runnable> pending = new ArrayList<>();
        serial = pending::add;
        restart();

        subscription.grant(100);

        assertThat(credit).isEqualTo(100);
    }

    @Test
    void rejectsAReplayFromBeforeTheSubscription() {
        topic.micros -= TimeUnit.MICROSECONDS.convert(SKEW) + 1;

        send(topic.batch(0, "old"));

        assertThat(heard).isEmpty();
        assertThat(topic.rejections()).isEqualTo(1);
    }

    @Test
    void rejectsAnUnlistedARevokedAndAForeignPublisher(@TempDir Path other) throws Exception {
        StreamId own = new StreamId("config", NodeId.outbound("thief", 1), 1);
        sendWhole(own, topic.batch(topic.thief, own, 0, "unlisted"));
        send(topic.batch(SignedTopic.signatures(new TestAuthority(other, "ca"), "build"), STREAM, 0, "foreign"));
        topic.revokeBuild(Instant.now());
        send(topic.batch(0, "revoked"));

        assertThat(heard).isEmpty();
        assertThat(topic.rejections()).isEqualTo(3);
        assertThat(subscription.refuses(own)).isTrue();
    }

    @Test
    void heldBytesAreBoundedAndTakeNoCredit() {
        subscription.grant(100);
        byte[] huge = topic.unsigned("x".repeat(2 * HELD_BYTES_MAX));

        send(Arrays.copyOf(huge, huge.length - 1));
        assertThat(topic.rejections()).isEqualTo(1);
        assertThat(credit).isEqualTo(100 + huge.length - 1);

        send(new byte[] {'x'});
        send(topic.batch(0, "a"));
        assertThat(heard).containsExactly("1 a");
    }

    @Test
    void aMessageBeyondTheHeapIsDroppedWhenItsHeaderArrives() {
        byte[] huge = topic.unsigned("x".repeat(4 * HELD_BYTES_MAX));

        send(Arrays.copyOf(huge, 100));
        assertThat(topic.rejections()).isEqualTo(1);

        send(Arrays.copyOfRange(huge, 100, huge.length));
        send(topic.batch(0, "a"));
        assertThat(heard).containsExactly("1 a");
    }

    @Test
    void noCorruptionDeliversAnythingButTheRealMessagesInOrder() {
        List<byte[]> messages = new ArrayList<>(topic.batch(0, "1", "2", "3"));
        messages.addAll(topic.batch(3, "4"));
        byte[] real = SignedTopic.join(messages);
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            restart();
            byte[] corrupt = real.clone();
            corrupt[random.nextInt(round % 2 == 0 ? 100 : corrupt.length)] ^= (byte) (1 << random.nextInt(8));

            send(corrupt);

            assertThat(heard)
                    .filteredOn(line -> !line.startsWith("gap"))
                    .isSubsetOf("1 1", "2 2", "3 3", "4 4")
                    .isSorted();
        }
    }

    private final class Listener implements SubscriberListener {
        private long number;

        @Override
        public void ready() {}

        @Override
        public void started(StreamId stream, StreamPosition at, long fromNumber) {
            number = fromNumber - 1;
            gap(stream, at, GapReason.RELEASED);
        }

        @Override
        public void delivered(StreamId stream, ByteBuf bytes) {
            SignedTopic.texts(ByteBufUtil.getBytes(bytes)).forEach(text -> heard.add(++number + " " + text));
        }

        @Override
        public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
            if (resume.number() > number) {
                heard.add("gap " + (number + 1) + "-" + resume.number());
            }
            number = resume.number();
        }

        @Override
        public void interrupted() {
            heard.add("interrupted");
        }

        @Override
        public void ended(StreamId stream, EndCause cause) {
            heard.add(cause.name());
        }

        @Override
        public void demoted(StreamId stream, Duration stalled) {}

        @Override
        public void closed(String reason, boolean failure) {
            heard.add(reason);
        }
    }
}
