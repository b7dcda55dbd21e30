package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes, versions and signs this node's entries. */
final class OwnEntries {
    private final String self;
    private final Replica replica;
    private final MemberTableListener memberTableListener;
    private final @Nullable StateSignatures signatures;
    /** The tables whose entries have not been signed yet, oldest first. */
    private final Set<String> unsignedTables = new LinkedHashSet<>();

    private long life;
    private long lastNumber;

    OwnEntries(
            NodeId self,
            Replica replica,
            MemberTableListener memberTableListener,
            @Nullable StateSignatures signatures) {
        this.self = self.name();
        this.life = self.incarnation();
        this.replica = replica;
        this.memberTableListener = memberTableListener;
        this.signatures = signatures;
    }

    /** Writes or removes a value. Returns an error if it exceeds the memory limit; the member table is exempt. */
    Optional<String> put(long nowNanos, String table, long writtenMillis, Optional<Value> value) {
        Entry previous = replica.entries.get(self, table);
        if (value.isEmpty() && (previous == null || previous.value().isEmpty())) {
            return Optional.empty();
        }
        Entry entry = newEntry(table, writtenMillis, value);
        if (!entry.isOfMemberTable() && !replica.valueBudget.hasRoomFor(entry, previous)) {
            return Optional.of("the group's values use " + replica.entries.valueBytes()
                    + " bytes on this node; the limit is " + replica.valueBudget.limitBytes + " (banyan.state.memory)");
        }
        write(nowNanos, entry);
        return Optional.empty();
    }

    private Entry newEntry(String table, long writtenMillis, Optional<Value> value) {
        return new Entry(self, table, life, lastNumber + 1, writtenMillis, value);
    }

    private void write(long nowNanos, Entry entry) {
        lastNumber = entry.number();
        if (signatures != null) {
            unsignedTables.add(entry.table());
        }
        replica.store(nowNanos, entry, null);
    }

    void rewriteAll(long nowNanos) {
        for (Entry entry : replica.entries.ofOwner(self)) {
            write(nowNanos, newEntry(entry.table(), entry.writtenMillis(), entry.value()));
        }
    }

    /** Rewrites all entries with a higher life than that of {@code presence}, which then no longer applies to them. */
    void rewriteAbove(long nowNanos, Presence presence) {
        life = Math.max(life, presence.life() + 1);
        rewriteAll(nowNanos);
    }

    /** Whether {@code presence}, which is about this node, voids one of this node's entries or would void a new one. */
    boolean areVoidedBy(Presence presence) {
        return presence.isVoid()
                && (presence.life() >= life
                        || replica.entries.ofOwner(self).stream().anyMatch(presence::voids));
    }

    /**
     * Handles a received entry with this node's name. Unless this node holds that version or a newer one, the entry
     * counts as another incarnation's, and is overwritten with this incarnation's value, or else with a tombstone.
     */
    void supersede(long nowNanos, Entry former) {
        Entry own = replica.entries.get(self, former.table());
        if (own != null && !former.isNewerThan(own)) {
            return;
        }
        if (former.isOfMemberTable()) {
            memberTableListener.overwritten(former);
        }
        life = Math.max(life, former.life() + 1);
        lastNumber = Math.max(lastNumber, former.number());
        if (own != null) {
            write(nowNanos, newEntry(own.table(), own.writtenMillis(), own.value()));
        } else if (former.value().isPresent()) {
            write(nowNanos, newEntry(former.table(), former.writtenMillis(), Optional.empty()));
        }
    }

    void onTombstoneExpired(Entry own) {
        unsignedTables.remove(own.table());
    }

    /**
     * If the entry is this node's and has no seal yet, signs it in one batch with other unsigned entries. Signing is
     * deferred until this call, so that a value that is overwritten in the meantime is never signed.
     */
    Entry signIfNeeded(long nowNanos, Entry entry) {
        if (signatures == null || entry.seal().isPresent() || !entry.owner().equals(self)) {
            return entry;
        }
        List<Entry> batch = new ArrayList<>(List.of(entry));
        unsignedTables.remove(entry.table());
        unsignedTables.stream()
                .limit(Seal.ENTRIES_MAX - 1)
                .forEach(table -> batch.add(Objects.requireNonNull(replica.entries.get(self, table))));
        Seal seal = signatures.sign(batch);
        for (Entry signed : batch) {
            unsignedTables.remove(signed.table());
            replica.storeSilently(nowNanos, signed.withSeal(seal));
        }
        return entry.withSeal(seal);
    }
}
