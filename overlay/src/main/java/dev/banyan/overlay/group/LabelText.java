package dev.banyan.overlay.group;

import dev.banyan.tree.config.Section;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads a member's labels from the settings, and encodes them for the wire as lines such as {@code role=web}. */
public final class LabelText {
    /** A valid label name or value. It excludes the separators used in command options and in the encoding. */
    private static final Pattern NAME_OR_VALUE = Pattern.compile("[^=,\\p{Cntrl}]{1,100}");

    /** Small, because every member stores the labels of all members. */
    private static final int BYTES_MAX = 1000;

    private LabelText() {}

    /** Reads and validates {@code banyan.labels}. */
    static SortedMap<String, String> from(Section banyan) {
        SortedMap<String, String> labels = banyan.textsByName("labels");
        labels.forEach((name, value) -> {
            if (!NAME_OR_VALUE.matcher(name).matches()
                    || !NAME_OR_VALUE.matcher(value).matches()) {
                throw banyan.invalid(
                        "labels",
                        "must have names and values of 1 to 100 characters without '=' and ',', such as role = web; one was '"
                                + name + "' = '" + value + "'");
            }
        });
        if (encode(labels).getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw banyan.invalid("labels", "must not exceed " + BYTES_MAX + " bytes in total");
        }
        return labels;
    }

    public static String encode(SortedMap<String, String> labels) {
        List<String> lines = new ArrayList<>();
        labels.forEach((name, value) -> lines.add(name + "=" + value));
        return String.join("\n", lines);
    }

    /** Skips lines that are not labels. */
    public static SortedMap<String, String> decode(String text) {
        SortedMap<String, String> labels = new TreeMap<>();
        text.lines().forEach(line -> {
            int end = line.indexOf('=');
            if (end > 0) {
                labels.put(line.substring(0, end), line.substring(end + 1));
            }
        });
        return labels;
    }
}
