package dev.banyan.overlay.base.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round of removals, in {@link StorageKind} order, then least recently used first. Blocking; not thread-safe. */
final class Eviction {
    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    private final ItemSizes sizes;
    private final Iterator<StoredItem> remaining;
    private final List<PruneReport.Item> removed = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private long freedBytes;
    private long delayedBytes;

    /** @param candidates the items to consider; those that cannot be removed are skipped */
    Eviction(Stream<StoredItem> candidates) {
        this.sizes = new ItemSizes(candidates
                .filter(item -> item.removal().isPresent())
                .sorted(Comparator.comparing(StoredItem::kind).thenComparing(StoredItem::lastUse))
                .toList());
        this.remaining = sizes.items().iterator();
    }

    /** The space that removing all candidates would free. */
    long freeableBytes() {
        return sizes.items().stream().mapToLong(sizes::freedBytes).sum();
    }

    /** The space of the removed items. Copy-on-write clones of their files may still occupy part of it. */
    long freedBytes() {
        return freedBytes;
    }

    /** The part of {@link #freedBytes} in cache entries, which is free only once transfers have closed the files. */
    long delayedBytes() {
        return delayedBytes;
    }

    /** Removes candidates while a condition holds. */
    void removeWhile(BooleanSupplier needsMoreSpace, boolean dryRun) {
        while (remaining.hasNext() && needsMoreSpace.getAsBoolean()) {
            StoredItem item = remaining.next();
            try {
                if (dryRun || item.removal().orElseThrow().run()) {
                    long bytes = sizes.freedBytes(item);
                    freedBytes += bytes;
                    delayedBytes += item.kind() == StorageKind.CACHE ? bytes : 0;
                    removed.add(new PruneReport.Item(
                            item.kind().text(), item.name(), item.path().toString(), bytes));
                }
            } catch (IOException e) {
                LOG.warn("cannot remove {}: {}", item.path(), e.toString());
                failures.add("cannot remove " + item.path() + ": " + e);
            }
        }
    }

    PruneReport report(boolean dryRun) {
        return new PruneReport(dryRun, removed.size(), freedBytes, removed, failures);
    }
}
