package dev.banyan.overlay.topic;

import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** A topic with buffers of 4 KiB. The test thread is the event loop, so data moves only when it pumps. */
abstract class SmallBufferTopic {
    final ManualRuntime runtime = new ManualRuntime();
    final FakeStreams streams = new FakeStreams(1, 700);
    final Topics topics = new Topics(
            "g",
            streams,
            ManualRuntime.settings("banyan.topic.publish-buffer = 4 KiB", "banyan.topic.subscriber-buffer = 4 KiB"),
            runtime.runtime(),
            OnlyMember.A,
            Optional.empty());
    final Topic<String> topic = topics.topic("news", TopicCodec.text());
    final List<String> values =
            IntStream.range(0, 1000).mapToObj(i -> "message " + i).toList();
    final List<String> received = new CopyOnWriteArrayList<>();

    @AfterEach
    void endStreams() {
        streams.end();
    }

    void pumpUntil(BooleanSupplier condition) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            streams.pump();
            runtime.tell();
            return condition.getAsBoolean();
        });
    }
}
