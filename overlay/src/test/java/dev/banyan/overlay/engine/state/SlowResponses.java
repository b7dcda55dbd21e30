package dev.banyan.overlay.engine.state;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Makes a member respond late, as on a busy machine. */
public final class SlowResponses {
    private SlowResponses() {}

    /** Delays the responses to one kind of query, which must have a responder. */
    public static void delay(QueryService queries, String topic, Duration delay) {
        QueryService.Responder prompt = queries.responder(topic);
        Executor late = CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS);
        queries.unregister(topic, prompt);
        queries.register(topic, question -> prompt.answer(question).thenApplyAsync(response -> response, late));
    }
}
