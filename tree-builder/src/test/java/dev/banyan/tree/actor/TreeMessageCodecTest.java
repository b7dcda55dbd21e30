package dev.banyan.tree.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.nice.NiceMessage;
import dev.banyan.tree.planned.PlanMessage;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TreeMessageCodecTest extends MessageCodecContract<TreeMessage> {
    TreeMessageCodecTest() {
        super(CborCodec.ofTreeMessages(64 * 1024), messages());
    }

    static Stream<TreeMessage> messages() {
        return Samples.ofEveryKind();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void theComputedSizeIsTheEncodedSize(TreeMessage message) {
        assertThat(TreeMessageSize.of(message)).as("%s", message).isEqualTo(codec.encode(message).length);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {0, 23, 24, 255, 256, 65_535, 65_536, 4_294_967_295L, 4_294_967_296L, Long.MAX_VALUE, Long.MIN_VALUE
            })
    void theComputedSizeFollowsTheLengthOfNumbers(long number) {
        for (long near : new long[] {number, -number, -number - 1}) {
            theComputedSizeIsTheEncodedSize(new AttachMessage.RootHeartbeat(near, 0, (int) near));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 23, 24, 200})
    void messagesKnowHowLongTheirTextsAndListsAre(int length) {
        NodeId node = new NodeId("n".repeat(length), 1, "");
        theComputedSizeIsTheEncodedSize(new NiceMessage.QueryReply(1, 1, node, Collections.nCopies(length, node)));
    }

    @Test
    void theComputedSizeIsTheEncodedSizeWithoutWhatMayBeAbsent() {
        theComputedSizeIsTheEncodedSize(new PlanMessage.Placed(1, Optional.empty(), List.of()));
    }

    @Test
    void refusesMoreBytesThanAllowed() {
        byte[] long_ = CborCodec.ofTreeMessages(1 << 20)
                .encode(new AttachMessage.FailoverPlan(Collections.nCopies(
                        5000,
                        new AttachMessage.Assignment(
                                new NodeId("a", 1, "h:1"), new NodeId("b", 1, "h:2"), Optional.of("h:3")))));
        assertThatThrownBy(() -> codec.decode(long_)).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void skipsFieldsOfALaterVersion(TreeMessage message) throws IOException {
        CBORMapper mapper = new CBORMapper();
        JsonNode tree = mapper.readTree(codec.encode(message));
        lengthen(tree.get(1));
        assertThat(codec.decode(mapper.writeValueAsBytes(tree))).isEqualTo(message);
    }

    /** Records have texts, numbers and other records in them; lists have one thing several times. */
    private static void lengthen(JsonNode fields) {
        fields.forEach(TreeMessageCodecTest::lengthen);
        boolean list = fields.size() == 3
                && fields.get(0).equals(fields.get(1))
                && fields.get(0).equals(fields.get(2));
        if (fields.isArray() && !list) {
            ((ArrayNode) fields).add("later").addArray().add(7);
        }
    }

    @Test
    void refusesAnUnknownKindByItsName() {
        byte[] cbor = {(byte) 0x82, 0x63, 'F', 'o', 'o', (byte) 0x80};
        assertThatThrownBy(() -> codec.decode(cbor))
                .isInstanceOf(UnknownKindException.class)
                .hasMessageContaining("Foo");
    }

    @Test
    void refusesText() {
        assertThatThrownBy(() -> codec.decode("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII)))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void writesTheSameBytesAsTheSerializerOfOlderCoreNodes(TreeMessage message) throws IOException {
        CBORMapper mapper = CBORMapper.builder()
                .addModule(new Jdk8Module())
                .addModule(new TreeJacksonModule())
                .build();

        assertThat(codec.encode(message))
                .isEqualTo(mapper.writerFor(TreeMessage.class).writeValueAsBytes(message));
    }
}
