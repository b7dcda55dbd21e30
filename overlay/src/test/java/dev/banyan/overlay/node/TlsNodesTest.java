package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.net.security.TestAuthority;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that prove who they are. */
@Tag("long")
class TlsNodesTest {
    @TempDir
    Path directory;

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static UnaryOperator<OverlaySettings> with(Map<String, Object> security) {
        return settings -> {
            OverlaySettings changed = settings.with("banyan.tree.fan-out", 1);
            for (Map.Entry<String, Object> entry : security.entrySet()) {
                changed = changed.with("banyan.security." + entry.getKey(), entry.getValue());
            }
            return changed;
        };
    }

    @Test
    void filesAndTopicsPassRelaysAsWithoutTls() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (Nodes nodes = new Nodes(directory)) {
            for (String name : List.of("a", "b", "c")) {
                nodes.start(name, with(authority.issue(name)));
            }
            assertThat(provenAt(nodes.node("a").controlAddress())).containsExactly("a");
            assertThat(provenAt(nodes.node("a").dataAddress())).containsExactly("a");
            assertRefusesStrangers(nodes.node("a").controlAddress());
            assertRefusesStrangers(nodes.node("a").dataAddress());

            Nodes.Party party = nodes.party("g");
            Path file = nodes.file("data", 3_000_000);
            Path received = Files.createDirectory(directory.resolve("received"));
            party.at("b").receiveInto(Files.createDirectory(received.resolve("b")));
            party.at("c").receiveInto(Files.createDirectory(received.resolve("c")));
            Transfer transfer = party.at("a").send(file);
            assertThat(join(transfer.completion()).verified()).isEqualTo(2);
            assertThat(received.resolve("c/data")).hasSameBinaryContentAs(file);

            CompletionStage<List<String>> heard = party.at("c")
                    .topic("news", TopicCodec.text())
                    .subscribe(SubscribeOptions.latest())
                    .take(1)
                    .map(Object::toString)
                    .toMat(Sink.seq(), Keep.right())
                    .run(nodes.node("c").system());
            Publisher<String> publisher = party.at("a")
                    .topic("news", TopicCodec.text())
                    .publisher(PublisherOptions.defaults().withAck(Ack.ALL));
            join(publisher.awaitSubscribers(1, SOON));
            assertThat(join(publisher.publish("hello")).departed()).isEmpty();
            assertThat(join(heard)).singleElement().asString().contains("hello");
        }
    }

    /** First all trust both authorities, then each shows a certificate of the new one, then nobody trusts the old one any more. */
    @Test
    void aClusterGoesOverToAnotherAuthorityUnderLoadAndLosesNothing() throws Exception {
        TestAuthority old = new TestAuthority(Files.createDirectory(directory.resolve("old")), "old");
        TestAuthority next = new TestAuthority(Files.createDirectory(directory.resolve("next")), "next");
        Path both = Files.writeString(
                directory.resolve("both.pem"), Files.readString(old.trusted()) + Files.readString(next.trusted()));
        List<String> names = List.of("a", "b", "c");
        Map<String, Map<String, Object>> files = new TreeMap<>();
        try (Nodes nodes = new Nodes(directory).withDefaultTimeouts()) {
            for (String name : names) {
                files.put(name, old.issue(name));
                Path trusted = Files.copy(old.trusted(), directory.resolve(name + ".trusted"));
                files.get(name).put("trusted", trusted.toString());
                nodes.start(name, with(files.get(name)));
            }
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            CompletionStage<List<String>> heard = party.at("c")
                    .topic("news", TopicCodec.text())
                    .subscribe(SubscribeOptions.latest())
                    .filter(delivery -> delivery instanceof Delivery.Message<String>)
                    .map(delivery -> ((Delivery.Message<String>) delivery).value())
                    .take(3L * names.size())
                    .runWith(Sink.seq(), nodes.node("c").system());
            Publisher<String> publisher = party.at("a")
                    .topic("news", TopicCodec.text())
                    .publisher(PublisherOptions.defaults().withAck(Ack.ALL));
            join(publisher.awaitSubscribers(1, SOON));
            Path file = nodes.file("data", 6_000_000);
            Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
            List<String> said = new ArrayList<>();
            for (int step = 0; step < 3; step++) {
                for (String name : names) {
                    Map<String, Object> own = files.get(name);
                    if (step == 1) {
                        Map<String, Object> issued = next.issue(name);
                        replace(own.get("certificate"), Path.of((String) issued.get("certificate")));
                        replace(own.get("key"), Path.of((String) issued.get("key")));
                    } else {
                        replace(own.get("trusted"), step == 0 ? both : next.trusted());
                    }
                    CertificateWatch watch = nodes.node(name).certificateWatch().orElseThrow();
                    watch.poll();
                    watch.poll();
                    assertThat(watch.loadError()).isEmpty();
                    said.add(step + " " + name);
                    assertThat(join(publisher.publish(step + " " + name)).departed())
                            .isEmpty();
                }
            }
            transfer.limit(0);
            Nodes.assertVerified(transfer, "b", "c");
            party.assertReceived(file, "b", "c");
            assertThat(join(heard)).isEqualTo(said);

            // Links and control connections that begin now go by the new authority alone.
            nodes.start("d", with(next.issue("d")));
            party.add("d");
            Nodes.assertVerified(party.at("d").send(nodes.file("more", 1000)), "a", "b", "c");
        }
    }

    private static void replace(Object file, Path by) throws IOException {
        Files.copy(by, Path.of((String) file), StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void aNodeThatHasNoCertificatesLearnsThatItsClusterHasThem() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", with(authority.issue("a")));
            nodes.start("b", settings -> settings);
            assertThat(obstacle(nodes, "b"))
                    .contains(nodes.node("a").controlAddress() + " uses TLS and this node does not");
        }
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", settings -> settings);
            nodes.start("b", with(authority.issue("b")));
            assertThat(obstacle(nodes, "b"))
                    .contains(nodes.node("a").controlAddress() + " does not use TLS and this node does");
        }
    }

    private static String obstacle(Nodes nodes, String name) {
        return await().until(() -> join(nodes.node(name).cluster()).obstacle(), Optional::isPresent)
                .orElseThrow();
    }

    /** What the certificate says of who answers there. */
    private static Set<String> provenAt(String address) throws Exception {
        try (SSLSocket socket = connected(address, null)) {
            return CertificateNames.ofPeer(socket.getSession());
        }
    }

    /** A server's verdict of the certificate comes after the client's handshake is done. */
    private void assertRefusesStrangers(String address) throws Exception {
        X509Bundle another = new CertificateBuilder()
                .ecp256()
                .subject("CN=another")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle stranger = new CertificateBuilder().ecp256().subject("CN=b").buildIssuedBy(another);
        for (KeyManager[] shown :
                new KeyManager[][] {null, stranger.toKeyManagerFactory().getKeyManagers()}) {
            try (SSLSocket socket = connected(address, shown)) {
                socket.setSoTimeout((int) SOON.toMillis());
                assertThatThrownBy(() -> socket.getInputStream().read())
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    private static SSLSocket connected(String address, KeyManager @Nullable [] shown) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(shown, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        int colon = address.lastIndexOf(':');
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
        socket.connect(
                new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
        socket.startHandshake();
        return socket;
    }

    @Test
    void aNodeWithTheCertificateOfAnotherDoesNotStart() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        OverlaySettings settings = with(authority.issue("b")).apply(Nodes.settings("a"));
        assertThatThrownBy(() -> Overlay.start(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("must name this node, 'a'");
    }
}
