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
        Table table = new Table()
                .name("member")
                .number("used", 0)
                .number("evictable", 1)
                .number("free", 0)
                .text("", 0);
        members.entrySet().stream()
                .sorted(Comparator.comparingLong(
                        member -> leastFreeBytes(member.getValue()).orElse(Long.MAX_VALUE)))
                .forEach(member -> {
                    StorageUsage usage = member.getValue();
                    table.row(List.of(
                            member.getKey(),
                            Format.bytes(usage.bytes()),
                            Format.bytes(usage.entries().stream()
                                    .mapToLong(StorageUsage.Entry::evictableBytes)
                                    .sum()),
                            leastFreeBytes(usage).stream()
                                    .mapToObj(Format::bytes)
                                    .findAny()
                                    .orElse(""),
                            usage.disks().stream().anyMatch(StorageText::isFull) ? "FULL" : ""));
                });
        List<String> lines = new ArrayList<>(table.lines(width));
        lines.add("");
        lines.addAll(entryTable(
                StorageUsage.sum(members.values()).abbreviated(ENTRIES_MAX).entries(), width));
        return lines;
    }

    private static boolean isFull(StorageUsage.Disk disk) {
        return disk.freeBytes() < disk.reserveBytes();
    }

    private static OptionalLong leastFreeBytes(StorageUsage usage) {
        return usage.disks().stream().mapToLong(StorageUsage.Disk::freeBytes).min();
    }

    private static List<String> entryTable(List<StorageUsage.Entry> entries, int width) {
        Table table = new Table()
                .text("kind", 0)
                .name("name")
                .number("items", 2)
                .number("size", 0)
                .number("evictable", 1);
        entries.forEach(entry -> table.row(List.of(
                entry.kind(),
                entry.name().equals(StorageUsage.OTHERS) ? "(others)" : entry.name(),
                String.valueOf(entry.count()),
                Format.bytes(entry.bytes()),
                entry.evictableBytes() == 0 ? "" : Format.bytes(entry.evictableBytes()))));
        return entries.isEmpty() ? List.of() : table.lines(width);
    }

    static List<String> of(PruneReport report, int width) {
        Table table = new Table().text("kind", 0).name("path").number("frees", 0);
        report.removed().forEach(item -> table.row(List.of(item.kind(), item.path(), Format.bytes(item.freedBytes()))));
        List<String> lines = new ArrayList<>(report.removed().isEmpty() ? List.of() : table.lines(width));
        lines.add((report.dryRun() ? "would remove " : "removed ") + Format.count(report.count(), "item", "items")
                + ", " + Format.bytes(report.freedBytes()));
        return lines;
    }
}
