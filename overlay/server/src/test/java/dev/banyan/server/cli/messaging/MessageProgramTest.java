package dev.banyan.server.cli.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.platform.CommandShell;
import dev.banyan.server.admin.json.TopicLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageProgramTest {
    @ParameterizedTest
    @ValueSource(strings = {"a&b", "a|b", "a>b", "a\"b", "%a%", "a)b"})
    void aTopicThatCmdWouldParseIsRejectedOnlyThere(String topic) {
        TopicLine message =
                new TopicLine("message", "a", 1L, null, "", null, null, null, null, null, null, topic, null, null);

        assertThatThrownBy(() -> new MessageProgram("exit 0", CommandShell.CMD).run(message, ">"))
                .isInstanceOf(MessageProgram.Failure.class)
                .hasMessageStartingWith("--exec rejects message 1 of a");
        assertThatCode(() -> new MessageProgram("exit 0", CommandShell.POSIX).run(message, ">"))
                .doesNotThrowAnyException();
    }

    @Test
    void cmdAcceptsOrdinaryTopics() {
        assertThat(CommandShell.CMD.risksInjection("orders.eu-west/new items")).isFalse();
    }
}
