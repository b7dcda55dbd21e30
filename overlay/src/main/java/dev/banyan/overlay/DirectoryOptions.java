package dev.banyan.overlay;

import java.util.ArrayList;
import java.util.List;

/**
 * Options for sending a directory. Except for {@link #withExecutable}, they are ignored when a single file is sent. Immutable.
 *
 * @param exclude patterns of paths to omit, in {@code .gitignore} syntax; {@code .banyanignore} files in the directory
 *     have the same effect
 * @param include patterns of excluded paths to send anyway; they have no effect inside an excluded directory.
 *     The list also carries the patterns of {@link #withExecutable}, as {@code :(executable)PATTERN}
 * @param withOwners whether recipients apply the owners, groups, and setuid and setgid bits of the originals. Only
 *     recipients that run as root with {@code banyan.bulk.receive-owners} do so
 * @param keepVersions the number of previous versions that each recipient retains for {@link Group#rollback}; 0 to
 *     {@value #KEEP_VERSIONS_MAX}, or {@link #KEEP_VERSIONS_INHERITED}. A replaced version is retained for at least 10
 *     minutes
 */
public record DirectoryOptions(List<String> exclude, List<String> include, boolean withOwners, int keepVersions) {
    /** The maximum number of previous versions that a recipient retains. */
    public static final int KEEP_VERSIONS_MAX = 100;

    /** The default of {@link #keepVersions}: use the value of the directory's last release or deployment, or 1 if there is none. */
    public static final int KEEP_VERSIONS_INHERITED = -1;

    private static final String EXECUTABLE_PREFIX = ":(executable)";

    private static final DirectoryOptions DEFAULTS =
            new DirectoryOptions(List.of(), List.of(), false, KEEP_VERSIONS_INHERITED);

    public DirectoryOptions {
        exclude = List.copyOf(exclude);
        include = List.copyOf(include);
        if (keepVersions != KEEP_VERSIONS_INHERITED) {
            requireValidKeepVersions(keepVersions);
        }
    }

    private static void requireValidKeepVersions(int keepVersions) {
        if (keepVersions < 0 || keepVersions > KEEP_VERSIONS_MAX) {
            throw new IllegalArgumentException("the number of previous versions to keep must be 0 to "
                    + KEEP_VERSIONS_MAX + ", was " + keepVersions);
        }
    }

    /** Returns options that send the whole directory without owners and retain as many previous versions as before. */
    public static DirectoryOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with these exclude patterns instead of the current ones. */
    public DirectoryOptions withExclude(List<String> patterns) {
        return new DirectoryOptions(patterns, include, withOwners, keepVersions);
    }

    /** Returns a copy with these include patterns instead of the current ones. */
    public DirectoryOptions withInclude(List<String> patterns) {
        return withPatterns(patterns, executable());
    }

    /**
     * Returns a copy that sends the matching files as executable. These patterns replace the current ones. The syntax is that of
     * {@code .gitignore}, and a directory stands for all files below it. A send or deployment fails if a pattern
     * matches no file. When sending from Windows, Linux programs and files that start with {@code #!} need no pattern.
     */
    public DirectoryOptions withExecutable(List<String> patterns) {
        return withPatterns(reincluded(), patterns);
    }

    /** Returns the patterns of {@link #withExecutable}. */
    public List<String> executable() {
        return include.stream()
                .filter(entry -> entry.startsWith(EXECUTABLE_PREFIX))
                .map(entry -> entry.substring(EXECUTABLE_PREFIX.length()))
                .toList();
    }

    /** Returns the patterns of {@link #withInclude}, which are {@link #include} without the {@link #executable} ones. */
    public List<String> reincluded() {
        return include.stream()
                .filter(entry -> !entry.startsWith(EXECUTABLE_PREFIX))
                .toList();
    }

    private DirectoryOptions withPatterns(List<String> reincluded, List<String> executable) {
        List<String> entries = new ArrayList<>(reincluded);
        executable.forEach(pattern -> entries.add(EXECUTABLE_PREFIX + pattern));
        return new DirectoryOptions(exclude, entries, withOwners, keepVersions);
    }

    /** Returns a copy that does or does not send owners, groups, and setuid and setgid bits. */
    public DirectoryOptions withOwners(boolean areSent) {
        return new DirectoryOptions(exclude, include, areSent, keepVersions);
    }

    /**
     * Returns a copy with this number of previous versions to retain.
     *
     * @throws IllegalArgumentException if the count is not between 0 and {@value #KEEP_VERSIONS_MAX}
     */
    public DirectoryOptions withKeepVersions(int count) {
        requireValidKeepVersions(count);
        return new DirectoryOptions(exclude, include, withOwners, count);
    }
}
