package dev.banyan.tree.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What holds for each family of messages in CBOR. Beside the class of a subclass lies {@code messages-0.3.0.txt}: the messages as 0.3.0
 * writes them, one a line, as JSON.
 *
 * @param <T> what the messages have in common
 */
public abstract class MessageCodecContract<T> {
    /** What is tested. */
    protected final CborCodec<T> codec;

    private final List<T> messages;

    /** @param messages of every kind at least one */
    protected MessageCodecContract(CborCodec<T> codec, Stream<T> messages) {
        this.codec = codec;
        this.messages = messages.toList();
    }

    @Test
    protected void readsWhatItWrites() throws IOException {
        for (T message : messages) {
            assertThat(codec.decode(codec.encode(message))).isEqualTo(message);
        }
    }

    /** Nodes of 0.3.0 read what later ones write, and are read by them: kinds stay, and so do the first fields of each. */
    @Test
    protected void messagesBeginAsTheLastReleaseWroteThem() throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> now = new ArrayList<>();
        for (T message : messages) {
            now.add(json.readTree(
                    new CBORMapper().readTree(codec.encode(message)).toString()));
        }
        assertThat(recorded()).isNotEmpty();
        for (String line : recorded()) {
            JsonNode former = json.readTree(line);
            assertThat(codec.decode(new CBORMapper().writeValueAsBytes(former))).isNotNull();
            assertThat(now).as(line).anyMatch(message -> begins(message, former));
        }
    }

    private List<String> recorded() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("messages-0.3.0.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    private static boolean begins(JsonNode now, JsonNode former) {
        return former.isArray()
                ? now.size() >= former.size()
                        && IntStream.range(0, former.size()).allMatch(i -> begins(now.get(i), former.get(i)))
                : former.equals(now);
    }

    @Test
    protected void damagedBytesAreAMessageOrAnIoExceptionAndNothingElse() {
        Damage.to(messages.stream().map(codec::encode).toList(), (kind, bytes) -> {
            try {
                assertThat(codec.decode(bytes)).isNotNull();
            } catch (IOException e) {
                assertThat(e).isNotNull();
            }
        });
    }

    /** Each part of each message in turn. */
    @Test
    protected void takesNullForNothingButWhatMayBeAbsent() throws IOException {
        CBORMapper mapper = new CBORMapper();
        for (T message : messages) {
            int parts = nullParts(mapper.readTree(codec.encode(message)), Integer.MAX_VALUE);
            for (int part = 0; part < parts; part++) {
                JsonNode tree = mapper.readTree(codec.encode(message));
                nullParts(tree, part);
                try {
                    assertThat(codec.decode(mapper.writeValueAsBytes(tree)).toString())
                            .doesNotContain("=null");
                } catch (IOException e) {
                    assertThat(e.getMessage()).isNotEmpty();
                }
            }
        }
    }

    /** Replaces that one, in the order of a walk. @return how many there are */
    private static int nullParts(JsonNode tree, int wanted) {
        int count = 0;
        for (int i = 0; i < tree.size(); i++) {
            JsonNode part = tree.get(i);
            if (count == wanted) {
                ((ArrayNode) tree).setNull(i);
                return count + 1;
            }
            count += 1 + nullParts(part, wanted - count - 1);
        }
        return count;
    }
}
