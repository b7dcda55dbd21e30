package dev.banyan.overlay.engine.state.core;

import org.jspecify.annotations.Nullable;

/** Merges neighbours' entries and presences into the replica, and answers an older version with the newer one. */
final class UpdateReceiver {
    /** Null on a node without certificates. */
    final @Nullable EntryVerifier verifier;

    private final String self;
    private final Replica replica;
    private final OwnEntries ownEntries;
    private final Departures departures;
    private final Reconciler reconciler;
    private final StateActions actions;

    UpdateReceiver(
            String self,
            Replica replica,
            OwnEntries ownEntries,
            Departures departures,
            Reconciler reconciler,
            StateActions actions,
            @Nullable StateSignatures signatures) {
        this.self = self;
        this.replica = replica;
        this.ownEntries = ownEntries;
        this.departures = departures;
        this.reconciler = reconciler;
        this.actions = actions;
        this.verifier = signatures == null ? null : new EntryVerifier(self, signatures, replica, this);
    }

    void received(long nowNanos, Neighbour sender, StateMessage.Changes message) {
        message.presences().forEach(presence -> merge(nowNanos, presence, sender));
        sender.acknowledgementsOwed += message.more() ? 1 : 0;
        if (verifier == null) {
            message.entries().forEach(entry -> merge(nowNanos, entry, sender));
            acknowledgeBatches(nowNanos, sender);
        } else {
            verifier.enqueue(nowNanos, message.entries(), sender);
        }
    }

    /**
     * Acknowledges the neighbour's batches; call when none of its entries awaits verification. Schedules anti-entropy
     * if the verification queue has overflowed and dropped entries.
     */
    void acknowledgeBatches(long nowNanos, Neighbour neighbour) {
        if (neighbour.closed) {
            return;
        }
        for (; neighbour.acknowledgementsOwed > 0; neighbour.acknowledgementsOwed--) {
            actions.send(neighbour.link, new StateMessage.Taken());
        }
        if (neighbour.unverified.takeOverflow()) {
            reconciler.scheduleComparison(nowNanos);
        }
    }

    private void merge(long nowNanos, Presence receivedPresence, Neighbour from) {
        Presence presence = verifier == null
                ? receivedPresence
                : verifier.validateAndCanonicalize(receivedPresence).orElse(null);
        if (presence == null) {
            return;
        }
        Presence known = replica.presences.get(presence.owner());
        if (known == null || presence.isNewerThan(known)) {
            departures.apply(nowNanos, presence, presence.equals(receivedPresence) ? from : null);
        } else if (known.isForgotten() && known.isNewerThan(receivedPresence)) {
            // Anti-entropy omits forgotten owners, so the sender would otherwise never get the newer presence.
            from.keysToSend.add(Key.presence(presence.owner()));
        }
    }

    /** Merges an entry. On a node with certificates, the entry must have been verified unless it cannot change the replica. */
    void merge(long nowNanos, Entry entry, Neighbour from) {
        Entry known = replica.entries.get(entry.owner(), entry.table());
        if (known != null && known.isSignedFormOf(entry)) {
            from.keysToSend.add(known.key());
        } else if (entry.owner().equals(self)) {
            ownEntries.supersede(nowNanos, entry);
        } else if (replica.isVoid(entry)) {
            // The sender missed the departure. Given the presence, it forgets the entry or, as its owner, rewrites it.
            from.keysToSend.add(Key.presence(entry.owner()));
        } else if (known == null) {
            mergeUnknown(nowNanos, entry, from);
        } else if (entry.isNewerThan(known)) {
            replica.storeIfRoom(nowNanos, entry, known, from);
        } else if (known.isNewerThan(entry)) {
            from.keysToSend.add(known.key());
        }
    }

    private void mergeUnknown(long nowNanos, Entry entry, Neighbour from) {
        if (entry.value().isEmpty()) {
            // Ignore a tombstone for an unknown entry. A member that still has the removed value gets the tombstone
            // from a neighbour that had that value too.
            return;
        }
        Entry newerDiscarded = replica.discarded.newerThan(entry);
        Entry floor = replica.floors.newerThan(entry);
        if (newerDiscarded != null) {
            replica.storeIfRoom(nowNanos, newerDiscarded, null, null);
        } else if (floor == null) {
            replica.storeIfRoom(nowNanos, entry, null, from);
        } else if (floor.value().isEmpty()) {
            replica.storeIfRoom(nowNanos, floor, null, null);
        } else if (replica.entries.ofOwner(entry.owner()).stream().noneMatch(held -> held.life() == floor.life())) {
            // The entry is older than its floor. Voiding it makes the sender drop its copy. If the owner wrote it after
            // its clock was set back, the owner then rewrites it in a higher life.
            departures.announceVoid(nowNanos, floor);
        }
    }
}
