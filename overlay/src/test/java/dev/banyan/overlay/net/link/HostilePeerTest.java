package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.HandshakeException;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Bad input on the data port is refused with a counted reason, and the node goes on. */
@ExtendWith(LeakWatch.class)
@Tag("long")
class HostilePeerTest {
    private static final int VERSION = WireVersions.OWN.newest();

    private final Node node = new Node("n", "handshake-timeout = 5m");

    @AfterEach
    void theNodeGoesOn() {
        try (Node friend = new Node("friend", "")) {
            Recorder dialled = friend.dial(node, new LinkKind.Tree(1));
            await().until(() -> dialled.link != null);
        }
        node.close();
    }

    private static Hello hello(int min, int max, String cluster, LinkKind kind) {
        return new Hello(min, max, cluster, "g", TestLinks.id("evil"), TestLinks.id("n"), kind);
    }

    private static byte[] helloFrame(Hello hello) {
        return RawPeer.frame(FrameTypes.HELLO, HandshakeCodec.encode(hello));
    }

    private byte[] say(byte[]... parts) throws IOException {
        try (RawPeer peer = RawPeer.dialling(node.service.boundAddress())) {
            for (byte[] part : parts) {
                peer.send(part);
            }
            return peer.readToEnd();
        }
    }

    private void counted(LinkReason reason) {
        await().until(() -> node.service.counters().ended(reason) == 1);
    }

    private static HandshakeCodec.Refused refusal(byte[] answer) throws HandshakeException {
        assertThat(answer[4]).isEqualTo((byte) FrameTypes.REFUSED);
        return HandshakeCodec.decodeRefused(
                Unpooled.wrappedBuffer(Arrays.copyOfRange(answer, Frame.HEADER_BYTES, answer.length)));
    }

    @Test
    void answersAnHttpRequestInItsOwnLanguage() throws Exception {
        byte[] answer = say("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(new String(answer, StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 400");
        counted(LinkReason.HTTP_REQUEST);
    }

    @Test
    void closesOnGarbage() throws Exception {
        byte[] garbage = new byte[10_000];
        new Random(3).nextBytes(garbage);
        assertThat(say(garbage)).isEmpty();
        counted(LinkReason.NOT_BANYAN);
    }

    @Test
    void closesOnAFrameWithoutMagic() throws Exception {
        assertThat(say(RawPeer.frame(FrameTypes.HELLO, new byte[100]))).isEmpty();
        counted(LinkReason.NOT_BANYAN);
    }

    @Test
    void refusesAVersionItDoesNotSpeakAndSaysWhichNodeToUpgrade() throws Exception {
        HandshakeCodec.Refused refused = refusal(say(helloFrame(hello(3, 4, "test", new LinkKind.Repair()))));
        assertThat(refused.reason()).isEqualTo(LinkReason.VERSION_MISMATCH);
        assertThat(refused.text())
                .startsWith("evil at ")
                .contains("too old for n at ")
                .endsWith("upgrade it to 0.3.0 first, or stop all nodes and upgrade them together");
        counted(LinkReason.VERSION_MISMATCH);
    }

    @Test
    void refusesAHelloThatClaimsItsOwnName() throws Exception {
        Hello own =
                new Hello(VERSION, VERSION, "test", "g", TestLinks.id("n"), TestLinks.id("n"), new LinkKind.Repair());
        assertThat(refusal(say(helloFrame(own))).reason()).isEqualTo(LinkReason.SELF);
        counted(LinkReason.SELF);
    }

    @Test
    void refusesAHelloThatIsNotCbor() throws Exception {
        byte[] payload = "BNYN{broken".getBytes(StandardCharsets.US_ASCII);
        assertThat(refusal(say(RawPeer.frame(FrameTypes.HELLO, payload))).reason())
                .isEqualTo(LinkReason.BAD_HANDSHAKE);
        counted(LinkReason.BAD_HANDSHAKE);
    }

    @Test
    void closesOnAnOversizedHello() throws Exception {
        say(new byte[] {0, 1, 0, 0, FrameTypes.HELLO});
        counted(LinkReason.OVERSIZED_FRAME);
    }

