package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.storage.DiskBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the pins: named sets of cache entries that are exempt from eviction. An entry can be pinned before it arrives, and by several
 * sets. Each set is a file in the cache's subdirectory {@code pins}, with the lines {@code format 1}, its name, its version, and
 * {@code ENTRY BYTES} for each entry. Blocking; any thread.
 */
public final class Pins {
    /** The most distinct entries in all pins of a node together. */
    public static final int ENTRIES_MAX = 100_000;

    /**
     * This and {@link #REFERENCES_MAX} bound memory use. {@link #ENTRIES_MAX} alone does not, because it counts an
     * entry only once, however many pins share it.
     */
    private static final int PINS_MAX = 10_000;

    private static final int REFERENCES_MAX = 2 * ENTRIES_MAX;

    /** The share of the cache that pins may use. The rest remains for other downloads. */
    private static final int CACHE_PERCENT_MAX = 90;

    private static final Logger LOG = LoggerFactory.getLogger(Pins.class);
    private static final String FORMAT_LINE = "format 1";
    private static final Pattern SHA256_HEX = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern PRINTABLE_TEXT = Pattern.compile("\\P{Cc}{0,500}");

    /** Small enough that sums of entry lengths cannot overflow. */
    private static final long ENTRY_BYTES_MAX = Long.MAX_VALUE / ENTRIES_MAX / 4;

    /**
     * A set of entries. The constructor throws {@link IllegalArgumentException} for invalid values.
     *
     * @param version such as the digest of an image; empty if the set has none
     * @param entries the length of each entry in bytes, by {@linkplain ContentCache#entryNameOf name}
     */
    public record Pin(String name, String version, Map<String, Long> entries) {
        public Pin {
            if (name.isBlank()
                    || !PRINTABLE_TEXT.matcher(name).matches()
                    || !PRINTABLE_TEXT.matcher(version).matches()) {
                throw new IllegalArgumentException("a pin needs a name of 1 to 500 printable characters");
            }
            entries.forEach((entry, bytes) -> {
                if (!SHA256_HEX.matcher(entry).matches() || bytes < 0 || bytes > ENTRY_BYTES_MAX) {
                    throw new IllegalArgumentException("cannot pin " + entry + " with a length of " + bytes + " bytes");
                }
            });
            entries = Map.copyOf(entries);
        }
    }

    /**
     * The state of a pin. The components are fields of the admin API.
     *
     * @param missingBytes the total length of the entries that have not arrived, or were damaged
     */
    public record Summary(String name, String version, int files, long bytes, long missingBytes) {}

    /**
     * The pins of one member.
     *
     * @param omitted the number of further pins, for which the response had no room
     */
    public record Listing(List<Summary> pins, int omitted) {}

    /** Immutable, so that evictions read it without a lock. */
    private record State(Map<String, Pin> byName, Map<String, Long> entries, long bytes) {
        static State of(Map<String, Pin> byName) {
            Map<String, Long> entries = new HashMap<>();
            byName.values()
                    .forEach(pin -> pin.entries().forEach((name, bytes) -> entries.merge(name, bytes, Math::max)));
            return new State(byName, entries, sum(entries.values()));
        }

        State with(String name, Optional<Pin> pin) {
            Map<String, Pin> changed = new TreeMap<>(byName);
            pin.ifPresentOrElse(added -> changed.put(name, added), () -> changed.remove(name));
            return of(changed);
        }
    }

    private final Path cacheDirectory;
    private final Path directory;
    private final long cacheBytesMax;
    private final DiskBudget budget;
    private volatile State state;

    Pins(Path cacheDirectory, long cacheBytesMax, DiskBudget budget) {
        this.cacheDirectory = cacheDirectory;
        this.directory = cacheDirectory.resolve("pins");
        this.cacheBytesMax = cacheBytesMax;
        this.budget = budget;
        Map<String, Pin> stored = new TreeMap<>();
        String[] files = directory
                .toFile()
                .list((parent, name) -> SHA256_HEX.matcher(name).matches());
        for (String file : files == null ? new String[0] : files) {
            read(directory.resolve(file)).ifPresent(pin -> stored.put(pin.name(), pin));
        }
        this.state = State.of(stored);
    }

