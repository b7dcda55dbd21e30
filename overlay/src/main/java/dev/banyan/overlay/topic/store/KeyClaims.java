package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.topic.store.StoreMessage.ClaimKey;
import dev.banyan.overlay.topic.store.StoreMessage.KeyState;
import dev.banyan.overlay.topic.store.StoreMessage.KeyState.Verdict;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides, for one store, which node is allowed to publish the messages of an idempotency key. A claim is a lease that
 * prevents duplicates until {@link MessageKeys} has indexed the messages. Claims are kept only in memory, because their
 * holders' renewals restore them after a restart. Uses no clock or I/O; not thread-safe.
 */
final class KeyClaims {
    /** A claim expires this long after its last renewal. By then, the store should have the holder's messages. */
    static final Duration LEASE = Duration.ofSeconds(20);

    /** After a restart, the time for holders to renew their claims, and for the store to obtain the messages that it has missed. */
    static final Duration RECOVERY = Duration.ofSeconds(5);

    /**
     * How long a claim is kept after its last renewal, so that the next holder learns that it has taken over. An
     * offline store might have the previous holder's messages.
     */
    private static final Duration EXPIRED_RETENTION = Duration.ofMinutes(15);

    /** With more claims than this, expired claims are forgotten early. */
    private static final int EARLY_CLEANUP_THRESHOLD = 20_000;

    static final int CLAIMS_MAX = 100_000;

    private record Key(String topic, String key) {}

    private record Claim(String node, long renewedNanos, boolean isTakenOver) {}

    /** The least recently renewed first. */
    private final Map<Key, Claim> claims = new LinkedHashMap<>();

    private final long startedNanos;

    KeyClaims(long startedNanos) {
        this.startedNanos = startedNanos;
    }

    /**
     * Grants, renews or refuses a claim, or reports that the key's messages are already stored.
     *
     * @param stored the key's messages that the store has
     * @param hasRunBefore whether the store may have granted claims before it restarted
     * @param failure why the store cannot write; empty if it can. A failing store grants no claim, because the key's
     *     messages might be among those that it has not written
     */
    KeyState claim(
            long nowNanos,
            ClaimKey request,
            Optional<MessageKeys.Publication> stored,
            boolean hasRunBefore,
            String failure) {
        forgetOld(nowNanos);
        Key key = new Key(request.topic(), request.key());
        Claim existing = claims.get(key);
        if (stored.filter(found -> found.count() >= request.count()).isPresent()) {
            claims.remove(key);
            return KeyState.of(stored.get());
        }
        if (!failure.isEmpty()) {
            return KeyState.of(Verdict.FAILING, failure);
        }
        boolean isHeldByOther = existing != null && !existing.node().equals(request.node());
        if (existing != null && isHeldByOther && !request.isRenewal() && !isOlderThan(existing, LEASE, nowNanos)) {
            return KeyState.of(Verdict.HELD, existing.node());
        }
        if (stored.isPresent() && !request.isRenewal()) {
            return KeyState.of(stored.get());
        }
        if (claims.remove(key) == null && claims.size() >= CLAIMS_MAX) {
            return KeyState.of(Verdict.FAILING, "it has " + CLAIMS_MAX + " keyed requests in progress");
        }
        boolean isTakenOver = isHeldByOther || (existing != null && existing.isTakenOver());
        claims.put(key, new Claim(request.node(), nowNanos, isTakenOver));
        if (hasRunBefore && nowNanos - startedNanos < RECOVERY.toNanos()) {
            return KeyState.of(Verdict.STARTING, "");
        }
        return KeyState.of(isTakenOver ? Verdict.TAKEN_OVER : Verdict.GRANTED, "");
    }

    private void forgetOld(long nowNanos) {
        Iterator<Claim> oldest = claims.values().iterator();
        while (oldest.hasNext()
                && isOlderThan(
                        oldest.next(), claims.size() > EARLY_CLEANUP_THRESHOLD ? LEASE : EXPIRED_RETENTION, nowNanos)) {
            oldest.remove();
        }
    }

    private static boolean isOlderThan(Claim claim, Duration time, long nowNanos) {
        return nowNanos - claim.renewedNanos() >= time.toNanos();
    }
}
