package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.hook.HookQueue.Job;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs the operator's hook, an external program, for the content that one node receives. Runs for the same target path never overlap. If
 * several versions arrive during a run, the hook runs once more, for the newest. If the node stops before a run has finished, and the
 * content was committed (renamed to its target), the hook runs again at the next start.
 *
 * <p>Methods may be called from any thread, unless they state otherwise.
 */
public final class Hooks implements AutoCloseable {
    private final HookSettings settings;
    private final HookRecords records;
    private final HookThreads threads;
    private final HookLauncher launcher;
    private final HookQueue queue;
    private final DeploymentPrograms deploymentPrograms;
    /** Prepared runs that await {@link #run} or {@link #forget}, oldest first; one per running transfer. Confined to the scheduler thread. */
    private final List<PendingRun> preparedRuns = new ArrayList<>();

    /** A pending run for content that is about to be committed; see {@link Hooks#prepare}. */
    public static final class PendingRun {
        private final HookRecord record;
        /** Whether a later run for the same target was queued first. Confined to the scheduler thread. */
        private boolean superseded;

        private PendingRun(HookRecord record) {
            this.record = record;
        }
    }

    /**
     * Starts no thread until there is work.
     *
     * @param directory stores the records of runs; created on demand
     * @param nodeName the node's name, for thread names
     * @param successListener gets a directory's path and version if its hook succeeds, possibly more than once for the
     *     same run; may block
     */
    public Hooks(HookSettings settings, Path directory, String nodeName, BiConsumer<Path, String> successListener) {
        this.settings = settings;
        this.records = new HookRecords(directory);
        this.threads = new HookThreads(nodeName);
        this.launcher = new HookLauncher(settings.timeout());
        this.queue = new HookQueue(settings, records, threads, launcher, successListener);
        this.deploymentPrograms = new DeploymentPrograms(records, threads, launcher);
    }

    public DeploymentPrograms deploymentPrograms() {
        return deploymentPrograms;
    }

    /** Resumes the runs that were pending when the node last stopped. Blocking. Call once, before any content arrives. */
    public void resume() {
        // Read the records now. By the time the scheduler thread runs, they could include new content that is still
        // being committed, whose hook would then be run or dropped too early.
        List<HookRecord> stored = records.all();
        threads.runOnScheduler(() -> queue.resume(stored));
    }

    public boolean isEnabledFor(TransferHeader header) {
        return header.kind().runsHooks() && isEnabledFor(header.source().name());
    }

    /** Whether this node has a hook, but the transfer's source is not permitted to trigger it. */
    public boolean isSkippedFor(TransferHeader header) {
        return header.kind().runsHooks() && !settings.command().isEmpty() && !isEnabledFor(header);
    }

    public boolean isEnabledFor(String source) {
        return settings.isEnabledFor(source);
    }

    /**
     * Records a pending run for content that is about to be committed. Blocking.
     *
     * @param staged the current location of the content
     * @param version ID of a directory's version; empty for a file
     * @param wasAlreadyPresent whether the target already had this content; if so, a hook that succeeded for it is not repeated
     * @throws StoreException if the record cannot be written
     */
    public PendingRun prepare(
            TransferHeader header, Path target, Path staged, String version, boolean wasAlreadyPresent)
            throws StoreException {
        try {
            HookRecord record = HookRecord.pending(
                    header.id().toString(), header.source().name(), target, staged, version, wasAlreadyPresent);
            Optional<HookRecord> stored = findStoredRecord(record);
            if (stored.isEmpty()) {
                records.write(record);
            }
            PendingRun pending = new PendingRun(stored.orElse(record));
            threads.runOnScheduler(() -> {
                preparedRuns.removeIf(other -> other.record.transfer().equals(record.transfer())
                        && other.record.target().equals(record.target()));
                preparedRuns.add(pending);
            });
            return pending;
        } catch (IOException e) {
            throw StoreException.of("record the pending hook for", target, e);
        }
    }

    private Optional<HookRecord> findStoredRecord(HookRecord record) {
        return records.find(record.target(), record.transfer()).filter(earlier -> earlier.inode() == record.inode());
    }

    /**
     * Runs the hook for a deployment's current version, unless that run has a recorded result. Blocks briefly.
     *
     * @param deploymentRunId identifies the run across restarts
     * @param content the directory or file to which the target path points
     * @param listener as for {@link #run}
     */
    public void runDeployed(String deploymentRunId, Invocation invocation, Path content, Consumer<HookRun> listener)
            throws IOException {
        HookRecord record = HookRecord.pending(
                HookRecord.DEPLOYMENT_PREFIX + deploymentRunId,
                invocation.source,
                invocation.target,
                content,
                invocation.version,
                false);
        Job job = new Job(findStoredRecord(record).orElse(record), listener, Optional.of(invocation));
        threads.runOnScheduler(() -> queue.submit(job));
    }

    /** Discards a pending run whose content was not committed. */
    public void forget(PendingRun pending) {
        threads.runOnScheduler(() -> drop(pending));
    }

    private void drop(PendingRun pending) {
        preparedRuns.remove(pending);
        records.remove(pending.record);
    }

    /**
     * Queues a pending run whose content was committed.
     *
     * @param listener receives the result on the scheduler thread; must not block
     */
    public void run(PendingRun pending, Consumer<HookRun> listener) {
        threads.runOnScheduler(() -> enqueue(pending, listener));
    }

    /**
     * As {@link #run} if the content was committed, and otherwise as {@link #forget}. If the node is stopping, the run
     * stays pending.
     */
    public void runIfCommitted(PendingRun pending, Consumer<HookRun> listener) {
        threads.runOnScheduler(() -> {
            if (pending.record.targetHasSameInode()) {
                enqueue(pending, listener);
            } else {
                drop(pending);
            }
        });
    }

    /**
     * Queues a run, unless a later run for the same target was queued first. Comparing inodes would not detect that,
     * because equal content keeps its inode, and inodes are reused.
     */
    private void enqueue(PendingRun pending, Consumer<HookRun> listener) {
        preparedRuns.subList(0, Math.max(0, preparedRuns.indexOf(pending))).stream()
                .filter(earlier -> earlier.record.target().equals(pending.record.target()))
                .forEach(earlier -> earlier.superseded = true);
        preparedRuns.remove(pending);
        Job job = new Job(pending.record, listener);
        if (pending.superseded) {
            queue.failAsSuperseded(job);
        } else {
            queue.submit(job);
        }
    }

    /**
     * Reports the run for a transfer that was finished earlier, without starting another one.
     *
     * @param fallback reported if no result is recorded or awaited; a failure is reported instead if it is not final
     * @param listener as for {@link #run}
     */
    public void reportEarlierRun(String target, String transfer, HookRun fallback, Consumer<HookRun> listener) {
        threads.runOnScheduler(() -> queue.reportEarlierRun(target, transfer, fallback, listener));
    }

    /** Terminates the running hooks, which stay pending. Blocks until they end, for up to 30 seconds. */
    @Override
    public void close() {
        launcher.stop();
        threads.stop();
    }

    /** Stops as a crash would, leaving the running programs alive. */
    public void abandon() {
        launcher.abandon();
        threads.stop();
    }
}
