package dev.banyan.overlay.net.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * By what one sees that files were replaced or written, without reading them. A link to a file counts as the file.
 *
 * @param all of each file; empty if it cannot be seen
 */
record FileStamps(List<Optional<Mark>> all) {
    private record Mark(long modifiedNanos, long bytes, String file) {}

    static FileStamps of(SecuritySettings.Files files) {
        return new FileStamps(Stream.of(files.certificate(), files.key(), files.trusted())
                .map(FileStamps::mark)
                .toList());
    }

    private static Optional<Mark> mark(Path file) {
        try {
            BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(new Mark(
                    seen.lastModifiedTime().to(TimeUnit.NANOSECONDS), seen.size(), Objects.toString(seen.fileKey())));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
