package dev.banyan.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With default options, an application learns of every message that a fault keeps from its recipients. */
@Tag("long")
class TopicFaultsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final PublisherOptions ALL = PublisherOptions.defaults().withAck(Ack.ALL);

    private static Topic<String> topic(BanyanCluster cluster, String node) {
        return cluster.group(node).topic("orders", TopicCodec.text());
    }

    private static void subscribe(BanyanCluster cluster, String node) {
        topic(cluster, node).onMessage(message -> {}).waitUntilReady(WAIT);
    }

    private static BanyanCluster withStoreOnB() {
        return BanyanCluster.of("a", "b")
                .withSettings((name, settings) ->
                        name.equals("b") ? settings.with("banyan.topic.durable", List.of("orders")) : settings)
                .start();
    }

    @Test
    void aMessageOnADurableTopicIsNotAcknowledgedWhileItsStoreIsDown() {
        try (BanyanCluster cluster = withStoreOnB()) {
            Topic<String> orders = topic(cluster, "a");
            orders.blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))
                    .publishAndWait("17");
            assertThat(orders.blockingPublisher().publishAndWait("18").members())
                    .isOne();
            cluster.kill("b");
            cluster.awaitConvergence();

            PublisherOptions impatient = PublisherOptions.defaults().withTimeout(Duration.ofMillis(200));
            assertThatThrownBy(() -> Await.result(orders.publisher(impatient).publish("19"), WAIT))
                    .hasMessageContainingAll("stored on 0 of the 1", "--ack sent");
            BlockingPublisher<String> withoutReceipts = orders.blockingPublisher(impatient);
            withoutReceipts.publish("20");
            assertThatThrownBy(withoutReceipts::close).hasMessageContaining("stored on 0 of the 1");
            assertThat(orders.publisher(PublisherOptions.defaults(), AckRequirement.none())
                            .publish("21"))
                    .succeedsWithin(WAIT);
        }
    }

    @Test
    void anAcknowledgementOfAllFailsWhileASubscriberIsFrozen() {
        try (BanyanCluster cluster = BanyanCluster.of("a", "b", "c").start()) {
            subscribe(cluster, "b");
            subscribe(cluster, "c");
            BlockingPublisher<String> publisher = topic(cluster, "a").blockingPublisher(ALL);
            publisher.waitForSubscribers(2, WAIT);
            assertThat(publisher.publishAndWait("first").members()).isEqualTo(2);

            cluster.freeze("c");

            assertThatThrownBy(() -> publisher.publishAndWait("second")).hasMessageContaining("--min-members");
            assertThatThrownBy(() -> topic(cluster, "b").blockingPublisher(ALL).publishAndWait("retry"))
                    .hasMessageContaining("--min-members");
            assertThat(topic(cluster, "a")
                            .blockingPublisher(PublisherOptions.defaults(), AckRequirement.members(1))
                            .publishAndWait("accepted")
                            .members())
                    .isOne();
        }
    }

    @Test
    void anAcknowledgementCountsOnlyTheSelectedMembersAndRequiresEach() {
        try (BanyanCluster cluster = BanyanCluster.of("a", "b", "c").start()) {
            subscribe(cluster, "a");
            subscribe(cluster, "b");
            Topic<String> orders = topic(cluster, "a");
            orders.blockingPublisher().waitForSubscribers(2, WAIT);

            assertThatThrownBy(() -> orders.blockingPublisher(ALL.withReceivers(List.of("c")))
                            .publishAndWait("m"))
                    .hasMessageContaining("0 members, but by no subscriber on c");
            assertThatThrownBy(() -> orders.blockingPublisher(ALL.withReceivers(List.of("b", "c")))
                            .publishAndWait("m"))
                    .hasMessageContaining("1 member, but by no subscriber on c");
            PublisherOptions both = PublisherOptions.defaults().withReceivers(List.of("b", "c"));
            assertThat(orders.blockingPublisher(both, AckRequirement.members(1))
                            .publishAndWait("m")
                            .members())
                    .isOne();
            try (BlockingPublisher<String> toB = orders.blockingPublisher(ALL.withReceivers(List.of("b")))) {
                for (int i = 0; i < 10_000; i++) {
                    toB.publish("m");
                }
                assertThat(toB.publishAndWait("m").members()).isOne();
            }
        }
    }

    @Test
    void aSelectedMemberThatHasCrashedIsMissingFromQueriesAndAcknowledgements() {
        try (BanyanCluster cluster = BanyanCluster.of("a")
                .withEdgeNodes("b", "c")
                .withSettings(
                        (name, settings) -> name.equals("a") ? settings : settings.with("banyan.labels.role", "web"))
                .start()) {
            subscribe(cluster, "b");
            Selector web = Selector.parse("role=web");
            Questions<String, String> restart =
                    cluster.group("a").questions("restart", TopicCodec.text(), TopicCodec.text());
            await().atMost(WAIT)
                    .ignoreException(OverlayException.class)
                    .until(() -> Await.result(restart.ask("", WAIT, web), WAIT)
                                    .without()
                                    .size()
                            == 2);

            cluster.kill("c");
            cluster.awaitConvergence();

            assertThat(Await.result(restart.ask("", Duration.ofSeconds(5), web), WAIT)
                            .silent())
                    .containsExactly("c");
            assertThat(Await.result(restart.ask("", WAIT, List.of("b")), WAIT).silent())
                    .isEmpty();
            assertThatThrownBy(() -> topic(cluster, "a")
                            .blockingPublisher(ALL.withSelector(web))
                            .publishAndWait("m"))
                    .hasMessageContaining("no subscriber on c");
        }
    }

    @Test
    void aListenerThatPausesTooLongFailsItsSubscription() {
        try (BanyanCluster cluster = BanyanCluster.of("a")
                .withSettings((name, settings) -> settings.with("banyan.live.window", "64 KiB")
                        .with("banyan.live.frozen-window", "64 KiB")
                        .with("banyan.live.replay", 0)
                        .with("banyan.topic.subscriber-buffer", "16 KiB"))
                .start()) {
            CompletableFuture<Boolean> published = new CompletableFuture<>();
            Subscription subscription = topic(cluster, "a").onMessage(message -> Await.result(published, WAIT));
            subscription.waitUntilReady(WAIT);
            try (BlockingPublisher<String> publisher = topic(cluster, "a").blockingPublisher()) {
                for (int i = 0; i < 1000; i++) {
                    publisher.publish("x".repeat(1000));
                }
            }
            published.complete(true);

            assertThatThrownBy(() -> Await.result(subscription.ended(), WAIT))
                    .hasMessageContainingAll("missed messages", "SLOW", "gap listener");
        }
    }

    @Test
    void aGapFailsOnlyOneSubscriptionOfADurableName() {
        try (BanyanCluster cluster = withStoreOnB()) {
            Topic<String> orders = topic(cluster, "b");
            ListenOptions billing = ListenOptions.latest().withDurableName("billing");
            Subscription first = orders.onMessage(billing, message -> {});
            first.waitUntilReady(WAIT);
            Await.result(first.drain(), WAIT);
            BlockingPublisher<String> publisher = orders.blockingPublisher();
            publisher.publishAndWait("purged");
            Await.result(orders.purge(), WAIT);
            publisher.publishAndWait("kept");

            CompletableFuture<String> next = new CompletableFuture<>();
            Subscription second = orders.onMessage(billing, message -> next.complete("too early"));
            assertThatThrownBy(() -> Await.result(second.ended(), WAIT)).hasMessageContaining("missed messages 1 to 1");
            orders.onMessage(billing, message -> next.complete(message.value()));

            assertThat(next).succeedsWithin(WAIT).isEqualTo("kept");
        }
    }
}
