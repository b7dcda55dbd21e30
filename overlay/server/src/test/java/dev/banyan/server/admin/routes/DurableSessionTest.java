package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Delivery;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

class DurableSessionTest {
    private static final SubscriptionEvent EVENT =
            SubscriptionEvent.of(new Delivery.Gap<>(FakeBackend.PUBLISHER, 1, 1, Delivery.Gap.Reason.SLOW), null);

    private final DurableSession session = new DurableSession("t");

    private static String send(DurableSession to) {
        return to.assignAck(EVENT).toCompletableFuture().join().line().ack();
    }

    @Test
    void pausesUntilTheClientAcknowledges() {
        String first = send(session);
        IntStream.range(1, DurableSession.UNACKNOWLEDGED_MAX).forEach(i -> send(session));
        CompletionStage<SubscriptionEvent> held = session.assignAck(EVENT);
        assertThat(held).isNotDone();

        assertThat(session.acknowledge(first)).isTrue();
        assertThat(held).isCompleted();
    }

    @Test
    void acceptsOnlyTheLinesThatItHasSent() {
        assertThat(session.acknowledge(send(session) + "0")).isFalse();
        assertThat(session.acknowledge(send(new DurableSession("t")))).isFalse();
    }

    private static String sendAndEnd(DurableSessions sessions, String name) {
        DurableSession opened = sessions.open(name, "t");
        String ack = send(opened);
        opened.ended().toCompletableFuture().complete(Done.getInstance());
        return ack;
    }

    @Test
    void aClientThatReconnectsInALoopDisplacesOnlyItsOwnEndedSessions() {
        DurableSessions sessions = new DurableSessions();
        String quiet = sendAndEnd(sessions, "quiet");
        String first = sendAndEnd(sessions, "busy");
        IntStream.range(0, DurableSessions.ENDED_MAX).forEach(i -> sendAndEnd(sessions, "busy"));
        assertThat(sessions.find("busy", "t", first)).isEmpty();
        assertThat(sessions.find("busy", "t", quiet)).isEmpty();
        assertThat(sessions.find("quiet", "t", quiet)).isPresent();

        IntStream.range(0, DurableSessions.ENDED_MAX).forEach(i -> sendAndEnd(sessions, "other" + i));
        assertThat(sessions.find("quiet", "t", quiet)).isEmpty();
    }
}
