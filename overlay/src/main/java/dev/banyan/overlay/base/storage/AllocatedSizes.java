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
final class AllocatedSizes {
    private static final Pattern LINE = Pattern.compile("(\\d{1,15})\t(.+)");

    private AllocatedSizes() {}

    /** Returns the allocated bytes of each file. Omits the files that {@code du} does not report. */
    static Map<Path, Long> of(Collection<Path> files) {
        Map<String, Path> byText = new HashMap<>();
        files.forEach(file -> byText.put(file.toAbsolutePath().toString(), file));
        Map<Path, Long> sizes = new HashMap<>();
        for (String line :
                SystemCommand.run(List.of("du", "-k", "--"), List.copyOf(byText.keySet()), Optional.empty())) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches() && byText.containsKey(fields.group(2))) {
                sizes.put(byText.get(fields.group(2)), Long.parseLong(fields.group(1)) * 1024);
            }
        }
        return sizes;
    }
}
