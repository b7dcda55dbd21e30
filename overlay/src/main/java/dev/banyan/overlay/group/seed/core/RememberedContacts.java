package dev.banyan.overlay.group.seed.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Keeps member addresses so that a restarted node can rejoin while all seeds are down; decides when to save them. */
final class RememberedContacts {
    private static final int ADDRESSES_MAX = 32;
    private static final long SAVE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAVE_INTERVAL_MIN_NANOS = TimeUnit.SECONDS.toNanos(15);

    private List<SeedAddress> addresses;
    private long nextSaveNanos = TreeProtocol.NEVER;
    private long earliestSaveNanos = Long.MIN_VALUE;

    RememberedContacts(List<SeedAddress> saved) {
        this.addresses = saved.stream().distinct().limit(ADDRESSES_MAX).toList();
    }

    /** The most recently seen first. */
    List<SeedAddress> addresses() {
        return addresses;
    }

    /** Adds the addresses of current members. If the list is full, drops those that were seen longest ago. */
    void addSeen(long nowNanos, Collection<SeedAddress> current) {
        List<SeedAddress> next = Stream.concat(current.stream(), addresses.stream())
                .distinct()
                .limit(ADDRESSES_MAX)
                .toList();
        if (!new LinkedHashSet<>(addresses).containsAll(next)) {
            nextSaveNanos = Math.min(nextSaveNanos, Math.max(nowNanos + SAVE_DELAY_NANOS, earliestSaveNanos));
        }
        addresses = next;
    }

    long nextWakeNanos() {
        return nextSaveNanos;
    }

    Optional<List<SeedAddress>> takeIfSaveDue(long nowNanos) {
        if (nowNanos < nextSaveNanos) {
            return Optional.empty();
        }
        nextSaveNanos = TreeProtocol.NEVER;
        earliestSaveNanos = nowNanos + SAVE_INTERVAL_MIN_NANOS;
        return Optional.of(addresses);
    }
}
