package dev.banyan.overlay.base.storage;

import dev.banyan.overlay.base.platform.UnixAttributes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Measures the disk space of a list of {@link StoredItem}s, in bytes, as {@code du} does. Immutable. */
final class ItemSizes {
    private static final int BLOCK_BYTES = 4096;

    /** A shorter file is assumed not to be sparse. */
    private static final long SPARSE_BYTES_MIN = 16 << 20;

    /** A file that is large or has several hard links. */
    private static final class Inode {
        final int linkCount;
        final List<StoredItem> itemPerLink = new ArrayList<>();
        long bytes;

        Inode(int linkCount, long bytes) {
            this.linkCount = linkCount;
            this.bytes = bytes;
        }
    }

    private final List<StoredItem> items;
    private final Map<StoredItem, Long> used = new HashMap<>();
    private final Map<StoredItem, Long> freed = new HashMap<>();
    private final Map<Object, Inode> inodes = new HashMap<>();
    private final Map<Path, Inode> possiblySparse = new HashMap<>();

    /** Walks all files of the items. Blocking. */
    ItemSizes(List<StoredItem> items) {
        this.items = List.copyOf(items);
        items.forEach(item -> item.paths().forEach(path -> walk(item, path)));
        AllocatedSizes.of(possiblySparse.keySet()).forEach((path, bytes) -> {
            Inode inode = Objects.requireNonNull(possiblySparse.get(path));
            // Ignore blocks beyond the file's end: XFS preallocates them, and reclaims them when it needs the space.
            inode.bytes = Math.min(inode.bytes, bytes);
        });
        freed.putAll(used);
        for (Inode inode : inodes.values()) {
            used.merge(inode.itemPerLink.getFirst(), inode.bytes, Long::sum);
            if (inode.itemPerLink.size() >= inode.linkCount) {
                freed.merge(inode.itemPerLink.getLast(), inode.bytes, Long::sum);
            }
        }
    }

    List<StoredItem> items() {
        return items;
    }

    /** The space of an item. A file with several hard links counts for the first item that contains any of its links. */
    long bytes(StoredItem item) {
        return used.getOrDefault(item, 0L);
    }

    /** The space that removing an item frees, assuming that all earlier items of the list have been removed. */
    long freedBytes(StoredItem item) {
        return freed.getOrDefault(item, 0L);
    }

    private void walk(StoredItem item, Path root) {
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    // Round down, because a directory whose entries fit into its inode has no block.
                    used.merge(item, attributes.size() / BLOCK_BYTES * BLOCK_BYTES, Long::sum);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile()) {
                        add(item, file, attributes, linkCount(file));
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("the visitor throws nothing", e);
        }
    }

    private static int linkCount(Path file) {
        try {
            return UnixAttributes.linkCount(file, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            return 1;
        }
    }

    private void add(StoredItem item, Path file, BasicFileAttributes attributes, int linkCount) {
        long bytes = Math.ceilDiv(attributes.size(), BLOCK_BYTES) * BLOCK_BYTES;
        if (linkCount == 1 && bytes < SPARSE_BYTES_MIN) {
            used.merge(item, bytes, Long::sum);
            return;
        }
        Inode inode = inodes.computeIfAbsent(
                Objects.requireNonNullElse(attributes.fileKey(), file), _ -> new Inode(linkCount, bytes));
        if (inode.itemPerLink.isEmpty() && bytes >= SPARSE_BYTES_MIN) {
            possiblySparse.put(file, inode);
        }
        inode.itemPerLink.add(item);
    }
}
