package dev.banyan.overlay.group.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.awaitility.Awaitility.await;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class EventHubTest {
    private static ActorSystem system;

    @BeforeAll
    static void startSystem() {
        system = ActorSystem.create("events");
    }

    @AfterAll
    static void stopSystem() {
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void whoHasGoneIsForgottenWhenTheNextOneComesThoughNothingHappens() {
        EventHub<String> hub = new EventHub<>(10, null, missed -> {});
        hub.source().runWith(Sink.cancelled(), system);

        await("the last one alone").untilAsserted(() -> {
            hub.source().runWith(Sink.cancelled(), system);
            assertThat(hub).extracting("streamConsumers", LIST).hasSize(1);
        });
    }
}
