package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Caches one registry's recent decisions on whether a client may read a blob. A decision covers only one blob of one
 * repository. A decision for a whole repository would be unsafe: its manifests can name any digest, and the group
 * caches the blobs of all repositories together. Only hashes of the credentials are kept. Thread-safe.
 */
final class AuthorizationCache {
    private static final int ENTRIES_MAX = 4096;

    private record Check(long startNanos, CompletableFuture<OptionalLong> bytes) {}

    private final Duration lifetime;
    private final Map<String, Check> checks = new BoundedMap<>(ENTRIES_MAX);

    /** @param lifetime how long a check may be reused; zero disables reuse */
    AuthorizationCache(Duration lifetime) {
        this.lifetime = lifetime;
    }

    boolean isEnabled() {
        return !lifetime.isZero();
    }

    /**
     * Records a check that may still be running.
     *
     * @param request the blob's URL and the credentials
     * @param bytes completes with the blob's size if the registry allows the request; empty if it refuses or the fetch
     *     fails
     */
    synchronized void add(String request, long startNanos, CompletableFuture<OptionalLong> bytes) {
        if (isEnabled()) {
            checks.put(Sha256.hex(request), new Check(startNanos, bytes));
        }
    }

    /** Returns the check of the same request, unless it has expired. Using a check does not extend its lifetime. */
    synchronized Optional<CompletableFuture<OptionalLong>> find(String request, long nowNanos) {
        return Optional.ofNullable(checks.get(Sha256.hex(request)))
                .filter(check -> nowNanos - check.startNanos() < lifetime.toNanos())
                .map(Check::bytes);
    }
}
