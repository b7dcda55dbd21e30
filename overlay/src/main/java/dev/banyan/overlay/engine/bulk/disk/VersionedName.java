package dev.banyan.overlay.engine.bulk.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes names that differ only in a version, such as {@code app-1.2.jar} and {@code app-1.3-SNAPSHOT.jar}. */
public final class VersionedName {
    private static final Logger LOG = LoggerFactory.getLogger(VersionedName.class);
    private static final int SIBLINGS_MAX = 4;
    private static final int SCANNED_ENTRIES_MAX = 100_000;

    /**
     * Matches a version in a name: a dotted number, a {@code v} number, a date or a commit hash. A plain number matches
     * only before an archive's extension, because elsewhere it usually numbers different files, as in {@code part-1}
     * and {@code part-2}.
     */
    private static final Pattern VERSION = Pattern.compile(
            "\\d++(?:\\.\\d++){1,8}(?![a-f0-9]{6})|(?<![a-z0-9])(?:"
                    + "v\\d++(?:\\.\\d++){0,8}|\\d{4}-?\\d\\d-?\\d\\d(?:T[\\d:]++Z?)?|(?:g|(?=[a-f]*+\\d))[0-9a-f]{7,}+"
                    + "|(?:b|build|r|rev)?[1-9]\\d*+(?=\\.(?:[jwe]ar|tgz|tar\\.gz|zip)$))(?![a-z0-9])",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern VERSION_WITH_QUALIFIERS = Pattern.compile(
            "\\*(?:[-+._~]?(?:\\*|snapshot|release|final|dirty|(?:rc|alpha|beta|dev|build|m)?\\d++)(?![a-z])){1,8}",
            Pattern.CASE_INSENSITIVE);

    private VersionedName() {}

    /**
     * Returns the <em>family</em> of a file name or URL path: the text with each version replaced by an asterisk. A
     * qualifier that follows a version, such as {@code -SNAPSHOT} or {@code -rc1}, counts as part of the version.
     */
    public static String family(String name) {
        return VERSION_WITH_QUALIFIERS
                .matcher(VERSION.matcher(name).replaceAll("*"))
                .replaceAll("*");
    }

    /**
     * Returns the other entries of the target's directory that have the same {@link #family} as the target, newest
     * first, and at most {@link #SIBLINGS_MAX} of them. The list is empty if the target's name contains no version.
     * This method blocks on disk I/O.
     */
    public static List<Path> siblings(Path target) {
        String name = String.valueOf(target.getFileName());
        String family = family(name);
        Path directory = target.getParent();
        if (family.equals(name) || directory == null) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.limit(SCANNED_ENTRIES_MAX)
                    .filter(entry -> !entry.equals(target)
                            && family(String.valueOf(entry.getFileName())).equals(family))
                    .map(entry -> new TimestampedPath(entry, entry.toFile().lastModified()))
                    .sorted(Comparator.comparingLong(TimestampedPath::millis)
                            // Reproducible builds give all versions the same modification time, so ties are broken by
                            // name, comparing lengths first so that 1.10 counts as newer than 1.9.
                            .thenComparingInt(dated -> dated.path().toString().length())
                            .thenComparing(TimestampedPath::path)
                            .reversed())
                    .limit(SIBLINGS_MAX)
                    .map(TimestampedPath::path)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot look for other versions of {}", target, e);
            return List.of();
        }
    }

    private record TimestampedPath(Path path, long millis) {}
}
