package dev.banyan.server.cli.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.Test;

class SubscribeCommandTest extends AdminCommandTest {
    private static final String TRUNCATED = "{\"type\":\"ready\"}\n{\"type\":\"mess";

    @Test
    void anInterruptedSubscriptionFailsAndSaysHowToGetTheMissedMessages() {
        admin.answers("GET /v1/topics/news/messages?from=latest&slow=demote", 200, TRUNCATED);

        assertThat(run("subscribe", "news")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("was interrupted", "--from earliest", "--durable NAME");
    }

    @Test
    void anInterruptedDurableSubscriptionSaysHowToResume() {
        admin.answers("GET /v1/topics/news/messages?durable=a&from=latest&slow=demote", 200, TRUNCATED);

        assertThat(run("subscribe", "news", "--durable", "a")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("was interrupted", "repeat the command to resume");
    }
}
