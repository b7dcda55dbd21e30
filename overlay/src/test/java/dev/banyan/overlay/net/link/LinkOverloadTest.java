package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.channel.EventLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Links when handshake slots or file descriptors are exhausted. */
@Tag("long")
class LinkOverloadTest {
    private static final LinkKind TREE = new LinkKind.Tree(17);
    private static final int SLOTS = 4;

    /** About one attempt in five succeeds. */
    private static final int ATTEMPTS_MAX = 100;

    @Test
    void aPeerGetsThroughAlthoughMoreHandshakesFromItsAddressStallThanThereAreSlots() throws Exception {
        List<RawPeer> connections = new ArrayList<>();
        try (Node node = new Node("b", "maxPendingHandshakes = " + SLOTS + "\nhandshake-timeout = 5m")) {
            int version = WireVersions.OWN.newest();
            byte[] hello = RawPeer.frame(
                    FrameTypes.HELLO,
                    HandshakeCodec.encode(new Hello(version, version, "test", "g", TestLinks.id("a"), node.id, TREE)));
            for (int attempt = 0; attempt < ATTEMPTS_MAX && node.offers.isEmpty(); attempt++) {
                RawPeer peer = begin(node, hello, connections);
                for (int i = 0; i < SLOTS + 1; i++) {
                    begin(node, hello, connections);
                }
                try {
                    peer.send(Arrays.copyOfRange(hello, 1, hello.length));
                    var _ = peer.socket().getInputStream().read();
                } catch (SocketException evicted) {
                    assertThat(node.offers).isEmpty();
                }
            }
            assertThat(node.offers).hasSize(1);
        } finally {
            for (RawPeer connection : connections) {
                connection.close();
            }
        }
    }

    /** Sends the first byte of a handshake, and waits until the node has read it. */
    private static RawPeer begin(Node node, byte[] hello, List<RawPeer> connections) throws IOException {
        long before = node.service.counters().bytesReceived();
        RawPeer peer = RawPeer.dialling(node.service.boundAddress());
        connections.add(peer);
        peer.send(Arrays.copyOf(hello, 1));
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> node.service.counters().bytesReceived() > before);
        return peer;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aDialFailsOnItsEventLoopIfNoSocketCanBeCreated() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DialWithoutDescriptors.class.getName())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(nextDial(output)).startsWith(LinkReason.CONNECTION_REFUSED.toString());
            // Opening files up to the limit would not do, because the JVM's threads close descriptors at any time.
            Process limit = new ProcessBuilder("prlimit", "--pid", String.valueOf(process.pid()), "--nofile=3").start();
            assertThat(limit.waitFor()).isZero();
            process.getOutputStream().close();

            assertThat(nextDial(output)).startsWith(LinkReason.CONNECT_FAILED + " on the loop: cannot connect to b#1");
        } finally {
            process.destroyForcibly();
        }
    }

    private static String nextDial(BufferedReader output) throws IOException {
        StringBuilder other = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains(" the loop: ")) {
                return line;
            }
            other.append(line).append('\n');
        }
        throw new AssertionError("the process has ended: " + other);
    }

    /** Runs in a process of its own, and dials again when its input ends. By then it can open no descriptor. */
    static final class DialWithoutDescriptors {
        private DialWithoutDescriptors() {}

        public static void main(String[] arguments) throws Exception {
            try (Node node = new Node("a", "transport = epoll");
                    Socket notListening = new Socket()) {
                notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                InetSocketAddress address = (InetSocketAddress) notListening.getLocalSocketAddress();
                // Loads the classes, which needs descriptors too.
                System.out.println(dial(node, address));
                var _ = System.in.read();
                System.out.println(dial(node, address));
            }
        }

        private static String dial(Node from, InetSocketAddress address) throws Exception {
            CompletableFuture<String> result = new CompletableFuture<>();
            EventLoop loop = from.service.nextFileLoop();
            Recorder listener = new Recorder() {
                @Override
                public void closed(LinkEnd end) {
                    String text = end.reason() + (loop.inEventLoop() ? " on" : " off") + " the loop: " + end.cause();
                    // The classes that close the channel are loaded by the loop's next task.
                    loop.execute(() -> result.complete(text));
                }
            };
            listener.wantedLoop = loop;
            from.service.dial(address, TestLinks.id("b"), "g", TREE, listener);
            return result.get(SOON.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
