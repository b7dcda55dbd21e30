package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Subscription;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/**
 * One client connection to a durable subscription. It gives each delivery, which is one line of the response, an {@code ack} value,
 * and remembers the delivery until the client acknowledges that value. Thread-safe.
 */
final class DurableSession {
    /** The stream pauses at this many unacknowledged lines. */
    static final int UNACKNOWLEDGED_MAX = 4096;

    static final String REPLACED_MESSAGE = "another client has subscribed with the same durable name";

    private final String ackPrefix =
            Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
    private final SharedKillSwitch killSwitch = KillSwitches.shared("durable-session");
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final Queue<Delivery<byte[]>> unacknowledged = new ArrayDeque<>();
    private final String topic;
    private Consumer<Delivery<?>> markProcessed = _ -> {};
    private Runnable cancelSubscription = () -> {};
    /** Incomplete while the newest line is held back because too many lines are unacknowledged. */
    private CompletableFuture<Done> windowOpen = CompletableFuture.completedFuture(Done.getInstance());

    private CompletionStage<Done> subscriptionEnded = ended;
    /** The number of lines that have an {@code ack} value, including a line that is still held back. */
    private long sentLines;

    DurableSession(String topic) {
        this.topic = topic;
    }

    String topic() {
        return topic;
    }

    Source<SubscriptionEvent, Subscription> attachTo(Source<SubscriptionEvent, Subscription> events) {
        return events.mapAsync(1, this::assignAck)
                .via(killSwitch.<SubscriptionEvent>flow())
                .mapMaterializedValue(this::onStarted);
    }

    private synchronized Subscription onStarted(Subscription subscription) {
        markProcessed = subscription::acknowledge;
        cancelSubscription = subscription::cancel;
        subscriptionEnded = subscription.ended();
        subscriptionEnded.whenComplete((_, _) -> ended.complete(Done.getInstance()));
        return subscription;
    }

    /** Gives a line its {@code ack} value. Completes when the line may be sent. */
    synchronized CompletionStage<SubscriptionEvent> assignAck(SubscriptionEvent event) {
        Delivery<byte[]> delivery = Objects.requireNonNull(event.delivery());
        unacknowledged.add(
                delivery instanceof Delivery.Message<byte[]> message ? SharedLines.withoutContent(message) : delivery);
        sentLines++;
        SubscriptionEvent withAck =
                new SubscriptionEvent(event.line().withAck(ackPrefix + sentLines), delivery, event.sharedJson());
        if (unacknowledged.size() > UNACKNOWLEDGED_MAX) {
            windowOpen = new CompletableFuture<>();
        }
        return windowOpen.thenApply(_ -> withAck);
    }

    boolean hasOwnPrefix(String ack) {
        return ack.startsWith(ackPrefix);
    }

    synchronized boolean hasSentLines() {
        return sentLines > 0;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Records a line and all earlier ones as processed, also after the session has ended. Returns false if this session has not sent that line. */
    synchronized boolean acknowledge(String ack) {
        String digits = hasOwnPrefix(ack) ? ack.substring(ackPrefix.length()) : "";
        long upTo = digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : Long.MAX_VALUE;
        if (upTo > (windowOpen.isDone() ? sentLines : sentLines - 1)) {
            return false;
        }
        while (sentLines - unacknowledged.size() < upTo) {
            Delivery<byte[]> delivery = unacknowledged.remove();
            // After the session has ended, acknowledging an interruption notice could clear a newer notice that the
            // client has not seen.
            if (!hasEnded() || !delivery.marksInterruption()) {
                markProcessed.accept(delivery);
            }
            windowOpen.complete(Done.getInstance());
        }
        return true;
    }

    CompletionStage<Done> ended() {
        return ended;
    }

    /** Ends the session. Completes when its durable name is free and its position is saved, or fails if saving fails. */
    synchronized CompletionStage<Done> end() {
        // Unlike a broken connection, cancelling does not count as a failed delivery attempt.
        cancelSubscription.run();
        killSwitch.shutdown();
        CompletionStage<Done> result = subscriptionEnded;
        return ended.thenCompose(_ -> result);
    }

    /** Fails the session so that a new one can take its durable name. The old connection may have broken unnoticed. */
    CompletionStage<Done> abortAsReplaced() {
        killSwitch.abort(new OverlayException(REPLACED_MESSAGE));
        return ended;
    }
}
