package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.TopicCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class StolenNodeTest {
    @ParameterizedTest
    @EnumSource
    void theThiefAltersWhatItRelaysOnAnUnrestrictedTopic(StolenNode.Place place, @TempDir Path directory)
            throws Exception {
        try (StolenNode rig = new StolenNode(directory, place, List.of("a", "b"), (name, settings) -> settings)) {
            List<String> received = new CopyOnWriteArrayList<>();
            rig.rewrite(frame -> List.of(frame.replace("genuine", "altered")));
            rig.at("b").topic("news", TopicCodec.text()).onMessage(message -> received.add(message.value()));
            BlockingPublisher<String> publisher =
                    rig.at("a").topic("news", TopicCodec.text()).blockingPublisher();

            await().until(() -> {
                publisher.publish("genuine");
                return !received.isEmpty();
            });

            assertThat(received).containsOnly("altered");
            assertThat(rig.recorded(frame -> frame.contains("genuine"))).isNotEmpty();
        }
    }
}
