package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The ledgers of authors other than this node and its deployers. Any member can write such records, so they are decoded
 * only on demand, within limits, and never on the thread that replicates records. Thread-safe.
 */
final class ForeignLedgers {
    private static final int RECORDS_MAX = 256;
    private static final int INFLATED_BYTES_MAX = 128 * 1024;

    /** The changed records that have not been indexed yet; an empty value denotes a deletion. */
    private final ConcurrentSkipListMap<RecordId, Optional<DurableRecord>> queuedChanges =
            new ConcurrentSkipListMap<>();

    private final Set<RecordId> indexed = new HashSet<>();
    private final LedgerIndex index = new LedgerIndex();

    /** Queues a changed or deleted record for {@link #index()}. Does not block. */
    void onRecordChanged(RecordId id, Optional<DurableRecord> record) {
        queuedChanges.put(id, record);
    }

    /** Applies the queued changes, and returns the index. New records beyond {@link #RECORDS_MAX} stay queued. */
    synchronized LedgerIndex index() {
        queuedChanges.forEach((id, record) -> {
            if (record.isEmpty() || indexed.contains(id) || indexed.size() < RECORDS_MAX) {
                record.ifPresentOrElse(_ -> indexed.add(id), () -> indexed.remove(id));
                index.put(id, record.flatMap(ForeignLedgers::decode));
                queuedChanges.remove(id, record);
            }
        });
        return index;
    }

    private static Optional<LedgerCodec.Entry> decode(DurableRecord record) {
        try {
            return Optional.of(LedgerCodec.decode(record.body(), INFLATED_BYTES_MAX));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
