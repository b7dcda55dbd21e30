package dev.banyan.server.admin.routes;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.server.access.Caller;
import java.util.Map;

/** Remembers the access grant of the caller that started each transfer. Thread-safe. */
final class TransferOwners {
    /** Exceeds the number of transfers whose reports the node keeps. */
    private static final int TRANSFERS_MAX = 4096;

    /** Oldest first. */
    private final Map<String, String> grantIdsByTransfer = new BoundedMap<>(TRANSFERS_MAX);

    synchronized void add(Caller caller, String transferId) {
        grantIdsByTransfer.put(transferId, caller.grant().id());
    }

    synchronized boolean isOwner(Caller caller, String transferId) {
        return caller.grant().id().equals(grantIdsByTransfer.get(transferId));
    }
}
