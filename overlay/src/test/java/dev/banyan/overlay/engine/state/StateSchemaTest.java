package dev.banyan.overlay.engine.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Key;
import dev.banyan.overlay.engine.state.core.Presence;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.actor.CborCodec;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StateSchemaTest {
    private static final CborCodec<StateMessage> CODEC = StateSchema.codec(64 * 1024);

    static Stream<StateMessage> messages() {
        Key key = new Key("é", "load");
        return Stream.of(
                new StateMessage.Whole(-7),
                new StateMessage.Buckets(Collections.nCopies(256, Long.MIN_VALUE)),
                new StateMessage.Versions(255, List.of(new StateMessage.Version(key, 1, 2))),
                new StateMessage.Wanted(List.of(key)),
                new StateMessage.Changes(
                        List.of(new Presence("a", 3, -4, true, 5, 6, false)),
                        List.of(
                                new Entry("a", "load", 1, 2, 3, Optional.of(new Value(new byte[] {0, -1}))),
                                new Entry("a", "other", 1, 2, 3, Optional.empty())),
                        true),
                new StateMessage.Taken(),
                new StateMessage.Asked(1, "disk", new Value(new byte[] {1}), 1000, List.of("a")),
                new StateMessage.Answers(
                        1, 2, List.of(new StateMessage.Answer("a", Optional.empty(), Optional.empty())), true));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void whatIsWrittenIsRead(StateMessage message) throws IOException {
        assertThat(CODEC.decode(CODEC.encode(message))).isEqualTo(message);
    }

    @Test
    void anAnswerWithoutTheFailureFieldIsRead() throws IOException {
        byte[] older = new CBORMapper()
                .writeValueAsBytes(List.of("V.Answers", List.of(1, 2, List.of(Arrays.asList("a", null)), true)));
        assertThat(CODEC.decode(older))
                .isEqualTo(new StateMessage.Answers(
                        1, 2, List.of(new StateMessage.Answer("a", Optional.empty(), Optional.empty())), true));
    }

    @Test
    void halfAMessageIsRefused() {
        byte[] written = CODEC.encode(new StateMessage.Wanted(List.of(new Key("a", "load"))));
        assertThatThrownBy(() -> CODEC.decode(Arrays.copyOf(written, written.length / 2)))
                .isInstanceOf(IOException.class);
    }
}
