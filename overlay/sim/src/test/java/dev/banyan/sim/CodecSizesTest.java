package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.StateSchema;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Presence;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreeSchema;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.remote.artery.EnvelopeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated nodes send as many bytes as real ones. */
class CodecSizesTest {
    private static final int ANY_LENGTH = 1 << 20;
    private static final NodeId FROM = SimNames.id(17, 300);
    private static final NodeId TO = SimNames.id(4000, 70_000);

    private final CodecSizes sizes = new CodecSizes();

    @Test
    void mailIsAsLongAsTheControlChannelWritesIt() {
        AttachMessage message = new AttachMessage.MoveRequested(TO);
        int written = new CborCodec<>(TreeMail.class, TreeSchema.SCHEMA, ANY_LENGTH)
                .encode(new TreeMail(FROM, TO, message))
                .length;
        int length = Integer.BYTES;
        assertThat(new SimWire.Mail(FROM, TO, message).bytes(sizes))
                .isEqualTo(length + EnvelopeBuffer.MetadataContainerAndLiteralSectionOffset() + written);
    }

    @Test
    void messagesOfTheDirectoryAreAsLongAsTheirCodecWritesThem() {
        TransferMessage message = new TransferMessage.Limit(new TransferId("lima", 5, 1), new TransferLimit(2, 40_000));
        assertThat(sizes.transferMessage(message))
                .isEqualTo(TransferSchema.codec(ANY_LENGTH).encode(message).length);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 23, 24, 300})
    void sharedValuesAreAsLongAsTheirCodecWritesThem(int count) {
        List<Entry> entries = IntStream.range(0, count)
                .mapToObj(i -> new Entry("n" + i, "load", 3, i + 1L, 1L << i % 50, Optional.of(new Value(new byte[i]))))
                .toList();
        Presence gone = new Presence("n7", 5, 1L << 40, true, 60_000, 3, false);
        for (List<Presence> presences : List.of(List.<Presence>of(), List.of(gone, gone))) {
            StateMessage message = new StateMessage.Changes(presences, entries, count > 1);
            int written = StateSchema.codec(ANY_LENGTH).encode(message).length;
            assertThat(sizes.state(message)).isEqualTo(written);
            assertThat(sizes.state(message)).as("again").isEqualTo(written);
        }
    }

    @Test
    void aHandshakeIsLongerWithLongerNames() {
        NodeId longer = new NodeId(TO.name() + "-and-more", TO.incarnation(), TO.address());
        LinkKind tree = new LinkKind.Tree(1);
        assertThat(sizes.hello(FROM, longer, tree) - sizes.hello(FROM, TO, tree))
                .isEqualTo("-and-more".length());
        assertThat(sizes.welcome(longer) - sizes.welcome(TO)).isEqualTo("-and-more".length());
        assertThat(sizes.refusal(TO, "full") - sizes.refusal(TO, "")).isEqualTo("full".length());
    }
}
