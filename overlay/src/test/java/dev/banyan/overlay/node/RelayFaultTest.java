package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.net.link.LeakWatch;
import dev.banyan.overlay.node.member.CoreFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The streaming actor of a relay fails while a topic is busy. */
@Tag("long")
class RelayFaultTest {
    @RegisterExtension
    static final LeakWatch LEAKS = new LeakWatch();

    private static final int MESSAGES_PER_PHASE = 300;

    @TempDir
    Path directory;

    /** Checks that messages and gaps cover the publisher's numbers in order, each number once. */
    private static final class Subscriber implements Consumer<Delivery<byte[]>> {
        final List<String> violations = new CopyOnWriteArrayList<>();
        volatile long covered;

        @Override
        public void accept(Delivery<byte[]> delivery) {
            switch (delivery) {
                case Delivery.Message<byte[]> message -> cover(message.number(), message.number());
                case Delivery.Gap<byte[]> gap when !gap.marksInterruption() -> cover(gap.from(), gap.to());
                default -> {}
            }
        }

        private void cover(long from, long to) {
            if (from != covered + 1) {
                violations.add(from + " follows " + covered);
            }
            covered = to;
        }

        void awaitProgress() {
            long target = covered + MESSAGES_PER_PHASE;
            await("message " + target).until(() -> covered >= target);
        }
    }

    private static Topic<byte[]> topic(Group group, String name) {
        return group.topic(name, TopicCodec.bytes());
    }

    @Test
    void theLeakDetectorOfThisTestFindsALostBuffer() {
        assertThat(LEAKS.findsALostBuffer()).isTrue();
    }

    @Test
    void subscribersGetEveryMessageOrAGapAndNoBufferLeaks() {
        // Each node has its own event loop, so that the relay's can stand still.
        try (Nodes nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c"),
                        settings -> settings.with("banyan.tree.fan-out", 1).with("banyan.light", false))) {
            Nodes.Party party = nodes.party("g");
            String relay = party.chain().get(1);
            String leaf = party.chain().get(2);
            Subscriber subscriber = new Subscriber();
            topic(party.at(leaf), "busy").listen(SubscribeOptions.earliest(), subscriber);
            Publisher<byte[]> busy = topic(party.at("a"), "busy").publisher();
            assertThat(busy.awaitSubscribers(1, SOON)).succeedsWithin(SOON);

            // A node writes a message to its sockets before it delivers it to its own subscribers.
            CompletableFuture<Done> probeSent = new CompletableFuture<>();
            topic(party.at("a"), "probe").onMessage(_ -> probeSent.complete(Done.getInstance()));
            topic(party.at(leaf), "probe").onMessage(_ -> {});
            Publisher<byte[]> probe = topic(party.at("a"), "probe").publisher();
            assertThat(probe.awaitSubscribers(2, SOON)).succeedsWithin(SOON);

            AtomicBoolean publishing = new AtomicBoolean(true);
            AtomicLong published = new AtomicLong();
            CompletionStage<Done> finished = Source.repeat(new byte[1000])
                    .throttle(MESSAGES_PER_PHASE, Duration.ofMillis(100))
                    .takeWhile(_ -> publishing.get() && published.incrementAndGet() > 0)
                    .runWith(busy.sink(), nodes.node("a").system());
            subscriber.awaitProgress();

            CoreFault.withFramesPending(party.at(relay), "with frames in its mailbox", () -> {
                var _ = probe.publish(new byte[1]);
                probeSent.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
            });
            await("the restart")
                    .until(() -> !party.events(relay, OverlayEvent.GroupRebuilt.class)
                            .isEmpty());
            party.awaitTreeOf(3);
            subscriber.awaitProgress();

            publishing.set(false);
            assertThat(finished).succeedsWithin(SOON);
            await("the last message").until(() -> subscriber.covered == published.get());
            assertThat(subscriber.violations).isEmpty();
        }
    }
}
