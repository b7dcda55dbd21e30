package dev.banyan.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The instances of a service exchange evictions and follow each other, with the simplest calls of the API. */
@Tag("long")
class CacheInvalidationTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private static Topic<String> evictions(BanyanCluster cluster, String node) {
        return cluster.group(node).topic("evict", TopicCodec.text());
    }

    @Test
    void aBurstArrivesWholeThroughOnePublisherAndAClosedNodeThrows() throws InterruptedException {
        try (BanyanCluster cluster = BanyanCluster.of("a", "b").start()) {
            CountDownLatch missing = new CountDownLatch(10_000);
            evictions(cluster, "b")
                    .onMessage(ListenOptions.latest().withSlowPolicy(SlowPolicy.BLOCK), _ -> missing.countDown())
                    .waitUntilReady(WAIT);

            for (int i = 0; i < 10_000; i++) {
                evictions(cluster, "a").publish("x".repeat(2000));
            }

            assertThat(missing.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(Await.result(cluster.group("a").topicStats(), WAIT).publishers())
                    .isOne();
            Topic<String> topic = evictions(cluster, "a");
            cluster.node("a").close();
            assertThatThrownBy(() -> topic.publish("late"))
                    .isInstanceOfSatisfying(
                            OverlayException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CLOSED));
        }
    }

    @Test
    void theCrashOfAWriterReachesTheGapListener() {
        try (BanyanCluster cluster = BanyanCluster.of("a", "b").start()) {
            CompletableFuture<String> key = new CompletableFuture<>();
            CompletableFuture<Delivery.Gap<String>> gap = new CompletableFuture<>();
            evictions(cluster, "a")
                    .onMessage(
                            ListenOptions.latest().withoutOwnMessages(),
                            message -> key.complete(message.value()),
                            gap::complete)
                    .waitUntilReady(WAIT);
            evictions(cluster, "a").publish("own");
            evictions(cluster, "b").publish("foreign");
            assertThat(key).succeedsWithin(WAIT).isEqualTo("foreign");

            cluster.kill("b");

            assertThat(Await.result(gap, WAIT).marksInterruption()).isTrue();
        }
    }

    @Test
    void aMessageOfADurableTopicIsStoredWhenPublishReturnsOrElseItThrows() {
        try (BanyanCluster cluster = BanyanCluster.of("a", "b")
                .withSettings((name, settings) -> name.equals("b")
                        ? settings.with("banyan.topic.durable", List.of("evict"))
                        : settings.with("banyan.topic.receipt-timeout", "5 s"))
                .start()) {
            evictions(cluster, "a").publish("stored");

            cluster.kill("b");

            assertThatThrownBy(() -> evictions(cluster, "a").publish("not stored"))
                    .isInstanceOfSatisfying(
                            OverlayException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NOT_ACKNOWLEDGED));
        }
    }

    @Test
    void everyMemberLearnsOfAJoinALeaveAndACrash() {
        try (BanyanCluster cluster =
                BanyanCluster.of("a", "b").withEdgeNodes("c").start()) {
            Map<String, List<String>> views = new ConcurrentHashMap<>();
            List<Subscription> listeners = Stream.of("a", "b", "c")
                    .map(node -> cluster.group(node)
                            .onMembers(members -> views.put(
                                    node, members.stream().map(MemberInfo::name).toList())))
                    .toList();
            awaitViews(views, "a", "b", "c");

            cluster.start("d");
            awaitViews(views, "a", "b", "c", "d");

            cluster.node("d").close();
            awaitViews(views, "a", "b", "c");

            cluster.kill("b");
            awaitViews(views, "a", "c");
            Await.result(listeners.get(1).ended(), WAIT);
        }
    }

    /** Waits until each of these members that has a listener lists exactly them. */
    private static void awaitViews(Map<String, List<String>> views, String... members) {
        await().atMost(WAIT)
                .untilAsserted(() -> Stream.of(members)
                        .filter(member -> !member.equals("d"))
                        .forEach(member -> assertThat(views.get(member)).containsExactly(members)));
    }
}
