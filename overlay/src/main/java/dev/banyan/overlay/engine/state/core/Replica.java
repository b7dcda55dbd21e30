package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This member's copy of all entries and presences. Enforces the memory budgets, and reports changes to {@link StateActions}. */
final class Replica {
    /** Enough for 200,000 members, the most that the root's roster can list. */
    private static final long MEMBER_TABLE_BYTES_MAX = 32L << 20;

    final Entries entries = new Entries();
    final Presences presences = new Presences();
    /** Forgotten entries, hidden but kept so that a neighbour's older version cannot take their place. */
    final DiscardedEntries discarded = new DiscardedEntries();
    /** Empty on a node without certificates. */
    final Floors floors = new Floors();

    final EntryBudget valueBudget;
    final EntryBudget memberBudget = new EntryBudget(MEMBER_TABLE_BYTES_MAX, entries::memberTableBytes);

    private final Tombstones tombstones = new Tombstones();
    private final String self;
    private final boolean hasCertificates;
    private final StateActions actions;
    private final MemberTableListener memberTableListener;
    private final Collection<Neighbour> neighbours;
    private final DepartureDetector detector;

    Replica(
            String self,
            long valueBytesMax,
            boolean hasCertificates,
            StateActions actions,
            MemberTableListener memberTableListener,
            Collection<Neighbour> neighbours,
            DepartureDetector detector) {
        this.self = self;
        this.valueBudget = new EntryBudget(valueBytesMax, entries::valueBytes);
        this.hasCertificates = hasCertificates;
        this.actions = actions;
        this.memberTableListener = memberTableListener;
        this.neighbours = neighbours;
        this.detector = detector;
    }

    /** False if the root has announced the departure of the life in which the entry was written. */
    boolean isAlive(Entry entry) {
        Presence presence = presences.get(entry.owner());
        return presence == null || !presence.gone() || entry.life() > presence.life();
    }

    boolean isVoid(Entry entry) {
        Presence presence = presences.get(entry.owner());
        return presence != null && presence.voids(entry);
    }

    /** Stores an entry regardless of the budgets, and queues it for all neighbours except {@code from}. */
    void store(long nowNanos, Entry entry, @Nullable Neighbour from) {
        storeSilently(nowNanos, entry);
        discarded.remove(entry);
        floors.remove(entry);
        trimDiscarded(nowNanos);
        queueForNeighbours(entry.key(), from);
        reportChange(entry);
        if (isAlive(entry)) {
            detector.startTimerIfMissing(entry.owner(), nowNanos);
        }
    }

    /**
     * Stores an entry if its budget has room. Otherwise drops the older version {@code known}, because a missing value
     * is better than a stale one.
     */
    void storeIfRoom(long nowNanos, Entry entry, @Nullable Entry known, @Nullable Neighbour from) {
        EntryBudget budget = entry.isOfMemberTable() ? memberBudget : valueBudget;
        if (budget.hasRoomFor(entry, known)) {
            store(nowNanos, entry, from);
            return;
        }
        if (known != null) {
            forget(nowNanos, known);
        }
        budget.recordRefusal(entry);
        actions.valueRefused(entry);
    }

    /** Stores an entry without notifying the host or the neighbours. */
    void storeSilently(long nowNanos, Entry entry) {
        entries.put(entry);
        if (entry.value().isEmpty()) {
            tombstones.add(entry, nowNanos);
        }
    }

    /** Stores a presence, queues it for all neighbours except {@code from}, and applies it to its owner's entries. */
    void store(long nowNanos, Presence presence, @Nullable Neighbour from) {
        Presence before = presences.get(presence.owner());
        if (before != null && !before.isForgotten()) {
            entries.toggleDigest(before);
        }
        presences.put(presence, nowNanos);
        if (!presence.isForgotten()) {
            entries.toggleDigest(presence);
        }
        queueForNeighbours(Key.presence(presence.owner()), from);
        forgetVoid(nowNanos, presence);
        entries.ofOwner(presence.owner()).forEach(this::reportChange);
    }

    private void queueForNeighbours(Key key, @Nullable Neighbour from) {
        for (Neighbour neighbour : neighbours) {
            if (neighbour != from) {
                neighbour.keysToSend.add(key);
            }
        }
    }

    private void reportChange(Entry entry) {
        boolean alive = isAlive(entry);
        actions.valueChanged(entry, alive);
        if (entry.isOfMemberTable()) {
            memberTableListener.changed(entry, alive);
        }
    }

    private void forgetVoid(long nowNanos, Presence presence) {
        if (presence.isVoid() && !presence.owner().equals(self)) {
            entries.ofOwner(presence.owner()).stream()
                    .filter(presence::voids)
                    .forEach(entry -> forget(nowNanos, entry));
        }
    }

    private void forget(long nowNanos, Entry entry) {
        entries.remove(entry);
        if (hasCertificates) {
            floors.add(entry);
        }
        actions.valueForgotten(entry);
        if (entry.isOfMemberTable()) {
            memberTableListener.forgotten(entry);
        } else {
            discarded.add(entry, nowNanos);
        }
    }

    /** Drops the oldest {@link DiscardedEntries} until the rest fit into the unused part of the value budget. */
    void trimDiscarded(long nowNanos) {
        discarded.trim(nowNanos, valueBudget.freeBytes());
    }

    /** Drops the entries whose grace period has ended, and the tombstones that have expired. */
    @SuppressWarnings("ReferenceEquality") // an equal but newer object must not match
    void expire(long nowNanos, Consumer<Entry> onOwnTombstoneExpired) {
        for (Presence expired = presences.pollExpired(nowNanos);
                expired != null;
                expired = presences.pollExpired(nowNanos)) {
            entries.toggleDigest(expired);
            forgetVoid(nowNanos, expired);
        }
        for (Entry tombstone = tombstones.pollExpired(nowNanos);
                tombstone != null;
                tombstone = tombstones.pollExpired(nowNanos)) {
            if (entries.get(tombstone.owner(), tombstone.table()) == tombstone) {
                entries.remove(tombstone);
                if (tombstone.owner().equals(self)) {
                    onOwnTombstoneExpired.accept(tombstone);
                } else if (hasCertificates) {
                    floors.add(tombstone);
                }
            }
        }
    }

    long nextWakeNanos() {
        return Math.min(presences.nextWakeNanos(), tombstones.nextWakeNanos());
    }

    Set<Author> otherAuthors() {
        Set<Author> authors = new LinkedHashSet<>();
        Consumer<Entry> collect = entry ->
                entry.author().filter(author -> !author.owner().equals(self)).ifPresent(authors::add);
        entries.forEach(collect);
        discarded.forEach(collect);
        floors.forEach(collect);
        return authors;
    }

    /** Drops everything that these authors have signed. Returns whether a visible or discarded entry was dropped. */
    boolean distrust(long nowNanos, Set<Author> authors) {
        List<Entry> invalid = new ArrayList<>();
        Consumer<Entry> collect =
                entry -> entry.author().filter(authors::contains).ifPresent(_ -> invalid.add(entry));
        entries.forEach(collect);
        invalid.forEach(entry -> forget(nowNanos, entry));
        discarded.forEach(collect);
        invalid.forEach(discarded::remove);
        floors.removeIf(entry -> entry.author().filter(authors::contains).isPresent());
        return !invalid.isEmpty();
    }
}
