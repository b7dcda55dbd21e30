package dev.banyan.overlay.files.fetch.core;

import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;

/** An action that {@link FetchCore} asks its caller to perform. In all effects, {@code key} is a cache key and {@code grant} the epoch of a lease. */
public sealed interface FetchEffect {
    void accept(Visitor visitor);

    /** Passes a call to the group's transfer coordinator. */
    record TellCoordinator(TransferCoordinator.Call call) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.tellCoordinator(this);
        }
    }

    /**
     * Announces a transfer under this lease, and downloads the content into it.
     *
     * @param preloads whether the transfer goes to the recipients of the waiting preload
     */
    record StartDownload(String key, long grant, boolean preloads) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.startDownload(this);
        }
    }

    record StopDownload(String key) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.stopDownload(this);
        }
    }

    /** Announces a transfer of the cached copy under this lease, or gives the lease back if there is no copy. */
    record ServeCached(String key, long grant) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.serveCached(this);
        }
    }

    /** Fails the readers of content that is incomplete. {@link Forget} follows. */
    record Fail(String key, String reason, Fallback fallback) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.fail(this);
        }
    }

    record Forget(String key) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.forget(this);
        }
    }

    /** Calls {@link FetchCore#tick} after this delay. */
    record Wake(long delayNanos) implements FetchEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.wake(this);
        }
    }

    interface Visitor {
        void tellCoordinator(TellCoordinator effect);

        void startDownload(StartDownload effect);

        void stopDownload(StopDownload effect);

        void serveCached(ServeCached effect);

        void fail(Fail effect);

        void forget(Forget effect);

        void wake(Wake effect);
    }
}
