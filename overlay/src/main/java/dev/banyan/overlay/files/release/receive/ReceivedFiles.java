package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.core.FileOrder;
import dev.banyan.overlay.files.release.core.FileOrder.Outcome;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Lets a node commit each transfer of a single file at most once, and not at all if a later transfer supersedes it. {@link FileOrder}
 * decides; this class stores the outcome of each transfer, so that the decisions survive a restart. Thread-safe.
 */
public final class ReceivedFiles {
    /** The number of outcomes that are kept: far more than the transfers that are on offer at once. */
    static final int OUTCOMES_MAX = 1024;

    private static final int NAME_LOCKS = 64;

    private final Optional<OutcomeStore> outcomeStore;
    private final StoredClock clock;
    private final Executor disk;
    /** Chosen by a hash of the file's path, and held during disk work for it. Taken before this object's lock. */
    private final List<Object> nameLocks =
            Stream.generate(Object::new).limit(NAME_LOCKS).toList();

    // Guarded by the lock of this object, which is never held during disk work.
    private final FileOrder order;
    private final Map<FileOrder.Key, HookRun> hookRuns = new HashMap<>();
    /** The superseded transfers whose outcome has not been written yet; a subset of those that have an outcome. */
    private final Set<FileOrder.Key> unwritten = new HashSet<>();

    private long lastOutcomeNumber;

    /**
     * Reads the stored outcomes and clock reading. Blocking.
     *
     * @param directory stores the outcomes and the clock, and is created when needed; if empty, they last only as long as the process
     * @param disk writes the outcomes and clock readings that arise on an event loop; may drop a task
     */
    public ReceivedFiles(Optional<Path> directory, Executor disk) {
        this(directory, disk, OUTCOMES_MAX);
    }

    ReceivedFiles(Optional<Path> directory, Executor disk, int outcomesMax) {
        this.outcomeStore = directory.map(OutcomeStore::new);
        this.clock = new StoredClock(directory, disk, InstantSource.system());
        this.disk = disk;
        this.order = new FileOrder(outcomesMax);
        for (StoredOutcome storedOutcome : outcomeStore.map(OutcomeStore::load).orElse(List.of())) {
            order.record(storedOutcome.key(), storedOutcome.outcome());
            Optional.ofNullable(storedOutcome.hook()).ifPresent(run -> hookRuns.put(storedOutcome.key(), run));
            lastOutcomeNumber = storedOutcome.number();
        }
    }

    /** The logical clock: the highest stamp of any known file, release or rollback. Stored beside the outcomes. */
    public StoredClock clock() {
        return clock;
    }

    /** Records that a file is offered to this member, until {@link Delivery#offerEnded}. Does not block. */
    public Delivery announced(String group, Path directory, TransferHeader header) {
        // The file name is not validated yet, so append it as text instead of resolving it as a path.
        FileOrder.Key key = new FileOrder.Key(
                header.id().toString(), directory.toAbsolutePath().normalize() + File.separator + header.fileName());
        List<FileOrder.Key> superseded;
        synchronized (this) {
            superseded = order.recordAnnouncement(key, group, header.stamp().millis());
            unwritten.addAll(superseded);
        }
        superseded.forEach(earlier -> disk.execute(() -> storeAndEvict(earlier)));
        return new Delivery(key);
    }

    private synchronized Optional<Outcome> outcome(FileOrder.Key key) {
        return order.outcome(key);
    }

    private Object lockOf(FileOrder.Key key) {
        return nameLocks.get(Math.floorMod(key.target().hashCode(), NAME_LOCKS));
    }

    /** Stores the current outcome of a transfer, and deletes the oldest outcomes if there are too many. */
    private void storeAndEvict(FileOrder.Key key) {
        write(key);
        List<FileOrder.Key> evicted;
        synchronized (this) {
            evicted = order.evict();
            evicted.forEach(hookRuns::remove);
            evicted.forEach(unwritten::remove);
        }
        outcomeStore.ifPresent(store -> evicted.forEach(store::delete));
    }

    private void write(FileOrder.Key key) {
        synchronized (lockOf(key)) {
            synchronized (this) {
                unwritten.remove(key);
            }
            outcomeStore.ifPresent(store -> storedOutcome(key).ifPresent(store::write));
        }
    }

