package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(LeakWatch.class)
@Tag("long")
class LinkTlsTest {
    private static final LinkKind TREE = new LinkKind.Tree(17);

    @TempDir
    Path directory;

    private TestAuthority authority;

    @BeforeEach
    void create() throws Exception {
        authority = new TestAuthority(directory, "ours");
    }

    private static long ends(Node node, LinkReason reason) {
        return node.service.counters().ended(reason);
    }

    @Tag("older-netty")
    @ParameterizedTest
    @CsvSource({"jdk, jdk", "openssl, openssl", "jdk, openssl"})
    @Tag("smoke")
    void carriesFramesOfAnySizeAndAFarewell(String one, String other) throws Exception {
        byte[] large = new byte[500_000];
        new Random(1).nextBytes(large);
        try (Node a = new Node("a", "", authority.tls("a", one));
                Node b = new Node("b", "", authority.tls("b", other))) {
            b.accepted.wantedLoop = b.service.nextFileLoop();
            Recorder dialled = a.dial(b, TREE);
            await().until(() -> dialled.link != null && b.accepted.link != null);

            dialled.link().send(24, Unpooled.wrappedBuffer(large));
            for (int i = 0; i < 50; i++) {
                dialled.link().send(16, Unpooled.wrappedBuffer(new byte[i]));
                b.accepted.link().send(16, Unpooled.wrappedBuffer(new byte[i * 100]));
            }
            await().until(() -> b.accepted.payloads.size() == 51 && dialled.payloads.size() == 50);
            assertThat(b.accepted.payloads.get(0)).isEqualTo(large);
            assertThat(dialled.payloads.get(49)).hasSize(4900);

            dialled.link().close("done");
            LinkEnd end = b.accepted.end();
            assertThat(end.reason()).isEqualTo(LinkReason.CLOSED_BY_PEER);
            assertThat(end.cause()).contains("done");
        }
    }

    @Tag("older-netty")
    @ParameterizedTest
    @CsvSource({"openssl, openssl", "openssl, jdk", "jdk, openssl"})
    @Tag("smoke")
    void keepsLargeChunksAndSmallFramesInOrder(String one, String other) throws Exception {
        try (Node a = new Node("a", "", authority.tls("a", one));
                Node b = new Node("b", "", authority.tls("b", other))) {
            Recorder dialled = a.dial(b, new LinkKind.Bulk("t"));
            await().until(() -> dialled.link != null && b.accepted.link != null);
            Random random = new Random(1);
            List<byte[]> sent = new ArrayList<>();
            for (int size : new int[] {10, 300_001, 1, 16_384, 1 << 20, 16_385, (1 << 20) + 4, 7}) {
                sent.add(new byte[size]);
                random.nextBytes(sent.get(sent.size() - 1));
            }

            // In one turn of the loop, the first frame is still waiting for a flush when the second is written.
            dialled.link().loop().execute(() -> {
                for (byte[] bytes : sent) {
                    int half = bytes.length / 2;
                    ByteBuf halves = Unpooled.wrappedBuffer(
                            Unpooled.directBuffer().writeBytes(bytes, 0, half),
                            Unpooled.wrappedBuffer(bytes, half, bytes.length - half));
                    dialled.link().send(FrameTypes.BULK_CHUNK_FIRST, halves);
                    halves.release();
                }
                dialled.link().close("done");
            });

            assertThat(b.accepted.end().reason()).isEqualTo(LinkReason.CLOSED_BY_PEER);
            assertThat(b.accepted.payloads).containsExactlyElementsOf(sent);
        }
    }

    @ParameterizedTest
    @CsvSource({"jdk", "openssl"})
    void aLinkSurvivesANewCertificateAndIsClosedWhenItsCaIsRemoved(String library) throws Exception {
        NodeTls tls = authority.tls("a", library);
        TestAuthority next = new TestAuthority(directory, "next");
        try (Node a = new Node("a", "", tls);
                Node b = new Node("b", "", authority.tls("b", library));
                Node c = new Node("c", "", next.tls("c", library))) {
            Recorder dialled = a.dial(b, TREE);
            await().until(() -> dialled.link != null && b.accepted.link != null);
            Section renewed = TestAuthority.section(authority.issue("a"));
            CertificateWatch watch = new CertificateWatch(tls, renewed, "a", InstantSource.system());
            watch.load(renewed);

            dialled.link().send(16, Unpooled.wrappedBuffer(new byte[1000]));
            b.accepted.link().send(16, Unpooled.wrappedBuffer(new byte[1000]));
            await().until(() -> b.accepted.payloads.size() == 1 && dialled.payloads.size() == 1);

            watch.load(TestAuthority.section(next.issue("a")));

            assertThat(dialled.end().reason()).isEqualTo(LinkReason.TLS_FAILED);
            Recorder later = a.dial(c, TREE);
            await().until(() -> later.link != null);
            assertThat(b.dial(a, TREE).end().reason()).isEqualTo(LinkReason.TLS_FAILED);
        }
    }

