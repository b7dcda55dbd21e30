package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads and writes labels. A label describes a cache entry, whose file name is only a hash of its key. The label is the
 * file {@code .NAME.label} beside the entry. Its lines are the key, a display name and, if the entry has chunk digests,
 * {@code format 2}. Blocking; thread-safe.
 */
final class CacheLabels {
    private static final Pattern LINE_BREAK = Pattern.compile("\\R");

    static final String SUFFIX = ".label";

    private static final String FORMAT_2 = "format 2";

    /**
     * The label of an entry.
     *
     * @param hasDigests whether the entry was written with chunk digests, so that it is damaged if they are missing
     */
    record Label(String key, String name, boolean hasDigests) {}

    private CacheLabels() {}

    static Path labelFileOf(Path entryFile) {
        return entryFile.resolveSibling("." + ContentCache.entryNameOf(entryFile) + SUFFIX);
    }

    static void write(Path entryFile, Label label) throws IOException {
        // Do not rewrite an identical label: it may already be durable, and its unsynced replacement would not be.
        if (Files.isRegularFile(labelFileOf(entryFile)) && read(entryFile).equals(Optional.of(label))) {
            return;
        }
        List<String> lines = List.of(toSingleLine(label.key()), toSingleLine(label.name()), FORMAT_2);
        AtomicFile.writeUnsynced(labelFileOf(entryFile), ContentCache.createTemporaryFor(entryFile), out -> {
            for (String line : label.hasDigests() ? lines : lines.subList(0, 2)) {
                out.write((line + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    private static String toSingleLine(String text) {
        return LINE_BREAK.matcher(text).replaceAll(" ");
    }

    /** Empty if the entry has no readable label. */
    static Optional<Label> read(Path entryFile) {
        try {
            List<String> lines = Files.readAllLines(labelFileOf(entryFile));
            return lines.size() < 2
                    ? Optional.empty()
                    : Optional.of(new Label(lines.get(0), lines.get(1), lines.size() > 2));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
