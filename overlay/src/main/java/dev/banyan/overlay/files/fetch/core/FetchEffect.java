package dev.banyan.overlay.files.fetch.core;

import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;

/** An action that {@link FetchCore} asks its caller to perform. In all effects, {@code key} is a cache key. */
public sealed interface FetchEffect {
    /** Passes a call to the group's transfer coordinator. */
    record TellCoordinator(TransferCoordinator.Call call) implements FetchEffect {}

    /**
     * Announces a transfer under this lease, and downloads the content into it.
     *
     * @param preloads whether the transfer also serves this key's pending preload, and goes to the preload's recipients
     */
    record StartDownload(String key, long leaseEpoch, boolean preloads) implements FetchEffect {}

    record StopDownload(String key) implements FetchEffect {}

    /**
     * Announces a transfer of this node's copy under this lease, or gives the lease back if there is no copy. Requested
     * unsized content is downloaded first.
     */
    record ServeCached(String key, long leaseEpoch) implements FetchEffect {}

    /** Fails the readers of this key's incomplete content. A {@link Forget} effect follows. */
    record Fail(String key, String reason, Fallback fallback) implements FetchEffect {}

    /** Discards the caller's in-memory state for the key. */
    record Forget(String key) implements FetchEffect {}

    /** Calls {@link FetchCore#tick} after this delay. */
    record Wake(long delayNanos) implements FetchEffect {}
}