    @Test
    void aPeerThatIsStillSendingLearnsThatItsCaWasRemovedInsteadOfAssumingACrash() throws Exception {
        NodeTls tls = authority.tls("a", "auto");
        Section next = TestAuthority.section(new TestAuthority(directory, "next").issue("a"));
        try (Node a = new Node("a", "closeTimeout = 1h", tls);
                Node b = new Node("b", "", authority.tls("b", "auto"))) {
            Recorder dialled = a.dial(b, TREE);
            await().until(() -> dialled.link != null && b.accepted.link != null);
            Link sending = b.accepted.link();

            // On its own event loop, the peer cannot read the farewell before it writes.
            sending.loop()
                    .submit(() -> {
                        new CertificateWatch(tls, next, "a", InstantSource.system()).load(next);
                        dialled.end();
                        dialled.link().loop().submit(() -> {}).get();
                        for (int i = 0; i < 3; i++) {
                            sending.send(16, Unpooled.wrappedBuffer(new byte[100]));
                            sending.flush();
                        }
                        return null;
                    })
                    .get();

            assertThat(b.accepted.end().processGone()).isFalse();
            assertThat(b.accepted.end().cause()).contains("no longer in banyan.security.trusted");
            assertThat(dialled.payloads).isEmpty();
        }
    }

    @Test
    void aMailLinkToAnAddressVerifiesTheNamesOfBothEnds() throws Exception {
        try (Node a = new Node("a", "", authority.tls("a", "auto"));
                Node b = new Node("b", "", authority.tls("b", "auto"));
                Node impostor = new Node("c", "", authority.tls("a", "auto"))) {
            Recorder honest = dialAnyNode(a, b);
            await().until(() -> honest.link != null);
            assertThat(honest.link().peer()).isEqualTo(b.id);

            assertThat(dialAnyNode(impostor, b).end().reason()).isEqualTo(LinkReason.WRONG_CERTIFICATE);
            assertThat(dialAnyNode(b, impostor).end().reason()).isEqualTo(LinkReason.WRONG_CERTIFICATE);
        }
    }

    private static Recorder dialAnyNode(Node from, Node to) {
        Recorder recorder = new Recorder();
        from.service.dial(
                to.service.boundAddress(),
                LinkKind.Mail.ANY_NODE,
                LinkKind.Mail.NO_GROUP,
                new LinkKind.Mail(),
                recorder);
        return recorder;
    }

    @Test
    void aNodeThatSaysItIsAnotherThanItsCertificateNamesIsRefused() throws Exception {
        try (Node impostor = new Node("c", "", authority.tls("a", "auto"));
                Node b = new Node("b", "", authority.tls("b", "auto"))) {
            LinkEnd end = impostor.dial(b, TREE).end();
            assertThat(end.reason()).isEqualTo(LinkReason.WRONG_CERTIFICATE);
            assertThat(end.cause()).contains("identifies itself as c", "[a]");
            assertThat(b.offers).isEmpty();
            assertThat(ends(b, LinkReason.WRONG_CERTIFICATE)).isEqualTo(1);
        }
    }

    @Test
    void aNodeThatAnswersForAnotherIsLeft() throws Exception {
        try (Node a = new Node("a", "", authority.tls("a", "auto"));
                Node impostor = new Node("c", "", authority.tls("b", "auto"))) {
            LinkEnd end = a.dial(impostor, TREE).end();
            assertThat(end.reason()).isEqualTo(LinkReason.WRONG_CERTIFICATE);
            assertThat(end.cause()).contains("identifies itself as c", "[b]");
        }
    }

