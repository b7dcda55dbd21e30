package dev.banyan.overlay.group.membership;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The addresses of nodes that stopped while this node was not a cluster member, and have not responded since. Pekko
 * delivers to such an address only messages that are sent through an {@code ActorSelection}, even after a new node has
 * started there.
 */
final class StoppedPeers {
    private static final int ADDRESSES_MAX = 100;

    private final BooleanSupplier isMember;
    private final Set<String> addresses = new HashSet<>();

    StoppedPeers(BooleanSupplier isMember) {
        this.isMember = isMember;
    }

    void stopped(String address) {
        if (!isMember.getAsBoolean() && addresses.size() < ADDRESSES_MAX) {
            addresses.add(address);
        }
    }

    void responded(String address) {
        addresses.remove(address);
    }

    boolean needsActorSelection(String address) {
        return addresses.contains(address) && !isMember.getAsBoolean();
    }
}
