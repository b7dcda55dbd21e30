package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.tree.config.TextFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each durable record in a file of its own. All methods block.
 *
 * @param directory created with the first record
 */
public record RecordFiles(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFiles.class);
    private static final String SUFFIX = ".record";
    private static final int FILE_BYTES_MAX = 2 * DurableRecord.BYTES_MAX;

    /** The records in a node's state directory. */
    public static RecordFiles in(Path stateDirectory) {
        return new RecordFiles(stateDirectory.resolve("records"));
    }

    /** Reads all records. A damaged file is skipped with a warning, because other nodes have the record too. */
    public List<DurableRecord> load() throws IOException {
        List<DurableRecord> records = new ArrayList<>();
        if (Files.exists(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
                for (Path file : files) {
                    try {
                        records.add(read(file));
                    } catch (NoSuchFileException e) {
                        // The running node has just deleted it.
                    } catch (IllegalArgumentException e) {
                        LOG.warn("ignoring the damaged record {}: {}", file, e.getMessage());
                    }
                }
            }
        }
        return records;
    }

    /** Returns the files that {@link #load} skips. The files of the {@code loaded} records are not read again. */
    Set<Path> findDamaged(List<DurableRecord> loaded) {
        Set<Path> intact = loaded.stream().map(record -> file(record.id())).collect(Collectors.toSet());
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.endsWith(SUFFIX))
                .map(directory::resolve)
                .filter(file -> !intact.contains(file) && tryRead(file).isEmpty())
                .collect(Collectors.toSet());
    }

    /** Renames a damaged file so that it is no longer loaded. A failure is only logged. */
    static void setAside(Path file) {
        Path aside = file.resolveSibling(file.getFileName() + ".damaged");
        try {
            AtomicFile.at(aside).moveFrom(file);
            LOG.warn("no peer has replaced the damaged record {}; it is now {}", file, aside);
        } catch (IOException e) {
            LOG.warn("cannot rename the damaged record {}: {}; delete it manually", file, e.toString());
        }
    }

    /** Reads one file, or throws {@link IllegalArgumentException} if it is not a record. */
    public static DurableRecord read(Path file) throws IOException {
        try {
            return RecordCodec.fromText(TextFile.read(file, FILE_BYTES_MAX));
        } catch (CharConversionException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Whether this version of a record is stored and readable. */
    public boolean holds(DurableRecord record) {
        return tryRead(file(record.id()))
                .filter(stored -> stored.stamp().equals(record.stamp()))
                .isPresent();
    }

    private static Optional<DurableRecord> tryRead(Path file) {
        try {
            return Optional.of(read(file));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Writes a record durably, and returns its file. */
    public Path write(DurableRecord record) throws IOException {
        SecretFiles.write(SecretFiles.Content.worldReadable(file(record.id()), RecordCodec.toText(record)));
        return file(record.id());
    }

    void delete(RecordId id) throws IOException {
        AtomicFile.at(file(id)).delete();
    }

    Path file(RecordId id) {
        return directory.resolve(
                Sha256.hex(new FieldWriter().text(id.author()).text(id.key()).toBytes()) + SUFFIX);
    }
}
