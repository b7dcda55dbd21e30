package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.pacing.Pacer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The up-limit on real sockets. How long each measurement takes is {@code -Dbanyan.pace-seconds}. */
@Tag("measured")
class PacedLinkTest {
    private static final double SECONDS_EACH = Double.parseDouble(System.getProperty("banyan.pace-seconds", "1"));

    /** Limits hold so exactly, as a part of the rate. */
    private static final double EXACTLY = 0.05;

    /** Whether links disturb each other is judged by so many of the latest round trips, or by as many as there are. */
    private static final int RTTS = 9;

    /** Sends chunks as fast as it may. */
    private static class Greedy extends Recorder {
        private final ByteBuf chunk;

        Greedy(ByteBuf chunk) {
            this.chunk = chunk;
        }

        @Override
        public void opened(Link opened) {
            super.opened(opened);
            fill(opened);
        }

        @Override
        public void drained(Link drained) {
            fill(drained);
        }

        private void fill(Link open) {
            while (open.writable()) {
                open.send(FrameTypes.BULK_CHUNK_FIRST, chunk);
            }
        }
    }

    /** Counts what arrives, by bytes of whole frames. */
    private static final class Sink extends Recorder {
        private final AtomicLong bytes = new AtomicLong();

        @Override
        public void received(Link from, Frame frame) {
            bytes.addAndGet(frame.payload().readableBytes() + Frame.HEADER_BYTES);
            frame.release();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1000000, 65536, 1",
        "10000000, 262144, 1",
        "100000000, 65536, 1",
        "400000000, 262144, 2",
        "800000000, 1048576, 1"
    })
    void keepsTheRateAndSharesItFairlyAndLeavesTreeLinksAlone(long bitsPerSecond, int chunkBytes, int threads) {
        List<Sink> sinks = new CopyOnWriteArrayList<>();
        ByteBuf chunk = Unpooled.directBuffer(chunkBytes).writeZero(chunkBytes);
        try (Node source = new Node("src", "threads = " + threads + "\nup-limit = " + bitsPerSecond);
                Node sink = new Node("dst", "", EmulatedNetwork.NONE, "test", countedIn(sinks))) {
            Recorder tree = source.dial(sink, new LinkKind.Tree(1));
            for (int i = 0; i < 3; i++) {
                source.service.dial(
                        sink.service.boundAddress(), sink.id, "g", new LinkKind.Bulk("t" + i), new Greedy(chunk));
            }
            await().until(() -> sink.service.counters().linksOpened() == 4 && tree.link != null);
            tree.rtts.clear();
            // Whole chunks only are counted here. Of two loops on a busy machine, the one that does not get the
            // processor asks for nothing meanwhile, and its links fall behind.
            double unfair = threads == 1 ? EXACTLY : 0.3;
            Predicate<Window> fair = window -> window.spread() <= chunkBytes + 3 * 65_536 + unfair * window.meanShare();
            Window window = measureUntil(sink, sinks, found -> found.holds((double) bitsPerSecond) && fair.test(found));
            assertThat(window.bitsPerSecond()).isCloseTo((double) bitsPerSecond, within(bitsPerSecond * EXACTLY));
            assertThat(window).matches(fair, "shares the rate fairly");
            assertUndisturbed(tree);
        }
        assertReleasedByAllLinks(chunk);
    }

    /** Closing a service waits for its threads for a limited time only. */
    private static void assertReleasedByAllLinks(ByteBuf chunk) {
        await().untilAsserted(() -> assertThat(chunk.refCnt()).isOne());
        chunk.release();
    }

    /** Counts what comes over each bulk link. */
    private static Consumer<OfferedLink> countedIn(List<Sink> sinks) {
        return offered -> {
            Sink counting = new Sink();
            if (offered.hello().kind() instanceof LinkKind.Bulk) {
                sinks.add(counting);
            }
            offered.accept(counting);
        };
    }

    /** What came over all bulk links in some time, and over each of them. */
    private record Window(double bitsPerSecond, List<Long> shares) {
        boolean holds(double limit) {
            return Math.abs(bitsPerSecond - limit) <= limit * EXACTLY;
        }

        long spread() {
            return Collections.max(shares) - Collections.min(shares);
        }

        double meanShare() {
            return shares.stream().mapToLong(Long::longValue).average().orElse(0);
        }
    }

    /** Measures until that is as it should be, or was not for long: a busy machine stops threads, which blurs what is measured. */
    private static Window measureUntil(Node sink, List<Sink> sinks, Predicate<Window> wanted) {
        long end = System.nanoTime() + SOON.toNanos();
        Window window = measure(sink, sinks);
        while (!wanted.test(window) && System.nanoTime() - end < 0) {
            window = measure(sink, sinks);
        }
        return window;
    }

    /** What a tree link has to say waits for no bulk link, though now and then for a processor. */
    private static void assertUndisturbed(Recorder tree) {
        await().untilAsserted(() -> {
            List<Long> all = List.copyOf(tree.rtts);
            assertThat(all).isNotEmpty();
            List<Long> sorted =
                    all.stream().skip(Math.max(0, all.size() - RTTS)).sorted().toList();
            assertThat(sorted.get(sorted.size() / 2)).as("median of %s", sorted).isLessThan(200_000_000);
        });
    }

