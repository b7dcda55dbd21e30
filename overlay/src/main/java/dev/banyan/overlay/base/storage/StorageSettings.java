package dev.banyan.overlay.base.storage;

import dev.banyan.tree.config.Section;
import java.util.List;
import java.util.OptionalLong;

/**
 * The settings of {@code banyan.storage}.
 *
 * @param reserveBytes free space to leave on each file system; empty to derive it from the file system's size
 * @param limitBytes maximum size of all content; 0 for no limit
 * @param discarded names of files and directories that are deleted when a deployed version is pruned; other files that
 *     an application wrote there are saved
 */
public record StorageSettings(OptionalLong reserveBytes, long limitBytes, List<String> discarded) {
    /** No reserve and no limit. */
    public static final StorageSettings NONE = new StorageSettings(OptionalLong.of(0), 0, List.of());

    private static final long AUTO_RESERVE_BYTES_MAX = 256L << 20;
    private static final int AUTO_RESERVE_DIVISOR = 20;
    private static final long BYTES_MAX = 1L << 60;
    private static final List<String> DISCARDED_DEFAULT = List.of("__pycache__", "node_modules", ".venv");

    /** Reads {@code banyan.storage}. */
    public static StorageSettings from(Section storage) {
        List<String> discarded = storage.texts("discard", DISCARDED_DEFAULT);
        for (String name : discarded) {
            if (name.isEmpty() || name.contains("/") || name.contains("*")) {
                throw storage.invalid(
                        "discard", "must be names without '/' or '*', such as node_modules, was '" + name + "'");
            }
        }
        return new StorageSettings(
                storage.text("reserve", "auto").equals("auto")
                        ? OptionalLong.empty()
                        : OptionalLong.of(storage.bytesBetween(0, BYTES_MAX, "reserve")),
                storage.bytesBetween(0, BYTES_MAX, "limit", 0),
                discarded);
    }

    /** The reserve of a file system of this size, in bytes. */
    public long reserveOf(long sizeBytes) {
        return reserveBytes.orElse(Math.min(AUTO_RESERVE_BYTES_MAX, sizeBytes / AUTO_RESERVE_DIVISOR));
    }
}
