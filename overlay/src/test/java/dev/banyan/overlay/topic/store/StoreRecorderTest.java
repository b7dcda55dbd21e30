package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.OutgoingStream;
import dev.banyan.overlay.engine.live.PublisherListener;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.LiveUsage;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreRecorderTest {
    @ParameterizedTest
    @CsvSource({"true, 2", "false, 1"})
    void subscribesAgainAfterAFailureButNotAfterLeaving(boolean failure, int subscriptions, @TempDir Path directory)
            throws Exception {
        try (StoreRig rig = new StoreRig(directory)) {
            Subscriptions streams = new Subscriptions();
            StoreRecorder recorder = rig.recorder("a", streams);
            recorder.tick();
            streams.listeners.get(0).closed("expected in this test", failure);
            rig.run();

            recorder.tick();

            assertThat(streams.listeners).hasSize(subscriptions);
        }
    }

    private static final class Subscriptions implements LiveStreams, IncomingStreams {
        final List<SubscriberListener> listeners = new ArrayList<>();

        @Override
        public IncomingStreams subscribe(String topic, StartAt start, SlowPolicy policy, SubscriberListener listener) {
            listeners.add(listener);
            return this;
        }

        @Override
        public OutgoingStream publish(String topic, PublisherListener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<LiveUsage> resourceUsage() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<TopicStatistics>> topics() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void grant(long bytes) {}

        @Override
        public void cancel() {}

        @Override
        public void drain() {}
    }
}