    /** What arrives is counted by the socket, so that large chunks do not blur the rate; the shares by whole chunks. */
    private static Window measure(Node sink, List<Sink> sinks) {
        long from = System.nanoTime();
        long before = sink.service.counters().bytesReceived();
        List<Long> sharesBefore = sinks.stream().map(one -> one.bytes.get()).toList();
        await().pollInterval(Duration.ofMillis(20)).until(() -> System.nanoTime() - from > SECONDS_EACH * 1e9);
        long bytes = sink.service.counters().bytesReceived() - before;
        double rate = bytes * 8e9 / (System.nanoTime() - from);
        List<Long> shares = new ArrayList<>();
        for (int i = 0; i < sinks.size(); i++) {
            shares.add(sinks.get(i).bytes.get() - sharesBefore.get(i));
        }
        return new Window(rate, shares);
    }

    @Test
    void aLimitOfSomeLinksHoldsWithinThatOfTheNodeAndFollowsChanges() {
        List<Sink> sinks = new CopyOnWriteArrayList<>();
        ByteBuf chunk = Unpooled.directBuffer(65_536).writeZero(65_536);
        try (Node source = new Node("src", "threads = 1\nup-limit = 100000000");
                Node sink = new Node("dst", "", EmulatedNetwork.NONE, "test", countedIn(sinks))) {
            Pacer some = source.service.newPacer(source.service.nextFileLoop(), 0);
            for (int i = 0; i < 2; i++) {
                Greedy greedy = new Greedy(chunk) {
                    @Override
                    public List<Pacer> pacers() {
                        return List.of(some);
                    }
                };
                source.service.dial(sink.service.boundAddress(), sink.id, "g", new LinkKind.Bulk("t" + i), greedy);
            }
            await().until(() -> sink.service.counters().linksOpened() == 2);
            for (long limit : new long[] {0, 20_000_000, 40_000_000, 0}) {
                some.rate(limit);
                assertHolds(limit == 0 ? 100_000_000 : limit, sink, sinks);
            }
        }
        assertReleasedByAllLinks(chunk);
    }

    @Test
    void bulkLinksAreReadAtTheDownLimitAndTreeLinksAsTheyCome() {
        List<Sink> sinks = new CopyOnWriteArrayList<>();
        ByteBuf chunk = Unpooled.directBuffer(65_536).writeZero(65_536);
        try (Node source = new Node("src", "threads = 1");
                Node sink = new Node("dst", "down-limit = 40000000", EmulatedNetwork.NONE, "test", countedIn(sinks))) {
            Recorder tree = source.dial(sink, new LinkKind.Tree(1));
            for (int i = 0; i < 2; i++) {
                source.service.dial(
                        sink.service.boundAddress(), sink.id, "g", new LinkKind.Bulk("t" + i), new Greedy(chunk));
            }
            await().until(() -> sink.service.counters().linksOpened() == 3 && tree.link != null);
            tree.rtts.clear();
            assertHolds(40_000_000, sink, sinks);
            assertUndisturbed(tree);
        }
        assertReleasedByAllLinks(chunk);
    }

    @Test
    void theLimitsOfTheNodeFollowChangesWhileLinksAreOpen() {
        List<Sink> sinks = new CopyOnWriteArrayList<>();
        ByteBuf chunk = Unpooled.directBuffer(65_536).writeZero(65_536);
        try (Node source = new Node("src", "threads = 1\nup-limit = 100000000");
                Node sink = new Node("dst", "", EmulatedNetwork.NONE, "test", countedIn(sinks))) {
            for (int i = 0; i < 2; i++) {
                source.service.dial(
                        sink.service.boundAddress(), sink.id, "g", new LinkKind.Bulk("t" + i), new Greedy(chunk));
            }
            await().until(() -> sink.service.counters().linksOpened() == 2);
            source.service.setRateLimits(20_000_000, 0);
            assertHolds(20_000_000, sink, sinks);
            source.service.setRateLimits(0, 0);
            sink.service.setRateLimits(0, 40_000_000);
            assertHolds(40_000_000, sink, sinks);
            sink.service.setRateLimits(0, 0);
            await().until(() -> measure(sink, sinks).bitsPerSecond() > 80e6);
        }
        assertReleasedByAllLinks(chunk);
    }

    private static void assertHolds(long limit, Node sink, List<Sink> sinks) {
        assertThat(measureUntil(sink, sinks, window -> window.holds((double) limit))
                        .bitsPerSecond())
                .as("limit %d", limit)
                .isCloseTo((double) limit, within(limit * EXACTLY));
    }

    @Test
    void takesTheSmallerOfTheLimitAndTheEmulatedUplink() {
        EmulatedNetwork slow = new EmulatedNetwork() {
            @Override
            public long oneWayNanos(String fromNodeName, String toNodeName) {
                return 0;
            }

            @Override
            public long uplinkBitsPerSecond(String nodeName) {
                return nodeName.equals("src") ? 8_000_000 : 0;
            }
        };
        ByteBuf chunk = Unpooled.directBuffer(65_536).writeZero(65_536);
        List<Sink> sinks = new CopyOnWriteArrayList<>();
        try (Node source = new Node("src", "up-limit = 800000000", slow, "test");
                Node sink = new Node("dst", "", slow, "test", countedIn(sinks))) {
            source.service.dial(sink.service.boundAddress(), sink.id, "g", new LinkKind.Bulk("t"), new Greedy(chunk));
            await().until(() -> sink.service.counters().linksOpened() == 1);
            assertHolds(8_000_000, sink, sinks);
        }
        assertReleasedByAllLinks(chunk);
    }
}
