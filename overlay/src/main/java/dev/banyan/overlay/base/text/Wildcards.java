package dev.banyan.overlay.base.text;

import java.util.List;

/** Matches patterns in which {@code *} stands for any text. Matching is case-sensitive and never backtracks. */
public final class Wildcards {
    private Wildcards() {}

    /** Whether any of the patterns matches the whole text. */
    public static boolean anyMatches(List<String> patterns, String text) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, text));
    }

    /** Whether the pattern matches the whole text. */
    public static boolean matches(String pattern, String text) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1) {
            return pattern.equals(text);
        }
        if (!text.startsWith(parts[0])) {
            return false;
        }
        int position = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = text.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        String last = parts[parts.length - 1];
        return text.length() - last.length() >= position && text.endsWith(last);
    }
}
