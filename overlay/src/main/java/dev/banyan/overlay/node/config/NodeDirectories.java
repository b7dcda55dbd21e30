package dev.banyan.overlay.node.config;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.FreeSpace;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks and creates the directories in a node's settings. All methods block. */
public final class NodeDirectories {
    /** @param isPrivate whether only the node's user may access the directory */
    private record Directory(Section section, String key, Path path, boolean isPrivate) {
        ConfigException unusable(String why) {
            return section.unavailable(key, reason(why));
        }

        String reason(String why) {
            return "must be a writable directory, was '" + path + "': " + why;
        }
    }

    private final List<Directory> directories;

    private NodeDirectories(List<Directory> directories) {
        this.directories = directories;
    }

    /**
     * Collects the configured directories.
     *
     * @throws ConfigException if the receive directory is also the state directory or the cache
     */
    public static NodeDirectories of(Section banyan, NodeSettings settings) {
        Optional<Directory> state =
                settings.stateDirectory().map(path -> new Directory(banyan, "state-directory", path, true));
        Optional<Directory> receive = settings.group()
                .receiveDirectory()
                .map(path -> new Directory(banyan.section("bulk"), "receive-directory", path, false));
        Optional<Directory> spool = settings.send()
                .spool()
                .directory()
                .map(path -> new Directory(banyan.section("bulk").section("spool"), "directory", path, true));
        Optional<Directory> cache = banyan.section("origin")
                .optionalPath("directory")
                .map(path -> new Directory(banyan.section("origin"), "directory", path, true));
        requireDistinct("banyan.state-directory", state, receive);
        requireDistinct("banyan.origin.directory", cache, receive);
        return new NodeDirectories(Stream.of(state, receive, spool, cache)
                .flatMap(Optional::stream)
                .toList());
    }

    /** Requires a separate receive directory. Senders choose file names, so they could otherwise overwrite the node's own files. */
    private static void requireDistinct(String key, Optional<Directory> own, Optional<Directory> receive) {
        if (own.isPresent()
                && receive.isPresent()
                && absolute(own.get().path()).equals(absolute(receive.get().path()))) {
            Directory receiveDirectory = receive.get();
            throw receiveDirectory
                    .section()
                    .invalid(
                            receiveDirectory.key(),
                            receiveDirectory.reason("it is the same as " + key + "; choose another one"));
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Throws if a directory is unusable, or is missing and would be impossible to create. Creates nothing. */
    void check() {
        faults(existing -> Files.isWritable(existing) && Files.isExecutable(existing)).stream()
                .findFirst()
                .ifPresent(fault -> {
                    throw fault;
                });
    }

    /**
     * Returns one error for each unusable directory. Creates nothing.
     *
     * @param hasAccess whether this user has the necessary permissions on an existing directory
     */
    public List<ConfigException> faults(Predicate<Path> hasAccess) {
        List<ConfigException> faults = new ArrayList<>();
        for (Directory directory : directories) {
            Path existing = FreeSpace.nearestExisting(absolute(directory.path()));
            if (!Files.isDirectory(existing)) {
                faults.add(directory.unusable(existing + " is a file; choose another path or move the file away"));
            } else if (!hasAccess.test(existing)) {
                faults.add(directory.unusable("this user cannot read and write " + existing
                        + "; change its permissions or choose another path"));
            }
        }
        return faults;
    }

    /** Returns each directory, or its nearest existing ancestor, by the full key of its setting. */
    public SortedMap<String, Path> existingPaths() {
        SortedMap<String, Path> existingPaths = new TreeMap<>();
        directories.forEach(directory -> existingPaths.put(
                directory.section().fullPath(directory.key()), FreeSpace.nearestExisting(absolute(directory.path()))));
        return existingPaths;
    }

    /** Checks the directories, and creates the missing ones. */
    public void prepare() {
        check();
        for (Directory directory : directories) {
            AtomicFile path = AtomicFile.at(absolute(directory.path()));
            try {
                (directory.isPrivate() ? path.withPermissions("rwx------") : path).createDirectories();
            } catch (IOException e) {
                throw directory.unusable("it cannot be created (" + e + "); create it or choose another path");
            }
        }
    }
}
