package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.group.records.core.RecordId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Indexes decoded ledger records by group and deployment name, and chooses the record for an author's next write. Thread-safe. */
final class LedgerIndex {
    static final String PREFIX = "deploy/";

    record GroupAndName(String group, String name) {}

    /** The record to write a ledger to, with the tombstones of deployments that used this record, newest first. */
    record Slot(String recordKey, List<Tombstone> tombstones) {}

    /** One ledger that a record contains: either the record's own ledger, or that of one of its tombstones. */
    private record RecordedLedger(RecordId id, String environment, Ledger ledger) {}

    private final Map<RecordId, LedgerCodec.Entry> entries = new TreeMap<>();
    private final Map<GroupAndName, List<RecordedLedger>> ledgersByName = new HashMap<>();

    /** The record key that a deployment gets unless it reuses a record. Older releases look up only this key. */
    static String preferredKey(String group, DeploymentKey key) {
        return PREFIX + group + "/" + Sha256.hex(key.encoded());
    }

    private static Set<Map.Entry<GroupAndName, RecordedLedger>> ledgersIn(
            RecordId id, Optional<LedgerCodec.Entry> record) {
        return record.stream()
                .flatMap(entry -> Stream.concat(
                        Stream.of(indexEntry(id, entry.group(), entry.key(), entry.ledger())),
                        entry.tombstones().stream().map(one -> indexEntry(id, one.group(), one.key(), one.ledger()))))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static Map.Entry<GroupAndName, RecordedLedger> indexEntry(
            RecordId id, String group, DeploymentKey key, Ledger ledger) {
        return Map.entry(new GroupAndName(group, key.name()), new RecordedLedger(id, key.environment(), ledger));
    }

    /** Replaces or deletes a record, and returns the names whose ledgers may have changed. */
    synchronized Set<GroupAndName> put(RecordId id, Optional<LedgerCodec.Entry> entry) {
        Set<Map.Entry<GroupAndName, RecordedLedger>> obsolete = ledgersIn(
                id, Optional.ofNullable(entry.isPresent() ? entries.put(id, entry.get()) : entries.remove(id)));
        Set<GroupAndName> changed = new HashSet<>();
        for (Map.Entry<GroupAndName, RecordedLedger> indexed : ledgersIn(id, entry)) {
            if (!obsolete.remove(indexed)) {
                ledgersByName
                        .computeIfAbsent(indexed.getKey(), _ -> new ArrayList<>())
                        .add(indexed.getValue());
                changed.add(indexed.getKey());
            }
        }
        for (Map.Entry<GroupAndName, RecordedLedger> indexed : obsolete) {
            ledgersByName.computeIfPresent(
                    indexed.getKey(), (_, all) -> all.remove(indexed.getValue()) && all.isEmpty() ? null : all);
            changed.add(indexed.getKey());
        }
        return changed;
    }

    private synchronized List<RecordedLedger> ledgersNamed(String group, String name) {
        return List.copyOf(ledgersByName.getOrDefault(new GroupAndName(group, name), List.of()));
    }

    /** The merged ledgers of a name in the selected records, by environment. */
    SortedMap<String, Ledger> ledgers(String group, String name, Predicate<RecordId> isSelected) {
        return ledgersNamed(group, name).stream()
                .filter(indexed -> isSelected.test(indexed.id()))
                .collect(Collectors.toMap(
                        RecordedLedger::environment, RecordedLedger::ledger, Ledger::merge, TreeMap::new));
    }

    /** The last generation of a deployment in each selected record. */
    List<Generation> heads(String group, DeploymentKey key, Predicate<RecordId> isSelected) {
        return ledgersNamed(group, key.name()).stream()
                .filter(indexed ->
                        isSelected.test(indexed.id()) && indexed.environment().equals(key.environment()))
                .flatMap(indexed -> indexed.ledger().head().stream())
                .toList();
    }

    /** All names, including those of which only a tombstone remains. */
    synchronized List<String> names(String group) {
        return ledgersByName.keySet().stream()
                .filter(name -> name.group().equals(group))
                .map(GroupAndName::name)
                .toList();
    }

    /** The deployments that have a record, excluding those of which only a tombstone remains. */
    synchronized List<DeploymentKey> keys(String group) {
        return entries.values().stream()
                .filter(entry -> entry.group().equals(group))
                .map(LedgerCodec.Entry::key)
                .distinct()
                .toList();
    }

    /**
     * Chooses an author's record for a deployment; empty if all records are in use. At its quota, or if another
     * deployment occupies the {@link #preferredKey}, the author reuses the record of the deployment that was removed
     * longest ago. A stale copy of that record has a lower sequence number, so it cannot bring the removed deployment
     * back.
     *
     * @param mayAdd whether the author is below its quota
     * @param foreign the records of authors that are not authorised on this node, but might be on other members
     */
    Optional<Slot> chooseSlot(
            String author, String group, DeploymentKey key, boolean mayAdd, Supplier<LedgerIndex> foreign) {
        Map<RecordId, LedgerCodec.Entry> own = entriesOf(author);
        List<Slot> reusable = new ArrayList<>();
        for (Map.Entry<RecordId, LedgerCodec.Entry> record : own.entrySet()) {
            LedgerCodec.Entry entry = record.getValue();

            if (entry.group().equals(group) && entry.key().equals(key)) {
                return Optional.of(new Slot(record.getKey().key(), entry.tombstones()));
            }
            new Ledger(heads(entry.group(), entry.key(), _ -> true))
                    .head()
                    .filter(head -> head.intent().removes())
                    .ifPresent(removal -> reusable.add(new Slot(
                            record.getKey().key(),
                            Stream.concat(
                                            Stream.of(Tombstone.of(entry.group(), entry.key(), removal.intent())),
                                            entry.tombstones().stream())
                                    .toList())));
        }
        if (mayAdd && !own.containsKey(new RecordId(author, preferredKey(group, key)))) {
            return Optional.of(new Slot(preferredKey(group, key), List.of()));
        }
        return reusable.stream()
                .sorted(Comparator.comparingLong(
                        slot -> slot.tombstones().getFirst().createdMillis()))
                .map(slot -> trimTombstones(
                        slot,
                        one -> isTombstoneNeeded(one, author) || foreign.get().isTombstoneNeeded(one, author)))
                // If the tombstones still do not fit, drop those that only foreign records need. Otherwise unauthorised
                // authors could keep all records from being reused.
                .map(slot -> trimTombstones(slot, one -> isTombstoneNeeded(one, author)))
                .filter(slot -> LedgerCodec.hasRoomForTombstones(slot.tombstones()))
                .findFirst();
    }

    private synchronized Map<RecordId, LedgerCodec.Entry> entriesOf(String author) {
        Map<RecordId, LedgerCodec.Entry> own = new TreeMap<>(entries);
        own.keySet().removeIf(id -> !id.author().equals(author));
        return own;
    }

    /** Whether another author's record would bring the deployment back without the tombstone. */
    private boolean isTombstoneNeeded(Tombstone tombstone, String author) {
        return heads(tombstone.group(), tombstone.key(), id -> !id.author().equals(author)).stream()
                .anyMatch(head -> !head.intent().removes() && head.intent().number() <= tombstone.number());
    }

    /** Drops unneeded tombstones, oldest first, until the rest fit into a record. Never drops the newest. */
    private static Slot trimTombstones(Slot slot, Predicate<Tombstone> isNeeded) {
        List<Tombstone> kept = new ArrayList<>(slot.tombstones());
        for (int index = kept.size() - 1; index > 0 && !LedgerCodec.hasRoomForTombstones(kept); index--) {
            if (!isNeeded.test(kept.get(index))) {
                kept.remove(index);
            }
        }
        return new Slot(slot.recordKey(), kept);
    }
}
