package dev.banyan.overlay.engine.state.core;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replay protection: remembers the last signed version, the floor, of each entry that this member no longer holds.
 * Older versions stay validly signed, so a malicious member could otherwise replay one after a tombstone has expired,
 * or after the owner's departure has been announced.
 */
final class Floors {
    /** Keeps one owner from displacing the floors of the others. */
    private static final int PER_OWNER_MAX = 1024;

    private static final int TOTAL_MAX = 50_000;
    private static final Optional<Value> PLACEHOLDER_VALUE = Optional.of(new Value(new byte[0]));

    /** By lower-cased owner, oldest first. A certificate covers all capitalizations, so they share one limit. */
    private final LinkedHashMap<String, LinkedHashMap<Key, Entry>> floorsByOwner = new LinkedHashMap<>();

    private int count;

    private static String normalizedOwnerOf(Entry entry) {
        return entry.owner().toLowerCase(Locale.ROOT);
    }

    /** Records the entry as a floor. A tombstone is kept whole, so that it can be sent again; any other entry loses its value. */
    void add(Entry entry) {
        Entry floor = entry.value().isEmpty()
                ? entry
                : new Entry(
                        entry.owner(), entry.table(), entry.life(), entry.number(), 0, PLACEHOLDER_VALUE, entry.seal());
        remove(entry);
        Map<Key, Entry> ownerFloors =
                floorsByOwner.computeIfAbsent(normalizedOwnerOf(entry), _ -> new LinkedHashMap<>());
        ownerFloors.put(entry.key(), floor);
        count++;
        if (ownerFloors.size() > PER_OWNER_MAX) {
            remove(ownerFloors.values().iterator().next());
        } else if (count > TOTAL_MAX) {
            remove(floorsByOwner.values().iterator().next().values().iterator().next());
        }
    }

    /** Drops the floor that has the key of {@code entry}, if there is one. */
    void remove(Entry entry) {
        Map<Key, Entry> ownerFloors = floorsByOwner.isEmpty() ? null : floorsByOwner.get(normalizedOwnerOf(entry));
        if (ownerFloors != null && ownerFloors.remove(entry.key()) != null) {
            count--;
            if (ownerFloors.isEmpty()) {
                floorsByOwner.remove(normalizedOwnerOf(entry));
            }
        }
    }

    /** The floor that is newer than {@code entry}; null if there is none. */
    @Nullable
    Entry newerThan(Entry entry) {
        Map<Key, Entry> ownerFloors = floorsByOwner.isEmpty() ? null : floorsByOwner.get(normalizedOwnerOf(entry));
        Entry floor = ownerFloors == null ? null : ownerFloors.get(entry.key());
        return floor != null && floor.isNewerThan(entry) ? floor : null;
    }

    void forEach(Consumer<Entry> visitor) {
        floorsByOwner.values().forEach(ownerFloors -> ownerFloors.values().forEach(visitor));
    }

    void removeIf(Predicate<Entry> filter) {
        floorsByOwner.values().stream()
                .flatMap(ownerFloors -> ownerFloors.values().stream())
                .filter(filter)
                .toList()
                .forEach(this::remove);
    }
}
