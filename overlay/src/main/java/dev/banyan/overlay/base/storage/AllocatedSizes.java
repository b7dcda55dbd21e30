package dev.banyan.overlay.base.storage;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks the system's {@code du} for the allocated size of files, because Java reports only their lengths, which include holes. Blocking. */
public final class AllocatedSizes {
    /** The length from which {@link #holeBytes} examines a file. Running {@code du} would slow down the transfer of a shorter one. */
    public static final long SPARSE_BYTES_MIN = 128 << 20;

    private static final Pattern LINE = Pattern.compile("(\\d{1,15})\t(.+)");

    private AllocatedSizes() {}

    /**
     * Estimates the total size of the holes in some files. A file system that compresses makes the result too large.
     *
     * @param lengths the length of each file, in bytes
     */
    public static long holeBytes(Map<Path, Long> lengths) {
        List<Path> large = lengths.keySet().stream()
                .filter(file -> lengths.getOrDefault(file, 0L) >= SPARSE_BYTES_MIN)
                .toList();
        return of(large).entrySet().stream()
                .mapToLong(file -> Math.max(0, lengths.getOrDefault(file.getKey(), 0L) - file.getValue()))
                .sum();
    }

    /** Returns the allocated bytes of each file. Omits the files that {@code du} does not report. */
    static Map<Path, Long> of(Collection<Path> files) {
        Map<String, Path> byText = new HashMap<>();
        files.forEach(file -> byText.put(file.toAbsolutePath().toString(), file));
        Map<Path, Long> sizes = new HashMap<>();
        for (String line :
                SystemCommand.run(List.of("du", "-kH", "--"), List.copyOf(byText.keySet()), Optional.empty())) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches() && byText.containsKey(fields.group(2))) {
                sizes.put(byText.get(fields.group(2)), Long.parseLong(fields.group(1)) * 1024);
            }
        }
        return sizes;
    }
}
