package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.OutgoingStream;
import dev.banyan.overlay.engine.live.PublisherListener;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.LiveUsage;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Delegates to the {@link LiveStreams} of a group's current session, so that topics work after the session is replaced. Thread-safe. */
record CurrentStreams(Supplier<LiveStreams> current) implements LiveStreams {
    @Override
    public OutgoingStream publish(String topic, PublisherListener listener) {
        return current.get().publish(topic, listener);
    }

    @Override
    public IncomingStreams subscribe(String topic, StartAt start, SlowPolicy policy, SubscriberListener listener) {
        return current.get().subscribe(topic, start, policy, listener);
    }

    @Override
    public Optional<String> olderMember() {
        return current.get().olderMember();
    }

    @Override
    public CompletionStage<LiveUsage> resourceUsage() {
        return current.get().resourceUsage();
    }

    @Override
    public CompletionStage<List<TopicStatistics>> topics() {
        return current.get().topics();
    }
}
