package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.files.fetch.origin.OriginClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The dependencies of {@link OriginDownload} and {@link FetchResult}, which tests can replace.
 *
 * @param origin returns the HTTP client; it may create the client, so it must not be called on an event loop
 * @param blocking runs blocking work: the reads that feed streams, and range requests
 * @param served counts the bytes that clients receive
 */
public record FetchWiring(
        Supplier<OriginClient> origin, Executor blocking, ServedBytes served, LongSupplier nanoClock, Pause pause) {
    @FunctionalInterface
    public interface Pause {
        void sleep(Duration time) throws IOException;
    }
}
