package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds ignore patterns that probably do not do what their author meant. Such patterns make the send fail, because a
 * file that was sent by mistake cannot be recalled. Not thread-safe.
 */
final class PatternCheck {
    /** The maximum number of {@link Anchored} patterns that are kept for checking at the end of the scan. */
    private static final int ANCHORED_MAX = 1000;

    /** A likely mistake in a pattern, such as syntax that means one thing in other tools and another in Git. */
    private record Mistake(Pattern form, String advice) {
        Mistake(String regex, String advice) {
            this(Pattern.compile(regex), advice);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("^!?\\.\\.?/", "'./' and '../' match nothing; start with '/' instead"),
            new Mistake(
                    "(?<!\\\\)\\\\(\\p{Alnum}|$)|\\p{Alnum}\\\\[.*]",
                    "'\\' is an escape; separate directories with '/'"),
            new Mistake("(?<!\\\\)\\s#", "a comment needs a line of its own"),
            new Mistake("^\\s+\\S|\\t *$", "leading white space and trailing tabs are part of the pattern"),
            new Mistake(
                    "(?<!\\\\)([\\xA0\\p{Cf}&&[^\\u200C\\u200D]]|^\\p{Z}|[\\p{Z}&&[^ ]] *$|^\\xEF\\xBB\\xBF)",
                    "an invisible character, such as a non-breaking space or a byte order mark, is part of the pattern"),
            new Mistake("^([\"']).*\\1$|^[\\p{Pi}„‚].*[\\p{Pi}\\p{Pf}] *$", "quotes are part of the pattern"),
            new Mistake("(?<!\\\\)\\{[^}]*,[^}]*}", "braces are not expanded; write one pattern for each alternative"));

    /** A pattern with a slash in the middle. {@code path} is a {@link RawNames} path within the sent directory. */
    private record Anchored(String location, String path, boolean isNegated, boolean isOption) {}

    private final ScanFindings suspicious = new ScanFindings();
    private final List<Anchored> anchored = new ArrayList<>();

    /** Checks the value of {@code --exclude} or {@code --include}. */
    void checkOption(String name, String glob, boolean isNegated) {
        String location = name + " '" + glob + "'";
        if (!reportIfMistaken(location, glob) && glob.replace("\\,", "").contains(",")) {
            report(location, "a comma is part of the pattern; repeat the option");
        }
        rememberIfAnchored(location, "", RawNames.ofText(glob), isNegated, true);
    }

    /** Checks a raw line of the ignore file in {@code directory}. */
    void checkLine(String location, String directory, String line) {
        if (!line.isBlank() && !reportIfMistaken(location, RawNames.decoded(line)) && line.startsWith("!")) {
            rememberIfAnchored(location, directory, line.substring(1), true, false);
        }
    }

    private void report(String location, String reason) {
        suspicious.add(location + " (" + reason + ")");
    }

    private boolean reportIfMistaken(String location, String pattern) {
        Optional<String> advice = MISTAKES.stream()
                .filter(mistake -> mistake.form().matcher(pattern).find())
                .map(Mistake::advice)
                .findFirst()
                .or(() -> IgnorePattern.of(RawNames.ofText(pattern)).isEmpty()
                        ? Optional.of("empty or malformed, so it matches nothing")
                        : Optional.empty());
        advice.ifPresent(reason -> report(location, reason));
        return advice.isPresent();
    }

    private void rememberIfAnchored(
            String location, String directory, String glob, boolean isNegated, boolean isOption) {
        String path = glob.replaceAll("^/|/$", "");
        if (path.contains("/") && anchored.size() < ANCHORED_MAX) {
            anchored.add(
                    new Anchored(location, directory.isEmpty() ? path : directory + "/" + path, isNegated, isOption));
        }
    }

    /**
     * Ends the scan, and fails if there are findings.
     *
     * @param directory absolute path of the directory that is sent
     * @param excluded raw paths that were not entered or sent
     */
    void finish(Path directory, Set<String> excluded) throws StoreException {
        for (Anchored pattern : anchored) {
            if (pattern.isOption() && repeatsSentDirectory(pattern.path(), directory)) {
                report(pattern.location(), "patterns are relative to the directory that is sent");
            } else if (pattern.isNegated() && hasExcludedAncestor(pattern.path(), excluded)) {
                report(pattern.location(), "no effect inside an excluded directory; exclude DIR/* instead of DIR");
            }
        }
        suspicious.failIfAny(
                directory,
                "these patterns may not match as intended",
                "correct them, or put a backslash before a character that is meant literally");
    }

    /** Detects {@code send build/app --exclude build/app/.env}, the form that tar expects. */
    private static boolean repeatsSentDirectory(String path, Path directory) {
        String tail = "";
        for (int index = directory.getNameCount() - 1; index >= 0; index--) {
            Path name = directory.getName(index);
            tail = RawNames.of(name) + "/" + tail;
            if (path.startsWith(tail) && !Files.exists(directory.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasExcludedAncestor(String path, Set<String> excluded) {
        for (String parent = ManifestEntry.parentOf(path); !parent.isEmpty(); parent = ManifestEntry.parentOf(parent)) {
            if (excluded.contains(parent)) {
                return true;
            }
        }
        return false;
    }
}
