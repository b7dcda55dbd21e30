package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable queue of hook runs for received content. Each name (target path) has at most one running and one waiting job, and a newer job
 * replaces the waiting one. Confined to the scheduler thread of {@link HookThreads}, except for {@link #execute}.
 */
final class HookQueue {
    private static final Logger LOG = LoggerFactory.getLogger(HookQueue.class);
    /** The maximum number of names with a running or waiting job. */
    private static final int NAMES_MAX = 1000;
    /** The number of hook runs between two sweeps, which remove the records of deleted files. */
    static final int RUNS_PER_SWEEP = 64;

    private final HookSettings settings;
    private final HookRecords records;
    private final HookThreads threads;
    private final HookLauncher launcher;
    private final BiConsumer<Path, String> successListener;
    private final Map<String, Slot> slots = new HashMap<>();
    private int runsSinceSweep;
    private Set<HookRecord> orphansOfLastSweep = Set.of();

    /** A requested run. {@code listener} receives the result and must not block; {@code deployed} is present for a deployment's run. */
    record Job(HookRecord record, Consumer<HookRun> listener, Optional<Invocation> deployed) {
        Job(HookRecord record, Consumer<HookRun> listener) {
            this(record, listener, Optional.empty());
        }

        boolean isOfSameTransfer(Job other) {
            return record.transfer().equals(other.record.transfer());
        }
    }

    /** The running and the waiting job of one name. */
    private static final class Slot {
        private Job current;
        private @Nullable Job next;

        Slot(Job current) {
            this.current = current;
        }
    }

    HookQueue(
            HookSettings settings,
            HookRecords records,
            HookThreads threads,
            HookLauncher launcher,
            BiConsumer<Path, String> successListener) {
        this.settings = settings;
        this.records = records;
        this.threads = threads;
        this.launcher = launcher;
        this.successListener = successListener;
    }

    /** Terminates the leftover processes from before the node's restart, and queues the runs that were pending. */
    void resume(List<HookRecord> stored) {
        for (HookRecord record : stored) {
            if (record.result().isPresent()) {
                if (!Files.exists(record.path(), LinkOption.NOFOLLOW_LINKS)) {
                    records.remove(record);
                }
                // Earlier Banyan versions kept a success only in this record, so tell the success listener again.
                notifyIfSucceeded(record, record.result().get());
                continue;
            }
            if (!record.run().isEmpty()) {
                HookTerminator.terminate(record.run(), Stream.empty());
            }
            if (record.transfer().startsWith(HookRecord.DEPLOYMENT_PREFIX)) {
                // The deployment runs the hook again, unless the deployment has been aborted meanwhile.
                records.remove(record);
            } else if (record.targetHasSameInode() && settings.isEnabledFor(record.source())) {
                submit(new Job(record, _ -> {}));
            } else {
                LOG.warn(
                        "dropping the unfinished hook for {} from {}: {}",
                        record.target(),
                        record.source(),
                        record.targetHasSameInode()
                                ? "banyan.receive no longer enables it for this source"
                                : "the path has since been replaced");
                records.remove(record);
            }
        }
    }

    /**
     * Reports the run for an earlier transfer, without starting another. If no result is recorded or awaited, reports
     * {@code fallback} if it is a final result ({@link HookRun#over}), and otherwise a failure.
     */
    void reportEarlierRun(String target, String transfer, HookRun fallback, Consumer<HookRun> listener) {
        Optional<HookRecord> record = records.find(target, transfer);
        Slot slot = slots.get(target);
        Job listeningJob = record.map(known -> new Job(known, listener)).orElse(null);
        if (listeningJob != null && slot != null && slot.current.isOfSameTransfer(listeningJob)) {
            slot.current = new Job(slot.current.record(), listener);
        } else if (listeningJob != null
                && slot != null
                && slot.next != null
                && slot.next.isOfSameTransfer(listeningJob)) {
            slot.next = listeningJob;
        } else {
            HookRun unfinished =
                    HookRun.failed("the node stopped before the hook finished; send the file again", List.of());
            listener.accept(record.flatMap(HookRecord::result).orElse(fallback.over() ? fallback : unfinished));
        }
    }

    void submit(Job job) {
        String target = job.record().target();
        Slot slot = slots.get(target);
        if (job.record().isReplacedVersion()) {
            // Transfers report on threads of their own, so an earlier version can arrive here after a later one.
            failAsSuperseded(job);
        } else if (slot == null && slots.size() >= NAMES_MAX) {
            records.remove(job.record());
            job.listener()
                    .accept(HookRun.failed(
                            "the hook queue is full (" + NAMES_MAX + " other names are waiting); send it again",
                            List.of()));
        } else if (slot == null) {
            slots.put(target, new Slot(job));
            begin(job);
        } else if (slot.current.isOfSameTransfer(job)) {
            slot.current = new Job(slot.current.record(), job.listener());
        } else {
            Job skipped = slot.next;
            slot.next = job;
            if (skipped != null && !skipped.isOfSameTransfer(job)) {
                failAsSuperseded(skipped);
            }
        }
    }

    /** Fails a job that a newer version has superseded. */
    void failAsSuperseded(Job job) {
        records.remove(job.record());
        job.listener().accept(HookRun.failed("another version arrived before the hook could run", List.of()));
    }

    private void begin(Job job) {
        HookRecord record = job.record();
        if (launcher.isStopping()) {
            onRunEnded(record, Optional.empty());
        } else {
            (job.deployed().isPresent() ? threads.forDeployments() : threads.forTransfers()).execute(() -> {
                Optional<HookRun> result = execute(record, job.deployed());
                threads.runOnScheduler(() -> onRunEnded(record, result));
            });
        }
    }

    /** Runs the hook on a worker thread. Returns empty if the node stops first, which leaves the run pending. */
    private Optional<HookRun> execute(HookRecord record, Optional<Invocation> deployed) {
        Optional<HookRun> known = knownResult(record);
        if (known.isPresent() || launcher.isStopping()) {
            return known;
        }
        String runId = UUID.randomUUID().toString();
        Invocation invocation =
                deployed.orElseGet(() -> new Invocation(record.source(), record.path(), record.version(), Map.of()));
        if (invocation.program.command().isEmpty()) {
            invocation = invocation.withProgram(new Invocation.Program(settings.command(), Optional.empty()));
        }
        try {
            if (deployed.isPresent()) {
                records.writeIfPossible(record.withRunStarted(runId));
            } else {
                records.write(record.withRunStarted(runId));
            }
            // This run may undo the effect of an earlier success, so knownResult must no longer find that success.
            removeOtherFinishedRecords(record);
            LOG.info("running the hook for {} from {}", record.target(), record.source());
            Optional<HookRun> result = launcher.run(HookProcess.Role.HOOK, invocation, runId);
            result.ifPresent(ended -> log(record, ended));
            return result;
        } catch (IOException e) {
            HookRun failure = HookRun.failed("the hook did not run: " + e, List.of());
            log(record, failure);
            return Optional.of(failure);
        }
    }

    private void removeOtherFinishedRecords(HookRecord record) {
        records.findAll(record.target()).stream()
                .filter(other -> other.result().isPresent() && !other.transfer().equals(record.transfer()))
                .forEach(records::remove);
    }

    /** The recorded result for this transfer, or an earlier success for the same unchanged content. */
    private Optional<HookRun> knownResult(HookRecord record) {
        if (record.result().isPresent() || !record.wasThere() || record.inode() == 0) {
            return record.result();
        }
        return records.findAll(record.target()).stream()
                .filter(earlier -> earlier.inode() == record.inode())
                .flatMap(earlier -> earlier.result().stream())
                .filter(HookRun::succeeded)
                .findFirst();
    }

    private void onRunEnded(HookRecord record, Optional<HookRun> result) {
        Slot slot = slots.get(record.target());
        if (launcher.isAbandoned() || slot == null) {
            return;
        }
        if (result.isEmpty()) {
            slot.current
                    .listener()
                    .accept(HookRun.failed(
                            "the node stopped while the hook was running; it will run again when the node starts",
                            List.of()));
            return;
        }
        try {
            records.write(record.withResult(result.get()));
            removeOtherFinishedRecords(record);
        } catch (IOException e) {
            LOG.warn(
                    "cannot record the result of the hook for {}, so it will run again when the node starts: {}",
                    record.target(),
                    e.toString());
        }
        notifyIfSucceeded(record, result.get());
        slot.current.listener().accept(result.get());
        Job next = slot.next;
        if (next == null) {
            slots.remove(record.target());
        } else {
            slot.current = next;
            slot.next = null;
            begin(next);
        }
        if (++runsSinceSweep == RUNS_PER_SWEEP) {
            runsSinceSweep = 0;
            sweepOrphanedRecords();
        }
    }

    /** Removes the finished records whose files were gone at the previous sweep too. The delay leaves time to report their results. */
    private void sweepOrphanedRecords() {
        Map<Boolean, Set<HookRecord>> byWasOrphanBefore = records.all().stream()
                .filter(record ->
                        record.result().isPresent() && !Files.exists(record.path(), LinkOption.NOFOLLOW_LINKS))
                .collect(Collectors.partitioningBy(orphansOfLastSweep::contains, Collectors.toSet()));
        byWasOrphanBefore.getOrDefault(true, Set.of()).forEach(records::remove);
        orphansOfLastSweep = byWasOrphanBefore.getOrDefault(false, Set.of());
    }

    private void notifyIfSucceeded(HookRecord record, HookRun result) {
        if (result.succeeded() && !record.version().isEmpty()) {
            successListener.accept(record.path(), record.version());
        }
    }

    private static void log(HookRecord record, HookRun result) {
        if (result.succeeded()) {
            LOG.info("the hook for {} succeeded", record.target());
        } else {
            LOG.warn("the hook for {} failed (exit code {}): {}", record.target(), result.exitCode(), result.output());
        }
    }
}
