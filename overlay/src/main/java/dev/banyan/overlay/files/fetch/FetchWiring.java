package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.files.fetch.origin.Origin;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What downloads and readers need of their node.
 *
 * @param origin may create the client, so it is not called on an event loop
 * @param blocking runs reads for streams, and range requests
 * @param given counts the bytes that clients receive
 */
public record FetchWiring(
        Supplier<Origin> origin, Executor blocking, ServedBytes given, LongSupplier nanoClock, Pause pause) {
    /** Waits between attempts. */
    @FunctionalInterface
    public interface Pause {
        void sleep(Duration time) throws IOException;
    }
}