    @ParameterizedTest
    @CsvSource({"jdk", "openssl"})
    @Tag("smoke")
    void aCertificateOfAnotherAuthorityIsRefusedAtBothEnds(String library) throws Exception {
        TestAuthority others = new TestAuthority(directory, "others");
        try (Node a = new Node("a", "", authority.tls("a", library));
                Node b = new Node("b", "", others.tls("b", library))) {
            assertThat(a.dial(b, TREE).end().reason()).isEqualTo(LinkReason.TLS_FAILED);
            await().until(() -> ends(b, LinkReason.TLS_FAILED) == 1);
            assertThat(b.dial(a, TREE).end().reason()).isEqualTo(LinkReason.TLS_FAILED);
            await().until(() -> ends(a, LinkReason.TLS_FAILED) == 2);
            assertThat(a.offers).isEmpty();
            assertThat(b.offers).isEmpty();
        }
    }

    /** It takes those it dials for good, so only the certificate that it shows can keep it out. */
    @ParameterizedTest
    @CsvSource({"jdk", "openssl"})
    void aDiallerWhoseCertificateIsOfAnotherAuthorityIsRefused(String library) throws Exception {
        TestAuthority others = new TestAuthority(directory, "others");
        Map<String, Object> stranger = others.issueForOneWhoTrusts(authority, "c");
        NodeTls shown = NodeTls.of(TestAuthority.section(stranger), "c").orElseThrow();
        try (Node a = new Node("a", "", authority.tls("a", library));
                Node c = new Node("c", "", shown)) {
            assertThat(c.dial(a, TREE).end().reason()).isIn(LinkReason.TLS_FAILED, LinkReason.CONNECTION_LOST);
            await().until(() -> ends(a, LinkReason.TLS_FAILED) == 1);
            assertThat(a.offers).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"jdk", "openssl"})
    @SuppressWarnings("FutureReturnValueIgnored") // the task only blocks the event loop
    void aNodeThatAbortsWaitsForNoPeerThatDoesNotRead(String library) throws Exception {
        try (Node b = new Node("b", "", authority.tls("b", library))) {
            // Whatever waits for the peer waits for longer than this test.
            Node a = new Node("a", "unsentHardLimit = 64 MiB, closeTimeout = 1h", authority.tls("a", library));
            Recorder dialled = a.dial(b, TREE);
            await().until(() -> dialled.link != null && b.accepted.link != null);
            CountDownLatch release = new CountDownLatch(1);
            b.accepted.link().loop().submit(() -> release.await(1, HOURS));
            for (int i = 0; i < 150; i++) {
                dialled.link().send(24, Unpooled.wrappedBuffer(new byte[100_000]));
            }
            CompletableFuture<Void> aborted = CompletableFuture.runAsync(a.service::abort);
            try {
                aborted.get(SOON.toSeconds(), SECONDS);
                assertThat(release.getCount()).as("the peer has not read on").isOne();
            } finally {
                release.countDown();
            }
            assertThat(b.accepted.end().reason()).isEqualTo(LinkReason.CONNECTION_LOST);
        }
    }

    @Test
    void aNodeWithoutTlsAndOneWithItSayWhatIsWrong() throws Exception {
        try (Node encrypted = new Node("a", "", authority.tls("a", "auto"));
                Node plain = new Node("b", "")) {
            assertThat(plain.dial(encrypted, TREE).end().cause()).contains("TLS");
            await().until(() -> ends(encrypted, LinkReason.NOT_TLS) == 1);
            LinkEnd end = encrypted.dial(plain, TREE).end();
            assertThat(end.reason()).isIn(LinkReason.NOT_TLS, LinkReason.CONNECTION_LOST);
            assertThat(end.cause()).contains("TLS");
            await().until(() -> ends(plain, LinkReason.TLS_REQUEST) == 1);
            assertThat(encrypted.offers).isEmpty();
            assertThat(plain.offers).isEmpty();
        }
    }

    @Test
    void aConnectionThatNeverShakesHandsIsLeftInTime() throws Exception {
        try (Node a = new Node("a", "handshake-timeout = 300ms, closeTimeout = 500ms", authority.tls("a", "auto"));
                Socket silent = new Socket()) {
            silent.connect(a.service.boundAddress());
            await().until(() -> ends(a, LinkReason.HANDSHAKE_TIMEOUT) == 1);
            silent.setSoTimeout((int) SOON.toMillis());
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void anUnknownLifeOfAKnownNodeIsRefusedAsWithoutTls() throws Exception {
        try (Node a = new Node("a", "", authority.tls("a", "auto"));
                Node b = new Node("b", "", authority.tls("b", "auto"))) {
            Recorder recorder = new Recorder();
            a.service.dial(b.service.boundAddress(), new NodeId("b", 7, "b:1"), "g", TREE, recorder);
            assertThat(recorder.end().reason()).isEqualTo(LinkReason.WRONG_NODE);
        }
    }
}
