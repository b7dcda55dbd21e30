package dev.banyan.overlay.base.storage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The disk space that one node uses. The admin API returns this record as JSON.
 *
 * @param limitBytes {@code banyan.storage.limit}; 0 for none
 * @param entries sorted by size, the largest first
 */
public record StorageUsage(long bytes, long limitBytes, List<Disk> disks, List<Entry> entries) {
    /** The name of an entry that sums the entries that {@link #abbreviated} omits. No file can have this name. */
    public static final String OTHERS = "/others";

    /**
     * A file system.
     *
     * @param directory one of the node's directories on this file system
     * @param reserveBytes the space that the node leaves free
     */
    public record Disk(String directory, long sizeBytes, long freeBytes, long reserveBytes) {
        public Disk {
            Objects.requireNonNull(directory, "directory");
        }
    }

    /**
     * The items of one kind and name.
     *
     * @param kind a {@link StorageKind#text}
     * @param evictableBytes the space that evicting all unprotected items would free
     */
    public record Entry(String kind, String name, int count, long bytes, long evictableBytes) {
        public Entry {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(name, "name");
        }

        Entry plus(Entry other) {
            return new Entry(
                    kind, name, count + other.count, bytes + other.bytes, evictableBytes + other.evictableBytes);
        }
    }

    public StorageUsage {
        disks = List.copyOf(disks);
        entries = List.copyOf(entries);
    }

    /** Returns a report with the {@code countMax} largest entries, plus one entry per kind that sums the rest. */
    public StorageUsage abbreviated(int countMax) {
        List<Entry> shown = entries.stream().limit(countMax).collect(Collectors.toCollection(ArrayList::new));
        shown.addAll(entries.stream()
                .skip(countMax)
                .map(one ->
                        new Entry(one.kind, one.name.isEmpty() ? "" : OTHERS, one.count, one.bytes, one.evictableBytes))
                .collect(Collectors.toMap(Entry::kind, one -> one, Entry::plus, TreeMap::new))
                .values());
        return new StorageUsage(bytes, limitBytes, disks, shown);
    }

    /** Sums the entries of several nodes. The result has no limit and no disks. */
    public static StorageUsage sum(Collection<StorageUsage> nodes) {
        List<Entry> entries = merged(nodes.stream().flatMap(node -> node.entries.stream()));
        return new StorageUsage(entries.stream().mapToLong(Entry::bytes).sum(), 0, List.of(), entries);
    }

    private static List<Entry> merged(Stream<Entry> entries) {
        return entries
                .collect(Collectors.toMap(
                        one -> List.of(one.kind, one.name), one -> one, Entry::plus, LinkedHashMap::new))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(Entry::bytes).reversed())
                .toList();
    }

    /** Sums items by kind and name, the largest first. Walks all their files. */
    static List<Entry> entriesOf(List<StoredItem> items) {
        // A hard-linked file counts for the first item that has it. Put protected items first, so that their files do
        // not count as evictable.
        ItemSizes sizes = new ItemSizes(items.stream()
                .sorted(Comparator.comparing(StoredItem::isEvictable)
                        .thenComparing(StoredItem::kind)
                        .thenComparing(StoredItem::name))
                .toList());
        return merged(sizes.items().stream()
                .map(item -> new Entry(
                        item.kind().text(),
                        item.name(),
                        1,
                        sizes.bytes(item),
                        item.isEvictable() ? sizes.bytes(item) : 0)));
    }
}
