package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Delays the start of each group's deployment feature until the node has a durable record of a deployment or an image. Thread-safe. */
public final class DeploymentWatch {
    private final String self;
    private final DeploySettings settings;
    private final RecordService service;
    /** Buffers the records until {@link #records()} is first called. Bounded by the size of the record table. */
    private final Map<RecordId, DurableRecord> buffered = new LinkedHashMap<>();
    /** The deployment features that have not been started, at most one for each group. */
    private final Set<Lazy<?>> waiting = new LinkedHashSet<>();

    private @Nullable DeploymentRecords records;
    private boolean hasSeenRecord;

    /** Watches a service that has started with the {@code stored} records. */
    public DeploymentWatch(String self, DeploySettings settings, RecordService service, List<DurableRecord> stored) {
        this.self = self;
        this.settings = settings;
        this.service = service;
        for (DurableRecord record : stored) {
            onRecordChanged(record.id(), Optional.of(record));
        }
        service.watch(this::onRecordChanged);
    }

    private void onRecordChanged(RecordId id, Optional<DurableRecord> record) {
        if (id.key().startsWith(LedgerIndex.PREFIX) || id.key().startsWith(ImageRecords.PREFIX)) {
            // Start the features before applying the record, because they treat any record that already exists
            // at their start as possibly stale.
            markSeenAndTakeWaiting().forEach(Lazy::start);
        }
        apply(id, record);
    }

    private synchronized List<Lazy<?>> markSeenAndTakeWaiting() {
        hasSeenRecord = true;
        List<Lazy<?>> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    private synchronized void apply(RecordId id, Optional<DurableRecord> record) {
        if (records != null) {
            records.onRecordChanged(id, record);
        } else if (record.isPresent()) {
            buffered.put(id, record.get());
        } else {
            buffered.remove(id);
        }
    }

    /** Starts a group's deployment feature at the first record of a deployment or an image, or now if one exists. */
    public void startOnRecord(Lazy<?> deployments) {
        synchronized (this) {
            if (!hasSeenRecord) {
                waiting.add(deployments);
                return;
            }
        }
        deployments.start();
    }

    /** Reverts {@link #startOnRecord}, because the node has left the group. */
    public synchronized void cancelStartOnRecord(Lazy<?> deployments) {
        waiting.remove(deployments);
    }

    /** Returns the node's deployment histories and pushed images. The first call decodes the buffered records. */
    public synchronized DeploymentRecords records() {
        if (records == null) {
            records = new DeploymentRecords(self, settings, service, List.copyOf(buffered.values()));
            buffered.clear();
        }
        return records;
    }
}
