package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The part of a {@link StateCore} that only nodes with certificates have: signs own entries, and holds those of others back until they are verified. */
final class SignedEntries {
    /** The rest of the core. */
    interface Core {
        /** Processes an entry that is verified, or cannot replace anything. */
        void accept(Entry entry, Neighbour from);

        /** Replaces an entry by its signed form. */
        void replace(Entry signed);

        /** Whether the entry's owner has been announced as departed, and its entries are void. */
        boolean isVoid(Entry entry);

        /** All entries of the neighbour have been processed or are being verified. */
        void drained(Neighbour neighbour);
    }

    /** Entries that are verified together. Neighbours take turns, so that none can delay the others for long. */
    private static final int BATCH_MAX = 32;

    /** Neighbours that may be waiting when the entries of a closed link are still verified. */
    private static final int WAITING_MAX = 16;

    /** Certificate chains per owner. The memory budgets do not include them. */
    private static final int CHAINS_MAX = 4;

    private final String self;
    private final StateSignatures signatures;
    private final Entries entries;
    private final Core core;
    /** The tables of own entries that have not been sent yet, oldest first. */
    private final Set<String> unsignedTables = new LinkedHashSet<>();

    private final Set<Neighbour> waiting = new LinkedHashSet<>();
    private List<Entry> batch = List.of();
    private @Nullable Neighbour batchSender;

    SignedEntries(String self, StateSignatures signatures, Entries entries, Core core) {
        this.self = self;
        this.signatures = signatures;
        this.entries = entries;
        this.core = core;
    }

    /** This node has written an entry. */
    void written(Entry own) {
        unsignedTables.add(own.table());
    }

    /** This node's removal has expired. */
    void expired(Entry own) {
        unsignedTables.remove(own.table());
    }

    /** Returns an entry as neighbours get it. Own entries are signed only now, so that a value that is replaced before it is sent costs nothing. */
    Entry toSend(Entry entry) {
        if (entry.seal().isPresent() || !entry.owner().equals(self)) {
            return entry;
        }
        List<Entry> own = new ArrayList<>(List.of(entry));
        unsignedTables.remove(entry.table());
        unsignedTables.stream()
                .limit(Seal.ENTRIES_MAX - 1)
                .forEach(table -> own.add(Objects.requireNonNull(entries.get(self, table))));
        Seal seal = signatures.sign(own);
        for (Entry signed : own) {
            unsignedTables.remove(signed.table());
            core.replace(signed.with(seal));
        }
        return entry.with(seal);
    }

    /** Returns a neighbour's presence as this node takes it; empty if it is rejected. */
    Optional<Presence> screen(Presence presence) {
        if (!Horizon.admits(presence, presence.owner().equals(self), signatures.nowMillis())) {
            signatures.rejected(presence.owner(), "its departure is announced with an impossible version");
            return Optional.empty();
        }
        boolean isAmbiguous = !presence.equals(presence.canonical(presence.stamp()));
        return Optional.of(isAmbiguous ? presence.canonical(presence.stamp() + 1) : presence);
    }

    /** Queues a neighbour's entries. Call {@link #verifyNext} afterwards. */
    void received(List<Entry> sent, Neighbour from) {
        long nowMillis = signatures.nowMillis();
        for (Entry abbreviated : sent) {
            if (abbreviated.seal().filter(Seal::isOversized).isPresent()) {
                signatures.rejected(abbreviated.owner(), "its signature or certificate chain is too long");
                continue;
            }
            Entry entry = from.restore(abbreviated);
            if (!Horizon.admits(entry, nowMillis)) {
                signatures.rejected(entry.owner(), "it has an impossible version");
            } else if (entry.seal().isEmpty() && isNews(entry)) {
                signatures.rejectedUnsigned(entry);
            } else {
                from.unverified.add(entry);
            }
        }
        waiting.add(from);
    }

    /** The last entries of a closed link are still verified, because they include the neighbour's own departure. */
    void linkClosed(Neighbour neighbour) {
        if (waiting.size() > WAITING_MAX) {
            waiting.remove(neighbour);
        }
    }

    /** Starts the next verification, unless one is running. */
    void verifyNext() {
        while (batch.isEmpty() && !waiting.isEmpty()) {
            Neighbour from = waiting.iterator().next();
            waiting.remove(from);
            List<Entry> next = new ArrayList<>();
            while (next.size() < BATCH_MAX && !from.unverified.isEmpty()) {
                Entry entry = from.unverified.remove();
                if (!isNews(entry)) {
                    core.accept(entry, from);
                } else if (entry.seal().isEmpty()) {
                    signatures.rejectedUnsigned(entry);
                } else {
                    next.add(entry);
                }
            }
            if (from.unverified.isEmpty()) {
                core.drained(from);
            } else {
                waiting.add(from);
            }
            if (!next.isEmpty()) {
                batch = List.copyOf(next);
                batchSender = from;
                signatures.verify(batch);
            }
        }
    }

    /** Whether accepting the entry could change what this node holds. */
    private boolean isNews(Entry entry) {
        Entry known = entries.get(entry.owner(), entry.table());
        if (entry.owner().equals(self)) {
            return known == null || entry.isNewerThan(known);
        }
        return !core.isVoid(entry) && (known == null || entry.isNewerThan(known));
    }

    /** See {@link StateCore#verified}. */
    void verified(List<Boolean> valid) {
        Neighbour from = Objects.requireNonNull(batchSender, "a verification is running");
        for (int i = 0; i < batch.size(); i++) {
            if (valid.get(i)) {
                withSharedChain(batch.get(i)).ifPresent(entry -> core.accept(entry, from));
            }
        }
        batch = List.of();
        batchSender = null;
        verifyNext();
    }

    /** Returns the entry with the copy of its chain that the owner's other entries use; empty if the owner has too many chains. */
    private Optional<Entry> withSharedChain(Entry entry) {
        Seal seal = entry.seal().orElseThrow();
        Entry member = entries.get(entry.owner(), StateCore.MEMBER_TABLE);
        List<Value> chains = member == null ? List.of() : chainsOf(List.of(member));
        if (!chains.contains(seal.certificates())) {
            chains = chainsOf(entries.of(entry.owner()));
        }
        int index = chains.indexOf(seal.certificates());
        if (index >= 0) {
            return Optional.of(entry.with(seal.with(chains.get(index))));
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
