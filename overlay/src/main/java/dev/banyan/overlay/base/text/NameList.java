package dev.banyan.overlay.base.text;

import java.util.List;

/** Formats lists of names for messages. */
public final class NameList {
    private NameList() {}

    /** Lists the first {@code max} names and counts the others, as in {@code a, b and 7 more}. */
    public static String abbreviated(List<String> names, int max) {
        int more = names.size() - max;
        return more <= 0
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, max)) + " and " + more + " more";
    }
}
