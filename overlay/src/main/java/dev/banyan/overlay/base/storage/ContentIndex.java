package dev.banyan.overlay.base.storage;

import dev.banyan.overlay.base.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds stored files by digest or length. The {@link StorageArea}s derive their answers from their directories, so there is no index
 * file that could be lost or out of date. Every result is only a candidate, which the caller verifies. Blocking; thread-safe.
 */
public record ContentIndex(List<StorageArea> areas) {
    /** The minimum length for a search by length. Shorter files are cheaper to transfer than to find. */
    public static final long FILE_BYTES_MIN = 1 << 20;

    /** The maximum number of entries of one directory that a search by length examines. */
    public static final int DIRECTORY_ENTRIES_MAX = 10_000;

    /** The maximum number of candidates for one length or digest. */
    private static final int CANDIDATES_MAX = 1024;

    private static final Pattern HEX = Pattern.compile("[0-9a-f]{64}");

    private record Candidate(Path path, BasicFileAttributes attributes) {}

    /** Returns distinct files of this length that were stored with this SHA-256, given in hexadecimal digits. */
    public List<Path> withDigest(String hex, long bytes) {
        return groupDistinctByLength(areas.stream().flatMap(area -> area.withDigest(hex).stream()))
                .getOrDefault(bytes, List.of());
    }

    /**
     * Returns the readable, non-empty files whose name is this SHA-256. Image blobs have such names, but cache entries do not.
     *
     * @param hex may come from another member; nothing is found unless it has 64 lower-case hexadecimal digits
     * @param withReadOnly whether to include {@link StorageArea#readOnlyWithDigest}
     */
    public List<Path> readableNamedByDigest(String hex, boolean withReadOnly) {
        return areas.stream()
                .filter(_ -> HEX.matcher(hex).matches())
                .flatMap(area -> Stream.concat(
                        area.withDigest(hex).stream(),
                        withReadOnly ? area.readOnlyWithDigest(hex).stream() : Stream.empty()))
                .filter(path -> path.endsWith(hex)
                        && Files.isReadable(path)
                        && candidate(path)
                                .filter(one -> one.attributes().size() > 0)
                                .isPresent())
                .toList();
    }

    /** Returns the files of each length, the most recently modified first. Hard links to one file count once. */
    public Map<Long, List<Path>> withLength(Set<Long> lengths) {
        return lengths.isEmpty()
                ? Map.of()
                : groupDistinctByLength(areas.stream().flatMap(area -> area.withLength(lengths).stream()));
    }

    private static Map<Long, List<Path>> groupDistinctByLength(Stream<Path> paths) {
        List<Candidate> candidates = paths.flatMap(path -> candidate(path).stream())
                .sorted(Comparator.comparing((Candidate one) -> one.attributes().lastModifiedTime())
                        .reversed())
                .toList();
        Set<Object> seen = new HashSet<>();
        Map<Long, List<Path>> found = new HashMap<>();
        for (Candidate one : candidates) {
            List<Path> sameLength = found.computeIfAbsent(one.attributes().size(), _ -> new ArrayList<>());
            if (sameLength.size() < CANDIDATES_MAX
                    && seen.add(Objects.requireNonNullElse(one.attributes().fileKey(), one.path()))) {
                sameLength.add(one.path());
            }
        }
        return found;
    }

    private static Optional<Candidate> candidate(Path path) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isRegularFile() ? Optional.of(new Candidate(path, attributes)) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether a file can be read and has this SHA-256, given in hexadecimal digits. */
    public static boolean hasDigest(Path file, String hex) {
        try {
            return Sha256.hex(Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS))
                    .equals(hex);
        } catch (IOException e) {
            return false;
        }
    }

    /** Lists up to {@code countMax} entries of a directory; none if it cannot be read. */
    public static List<Path> list(Path directory, int countMax) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.limit(countMax).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}
