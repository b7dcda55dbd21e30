package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.FreeSpace;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Persists changes to {@link DurableRecord}s, and keeps failed changes for a retry. Blocks; not thread-safe. */
final class RecordWriter {
    private static final Logger LOG = LoggerFactory.getLogger(RecordWriter.class);

    /** A file in the state directory that reserves disk space for records. */
    private static final String SPARE_FILE_NAME = "spare";

    private static final int SPARE_BYTES = 4 * DurableRecord.BYTES_MAX;
    private static final long FREE_BYTES_TO_CREATE_SPARE = 1 << 20;

    private final RecordFiles files;

    /** Each record's newest unsaved change; empty for a deletion. Bounded by the number of records and their files. */
    private final Map<RecordId, Optional<DurableRecord>> unsaved = new LinkedHashMap<>();

    private boolean warned;

    RecordWriter(RecordFiles files) {
        this.files = files;
    }

    /** Writes a record's file, or deletes it if {@code record} is empty. Also retries the earlier changes that have failed. */
    void change(RecordId id, Optional<DurableRecord> record) {
        unsaved.put(id, record);
        flush();
    }

    boolean hasUnsaved() {
        return !unsaved.isEmpty();
    }

    /** A view of the IDs of the records whose newest change has failed. */
    Set<RecordId> unsaved() {
        return Collections.unmodifiableSet(unsaved.keySet());
    }

    /** Tries all unsaved changes. One that fails does not hold back the others. */
    void flush() {
        for (Iterator<Map.Entry<RecordId, Optional<DurableRecord>>> changes =
                        unsaved.entrySet().iterator();
                changes.hasNext(); ) {
            Map.Entry<RecordId, Optional<DurableRecord>> change = changes.next();
            try {
                if (change.getValue().isPresent()) {
                    write(change.getValue().get());
                } else {
                    files.delete(change.getKey());
                }
                changes.remove();
            } catch (IOException e) {
                if (!warned) {
                    LOG.warn(
                            "cannot store the record {} by {}: {}; the node keeps trying, so check its disk before you restart it",
                            change.getKey().key(),
                            change.getKey().author(),
                            e.getMessage());
                }
                warned = true;
            }
        }
        if (warned && unsaved.isEmpty()) {
            warned = false;
            LOG.info("all records are stored again");
        }
    }

    /** If the write fails, deletes the spare file and retries, so that a full disk cannot make a restarted node forget a record such as a rollback. */
    private void write(DurableRecord record) throws IOException {
        Path spare = files.directory().resolveSibling(SPARE_FILE_NAME);
        try {
            files.write(record);
        } catch (IOException e) {
            if (!Files.deleteIfExists(spare)) {
                throw e;
            }
            files.write(record);
        }
        if (Files.notExists(spare) && FreeSpace.of(files.directory().toFile()).orElse(0) > FREE_BYTES_TO_CREATE_SPARE) {
            // Use random bytes, because a file that the file system compresses would reserve less space.
            byte[] content = new byte[SPARE_BYTES];
            ThreadLocalRandom.current().nextBytes(content);
            try {
                AtomicFile.at(spare).write(content);
            } catch (IOException e) {
                LOG.debug("cannot write {}", spare, e);
            }
        }
    }
}
