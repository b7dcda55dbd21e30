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
    boolean hasRoom(TopicAccess sender, long amount) {
        long share = limit / SHARES;
        long own = used.getOrDefault(sender.namespace(), 0L);
        return total == 0
                || (sender.isAdmin()
                        ? total + amount <= limit
                        : total + amount <= limit - share && (own == 0 || own + amount <= share));
    }

    void take(TopicAccess sender, long amount) {
        total += amount;
        used.merge(sender.namespace(), amount, Long::sum);
        used.remove(sender.namespace(), 0L);
    }

    void release(TopicAccess sender, long amount) {
        take(sender, -amount);
    }
}
