package dev.banyan.overlay.net.link;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Urgency;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An edge node of protocol version 5 dials a running node. Its messages are written out as 0.2.0 and 0.3.0 send them. */
@Tag("long")
class OlderPeerTest {
    private static final int SEED_FRAME = FrameTypes.TREE_FIRST + 1;
    private static final String INTRODUCE = "[\"E.Introduce\",[1,\"g\",1,false,[]]]";
    private static final String RESPONSE_OF_0_2 = "[\"E.Introduction\",[0,[],[]]]";
    private static final String RESPONSE_OF_0_3 = "[\"E.Introduction\",[0,[],[],\"127.0.0.1\"]]";
    private static final String REFUSAL =
            "runs a Banyan version before 0.3.0: upgrade it to 0.3.0 first, or stop all nodes and upgrade them together";

    private Nodes nodes;
    private Overlay node;

    @BeforeEach
    void start(@TempDir Path directory) {
        nodes = new Nodes(directory);
        node = nodes.start("n", settings -> settings);
        Nodes.joined("n", node.join("g"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static NodeId edge(long incarnation) {
        return NodeId.outbound("edge", incarnation);
    }

    private RawPeer dial(Hello hello) throws IOException {
        InetSocketAddress address = DataAddress.parse(node.dataAddress());
        RawPeer peer = RawPeer.dialling(new InetSocketAddress(address.getHostString(), address.getPort()));
        peer.send(RawPeer.frame(FrameTypes.HELLO, HandshakeCodec.encode(hello)));
        return peer;
    }

    private RawPeer dialMail(long incarnation) throws IOException {
        return dial(new Hello(
                4,
                5,
                "banyan",
                LinkKind.Mail.NO_GROUP,
                edge(incarnation),
                LinkKind.Mail.ANY_NODE,
                new LinkKind.Mail()));
    }

    private NodeId nodeId() throws Exception {
        try (RawPeer peer = dialMail(9)) {
            DataInputStream in = new DataInputStream(peer.socket().getInputStream());
            byte[] welcome = in.readNBytes(in.readInt());
            return HandshakeCodec.decodeWelcome(Unpooled.wrappedBuffer(welcome).skipBytes(1))
                    .from();
        }
    }

    private static void say(RawPeer peer, int type, String json) throws IOException {
        peer.send(RawPeer.frame(type, new CBORMapper().writeValueAsBytes(new ObjectMapper().readTree(json))));
    }

    private static String readUntil(RawPeer peer, String text) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(text) < 0) {
            int next = peer.socket().getInputStream().read();
            assertThat(next).as("%s after %s", text, read).isNotNegative();
            read.append((char) next);
        }
        return read.toString();
    }

    @Test
    void anOlderEdgeNodeLearnsNoMemberAndIsRefusedUntilItIsUpgraded() throws IOException {
        try (RawPeer older = dialMail(1)) {
            readUntil(older, "E.Check");
            say(older, SEED_FRAME, INTRODUCE);
            say(older, SEED_FRAME, RESPONSE_OF_0_2);
            assertThat(readUntil(older, REFUSAL)).doesNotContain("E.Introduction");
        }
        try (RawPeer again = dialMail(1)) {
            assertThat(new String(again.readToEnd(), ISO_8859_1)).contains(REFUSAL);
        }
        try (RawPeer upgraded = dialMail(2)) {
            readUntil(upgraded, "E.Check");
            say(upgraded, SEED_FRAME, INTRODUCE);
            say(upgraded, SEED_FRAME, RESPONSE_OF_0_3);
            assertThat(readUntil(upgraded, "E.Introduction")).doesNotContain(REFUSAL);
        }
    }

    @Test
    void aPeerThatRespondsLateIsServedMeanwhileAndRefusedThen() throws IOException {
        try (RawPeer slow = dialMail(1)) {
            readUntil(slow, "E.Check");
            say(slow, SEED_FRAME, INTRODUCE);
            readUntil(slow, "E.Introduction");
            say(slow, SEED_FRAME, RESPONSE_OF_0_2);
            assertThat(readUntil(slow, REFUSAL)).contains("edge at ");
        }
    }

    @Test
    void aChildThatBeginsWithoutTheRoutersGreetingIsRefused() throws Exception {
        Member child = new Member(edge(1), new Rank(0, Long.MAX_VALUE / 2, edge(1)), 0, "");
        byte[] request = CborCodec.ofTreeMessages(4096)
                .encode(new AttachMessage.AttachRequest(
                        1, child, 1, 1, Urgency.ORPHAN, 1, Optional.empty(), Optional.empty(), Optional.empty()));
        LinkKind kind = new LinkKind.Tree(0, Base64.getEncoder().encodeToString(request));

        try (RawPeer older = dial(new Hello(4, 5, "banyan", "g", edge(1), nodeId(), kind))) {
            readUntil(older, "A.Attach");
            say(older, FrameTypes.TREE_FIRST, "[\"A.Active\",[]]");
            assertThat(readUntil(older, REFUSAL)).contains("edge at ");
        }
    }
}
