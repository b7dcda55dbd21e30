package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.base.storage.StorageUsage;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/** Formats the results of {@code banyan store usage} and {@code prune}. */
final class StorageText {
    private static final int ENTRIES_MAX = 30;

    private StorageText() {}

    /** Formats one node's usage: a row per kind and name of content, the total, and a line per disk. */
    static List<String> of(StorageUsage usage, int width) {
        List<String> lines =
                new ArrayList<>(entryTable(usage.abbreviated(ENTRIES_MAX).entries(), width));
        lines.add("total " + Format.bytes(usage.bytes())
                + (usage.limitBytes() == 0 ? "" : "; content is limited to " + Format.bytes(usage.limitBytes())));
        usage.disks()
                .forEach(
                        disk -> lines.add("disk of " + disk.directory() + ": " + Format.bytes(disk.freeBytes()) + " of "
                                + Format.bytes(disk.sizeBytes()) + " free, reserve " + Format.bytes(disk.reserveBytes())
                                + (isFull(disk) ? "; FULL" : "")));
        return lines;
    }

    /** Formats a row per member, least free space first, then the group's totals per kind and name of content. */
    static List<String> of(SortedMap<String, StorageUsage> members, int width) {
        record Row(String member, StorageUsage usage, OptionalLong freeBytes) {}
        List<Row> rows = members.entrySet().stream()
                .map(member -> new Row(member.getKey(), member.getValue(), leastFreeBytes(member.getValue())))
                .sorted(Comparator.comparingLong(row -> row.freeBytes.orElse(Long.MAX_VALUE)))
                .toList();
        List<String> lines = new ArrayList<>(new Table<>(rows)
                .name("member", Row::member)
                .number("used", 0, row -> Format.bytes(row.usage.bytes()))
                .number("evictable", 1, row -> Format.bytes(evictableBytes(row.usage)))
                .number("free", 0, row -> row.freeBytes.isEmpty() ? "" : Format.bytes(row.freeBytes.getAsLong()))
                .text("", 0, row -> row.usage.disks().stream().anyMatch(StorageText::isFull) ? "FULL" : "")
                .lines(width));
        lines.add("");
        lines.addAll(entryTable(
                StorageUsage.sum(members.values()).abbreviated(ENTRIES_MAX).entries(), width));
        return lines;
    }

    private static boolean isFull(StorageUsage.Disk disk) {
        return disk.freeBytes() < disk.reserveBytes();
    }

    private static long evictableBytes(StorageUsage usage) {
        return usage.entries().stream()
                .mapToLong(StorageUsage.Entry::evictableBytes)
                .sum();
    }

    private static OptionalLong leastFreeBytes(StorageUsage usage) {
        return usage.disks().stream().mapToLong(StorageUsage.Disk::freeBytes).min();
    }

    private static List<String> entryTable(List<StorageUsage.Entry> entries, int width) {
        Table<StorageUsage.Entry> table = new Table<>(entries)
                .text("kind", 0, StorageUsage.Entry::kind)
                .name("name", entry -> entry.name().equals(StorageUsage.OTHERS) ? "(others)" : entry.name())
                .number("items", 2, StorageUsage.Entry::count)
                .number("size", 0, entry -> Format.bytes(entry.bytes()))
                .number(
                        "evictable",
                        1,
                        entry -> entry.evictableBytes() == 0 ? "" : Format.bytes(entry.evictableBytes()));
        return entries.isEmpty() ? List.of() : table.lines(width);
    }

    static List<String> of(PruneReport report, int width) {
        Table<?> table = new Table<>(report.removed())
                .text("kind", 0, item -> item.kind())
                .name("path", item -> item.path())
                .number("frees", 0, item -> Format.bytes(item.freedBytes()));
        List<String> lines = new ArrayList<>(report.removed().isEmpty() ? List.of() : table.lines(width));
        lines.add((report.dryRun() ? "would remove " : "removed ") + Format.count(report.count(), "item", "items")
                + ", " + Format.bytes(report.freedBytes()));
        return lines;
    }
}
