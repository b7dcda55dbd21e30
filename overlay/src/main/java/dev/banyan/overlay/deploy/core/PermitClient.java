package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Requests, renews and returns a member's permit to switch versions outside a wave; see {@link Permits}. Not thread-safe. */
final class PermitClient {
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<Permits.Request> sendToRoot;

    /** Null while the member neither has nor wants a permit. */
    private Permits.@Nullable Request request;

    private long nextRequestNanos;
    /** One of the failed members, if so many have failed that the root grants no permits; otherwise empty. */
    private String blocker = "";

    PermitClient(Consumer<Permits.Request> sendToRoot) {
        this.sendToRoot = sendToRoot;
    }

    /** Returns whether the member has the permit. If it does not, {@link #poll} requests the permit. */
    boolean tryAcquire(long nowNanos, Permits.Request wanted) {
        if (request == null || !request.queue().equals(wanted.queue())) {
            release();
            request = wanted;
            nextRequestNanos = nowNanos;
        }
        return request.use() == Permits.Use.ACTIVE;
    }

    void replyReceived(long nowNanos, Permits.Request answeredRequest, Permits.Reply reply) {
        if (answeredRequest.equals(request) && answeredRequest.use() == Permits.Use.WAITING) {
            blocker = reply.blocker();
            nextRequestNanos = nowNanos
                    + (reply.granted() ? Permits.RENEW_INTERVAL_NANOS : Math.min(reply.retryNanos(), RETRY_NANOS_MAX));
            if (reply.granted()) {
                setUse(Permits.Use.ACTIVE);
            }
        }
    }

    /** If a permit was requested, keeps reporting a failed activation, so that others do not activate the version. */
    void reportFailure(long nowNanos) {
        setUse(Permits.Use.FAILED);
        nextRequestNanos = nowNanos;
    }

    boolean isFailed() {
        return request != null && request.use() == Permits.Use.FAILED;
    }

    void release() {
        setUse(Permits.Use.DONE);
        Optional.ofNullable(request).ifPresent(sendToRoot);
        request = null;
        blocker = "";
    }

    private void setUse(Permits.Use use) {
        if (request != null) {
            request =
                    new Permits.Request(request.queue(), request.member(), use, request.limit(), request.maxFailures());
        }
    }

    /** Sends the request if it is due, and returns the time at which the next request is due. */
    long poll(long nowNanos) {
        if (request == null) {
            return TreeProtocol.NEVER;
        }
        if (nowNanos >= nextRequestNanos) {
            nextRequestNanos = nowNanos + Permits.RENEW_INTERVAL_NANOS;
            sendToRoot.accept(request);
        }
        return nextRequestNanos;
    }

    String blocker() {
        return blocker;
    }
}
