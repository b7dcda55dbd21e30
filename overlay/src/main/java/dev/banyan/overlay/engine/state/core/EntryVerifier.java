package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Queues the entries received from neighbours until {@link StateSignatures} has verified them. Only nodes with certificates use it. */
final class EntryVerifier {
    /** The most entries that are verified together. Neighbours take turns, so that none can delay the others for long. */
    private static final int BATCH_MAX = 32;

    /** With more neighbours waiting than this, the entries of a closed link are dropped. */
    private static final int WAITING_NEIGHBOURS_MAX = 16;

    /** The most certificate chains per owner, which the memory budgets do not count. The member table is exempt. */
    private static final int CHAINS_MAX = 4;

    private final String self;
    private final StateSignatures signatures;
    private final Replica replica;
    private final UpdateReceiver receiver;
    private final Set<Neighbour> waitingNeighbours = new LinkedHashSet<>();
    private List<Entry> batch = List.of();
    private @Nullable Neighbour batchSender;
    private boolean hasRejected;

    EntryVerifier(String self, StateSignatures signatures, Replica replica, UpdateReceiver receiver) {
        this.self = self;
        this.signatures = signatures;
        this.replica = replica;
        this.receiver = receiver;
    }

    /** Returns whether a verification has failed since the last call. */
    boolean takeRejection() {
        boolean result = hasRejected;
        hasRejected = false;
        return result;
    }

    /** Returns the {@link Presence#canonical} form, one stamp higher if it differs; empty for an impossible version. */
    Optional<Presence> validateAndCanonicalize(Presence presence) {
        if (!VersionLimits.admits(presence, presence.owner().equals(self), signatures.nowMillis())) {
            signatures.rejected(presence.owner(), "its departure is announced with an impossible version");
            return Optional.empty();
        }
        boolean isNonCanonical = !presence.equals(presence.canonical(presence.stamp()));
        return Optional.of(isNonCanonical ? presence.canonical(presence.stamp() + 1) : presence);
    }

    void enqueue(long nowNanos, List<Entry> sent, Neighbour from) {
        long nowMillis = signatures.nowMillis();
        for (Entry abbreviated : sent) {
            if (abbreviated.seal().filter(Seal::isOversized).isPresent()) {
                signatures.rejected(abbreviated.owner(), "its signature or certificate chain is too long");
                continue;
            }
            Entry entry = from.receivedSeals.restore(abbreviated);
            if (!VersionLimits.admits(entry, nowMillis)) {
                signatures.rejected(entry.owner(), "it has an impossible version");
            } else if (entry.seal().isEmpty() && couldChangeReplica(entry)) {
                signatures.rejectedUnsigned(entry);
            } else {
                from.unverified.add(entry);
            }
        }
        waitingNeighbours.add(from);
        verifyNext(nowNanos);
    }

    /** Marks the link as closed. Its queued entries are normally still verified, as one may announce a departure. */
    void linkClosed(Neighbour neighbour) {
        neighbour.closed = true;
        if (waitingNeighbours.size() > WAITING_NEIGHBOURS_MAX) {
            waitingNeighbours.remove(neighbour);
        }
    }

    /** Starts the next verification, unless one is running. */
    private void verifyNext(long nowNanos) {
        while (batch.isEmpty() && !waitingNeighbours.isEmpty()) {
            Neighbour from = waitingNeighbours.iterator().next();
            waitingNeighbours.remove(from);
            List<Entry> next = new ArrayList<>();
            while (next.size() < BATCH_MAX && !from.unverified.isEmpty()) {
                Entry entry = from.unverified.removeOldest();
                if (!couldChangeReplica(entry)) {
                    receiver.merge(nowNanos, entry, from);
                } else if (entry.seal().isEmpty()) {
                    signatures.rejectedUnsigned(entry);
                } else {
                    next.add(entry);
                }
            }
            if (from.unverified.isEmpty()) {
                receiver.acknowledgeBatches(nowNanos, from);
            } else {
                waitingNeighbours.add(from);
            }
            if (!next.isEmpty()) {
                batch = List.copyOf(next);
                batchSender = from;
                signatures.verify(batch);
            }
        }
    }

    private boolean couldChangeReplica(Entry entry) {
        Entry known = replica.entries.get(entry.owner(), entry.table());
        return (entry.owner().equals(self) || !replica.isVoid(entry)) && (known == null || entry.isNewerThan(known));
    }

    /** Merges the valid entries of the batch, given one result per entry, and starts the next verification. */
    void verified(long nowNanos, List<Boolean> valid) {
        hasRejected |= valid.contains(false);
        Neighbour from = Objects.requireNonNull(batchSender, "a verification is running");
        for (int i = 0; i < batch.size(); i++) {
            if (valid.get(i)) {
                withSharedChain(batch.get(i)).ifPresent(entry -> receiver.merge(nowNanos, entry, from));
            }
        }
        batch = List.of();
        batchSender = null;
        verifyNext(nowNanos);
    }

    /** Makes the entry share an equal certificate chain of its owner, if any; empty if it adds one chain too many. */
    private Optional<Entry> withSharedChain(Entry entry) {
        Seal seal = entry.seal().orElseThrow();
        Entry memberTableEntry = replica.entries.get(entry.owner(), StateCore.MEMBER_TABLE);
        List<Value> chains = memberTableEntry == null ? List.of() : chainsOf(List.of(memberTableEntry));
        if (!chains.contains(seal.certificates())) {
            chains = chainsOf(replica.entries.ofOwner(entry.owner()));
        }
        int index = chains.indexOf(seal.certificates());
        if (index >= 0) {
            return Optional.of(entry.withSeal(seal.withCertificates(chains.get(index))));
        }
        if (chains.size() >= CHAINS_MAX && !entry.isOfMemberTable()) {
            signatures.rejected(entry.owner(), "its values are signed with more than " + CHAINS_MAX + " certificates");
            return Optional.empty();
        }
        return Optional.of(entry);
    }

    private static List<Value> chainsOf(List<Entry> held) {
        List<Value> chains = new ArrayList<>();
        for (Entry entry : held) {
            entry.seal()
                    .map(Seal::certificates)
                    .filter(chain -> !chains.contains(chain))
                    .ifPresent(chains::add);
        }
        return chains;
    }
}