    private synchronized List<FileOrder.Key> unwrittenFor(String target) {
        return unwritten.stream().filter(key -> key.target().equals(target)).toList();
    }

    private synchronized Optional<StoredOutcome> storedOutcome(FileOrder.Key key) {
        return order.outcome(key)
                .map(outcome -> new StoredOutcome(
                        StoredOutcome.FORMAT,
                        ++lastOutcomeNumber,
                        key.transfer(),
                        key.target(),
                        outcome.supersededBy(),
                        outcome.fingerprint(),
                        hookRuns.get(key)));
    }

    /** The size, modification time and permissions of a regular file; empty for anything else. */
    private static String fingerprint(String target) {
        try {
            Path file = Path.of(target);
            BasicFileAttributes attributes =
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isRegularFile()
                    ? attributes.size() + " " + attributes.lastModifiedTime() + " " + Permissions.of(file)
                    : "";
        } catch (IOException | InvalidPathException e) {
            return "";
        }
    }

    /**
     * One transfer of a file to this member. If the member has finished this transfer before, the transfer is allowed
     * only while the file is unmodified, so that the member can verify the file and serve it to others.
     */
    public final class Delivery implements CommitGuard {
        private final FileOrder.Key key;
        private final AtomicBoolean hasEnded = new AtomicBoolean();
        private volatile boolean repeat;
        private volatile boolean hookDue;

        private Delivery(FileOrder.Key key) {
            this.key = key;
        }

        @Override
        public void checkAllowed() throws StoreException {
            synchronized (lockOf(key)) {
                requireCommittable(true);
            }
        }

        @Override
        public void commit(boolean keepsExisting, Step step) throws IOException {
            synchronized (lockOf(key)) {
                requireCommittable(keepsExisting);
                // The background write may be pending or dropped. Without it, a superseded transfer could replace this
                // file after a restart.
                unwrittenFor(key.target()).forEach(ReceivedFiles.this::write);
                step.run();
                Outcome finished = new Outcome("", fingerprint(key.target()));
                synchronized (ReceivedFiles.this) {
                    order.record(key, finished);
                    if (hookDue) {
                        hookRuns.put(key, HookRun.IN_PROGRESS);
                    }
                }
                storeAndEvict(key);
            }
        }

        private void requireCommittable(boolean mayMatchExistingFile) throws StoreException {
            Outcome outcome = outcome(key).orElse(null);
            if (outcome == null) {
                if (outcomeStore.isPresent() && outcomeStore.get().has(key)) {
                    throw StoreException.nameRefused(
                            key.target()
                                    + " is left as it is, because the stored outcome of this transfer is damaged or unreadable; check the disk, and send the file again");
                }
                return;
            }
            if (!outcome.isFinished()) {
                throw StoreException.nameRefused("superseded by a later send (" + outcome.supersededBy()
                        + "); run the command again to deliver this file");
            }
            repeat = true;
            String currentFingerprint = fingerprint(key.target());
            if (!mayMatchExistingFile
                    || currentFingerprint.isEmpty()
                    || !currentFingerprint.equals(outcome.fingerprint())) {
                throw StoreException.nameRefused(key.target() + " was received earlier and is left as it is");
            }
        }

        /** Whether this member finished the transfer earlier; valid after {@link #checkAllowed} or {@link #commit}. */
        public boolean isRepeat() {
            return repeat;
        }

        public String target() {
            return key.target();
        }

        /** Records that a hook will run for the file. Call within the step of {@link #commit}. */
        public void markHookDue() {
            hookDue = true;
        }

        /** The last known state of the file's hook; empty if none was due. */
        public Optional<HookRun> hook() {
            synchronized (ReceivedFiles.this) {
                return Optional.ofNullable(hookRuns.get(key));
            }
        }

        /** Stores the result of the hook, so that it is still known if the file is later modified or removed. Blocking. */
        public void hookEnded(HookRun run) {
            HookRun before;
            synchronized (ReceivedFiles.this) {
                before = hookRuns.replace(key, run);
            }
            if (!run.equals(before)) {
                write(key);
            }
        }

        /** Records that the transfer is no longer on offer. Does not block. */
        public void offerEnded() {
            synchronized (ReceivedFiles.this) {
                // A repeated call must not end a new offer of the same transfer.
                if (!hasEnded.getAndSet(true)) {
                    order.recordOfferEnded(key);
                }
            }
        }
    }
}
