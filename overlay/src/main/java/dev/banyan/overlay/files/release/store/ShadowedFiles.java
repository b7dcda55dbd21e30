package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.text.NameList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a version's new or changed files that links to shared storage hide from the application. Blocking. */
public final class ShadowedFiles {
    private static final int LISTED_FILES_MAX = 3;

    private ShadowedFiles() {}

    /**
     * Lists the files for an operator; empty if there are none. A file that is identical in the replaced version is omitted, because it is
     * usually a template that the operator has filled in.
     *
     * @param version a version whose shared paths have already been replaced by links
     */
    public static Optional<String> describe(StoredVersion version, Optional<StoredVersion> replaced)
            throws IOException {
        SharedPaths paths = new SharedPaths(version.directory());
        List<String> shadowed = new ArrayList<>();
        for (String shared : paths.linkedPaths()) {
            Path sentLocation = paths.sentLocation(Path.of(shared));
            if (sentLocation.startsWith(version.files())) {
                continue;
            }
            try (Stream<Path> files =
                    Files.find(sentLocation, Integer.MAX_VALUE, (_, attributes) -> attributes.isRegularFile())) {
                for (Iterator<Path> each = files.iterator(); each.hasNext(); ) {
                    Path file = each.next();
                    Path relative = Path.of(shared).resolve(sentLocation.relativize(file));
                    if (!isIdenticalIn(file, relative, replaced)
                            && !hasSameContent(file, version.files().resolve(relative))) {
                        shadowed.add(relative.toString());
                    }
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return Optional.of(shadowed.stream().sorted().toList())
                .filter(names -> !names.isEmpty())
                .map(names -> NameList.abbreviated(names, LISTED_FILES_MAX));
    }

    private static boolean isIdenticalIn(Path file, Path relative, Optional<StoredVersion> version) {
        return version.filter(other -> {
                    Path original = new SharedPaths(other.directory()).sentLocation(relative);
                    // Do not follow links: if that version lacks the file, the path may link to the shared storage.
                    return Files.isRegularFile(original, LinkOption.NOFOLLOW_LINKS) && hasSameContent(file, original);
                })
                .isPresent();
    }

    /** Whether two files have the same content. False if the node cannot read one, as may happen with a secret. */
    private static boolean hasSameContent(Path file, Path other) {
        try {
            return Files.isRegularFile(other)
                    && Files.size(file) == Files.size(other)
                    && Files.mismatch(file, other) < 0;
        } catch (IOException e) {
            return false;
        }
    }
}
