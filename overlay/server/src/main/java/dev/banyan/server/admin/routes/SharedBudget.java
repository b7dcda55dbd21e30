package dev.banyan.server.admin.routes;

import java.util.HashMap;
import java.util.Map;

/**
 * Divides a limited resource among API access tokens. One topic token may use a quarter, and all topic tokens together
 * three quarters, so that the admin token always has room. Not thread-safe.
 */
final class SharedBudget {
    private static final int SHARES = 4;

    private final long limit;

    /** The usage by token namespace, without zero entries. */
    private final Map<String, Long> used = new HashMap<>();

    private long total;

    SharedBudget(long limit) {
        this.limit = limit;
    }

    /**
     * Whether the token may take the amount. A token that uses nothing yet may exceed its quarter, and may even exceed
     * the limit if nothing at all is in use.
     */
    boolean hasRoom(TopicAccess token, long amount) {
        long share = limit / SHARES;
        long tokenUsage = used.getOrDefault(token.namespace(), 0L);
        return total == 0
                || (token.isAdmin()
                        ? total + amount <= limit
                        : total + amount <= limit - share && (tokenUsage == 0 || tokenUsage + amount <= share));
    }

    void take(TopicAccess token, long amount) {
        total += amount;
        used.merge(token.namespace(), amount, Long::sum);
        used.remove(token.namespace(), 0L);
    }

    void release(TopicAccess token, long amount) {
        take(token, -amount);
    }
}
