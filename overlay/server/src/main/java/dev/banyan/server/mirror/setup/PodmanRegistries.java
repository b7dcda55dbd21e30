package dev.banyan.server.mirror.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code registries.conf} of podman, CRI-O, buildah and skopeo, with its drop-in files. The entry with the longest
 * matching prefix applies to an image. If several files have an entry for one prefix, the last file's entry replaces
 * the others completely.
 *
 * @param files the drop-in files in {@code directory}, in the order in which they apply
 * @param entries the effective entries of all files, by prefix
 */
record PodmanRegistries(Path directory, List<Path> files, SortedMap<String, Entry> entries) {
    private static final String DEFAULT_FILE_NAME = "50-mirror.conf";
    private static final String LOCATION = "location";
    private static final String PREFIX = "prefix";
    private static final String MIRROR = "mirror";

    /** A {@code [[registry]]} table. */
    record Entry(Path file, String prefix, ObjectNode table) {
        boolean startsWithMirror(int port) {
            return Loopback.isLocalPort(
                    port, table.path(MIRROR).path(0).path(LOCATION).asText().replaceFirst("/.*", ""));
        }

        /** Whether this entry blocks its images, or has them pulled from another location than the node would use. */
        boolean blocksOrRemaps(Registry registry) {
            String location = table.path(LOCATION).asText();
            boolean isRemapped = !location.isEmpty() && !location.equals(prefix);
            return table.path("blocked").asBoolean()
                    || (isRemapped && (registry.isCanonicalServer() || prefix.contains("/")));
        }

        /** Returns this entry as TOML, with the node's mirror inserted before the existing mirrors. */
        String withMirror(int port) {
            String namespace = prefix.replaceFirst("[^/]*", "");
            return "[[registry]]\n" + Toml.keyValueLines(table.deepCopy().without(MIRROR), "")
                    + "[[registry.mirror]]\nlocation = \"127.0.0.1:" + port + namespace + "\"\ninsecure = true\n"
                    + table.path(MIRROR)
                            .valueStream()
                            .map(mirror -> "[[registry.mirror]]\n" + Toml.keyValueLines(mirror, ""))
                            .collect(Collectors.joining());
        }
    }

    /** Reads the files below a machine's {@code /etc}. They need not exist. */
    static PodmanRegistries read(Path etc) throws IOException {
        Path directory = etc.resolve("containers/registries.conf.d");
        List<Path> files = List.of();
        if (!Files.notExists(directory)) {
            try (Stream<Path> listed = Files.list(directory)) {
                files = listed.filter(file -> file.toString().endsWith(".conf"))
                        .sorted()
                        .toList();
            }
        }
        SortedMap<String, Entry> entries = entriesOf(directory.resolveSibling("registries.conf"));
        for (Path file : files) {
            entries.putAll(entriesOf(file));
        }
        return new PodmanRegistries(directory, files, entries);
    }

    private static SortedMap<String, Entry> entriesOf(Path file) throws IOException {
        ObjectNode root = Toml.parse(file, Toml.readIfExists(file).orElse(""));
        SortedMap<String, Entry> entries = new TreeMap<>();
        for (JsonNode entry : root.path("registry")) {
            String prefix = entry.path(entry.path(PREFIX).asText().isEmpty() ? LOCATION : PREFIX)
                    .asText();
            if (entry instanceof ObjectNode table) {
                entries.putIfAbsent(prefix, new Entry(file, prefix, table));
            }
        }
        // Version 1 of the format has one list for each flag.
        Map.of("insecure", "insecure", "block", "blocked").forEach((list, flag) -> {
            for (JsonNode name : root.at("/registries/" + list + "/registries")) {
                entries.computeIfAbsent(name.asText(), prefix -> plainEntry(file, prefix))
                        .table()
                        .put(flag, true);
            }
        });
        return entries;
    }

    private static Entry plainEntry(Path file, String prefix) {
        return new Entry(file, prefix, JsonNodeFactory.instance.objectNode().put(LOCATION, prefix));
    }

    /** The entry that applies to a registry, followed by those of its namespaces. */
    List<Entry> entriesFor(Registry registry) {
        Entry own = entries.get(registry.name());
        return Stream.concat(
                        Stream.of(own == null ? inheritedEntry(registry) : own),
                        entries.values().stream().filter(entry -> entry.prefix().startsWith(registry.name() + "/")))
                .toList();
    }

    /**
     * Creates an entry for a registry that has none, with the settings of the longest matching host or wildcard entry.
     */
    private Entry inheritedEntry(Registry registry) {
        String host = registry.name().replaceFirst(":\\d+$", "");
        Optional<Entry> wider = entries.values().stream()
                .filter(entry -> entry.prefix().equals(host)
                        || (entry.prefix().startsWith("*.")
                                && host.endsWith(entry.prefix().substring(1))))
                .max(Comparator.comparingInt(entry -> entry.prefix().length()));
        Entry entry =
                plainEntry(wider.map(Entry::file).orElse(directory.resolveSibling("registries.conf")), registry.name());
        if (!registry.usesTls() && registry.isCanonicalServer()) {
            entry.table().put("insecure", true);
        }
        wider.ifPresent(found -> {
            entry.table().put(PREFIX, registry.name());
            found.table().forEachEntry((key, value) -> {
                boolean isOwnName = key.equals(LOCATION) && List.of("", host).contains(value.asText());
                if (!key.equals(PREFIX) && !isOwnName) {
                    entry.table().set(key, value);
                }
            });
        });
        return entry;
    }

    /** Returns the path for a new drop-in file, whose name sorts after the files of the replaced entries. */
    Path fileAfter(List<Entry> replaced) {
        Path defaultFile = directory.resolve(DEFAULT_FILE_NAME);
        boolean isUsable = !files.contains(defaultFile)
                && replaced.stream().allMatch(entry -> entry.file().compareTo(defaultFile) < 0);
        // NAME_mirror.conf sorts after NAME.conf, because an underscore sorts after a dot.
        return isUsable ? defaultFile : Path.of(files.getLast().toString().replaceFirst("\\.conf$", "_mirror.conf"));
    }
}