    @Test
    void countsAHelloThatEndsInTheMiddle() throws Exception {
        byte[] whole = helloFrame(hello(VERSION, VERSION, "test", new LinkKind.Repair()));
        try (RawPeer peer = RawPeer.dialling(node.service.boundAddress())) {
            peer.send(Arrays.copyOf(whole, whole.length - 3));
        }
        counted(LinkReason.TRUNCATED_FRAME);
    }

    @Test
    void closesASocketThatSaysNothing() throws Exception {
        try (Node impatient = new Node("n", "handshake-timeout = 500ms")) {
            Quickest.assertBetween(500_000_000, 3_000_000_000L, () -> {
                long start = System.nanoTime();
                try (RawPeer peer = RawPeer.dialling(impatient.service.boundAddress())) {
                    assertThat(refusal(peer.readToEnd()).reason()).isEqualTo(LinkReason.HANDSHAKE_TIMEOUT);
                }
                return System.nanoTime() - start;
            });
            assertThat(impatient.service.counters().ended(LinkReason.HANDSHAKE_TIMEOUT))
                    .isPositive();
        }
    }

    @Test
    void closesALinkOnEachBrokenRuleAndTellsItsListener() throws Exception {
        byte[] hello = helloFrame(hello(VERSION, VERSION, "test", new LinkKind.Tree(4)));
        byte[][] bad = {
            {0, 0, 0, 0},
            {0, 0, 0, 1, 99},
            {0, 1, 0, 2, 16},
            {0, 0, 0, 2, FrameTypes.PING, 1},
        };
        LinkReason[] reasons = {
            LinkReason.EMPTY_FRAME, LinkReason.UNEXPECTED_TYPE, LinkReason.OVERSIZED_FRAME, LinkReason.MALFORMED_FRAME
        };
        for (int i = 0; i < bad.length; i++) {
            int ends = i;
            int opened = i + 1;
            try (RawPeer peer = RawPeer.dialling(node.service.boundAddress())) {
                peer.send(hello);
                await().until(() -> node.service.counters().linksOpened() == opened);
                peer.send(bad[i]);
                assertThat(new String(peer.readToEnd(), StandardCharsets.UTF_8)).contains("invalid ");
            }
            await().until(() -> node.accepted.ends.size() == ends + 1);
            assertThat(node.accepted.ends.get(i).reason()).isEqualTo(reasons[i]);
            assertThat(node.accepted.ends.get(i).processGone()).isFalse();
            counted(reasons[i]);
        }
    }

    @Test
    void closesOnFramesSentBeforeTheWelcome() throws Exception {
        try (Node slow = new Node("n", "", EmulatedNetwork.NONE, "test", offered -> {});
                RawPeer peer = RawPeer.dialling(slow.service.boundAddress())) {
            peer.send(helloFrame(hello(VERSION, VERSION, "test", new LinkKind.Tree(4))));
            peer.send(RawPeer.frame(16, new byte[10]));
            await().until(() -> slow.service.counters().ended(LinkReason.UNEXPECTED_TYPE) == 1);
            Recorder late = new Recorder();
            slow.offers.get(0).accept(late);
            await().until(() -> !late.ends.isEmpty());
            assertThat(late.link).isNull();
        }
    }

    @Test
    void survivesAThousandMutatedConversations() throws Exception {
        byte[] hello = helloFrame(hello(VERSION, VERSION, "test", new LinkKind.Tree(4)));
        Random random = new Random(11);
        for (int i = 0; i < 1000; i++) {
            byte[] bytes = Arrays.copyOf(hello, hello.length + 40);
            for (int flips = random.nextInt(8); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            try (RawPeer peer = RawPeer.dialling(node.service.boundAddress())) {
                peer.send(bytes);
            }
        }
        await().until(() -> {
            long ended = node.service.counters().ended().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            return node.service.counters().connectionsAccepted() == 1000 && ended >= 1000;
        });
        assertThat(node.service.counters().ended(LinkReason.INTERNAL_ERROR)).isZero();
    }
}
