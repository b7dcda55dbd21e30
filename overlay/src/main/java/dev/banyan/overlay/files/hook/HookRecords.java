package dev.banyan.overlay.files.hook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each {@link HookRecord} in the file {@code TARGET-TRANSFER.json}, named by digests of its target path and
 * transfer ID. A target has any number of pending records and at most one finished one. Blocking; any thread.
 *
 * @param directory created with the first record
 */
record HookRecords(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(HookRecords.class);
    private static final String SUFFIX = ".json";

    private Path fileOf(String target, String transfer) {
        return directory.resolve(Digests.fileNameToken(target) + "-" + Digests.fileNameToken(transfer) + SUFFIX);
    }

    /** Writes a record durably. */
    void write(HookRecord record) throws IOException {
        AtomicFile.at(directory).createDirectories();
        JsonFile.write(fileOf(record.target(), record.transfer()), record);
    }

    /**
     * Like {@link #write}, but only logs a failure. For deployments, which repeat an unfinished hook even without the
     * record, and must be able to roll back on a full disk.
     */
    void writeIfPossible(HookRecord record) {
        try {
            write(record);
        } catch (IOException e) {
            LOG.warn("cannot record the hook for {}; running it nevertheless: {}", record.target(), e.toString());
        }
    }

    void remove(HookRecord record) {
        try {
            AtomicFile.at(fileOf(record.target(), record.transfer())).delete();
        } catch (IOException e) {
            LOG.warn("cannot delete the hook record for {}: {}", record.target(), e.toString());
        }
    }

    Optional<HookRecord> find(String target, String transfer) {
        return read(fileOf(target, transfer));
    }

    List<HookRecord> findAll(String target) {
        return all(Digests.fileNameToken(target) + "-*" + SUFFIX);
    }

    List<HookRecord> all() {
        return all("*" + SUFFIX);
    }

    private List<HookRecord> all(String pattern) {
        List<HookRecord> records = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, pattern)) {
            files.forEach(file -> read(file).ifPresent(records::add));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException | DirectoryIteratorException e) {
            LOG.error("pending hooks will not run: cannot read {}: {}", directory, e.toString());
        }
        return List.copyOf(records);
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete the hook record {}: {}", file, e.toString());
        }
    }

    private static Optional<HookRecord> read(Path file) {
        try {
            return Optional.of(
                    JsonFile.convertTree(JsonFile.read(file, JsonNode.class), HookRecord.class, HookRecord.FORMAT));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (Checksum.MismatchException | JsonProcessingException e) {
            LOG.error("a pending hook may not run: discarding the damaged record {}: {}", file, e.getMessage());
            discard(file);
            return Optional.empty();
        } catch (IOException e) {
            LOG.error("a pending hook may not run: cannot read {}: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
