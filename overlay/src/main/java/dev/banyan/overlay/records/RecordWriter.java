package dev.banyan.overlay.records;

import dev.banyan.overlay.records.core.DurableRecord;
import dev.banyan.overlay.records.core.RecordId;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the changes of the record table to its files, and keeps those that fail for a retry. Blocks; not thread-safe. */
final class RecordWriter {
    private static final Logger LOG = LoggerFactory.getLogger(RecordWriter.class);

    private final RecordFiles files;

    /** The newest change of each record, with empty for a deletion. Bounded by the table and the existing files. */
    private final Map<RecordId, Optional<DurableRecord>> unsaved = new LinkedHashMap<>();

    private boolean warned;

    RecordWriter(RecordFiles files) {
        this.files = files;
    }

    /** @param record empty to delete it */
    void change(RecordId id, Optional<DurableRecord> record) {
        unsaved.put(id, record);
        flush();
    }

    boolean hasUnsaved() {
        return !unsaved.isEmpty();
    }

    /** A view of the slots whose newest change has failed. */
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
                    files.write(change.getValue().get());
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
}
