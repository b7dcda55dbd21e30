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
 * The modification time, size and inode of the credential files, which reveal changes without a read. Symbolic links are followed.
 *
 * @param all one stamp per file; a stamp is empty if the file's attributes cannot be read
 */
record FileStamps(List<Optional<Stamp>> all) {
    private record Stamp(long modifiedNanos, long bytes, String fileKey) {}

    static FileStamps of(SecuritySettings.Files files) {
        return new FileStamps(Stream.of(files.certificate(), files.key(), files.trusted())
                .map(FileStamps::stamp)
                .toList());
    }

    private static Optional<Stamp> stamp(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(new Stamp(
                    attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS),
                    attributes.size(),
                    Objects.toString(attributes.fileKey())));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
