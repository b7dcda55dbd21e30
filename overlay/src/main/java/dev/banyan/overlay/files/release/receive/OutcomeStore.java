package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.files.release.core.FileOrder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each transfer's outcome in a file. Blocking. I/O errors are logged, not thrown; a transfer may then be applied
 * again after a restart.
 */
record OutcomeStore(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeStore.class);
    private static final String SUFFIX = ".json";

    /** How long an unreadable outcome file is kept: far longer than a transfer is on offer. */
    private static final Duration UNREADABLE_FILE_RETENTION = Duration.ofDays(7);

    /**
     * Returns all outcomes, oldest first. Deletes misnamed and old unreadable files. Keeps recent unreadable ones, so that
     * {@link #has} still reports their transfers.
     */
    List<StoredOutcome> load() {
        List<StoredOutcome> outcomes = new ArrayList<>();
        if (!Files.isDirectory(directory)) {
            return outcomes;
        }
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, "*{" + SUFFIX + "," + SUFFIX + AtomicFile.TEMPORARY_SUFFIX + "}")) {
            for (Path file : files) {
                try {
                    StoredOutcome outcome = JsonFile.read(file, StoredOutcome.class, StoredOutcome.FORMAT);
                    if (file.equals(fileOf(outcome.key()))) {
                        outcomes.add(outcome);
                    } else {
                        delete(file);
                    }
                } catch (IOException e) {
                    LOG.warn("cannot read the transfer outcome {}: {}", file, e.toString());
                    if (!file.toString().endsWith(SUFFIX)
                            || System.currentTimeMillis() - file.toFile().lastModified()
                                    > UNREADABLE_FILE_RETENTION.toMillis()) {
                        delete(file);
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the transfer outcomes in {}: {}", directory, e.toString());
        }
        outcomes.sort(Comparator.comparingLong(StoredOutcome::number));
        return outcomes;
    }

    /** Whether a transfer has a stored outcome. An unreadable file counts too, because its name identifies the transfer. */
    boolean has(FileOrder.Key key) {
        return Files.exists(fileOf(key));
    }

    void write(StoredOutcome outcome) {
        try {
            AtomicFile.at(directory).createDirectories();
            JsonFile.write(fileOf(outcome.key()), outcome);
        } catch (IOException e) {
            LOG.warn(
                    "cannot record the outcome of transfer {}, so it may be applied again after a restart: {}",
                    outcome.transfer(),
                    e.toString());
        }
    }

    void delete(FileOrder.Key key) {
        delete(fileOf(key));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete the transfer outcome {}: {}", file, e.toString());
        }
    }

    private Path fileOf(FileOrder.Key key) {
        return directory.resolve(
                Digests.fileNameToken(key.target()) + "-" + Digests.fileNameToken(key.transfer()) + SUFFIX);
    }
}
