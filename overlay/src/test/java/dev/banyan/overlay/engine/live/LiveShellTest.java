package dev.banyan.overlay.engine.live;

import static dev.banyan.overlay.Patience.SOON;
import static dev.banyan.overlay.engine.live.LiveFrameSamples.VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveCore;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.SubscriberCount;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkLoops;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LiveShellTest {
    private static final NodeId ME = new NodeId("me", 1, "127.0.0.1:1");
    private static final NodeId PEER = new NodeId("peer", 1, "127.0.0.1:2");
    private static final int UNSENT_LIMIT = 128 * 1024;
    private static final int CONTROL_FRAME_LIMIT = 64 * 1024;

    private final EventLoop loop = new DefaultEventLoop();
    private final PeerLink link = new PeerLink();
    private final CompletableFuture<Boolean> publishersClosed = new CompletableFuture<>();
    private final LiveShell shell = new LiveShell(new LiveShell.Wiring(
            ME,
            loop,
            LiveSettings.from(Section.at(ConfigFactory.load(), "banyan.live"), Duration.ofSeconds(2), UNSENT_LIMIT),
            CONTROL_FRAME_LIMIT,
            UnpooledByteBufAllocator.DEFAULT,
            () -> 1,
            System::nanoTime,
            effect -> {},
            new Owner()));

    /** The group, as far as streams need one. */
    private final class Owner implements StreamsOwner {
        private final Alarm wake =
                new Alarm(loop, System::nanoTime, () -> liveFeed().addAndRun(System.nanoTime(), LiveCore::tick));
        private @Nullable LiveFeed streams;

        @Override
        public LiveFeed liveFeed() {
            LiveFeed there = streams;
            if (there == null) {
                LiveCore core = new LiveCore(
                        ME,
                        LiveSettings.from(
                                Section.at(ConfigFactory.load(), "banyan.live"), Duration.ofSeconds(2), UNSENT_LIMIT));
                there = new LiveFeed(core, shell.host(), now -> {});
                streams = there;
            }
            return there;
        }

        @Override
        public @Nullable LiveFeed liveFeedIfCreated() {
            return streams;
        }

        @Override
        public void settled() {
            wake.fireBy(liveFeed().core().nextWakeNanos());
        }

        @Override
        public void publishersClosed() {
            publishersClosed.complete(true);
        }

        @Override
        public void atEndOfTurn(Runnable task) {
            LinkLoops.atEndOfTurn(loop, task);
        }

        @Override
        public boolean runOnLoop(Runnable task) {
            loop.execute(task);
            return true;
        }

        @Override
        public void runOnLoop(Duration delay, Runnable task) {
            var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** A link whose socket takes all that it is given, and of which the peer sees nothing. */
    private final class PeerLink implements Link {
        @Override
        public String localHost() {
            return "";
        }

        @Override
        public String remoteHost() {
            return "";
        }

        final List<LinkReason> failures = new ArrayList<>();
        private int ignored;
        private long unsent;
        private long taken;

        @Override
        public NodeId peer() {
            return PEER;
        }

        @Override
        public LinkKind kind() {
            return new LinkKind.Tree(1);
        }

        @Override
        public String group() {
            return "group";
        }

        @Override
        public int version() {
            return VERSION;
        }

        @Override
        public boolean dialled() {
            return true;
        }

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public void send(int type, ByteBuf payload) {}

        @Override
        public void send(int type, ByteBuf head, List<ByteBuf> rest) {
            head.release();
            for (ByteBuf part : rest) {
                unsent += part.readableBytes();
                part.release();
            }
        }

        @Override
        public void flush() {
            taken += unsent;
            unsent = 0;
        }

        @Override
        public boolean writable() {
            return true;
        }

        @Override
        public boolean isLossLimited() {
            return false;
        }

        @Override
        public boolean isPathLimited() {
            return false;
        }

        @Override
        public long unsentBytes() {
            return unsent;
        }

        @Override
        public OptionalLong rttNanos() {
            return OptionalLong.empty();
        }

        @Override
        public void setKeepAlive(long keepAliveNanos) {}

        @Override
        public void countIgnoredMessage() {
            ignored++;
        }

        @Override
        public void close(String reason) {}

        @Override
        public void closeWithError(LinkReason reason, String detail) {
            failures.add(reason);
        }

        @Override
        public void abort() {}
    }

    @AfterEach
    void stop() {
        shell.tryExecute(() -> shell.close("the test is over", false));
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.submit(task).get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private void open(LinkRole role) throws Exception {
        onLoop(() -> {
            shell.linkOpened(1, link);
            shell.feedAndRun((core, now) -> core.linkOpened(now, 1, PEER, role));
            return true;
        });
    }

    private void becomeRoot() throws Exception {
        onLoop(() -> {
            shell.feedAndRun((core, now) -> core.rootChanged(now, true));
            return true;
        });
    }

    /** The frame comes in; returns its payload, as it is after that. */
    private ByteBuf receive(int type, byte... bytes) throws Exception {
        ByteBuf payload = Unpooled.directBuffer().writeBytes(bytes);
        assertThat(onLoop(() -> shell.received(1, new Frame(type, payload)))).isTrue();
        loop.submit(shell::processReceived).sync();
        return payload;
    }

    /** The peer says that; what this node has handed to the socket when it is done with it. */
    private long takenAfter(LiveFrame frame) throws Exception {
        return onLoop(() -> {
            for (ByteBuf payload :
                    new LiveCodec(UnpooledByteBufAllocator.DEFAULT, CONTROL_FRAME_LIMIT).encode(frame, VERSION)) {
                shell.received(1, new Frame(LiveCodec.LIVE_CONTROL, payload));
            }
            return link.taken;
        });
    }

    private static byte[] data(int alias, int bytes) {
        ByteBuf frame = LiveCodec.dataHeader(UnpooledByteBufAllocator.DEFAULT, alias, 0);
        byte[] payload = new byte[frame.readableBytes() + bytes];
        frame.readBytes(payload, 0, frame.readableBytes());
        frame.release();
        return payload;
    }

    /** Takes what it is told of a stream that this node publishes; grants each time a little more than it got. */
    private static class Reader implements SubscriberListener {
        private final Random random = new Random(1);
        private final ByteBuf read = Unpooled.buffer();
        private @Nullable IncomingStreams stream;
        private boolean ready;
        private String closed = "";

        void from(IncomingStreams source) {
            stream = source;
            grantMore();
        }

        private void grantMore() {
            Objects.requireNonNull(stream).grant(read.readableBytes() + 1 + random.nextInt(40_000));
        }

        @Override
        public void ready() {
            ready = true;
        }

        @Override
        public void started(StreamId of, StreamPosition at, long fromNumber) {}

        @Override
        public void delivered(StreamId of, ByteBuf bytes) {
            read.writeBytes(bytes);
            bytes.release();
            grantMore();
        }

        @Override
        public void gap(StreamId of, StreamPosition resume, GapReason reason) {
            closed = "a gap";
        }

        @Override
        public void ended(StreamId of, EndCause cause) {}

        @Override
        public void demoted(StreamId of, Duration stalled) {}

        @Override
        public void closed(String reason, boolean failure) {
            closed = reason;
        }
    }

    private static final class Writer implements PublisherListener {
        private String failed = "";
        private Runnable lastWords = () -> {};

        @Override
        public void written(long offset) {}

        @Override
        public void receipt(LiveEffect.ReceiptReady receipt) {}

        @Override
        public void subscriberCountChanged(int members) {}

        @Override
        public void leaving(String reason) {
            lastWords.run();
        }

        @Override
        public void failed(String reason) {
            failed = reason;
        }
    }

    private static byte[] message(Random random) {
        byte[] body = new byte[random.nextInt(3000)];
        random.nextBytes(body);
        return ByteBuffer.allocate(MessageFormat.HEADER_BYTES + body.length)
                .putInt(body.length)
                .putLong(0)
                .put(body)
                .array();
    }

    @Test
    void whatWaitsForRoomInTheLogComesWholeAndInOrder() throws Exception {
        Random random = new Random(7);
        Reader reader = new Reader();
        Writer writer = new Writer();
        becomeRoot();
        reader.from(shell.subscribe("topic", StartAt.EARLIEST, SlowPolicy.BLOCK, reader));
        OutgoingStream publisher = shell.publish("topic", writer);
        await().until(() -> onLoop(() -> reader.ready));
        ByteBuf said = Unpooled.buffer();
        for (int i = 0; i < 5000; i++) {
            byte[] message = message(random);
            said.writeBytes(message);
            publisher.write(Unpooled.copiedBuffer(message));
        }

        await().until(() -> onLoop(() -> reader.read.readableBytes() == said.readableBytes()
                || !reader.closed.isEmpty()
                || !writer.failed.isEmpty()));

        assertThat(writer.failed).isEmpty();
        assertThat(reader.closed).isEmpty();
        assertThat(onLoop(() -> reader.read.equals(said))).isTrue();
    }

    @Test
    void whatAPublisherHandsOverWhenTheNodeLeavesIsStillPublished() throws Exception {
        byte[] last = message(new Random(3));
        Reader reader = new Reader();
        Writer writer = new Writer();
        becomeRoot();
        reader.from(shell.subscribe("topic", StartAt.EARLIEST, SlowPolicy.BLOCK, reader));
        OutgoingStream publisher = shell.publish("topic", writer);
        onLoop(() -> writer.lastWords = () -> {
            publisher.write(Unpooled.copiedBuffer(last));
            publisher.close();
        });
        await().until(() -> onLoop(() -> reader.ready));

        shell.tryExecute(shell::closePublishers);
        publishersClosed.get(SOON.toSeconds(), TimeUnit.SECONDS);

        await().until(() -> onLoop(() -> reader.read.readableBytes() == last.length));
        assertThat(writer.failed).isEmpty();
    }

    @Test
    void fillsALinkAgainAtOnceWhoseSocketTakesAllButLooksAtTheOtherSocketsNowAndThen() throws Exception {
        byte[] message = ByteBuffer.allocate(16 * UNSENT_LIMIT)
                .putInt(16 * UNSENT_LIMIT - MessageFormat.HEADER_BYTES)
                .array();
        becomeRoot();
        OutgoingStream publisher = shell.publish("topic", new Writer());
        open(LinkRole.CHILD);
        takenAfter(new LiveFrame.Report(
                0, List.of(), List.of(new SubscriberCount("topic", 1, false)), List.of(), List.of()));
        publisher.write(Unpooled.wrappedBuffer(message));
        onLoop(() -> true); // behind what the publisher has handed over

        long atOnce = takenAfter(new LiveFrame.Grant(1, 0, message.length));

        assertThat(atOnce).isBetween(4L * UNSENT_LIMIT, 8L * UNSENT_LIMIT);
        await().until(() -> onLoop(() -> link.taken + link.unsent == message.length));
    }

    @Test
    void aMessageReachesTheSocketOfAChildBeforeALocalSubscriber() throws Exception {
        byte[] message = ByteBuffer.allocate(100)
                .putInt(100 - MessageFormat.HEADER_BYTES)
                .array();
        CompletableFuture<Long> takenAtDelivery = new CompletableFuture<>();
        Reader reader = new Reader() {
            @Override
            public void delivered(StreamId of, ByteBuf bytes) {
                takenAtDelivery.complete(link.taken);
                super.delivered(of, bytes);
            }
        };
        becomeRoot();
        reader.from(shell.subscribe("topic", StartAt.EARLIEST, SlowPolicy.BLOCK, reader));
        OutgoingStream publisher = shell.publish("topic", new Writer());
        open(LinkRole.CHILD);
        takenAfter(new LiveFrame.Report(
                0, List.of(), List.of(new SubscriberCount("topic", 1, false)), List.of(), List.of()));
        takenAfter(new LiveFrame.Grant(1, 0, UNSENT_LIMIT));

        publisher.write(Unpooled.wrappedBuffer(message));

        assertThat(takenAtDelivery.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(message.length);
    }

    @Test
    void givesBackWhatComesAfterItsEnd() throws Exception {
        open(LinkRole.PARENT);
        shell.tryExecute(() -> shell.close("the test ends it", false));

        assertThat(receive(LiveCodec.LIVE_DATA, data(1, 100)).refCnt()).isZero();
        assertThat(receive(LiveCodec.LIVE_CONTROL, new byte[] {1, 2, 3}).refCnt())
                .isZero();
        assertThat(link.failures).isEmpty();
    }

    @Test
    void givesBackWhatComesOnALinkThatItDoesNotKnow() throws Exception {
        assertThat(receive(LiveCodec.LIVE_DATA, data(1, 100)).refCnt()).isZero();
        assertThat(link.failures).isEmpty();
    }

    @Test
    void bytesOfAStreamThatNobodyHasNamedEndTheLinkAndAreGivenBack() throws Exception {
        open(LinkRole.PARENT);

        assertThat(receive(LiveCodec.LIVE_DATA, data(77, 100)).refCnt()).isZero();

        assertThat(link.failures).containsExactly(LinkReason.PROTOCOL_ERROR);
        assertThat(receive(LiveCodec.LIVE_DATA, data(77, 100)).refCnt()).isZero();
    }

    @Test
    void aFrameOfALaterVersionIsCountedAndGivenBack() throws Exception {
        open(LinkRole.PARENT);

        assertThat(receive(LiveCodec.LIVE_CONTROL, new byte[] {127, 2}).refCnt())
                .isZero();

        assertThat(link.ignored).isEqualTo(1);
        assertThat(link.failures).isEmpty();
    }

    @Test
    void aFrameWithoutAHeaderEndsTheLinkAndIsGivenBack() throws Exception {
        open(LinkRole.PARENT);

        assertThat(receive(LiveCodec.LIVE_DATA, new byte[] {1, 2}).refCnt()).isZero();
        assertThat(receive(LiveCodec.LIVE_CONTROL, new byte[] {FrameKinds.REVOKE, 0})
                        .refCnt())
                .isZero();

        assertThat(link.failures).containsExactly(LinkReason.MALFORMED_FRAME, LinkReason.MALFORMED_FRAME);
    }
}
