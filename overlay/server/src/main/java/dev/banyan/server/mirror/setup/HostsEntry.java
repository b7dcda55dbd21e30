package dev.banyan.server.mirror.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds and removes the mirror's table in containerd's {@code hosts.toml}, even after edits or reformatting. */
final class HostsEntry {
    private static final String COMMENT = "# added by 'banyan mirror setup' (format 1)";

    /** The comment that follows the table's header, and marks the table as Banyan's. */
    static final String MARK = " " + COMMENT;

    private static final Pattern HEADER = Pattern.compile("\\s*(\\[host\\.[^]]*)]\\s*" + Pattern.quote(COMMENT));
    /** Matches the start of a line of the mirror's table: any indented line, or a key that Banyan writes. */
    private static final Pattern OWN_KEY = Pattern.compile("[ \\t]|(capabilities|dial_timeout)\\b");

    private static final Pattern STRING_OR_COMMENT = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*'|#.*");
    private static final Pattern LOOPBACK_HOST_HEADER =
            Pattern.compile("(?m)^[ \\t]*\\[host\\..http://127\\.0\\.0\\.1:\\d+.]");

    private HostsEntry() {}

    static boolean isPresentIn(String text) {
        return text.lines().anyMatch(line -> HEADER.matcher(line).lookingAt());
    }

    /** Whether a table looks like the mirror's, even if it lacks {@link #MARK}, as when the operator has pasted it. */
    static boolean mayBeUnmarkedIn(String text) {
        return text.contains("dial_timeout")
                && LOOPBACK_HOST_HEADER.matcher(text).find();
    }

    /**
     * Returns the text without the table and its subtables. The table's keys are removed too, or they would apply to the
     * registry or to another host. Other unindented keys at the end of the table are kept, because the operator
     * appended them for the registry.
     */
    static String removeFrom(String text) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        for (int index = lines.size() - 1; index >= 0; index--) {
            Matcher header = HEADER.matcher(lines.get(index));
            if (header.lookingAt()) {
                lines.subList(index, tableEnd(lines, index, header.group(1) + "."))
                        .clear();
            }
        }
        return String.join("\n", lines);
    }

    private static int tableEnd(List<String> lines, int headerIndex, String subtablePrefix) {
        int end = headerIndex + 1;
        int openArrays = 0;
        boolean isInSubtable = false;
        boolean isOwn = false;
        for (int index = end; index < lines.size(); index++) {
            String line = lines.get(index);
            String syntax = STRING_OR_COMMENT.matcher(line).replaceAll("").strip();
            if (syntax.isEmpty()) {
                continue;
            }
            if (openArrays == 0) {
                if (syntax.startsWith("[") && !line.strip().startsWith(subtablePrefix)) {
                    break;
                }
                isInSubtable |= syntax.startsWith("[");
                isOwn = isInSubtable || OWN_KEY.matcher(line).lookingAt();
            }
            openArrays +=
                    syntax.replace("]", "").length() - syntax.replace("[", "").length();
            if (isOwn) {
                end = index + 1;
            }
        }
        return end;
    }
}
