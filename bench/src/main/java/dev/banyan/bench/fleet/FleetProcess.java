package dev.banyan.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Reading;
import java.util.concurrent.CompletableFuture;

/** A running JVM of the fleet. Thread-safe. */
interface FleetProcess {
    /** Gives an order to its nodes. The future fails if the order does, or if the process has ended. */
    CompletableFuture<JsonNode> execute(Order order);

    /** Returns the process. */
    ChildProcess process();

    /** Starts a JVM with embedded nodes. */
    static FleetProcess embedded(PartProcess part, FleetPart.Start start) {
        // On another thread: a long order fills the pipe, and blocks until the JVM has started.
        CompletableFuture<Reading> started = CompletableFuture.completedFuture(start)
                .thenComposeAsync(details -> part.ask(FleetPart.START, details));
        return new FleetProcess() {
            @Override
            public CompletableFuture<JsonNode> execute(Order order) {
                return started.thenCompose(done -> part.ask(FleetPart.EXECUTE, order))
                        .thenApply(Reading::details);
            }

            @Override
            public ChildProcess process() {
                return part.process();
            }
        };
    }
}
