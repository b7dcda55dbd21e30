package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.platform.OpenFiles;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists everything in a node's receive directories for the disk budget, and finds reusable files there. Blocking; any thread. */
public final class ReceivedArea implements StorageArea {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedArea.class);

    private final Supplier<List<Path>> directories;
    private final Pruning pruning;
    private final VersionIndex index = new VersionIndex(this::versionsOfAllNames);

    /** @param directories returns the receive directories, without duplicates */
    public ReceivedArea(Supplier<List<Path>> directories, Pruning pruning) {
        this.directories = directories;
        this.pruning = pruning;
    }

    private List<Versions> versionsOfAllNames() {
        List<Versions> allVersions = new ArrayList<>();
        for (Path directory : directories.get()) {
            try {
                VersionLayout.names(directory)
                        .forEach(name -> allVersions.add(new Versions(directory.resolve(name), FileOpener.SYSTEM)));
            } catch (IOException e) {
                LOG.debug("cannot list {}", directory, e);
            }
        }
        return allVersions;
    }

    @Override
    public List<StoredItem> items() {
        List<StoredItem> items = new ArrayList<>();
        Lazy<OpenFiles> openFiles = new Lazy<>(Versions::scanOpenFiles);
        versionsOfAllNames().forEach(versions -> items.addAll(itemsOf(versions, openFiles)));
        for (Path directory : directories.get()) {
            List<Path> entries = ContentIndex.list(directory, Integer.MAX_VALUE);
            List<StoredItem> partial = PartialCopyCleaner.items(entries);
            Set<Path> temporary =
                    partial.stream().flatMap(item -> item.paths().stream()).collect(Collectors.toSet());
            items.addAll(partial);
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (!temporary.contains(entry) && Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                    items.add(StoredItem.protectedItem(StorageKind.FILE, name, List.of(entry)));
                } else if (name.endsWith(SharedStorage.SUFFIX) && !name.equals(SharedStorage.SUFFIX)) {
                    String deploymentName = name.substring(0, name.length() - SharedStorage.SUFFIX.length());
                    items.addAll(new SharedStorage(directory.resolve(deploymentName), FileOpener.SYSTEM)
                            .items(deploymentName));
                }
            }
        }
        return items;
    }

    private List<StoredItem> itemsOf(Versions versions, Supplier<OpenFiles> openFiles) {
        StorageKind kind = versions.holdsImages() ? StorageKind.IMAGE : StorageKind.VERSION;
        String name = StoredImages.readableName(String.valueOf(versions.target().getFileName()));
        Map<Path, StoredItem> items = new LinkedHashMap<>();
        try {
            versions.directories()
                    .forEach(path -> items.put(path, StoredItem.protectedItem(kind, name, List.of(path))));
            for (StoredVersion version : versions.evictable(pruning.clock().instant(), pruning.pins(), openFiles)) {
                items.put(
                        version.directory(),
                        new StoredItem(
                                kind,
                                name,
                                List.of(version.directory()),
                                version.lastUse(),
                                Optional.of(() -> versions.evict(version, pruning, openFiles))));
            }
        } catch (IOException e) {
            LOG.debug("no version of {} can be evicted", versions.target(), e);
        }
        return List.copyOf(items.values());
    }

    @Override
    public List<Path> withDigest(String hex) {
        return index.withDigest(hex);
    }

    @Override
    public List<Path> withLength(Set<Long> lengths) {
        // Skip hidden files, which may be partial copies. Opening and closing one releases this process's lock on it.
        Stream<Path> files = directories.get().stream()
                .flatMap(directory -> ContentIndex.list(directory, ContentIndex.DIRECTORY_ENTRIES_MAX).stream())
                .filter(file -> !String.valueOf(file.getFileName()).startsWith(".")
                        && lengths.contains(file.toFile().length()));
        return Stream.concat(index.withLength(lengths).stream(), files).toList();
    }
}
