package dev.banyan.server.cli.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SubscribeCommandTest extends AdminCommandTest {
    private static final String TRUNCATED = "{\"type\":\"ready\"}\n{\"type\":\"mess";

    @Test
    void anInterruptedSubscriptionFailsAndSaysWhy() {
        admin.answers("GET /v1/topics/news/messages?from=latest", 200, TRUNCATED);

        assertThat(run("subscribe", "news")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("was interrupted");
    }

    @Test
    void jsonSurvivesAnOutputEncodingOtherThanUtf8() {
        admin.answers(
                "GET /v1/topics/news/messages?from=latest", 200, "{\"type\":\"message\",\"value\":\"B\u00e4ume\"}\n");
        TestConsole ascii = new TestConsole(new TerminalFeatures(false, false, 80, false, StandardCharsets.US_ASCII));

        ascii.run("subscribe", "news", "--json", "--node", admin.config());

        assertThat(ascii.out()).contains("B\\u00e4ume");
    }

    @Test
    void aGapFailsTheCommandUnlessItIsAllowed() {
        String lines = """
                {"type":"gap","publisher":"a#1/1","from":1,"to":9,"cause":"SLOW"}
                {"type":"message","publisher":"a#1/1","number":10,"value":"tenth"}
                """;
        admin.answers("GET /v1/topics/news/messages?from=latest", 200, lines);
        admin.answers("GET /v1/topics/news/messages?from=latest&slow=demote", 200, lines);

        assertThat(run("subscribe", "news", "--count", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("messages 1 to 9", "--allow-gaps", "--slow block");
        assertThat(recorded.out()).isEmpty();
        assertThat(run("subscribe", "news", "--count", "1", "--allow-gaps")).isEqualTo(ExitCode.OK);
        assertThat(run("subscribe", "news", "--count", "1", "--slow", "demote")).isEqualTo(ExitCode.OK);
    }

    @Test
    void aSubscriptionThatItsNodeEndsFails() {
        admin.answers("GET /v1/topics/news/messages?from=latest", 200, "{\"type\":\"ready\"}\n");

        assertThat(run("subscribe", "news")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("the node is leaving", "--reconnect");
    }
}
