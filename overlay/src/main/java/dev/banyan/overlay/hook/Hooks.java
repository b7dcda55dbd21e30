package dev.banyan.overlay.hook;

import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operator's hook for the content that one node receives. Runs for the same name never overlap. If several versions arrive during
 * a run, the hook runs once more, for the newest. If the node stops before a run for committed content has finished, the hook runs again at
 * the next start.
 *
 * <p>Any thread, unless a method states otherwise.
 */
public final class Hooks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Hooks.class);
    /** Runs at a time, each for a name of its own. */
    private static final int RUNS_MAX = 4;
    /** Programs of deployments at a time. They have threads of their own, so that hooks that hang delay no health check or rollback. */
    private static final int DEPLOYED_RUNS_MAX = 1024;

    /** Names for which the program runs or is to run. */
    private static final int NAMES_MAX = 1000;

    /** After so many runs, the records of deleted files are swept. */
    static final int SWEEP_EVERY = 64;

    private static final Duration IDLE = Duration.ofSeconds(10);
    /** More than it takes to end a program that does not heed SIGTERM. */
    private static final Duration STOP_TIME = Duration.ofSeconds(10);

    /** The time limit for one run of a health check. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    private final HookSettings settings;
    private final HookRecords notes;
    private final BiConsumer<Path, String> succeeded;
    /** Decides who has its turn; the only thread for {@link #turns}. */
    private final ThreadPoolExecutor desk;

    private final ThreadPoolExecutor runs;
    private final ThreadPoolExecutor deployedRuns;
    private final Map<String, Turn> turns = new HashMap<>();
    /** The commits whose transfers have yet to report, oldest first; one per running transfer. Only for {@link #desk}. */
    private final List<Owed> unreported = new ArrayList<>();

    private int runsSinceSweep;
    private Set<HookRecord> orphans = Set.of();
    private final Set<HookProcess> running = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;
    private volatile boolean abandoned;

    /** @param told hears how it has ended; must not block */
    private record Job(HookRecord note, Consumer<HookRun> told, Optional<Invocation> deployed) {
        Job(HookRecord note, Consumer<HookRun> told) {
            this(note, told, Optional.empty());
        }

        boolean isOfSameTransfer(Job other) {
            return note.transfer().equals(other.note.transfer());
        }
    }

    /** Who runs for a name, and who is next. */
    private static final class Turn {
        private Job now;
        private @Nullable Job next;

        Turn(Job now) {
            this.now = now;
        }
    }

    /** What is to be run when something has its name: {@link Hooks#owe} gives it. */
    public static final class Owed {
        private final HookRecord note;
        /** Whether a later send of the name has reported first. Only for the desk. */
        private boolean overtaken;

        private Owed(HookRecord note) {
            this.note = note;
        }
    }

    /**
     * Uses no thread before something arrives.
     *
     * @param directory for notes of what is owed; made when it is needed
     * @param node names its threads
     * @param succeeded is told the name and version of a directory for which the hook has succeeded, perhaps repeatedly; may block
     */
    public Hooks(HookSettings settings, Path directory, String node, BiConsumer<Path, String> succeeded) {
        this.succeeded = succeeded;
        this.settings = settings;
        this.notes = new HookRecords(directory);
        this.desk = threads(1, "banyan-" + node + "-hooks");
        this.runs = threads(RUNS_MAX, "banyan-" + node + "-hook");
        this.deployedRuns = new ThreadPoolExecutor(
                0,
                DEPLOYED_RUNS_MAX,
                2 * IDLE.toSeconds(),
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                runs.getThreadFactory(),
                (task, full) -> runs.execute(task));
    }

    /** Goes on with what an earlier life of the node owed. Once, before anything arrives. */
    public void resume() {
        desk.execute(this::runWhatIsOwed);
    }

    private static ThreadPoolExecutor threads(int count, String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count,
                count,
                IDLE.toSeconds(),
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                // A node that stops goes on with it at its next start.
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    private void runWhatIsOwed() {
        for (HookRecord note : notes.all()) {
            if (note.result().isPresent()) {
                if (!Files.exists(note.path(), LinkOption.NOFOLLOW_LINKS)) {
                    notes.remove(note);
                }
                // Older nodes recorded the success nowhere else.
                recordSuccess(note, note.result().get());
                continue;
            }
            if (!note.run().isEmpty()) {
                HookProcesses.end(note.run(), Stream.empty());
            }
            if (note.transfer().startsWith(HookRecord.DEPLOYMENT)) {
                // The deployment runs it again, unless it has been aborted meanwhile.
                notes.remove(note);
            } else if (note.hasItsName() && settings.isStartedBy(note.source())) {
                arrive(new Job(note, how -> {}));
            } else {
                LOG.warn(
                        "dropping the unfinished hook for {} from {}: {}",
                        note.target(),
                        note.source(),
                        note.hasItsName()
                                ? "banyan.receive no longer enables it for this source"
                                : "the path has since been replaced");
                notes.remove(note);
            }
        }
    }

    /** Whether the program runs for what comes with that header. */
    public boolean areStartedBy(TransferHeader header) {
        return header.kind().runsHooks() && areStartedBy(header.source().name());
    }

    /** Whether the program runs for what that node sends. */
    public boolean areStartedBy(String sender) {
        return settings.isStartedBy(sender);
    }

    /**
     * Notes that the program is to run for what is about to get its name. Blocking.
     *
     * @param what gets the name, wherever it is by now
     * @param version ID of a directory's version; empty for a file
     * @param wasThere whether it had the name before it was sent; then the program does not run if it has worked for it
     * @throws StoreException if that cannot be noted, so that it might be forgotten
     */
    public Owed owe(TransferHeader header, Path target, Path what, String version, boolean wasThere)
            throws StoreException {
        try {
            HookRecord note =
                    HookRecord.owed(header.id().toString(), header.source().name(), target, what, version, wasThere);
            Optional<HookRecord> known = recorded(note);
            if (known.isEmpty()) {
                notes.write(note);
            }
            Owed owed = new Owed(known.orElse(note));
            desk.execute(() -> {
                unreported.removeIf(other -> other.note.transfer().equals(note.transfer())
                        && other.note.target().equals(note.target()));
                unreported.add(owed);
            });
            return owed;
        } catch (IOException e) {
            throw StoreException.of("record the pending hook for", target, e);
        }
    }

    private Optional<HookRecord> recorded(HookRecord note) {
        return notes.find(note.target(), note.transfer()).filter(earlier -> earlier.inode() == note.inode());
    }

    /**
     * Runs the hook for a deployed version that is current, unless that run has a recorded result. Blocks briefly.
     *
     * @param run identifies the run across restarts
     * @param what the directory or file to which the name points
     * @param told as for {@link #run}
     */
    public void runDeployed(String run, Invocation invocation, Path what, Consumer<HookRun> told) throws IOException {
        HookRecord note = HookRecord.owed(
                HookRecord.DEPLOYMENT + run, invocation.source, invocation.target, what, invocation.version, false);
        Job job = new Job(recorded(note).orElse(note), told, Optional.of(invocation));
        desk.execute(() -> arrive(job));
    }

    /**
     * Runs a health check once.
     *
     * @param told receives the result, unless the node stops first; must not block
     */
    public void check(List<String> command, Invocation invocation, Consumer<HookRun> told) {
        deployedRuns.execute(() -> runOnce(
                        HookProcess.Role.HEALTH_CHECK,
                        command,
                        invocation,
                        UUID.randomUUID().toString())
                .ifPresent(told));
    }

    /** Runs another hook of a deployment. If the node dies, its next start ends the hook. The result is reported as for {@link #check}. */
    public void runLifecycle(List<String> command, Invocation invocation, Consumer<HookRun> told) {
        String run = UUID.randomUUID().toString();
        HookRecord note = new HookRecord(
                HookRecord.FORMAT,
                invocation.target.toString(),
                HookRecord.DEPLOYMENT + run,
                invocation.source,
                invocation.version,
                0,
                false,
                run,
                Optional.empty());
        // Through the desk, which ends the hooks of the previous start first.
        desk.execute(() -> deployedRuns.execute(() -> {
            writeIfPossible(note);
            runOnce(HookProcess.Role.HOOK, command, invocation, run).ifPresent(result -> {
                notes.remove(note);
                told.accept(result);
            });
        }));
    }

    private Optional<HookRun> runOnce(HookProcess.Role role, List<String> command, Invocation invocation, String run) {
        try {
            Duration timeout = role == HookProcess.Role.HOOK ? settings.timeout() : CHECK_TIMEOUT;
            return execute(
                    new HookProcess(role, command, environment(invocation, run), timeout, invocation::isCancelled));
        } catch (IOException e) {
            return Optional.of(HookRun.failed("it did not run: " + e, List.of()));
        }
    }

    /** It did not get its name. */
    public void forget(Owed owed) {
        desk.execute(() -> drop(owed));
    }

    private void drop(Owed owed) {
        unreported.remove(owed);
        notes.remove(owed.note);
    }

    /**
     * It has its name: runs the program when it has its turn.
     *
     * @param told hears how that has ended, on a thread of the hooks; must not block
     */
    public void run(Owed owed, Consumer<HookRun> told) {
        desk.execute(() -> committed(owed, told));
    }

    /** As {@link #run} if it has its name, and otherwise as {@link #forget}. While the node stops, the run stays pending. */
    public void runIfCommitted(Owed owed, Consumer<HookRun> told) {
        desk.execute(() -> {
            if (owed.note.hasItsName()) {
                committed(owed, told);
            } else {
                drop(owed);
            }
        });
    }

    /** The inode does not show every later send: one with the same content keeps it, and the file system reuses it. */
    private void committed(Owed owed, Consumer<HookRun> told) {
        unreported.subList(0, Math.max(0, unreported.indexOf(owed))).stream()
                .filter(earlier -> earlier.note.target().equals(owed.note.target()))
                .forEach(earlier -> earlier.overtaken = true);
        unreported.remove(owed);
        Job job = new Job(owed.note, told);
        if (owed.overtaken) {
            skip(job);
        } else {
            arrive(job);
        }
    }

    /**
     * Reports the run for a transfer that was finished earlier, without starting another one.
     *
     * @param last what is otherwise known of that run
     * @param told as for {@link #run}
     */
    public void report(String target, String transfer, HookRun last, Consumer<HookRun> told) {
        desk.execute(() -> {
            Optional<HookRecord> note = notes.find(target, transfer);
            Turn turn = turns.get(target);
            Job waiting = note.map(known -> new Job(known, told)).orElse(null);
            if (waiting != null && turn != null && turn.now.isOfSameTransfer(waiting)) {
                turn.now = new Job(turn.now.note(), told);
            } else if (waiting != null && turn != null && turn.next != null && turn.next.isOfSameTransfer(waiting)) {
                turn.next = waiting;
            } else {
                HookRun unfinished =
                        HookRun.failed("the node stopped before the hook finished; send the file again", List.of());
                told.accept(note.flatMap(HookRecord::result).orElse(last.over() ? last : unfinished));
            }
        });
    }

    private void arrive(Job job) {
        String target = job.note().target();
        Turn turn = turns.get(target);
        if (job.note().isReplacedVersion()) {
            // Transfers report on threads of their own, so an earlier version can arrive here after a later one.
            skip(job);
        } else if (turn == null && turns.size() >= NAMES_MAX) {
            notes.remove(job.note());
            tell(
                    job,
                    HookRun.failed(
                            "the hook queue is full (" + NAMES_MAX + " other names are waiting); send it again",
                            List.of()));
        } else if (turn == null) {
            turns.put(target, new Turn(job));
            begin(job);
        } else if (turn.now.isOfSameTransfer(job)) {
            turn.now = new Job(turn.now.note(), job.told());
        } else {
            Job skipped = turn.next;
            turn.next = job;
            if (skipped != null && !skipped.isOfSameTransfer(job)) {
                skip(skipped);
            }
        }
    }

    private void skip(Job job) {
        notes.remove(job.note());
        tell(job, HookRun.failed("another version arrived before the hook could run", List.of()));
    }

    private void begin(Job job) {
        HookRecord note = job.note();
        if (stopping) {
            ended(note, Optional.empty());
        } else {
            (job.deployed().isPresent() ? deployedRuns : runs).execute(() -> {
                Optional<HookRun> how = work(note, job.deployed());
                desk.execute(() -> ended(note, how));
            });
        }
    }

    /** @return how it has ended; empty if it is owed still */
    private Optional<HookRun> work(HookRecord note, Optional<Invocation> deployed) {
        Optional<HookRun> known = known(note);
        if (known.isPresent() || stopping) {
            return known;
        }
        String run = UUID.randomUUID().toString();
        Invocation invocation =
                deployed.orElseGet(() -> new Invocation(note.source(), note.path(), note.version(), Map.of()));
        try {
            if (deployed.isPresent()) {
                writeIfPossible(note.begun(run));
            } else {
                notes.write(note.begun(run));
            }
            // What has worked before is undone by this run, perhaps.
            removeOthersThatHaveEnded(note);
            HookProcess process = new HookProcess(
                    HookProcess.Role.HOOK,
                    settings.command(),
                    environment(invocation, run),
                    settings.timeout(),
                    invocation::isCancelled);
            LOG.info("running the hook for {} from {}", note.target(), note.source());
            Optional<HookRun> result = execute(process);
            result.ifPresent(how -> log(note, how));
            return result;
        } catch (IOException e) {
            HookRun failure = HookRun.failed("the hook did not run: " + e, List.of());
            log(note, failure);
            return Optional.of(failure);
        }
    }

    /** A deployment repeats an unfinished run on its own, and its rollback must work on a full disk. */
    private void writeIfPossible(HookRecord note) {
        try {
            notes.write(note);
        } catch (IOException e) {

            LOG.warn("cannot record the hook for {}; running it nevertheless: {}", note.target(), e.toString());
        }
    }

    private Optional<HookRun> execute(HookProcess process) {
        running.add(process);
        if (stopping) {
            process.stop();
        }
        try {
            return process.run();
        } finally {
            running.remove(process);
        }
    }

    private void removeOthersThatHaveEnded(HookRecord note) {
        notes.of(note.target()).stream()
                .filter(other -> other.result().isPresent() && !other.transfer().equals(note.transfer()))
                .forEach(notes::remove);
    }

    /** How it has ended for this very transfer, or has worked for what was here and has not changed. */
    private Optional<HookRun> known(HookRecord note) {
        if (note.result().isPresent() || !note.wasThere() || note.inode() == 0) {
            return note.result();
        }
        return notes.of(note.target()).stream()
                .filter(earlier -> earlier.inode() == note.inode())
                .flatMap(earlier -> earlier.result().stream())
                .filter(HookRun::worked)
                .findFirst();
    }

    private static Map<String, String> environment(Invocation invocation, String run) throws IOException {
        Map<String, String> variables = new HashMap<>();
        variables.put("BANYAN_NAME", String.valueOf(invocation.target.getFileName()));
        variables.put("BANYAN_PATH", invocation.target.toString());
        variables.put("BANYAN_DIGEST", invocation.version.isEmpty() ? digest(invocation.target) : invocation.version);
        variables.put("BANYAN_SOURCE", invocation.source);
        variables.put(HookProcesses.VARIABLE, run);
        variables.putAll(invocation.variables);
        return variables;
    }

    /** As {@code sha256sum} prints it. */
    private static String digest(Path file) throws IOException {
        MessageDigest digest = Sha256.create();
        try (InputStream in = Files.newInputStream(file);
                OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
            in.transferTo(out);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private void ended(HookRecord note, Optional<HookRun> how) {
        Turn turn = turns.get(note.target());
        if (abandoned || turn == null) {
            return;
        }
        if (how.isEmpty()) {
            tell(
                    turn.now,
                    HookRun.failed(
                            "the node stopped while the hook was running; it will run again when the node starts",
                            List.of()));
            return;
        }
        try {
            notes.write(note.ended(how.get()));
            removeOthersThatHaveEnded(note);
        } catch (IOException e) {
            LOG.warn(
                    "cannot record the result of the hook for {}, so it will run again when the node starts: {}",
                    note.target(),
                    e.toString());
        }
        recordSuccess(note, how.get());
        tell(turn.now, how.get());
        Job next = turn.next;
        if (next == null) {
            turns.remove(note.target());
        } else {
            turn.now = next;
            turn.next = null;
            begin(next);
        }
        if (++runsSinceSweep == SWEEP_EVERY) {
            runsSinceSweep = 0;
            sweep();
        }
    }

    /** Removes the finished records whose files were gone at the previous sweep too, when their results were long reported. */
    private void sweep() {
        Map<Boolean, Set<HookRecord>> byAge = notes.all().stream()
                .filter(note -> note.result().isPresent() && !Files.exists(note.path(), LinkOption.NOFOLLOW_LINKS))
                .collect(Collectors.partitioningBy(orphans::contains, Collectors.toSet()));
        byAge.getOrDefault(true, Set.of()).forEach(notes::remove);
        orphans = byAge.getOrDefault(false, Set.of());
    }

    private void recordSuccess(HookRecord note, HookRun how) {
        if (how.worked() && !note.version().isEmpty()) {
            succeeded.accept(note.path(), note.version());
        }
    }

    private static void log(HookRecord note, HookRun how) {
        if (how.worked()) {
            LOG.info("the hook for {} succeeded", note.target());
        } else {
            LOG.warn("the hook for {} failed (exit code {}): {}", note.target(), how.exitCode(), how.output());
        }
    }

    private static void tell(Job job, HookRun how) {
        job.told().accept(how);
    }

    /** Ends what runs, which is owed from then on. Blocking, some seconds at most. */
    @Override
    public void close() {
        stopping = true;
        running.forEach(HookProcess::stop);
        end(runs);
        end(deployedRuns);
        end(desk);
    }

    /** The node dies: leaves alone what runs. */
    public void abandon() {
        abandoned = true;
        stopping = true;
        running.forEach(HookProcess::abandon);
        end(runs);
        end(deployedRuns);
        end(desk);
    }

    private static void end(ThreadPoolExecutor threads) {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(STOP_TIME.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("hooks did not stop within {}", Durations.text(STOP_TIME));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
