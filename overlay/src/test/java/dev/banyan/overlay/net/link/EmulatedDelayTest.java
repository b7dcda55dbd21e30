package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Lower bounds are exact; upper bounds leave room for a busy machine. */
@ExtendWith(LeakWatch.class)
@Tag("long")
class EmulatedDelayTest {
    private static final long MS = 1_000_000;
    private static final long ONE_WAY = 60 * MS;
    private static final long SLACK = 150 * MS;

    private static final EmulatedNetwork FAR = new Distance();

    /** All nodes are so far from each other. */
    private static final class Distance implements EmulatedNetwork {
        private volatile long oneWayNanos = ONE_WAY;

        @Override
        public long oneWayNanos(String fromNodeName, String toNodeName) {
            return oneWayNanos;
        }

        @Override
        public long uplinkBitsPerSecond(String nodeName) {
            return 0;
        }
    }

    private static void assertTakes(long nanos, Quickest.Measurement measurement) throws Exception {
        Quickest.assertBetween(nanos, nanos + SLACK, measurement);
    }

    private static Recorder open(Node a, Node b) {
        Recorder dialled = a.dial(b, new LinkKind.Tree(1));
        await().until(() -> dialled.link != null && b.accepted.link != null);
        return dialled;
    }

    @Test
    void aDialTakesTwoRoundTripsAndARefusedOneTakesOne() throws Exception {
        try (Node a = new Node("a", "", FAR, "test");
                Node b = new Node("b", "", FAR, "test")) {
            open(a, b);
            assertTakes(4 * ONE_WAY, () -> {
                long start = System.nanoTime();
                Recorder second = a.dial(b, new LinkKind.Repair());
                await().until(() -> second.link != null);
                return second.openedNanos - start;
            });
            b.service.abort();
            assertTakes(2 * ONE_WAY, () -> {
                long start = System.nanoTime();
                Recorder refused = a.dial(b, new LinkKind.Repair());
                assertThat(refused.end().reason()).isEqualTo(LinkReason.CONNECTION_REFUSED);
                return refused.closedNanos - start;
            });
        }
    }

    @Test
    void framesAndRoundTripsTakeTheDelayAndKeepTheirOrder() throws Exception {
        try (Node a = new Node("a", "", FAR, "test");
                Node b = new Node("b", "", FAR, "test")) {
            List<Long> arrivals = new CopyOnWriteArrayList<>();
            Recorder timed = new Recorder() {
                @Override
                public void received(Link from, Frame frame) {
                    arrivals.add(System.nanoTime());
                    super.received(from, frame);
                }
            };
            a.service.dial(b.service.boundAddress(), b.id, "g", new LinkKind.Tree(1), timed);
            await().until(() -> timed.link != null);
            assertTakes(ONE_WAY, () -> {
                arrivals.clear();
                timed.payloads.clear();
                long start = System.nanoTime();
                for (byte i = 0; i < 50; i++) {
                    b.accepted.link().send(16, Unpooled.wrappedBuffer(new byte[] {i}));
                }
                await().until(() -> timed.payloads.size() == 50);
                for (byte i = 0; i < 50; i++) {
                    assertThat(timed.payloads.get(i)).containsExactly(i);
                    assertThat(arrivals.get(i) - start).isGreaterThanOrEqualTo(ONE_WAY);
                }
                return arrivals.get(49) - start;
            });
            await().until(() -> timed.rtts.stream().anyMatch(rtt -> rtt <= 2 * ONE_WAY + SLACK));
            assertThat(timed.rtts).allSatisfy(rtt -> assertThat(rtt).isGreaterThanOrEqualTo(2 * ONE_WAY));
        }
    }

    @Test
    void theEndOfALinkTakesTheDelayAndComesAfterWhatWasSent() throws Exception {
        assertTakes(ONE_WAY, () -> {
            try (Node a = new Node("a", "", FAR, "test");
                    Node b = new Node("b", "", FAR, "test")) {
                Recorder dialled = open(a, b);
                for (int i = 0; i < 20; i++) {
                    b.accepted.link().send(16, Unpooled.wrappedBuffer(new byte[20_000]));
                }
                await().until(() -> b.accepted.link().unsentBytes() == 0);
                long start = System.nanoTime();
                b.service.abort();
                assertThat(dialled.end().processGone()).isTrue();
                return dialled.closedNanos - start;
            }
        });
    }

    @Test
    void stopsReadingWhenTheDelayHoldsBackTooMuchAndStillDeliversAll() {
        try (Node a = new Node("a", "unsentHardLimit = 64 MiB", FAR, "test");
                Node b = new Node("b", "emulationBufferBytes = 1 MiB", FAR, "test")) {
            Recorder dialled = open(a, b);
            for (int i = 0; i < 200; i++) {
                dialled.link().send(16, Unpooled.wrappedBuffer(new byte[60_000]));
            }
            await().until(() -> b.accepted.payloads.size() == 200);
        }
    }

    @Test
    void anAbortEndsEveryDialAndLinkWhoseDelayIsNotOver() {
        Distance distance = new Distance();
        try (Node a = new Node("a", "", distance, "test");
                Node b = new Node("b", "", FAR, "test")) {
            Recorder open = open(a, b);
            b.service.abort();
            distance.oneWayNanos = SOON.toNanos();
            Recorder underWay = a.dial(b, new LinkKind.Repair());
            a.service.abort();
            await().until(() -> !open.ends.isEmpty() && !underWay.ends.isEmpty());
            assertThat(underWay.ends.get(0).reason()).isEqualTo(LinkReason.ABORTED);
            assertThat(open.ends).hasSize(1);
            Recorder late = a.dial(b, new LinkKind.Repair());
            assertThat(late.ends).extracting(LinkEnd::reason).containsExactly(LinkReason.CLOSED_HERE);
        }
    }
}
