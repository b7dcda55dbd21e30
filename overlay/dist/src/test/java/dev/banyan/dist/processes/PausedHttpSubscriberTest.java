package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The idle timeout of the admin API, here 5 s, applies only to the silence of a client. */
@Tag("long")
@Timeout(120)
class PausedHttpSubscriberTest {
    @TempDir
    Path directory;

    @Test
    void aSubscriptionSurvivesAPauseOfItsNode() throws Exception {
        ProcessFleet fleet = new ProcessFleet(directory, 1, "admin.request-timeout = 3s");
        try {
            NodeProcess node = fleet.startAll().root();
            Iterator<String> lines = node.lines("/v1/topics/news/messages")
                    .filter(line -> !line.isEmpty())
                    .iterator();
            assertThat(lines.next()).contains("ready");

            node.signal("STOP");
            await("the pause").pollDelay(Duration.ofSeconds(6)).until(() -> true);
            node.signal("CONT");

            assertThat(node.post("/v1/topics/other/messages?minMembers=1&timeout=6s", "m")
                            .body())
                    .as("a response that takes longer than the idle timeout")
                    .contains("0 of the 1");
            assertThat(node.post("/v1/topics/news/messages", "after").statusCode())
                    .isEqualTo(200);
            assertThat(lines.next()).contains("after");
        } finally {
            fleet.close();
        }
    }
}
