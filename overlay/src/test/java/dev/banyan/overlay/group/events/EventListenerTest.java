package dev.banyan.overlay.group.events;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.COLLECTION;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Subscription;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EventListenerTest {
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    private void slowly(String event) {
        entered.complete(null);
        proceed.join();
        received.add(event);
    }

    private void overflow(EventHub<String> hub) {
        Subscription subscription = hub.listen("letters", this::slowly);
        hub.publish("a");
        Await.result(entered, SOON);
        List.of("b", "c", "d", "e").forEach(hub::publish);
        hub.close();
        proceed.complete(null);
        Await.result(subscription.ended(), SOON);
    }

    @Test
    void aSlowListenerLearnsWhatItMissedEvenIfNothingFollows() {
        overflow(new EventHub<>(2, count -> "missed " + count, count -> {}));

        assertThat(received).containsExactly("a", "b", "c", "missed 2");
    }

    @Test
    void theOwnerLearnsOfMissedEventsThatHaveNoPlaceholder() {
        AtomicLong missed = new AtomicLong();

        overflow(new EventHub<>(2, null, missed::set));

        assertThat(received).containsExactly("a", "b", "c");
        assertThat(missed).hasValue(2);
    }

    @Test
    void noWakeUpIsLost() throws InterruptedException {
        EventHub<Integer> hub = new EventHub<>(1, null, count -> {});
        BlockingQueue<Integer> echoes = new LinkedBlockingQueue<>();
        hub.listen("numbers", echoes::add);

        for (int i = 0; i < 2000; i++) {
            hub.publish(i);
            assertThat(echoes.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(i);
        }
    }

    @Test
    void aListenerContinuesAfterAnException() {
        EventHub<String> hub = new EventHub<>(10, null, count -> {});
        Subscription subscription = hub.listen("numbers", event -> received.add("" + Integer.parseInt(event)));

        hub.publish("one");
        hub.publish("2");
        hub.close();

        Await.result(subscription.ended(), SOON);
        assertThat(received).containsExactly("2");
    }

    @Test
    void aListenerThatThrowsAnErrorOrCancelsIsRemovedAndOthersContinue() {
        EventHub<String> hub = new EventHub<>(10, null, count -> {});
        Subscription failing = hub.listen("letters", event -> {
            throw new AssertionError("no disk");
        });
        Subscription cancelled = hub.listen("letters", event -> received.add("cancelled"));
        Subscription healthy = hub.listen("letters", received::add);

        cancelled.close();
        hub.publish("a");

        assertThatThrownBy(() -> Await.result(failing.ended(), SOON)).hasRootCauseMessage("no disk");
        Await.result(cancelled.ended(), SOON);
        assertThat(hub).extracting("listenerBuffers", COLLECTION).hasSize(1);
        hub.publish("b");
        hub.close();
        Await.result(healthy.ended(), SOON);
        assertThat(received).containsExactly("a", "b");
    }
}