    private static Optional<Pin> read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (!lines.get(0).equals(FORMAT_LINE)) {
                throw new IOException("it has an unknown format");
            }
            Map<String, Long> entries = new HashMap<>();
            for (String line : lines.subList(3, lines.size())) {
                String[] fields = line.split(" ", 2);
                entries.put(fields[0], Long.valueOf(fields[1]));
            }
            return Optional.of(new Pin(lines.get(1), lines.get(2), entries));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.warn("ignoring the pin in {}, so its content can be evicted; preload it again: {}", file, e.toString());
            return Optional.empty();
        }
    }

    /**
     * Pins a set durably. It replaces the set of the same name, or extends it if both have the same non-empty version.
     *
     * @param extend whether to extend a set of another version too
     * @param dryRun if true, pins nothing, and checks the free disk space as well as the limits on pins
     * @return the percentage of the cache that is then pinned
     * @throws IOException if it does not fit or cannot be stored; nothing has changed then
     */
    public synchronized int pin(Pin wanted, boolean extend, boolean dryRun) throws IOException {
        Map<String, Long> entries = new TreeMap<>();
        Pin earlier = state.byName().get(wanted.name());
        if (earlier != null
                && (extend || (!wanted.version().isEmpty() && wanted.version().equals(earlier.version())))) {
            entries.putAll(earlier.entries());
        }
        entries.putAll(wanted.entries());
        State next = state.with(wanted.name(), Optional.of(new Pin(wanted.name(), wanted.version(), entries)));
        long bytes = sum(entries.values());
        long bytesMax = cacheBytesMax / 100 * CACHE_PERCENT_MAX;
        if (next.bytes() > bytesMax) {
            boolean fitsAlone = bytes <= bytesMax;
            throw new IOException("it needs " + DiskBudget.formatSize(bytes)
                    + (fitsAlone ? " beside " + DiskBudget.formatSize(next.bytes() - bytes) + " of other pins" : "")
                    + ", but pins may use " + DiskBudget.formatSize(bytesMax) + " (" + CACHE_PERCENT_MAX
                    + "% of the cache); "
                    + (fitsAlone ? "free space with 'banyan pin list' and 'banyan pin remove', or " : "")
                    + "raise banyan.origin.limit");
        }
        if (next.entries().size() > ENTRIES_MAX
                || next.byName().size() > PINS_MAX
                || next.byName().values().stream()
                                .mapToInt(pin -> pin.entries().size())
                                .sum()
                        > REFERENCES_MAX) {
            throw new IOException("a member holds at most " + PINS_MAX + " pins with " + ENTRIES_MAX
                    + " distinct files and " + REFERENCES_MAX + " in all; see 'banyan pin remove'");
        }
        Permissions.createPrivateDirectories(directory);
        if (dryRun) {
            // A cached entry that is not yet pinned also needs room, because the budget treats its bytes as free.
            budget.checkFits(
                    cacheDirectory,
                    "it",
                    entries.entrySet().stream()
                            .filter(entry -> !state.entries().containsKey(entry.getKey()) || !isCached(entry.getKey()))
                            .mapToLong(Map.Entry::getValue)
                            .sum());
        } else {
            StringBuilder text = new StringBuilder(String.join("\n", FORMAT_LINE, wanted.name(), wanted.version(), ""));
            entries.forEach((name, length) ->
                    text.append(name).append(' ').append(length).append('\n'));
            AtomicFile.at(fileOf(wanted.name())).write(text.toString());
            state = next;
        }
        return (int) (100.0 * next.bytes() / Math.max(1, cacheBytesMax));
    }

    /** Makes the entries of a set evictable, unless another set pins them too. Returns whether the set existed. */
    public synchronized boolean unpin(String name) throws IOException {
        boolean wasPinned = state.byName().containsKey(name);
        Files.deleteIfExists(fileOf(name));
        state = state.with(name, Optional.empty());
        return wasPinned;
    }

    /** Returns the pins whose names start with {@code prefix}, sorted by name. */
    public List<Summary> list(String prefix) {
        return state.byName().values().stream()
                .filter(pin -> pin.name().startsWith(prefix))
                .map(pin -> new Summary(
                        pin.name(),
                        pin.version(),
                        pin.entries().size(),
                        sum(pin.entries().values()),
                        pin.entries().entrySet().stream()
                                .filter(entry -> !isCached(entry.getKey()))
                                .mapToLong(Map.Entry::getValue)
                                .sum()))
                .toList();
    }

    /** Returns the name of a set that pins a file of the cache. Does not block. */
    public Optional<String> nameOfPinContaining(Path file) {
        String entry = ContentCache.entryNameOf(file);
        return state.byName().values().stream()
                .filter(pin -> pin.entries().containsKey(entry))
                .map(Pin::name)
                .findFirst();
    }

    /** Returns whether a set of this version pins a file of the cache. Does not block. */
    public boolean isPinned(Path file, String version) {
        String entry = ContentCache.entryNameOf(file);
        return state.byName().values().stream()
                .anyMatch(pin -> pin.version().equals(version) && pin.entries().containsKey(entry));
    }

    /** Returns whether any set pins a file of the cache. Does not block. */
    boolean isPinned(Path file) {
        return state.entries().containsKey(ContentCache.entryNameOf(file));
    }

    /** The length of all pinned entries, cached or not. Does not block. */
    long bytes() {
        return state.bytes();
    }

    private boolean isCached(String entry) {
        return Files.isRegularFile(cacheDirectory.resolve(entry));
    }

    private Path fileOf(String name) {
        return directory.resolve(Sha256.hex(name));
    }

    private static long sum(Collection<Long> lengths) {
        return lengths.stream().mapToLong(Long::longValue).sum();
    }
}
