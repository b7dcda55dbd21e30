package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionHistory.Verdict;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.receive.Activation.Change;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.VersionMetadata;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies one release, rollback or supply to this member's versions of a directory, as {@link VersionHistory} decides.
 * Blocking; any thread.
 */
record VersionActivator(Versions versions, TransferHeader header, Activation.Listener listener, InstantSource clock) {
    static VersionId rollbackVersionOf(TransferHeader rollback) {
        TransferKind.Rollback kind = TransferKind.Rollback.of(rollback);
        return new VersionId(kind.directory().version(), kind.target().content());
    }

    /**
     * Compares the transfer's stamp with that of the last applied release or rollback.
     *
     * @return whether this same transfer has already taken effect
     * @throws StoreException if a later release or rollback has taken effect, or the stamp is implausible
     */
    boolean isRepeat(VersionHistory history) throws StoreException {
        if (!ReleaseClock.isPlausible(header.stamp().millis(), clock.millis())) {
            throw StoreException.nameRefused("the timestamp " + header.stamp().millis() + " from "
                    + header.id().source() + " is implausible; check the clock of that node");
        }
        Verdict verdict = history.judge(header.stamp());
        if (verdict == Verdict.SUPERSEDED) {
            throw StoreException.nameRefused("superseded by a later release or rollback ("
                    + history.applied().transfer() + "); run the command again to make this version current");
        }
        return verdict == Verdict.REPEAT;
    }

    /** Notifies the listener of a repeated release, and returns the exception that refuses a second copy. */
    StoreException reportRepeatAndRefuse() throws IOException {
        reportRepeat();
        return StoreException.nameRefused(versions.target() + " was received earlier and has been modified since");
    }

    private void reportRepeat() throws IOException {
        StoredVersion current = versions.get(versions.history().currentNumber());
        notifyListener(current.files(), current.metadata().id(), Change.REPEAT, List.of(), Optional.empty());
    }

    private void notifyListener(Path files, VersionId id, Change change, List<String> senders, Optional<String> damage)
            throws StoreException {
        listener.activating(new Activation(versions.target(), files, id.text(), change, senders, damage));
    }

    /** Stores a copy that has just arrived, without making it current. */
    StoredVersion store(Path copyDirectory, VersionMetadata metadata) throws IOException {
        listener.storing(metadata.id());
        versions.computeMissingContentIds(metadata.version());
        synchronized (versions.lock()) {
            versions.requireNameUsable();
            return versions.add(copyDirectory, metadata);
        }
    }

    /** Stores a copy that has just arrived, and makes it current. Throws for a repeat or a superseded release. */
    StoredVersion storeAndActivate(Path copyDirectory, VersionMetadata metadata) throws IOException {
        versions.computeMissingContentIds(metadata.version());
        synchronized (versions.lock()) {
            versions.requireNameUsable();

            VersionHistory history = versions.history();
            if (isRepeat(history)) {
                throw reportRepeatAndRefuse();
            }
            VersionHistory next = history.withRelease(metadata.asVersion(versions.nextNumber(), clock.millis()));
            notifyListener(Versions.filesIn(copyDirectory), metadata.id(), Change.SWITCH, List.of(), Optional.empty());
            StoredVersion version = versions.add(copyDirectory, withPredecessorFrom(metadata, next));
            versions.activate(version, next);
            return version;
        }
    }

    /** Activates a stored copy that the caller has found identical to what was sent. A repeat is only reported. */
    void activateStoredCopy(StoredVersion stored) throws IOException {
        if (isRepeat(versions.history())) {
            reportRepeat();
            return;
        }
        VersionMetadata metadata = VersionMetadata.of(
                header,
                ContentId.of(stored, versions.opener()),
                stored.metadata().entries(),
                stored.metadata().withOwners());
        synchronized (versions.lock()) {
            VersionHistory history = versions.history();
            if (isRepeat(history)) {
                reportRepeat();
                return;
            }
            VersionHistory next = history.withRelease(metadata.asVersion(stored.number(), clock.millis()));
            notifyListener(stored.files(), metadata.id(), changeTo(stored, history), List.of(), Optional.empty());
            versions.rewriteMetadata(stored, withPredecessorFrom(metadata, next));
            versions.activate(stored, next);
        }
    }

    private static VersionMetadata withPredecessorFrom(VersionMetadata metadata, VersionHistory next) {
        return metadata.withIds(metadata.content(), next.current().flatMap(VersionCopy::replaced));
    }

    private static Change changeTo(StoredVersion version, VersionHistory history) {
        return version.number() == history.currentNumber() ? Change.NONE : Change.SWITCH;
    }

    /**
     * Finds and reserves the stored copy of a rollback's version; empty if there is none. Throws if several versions
     * match.
     */
    Optional<StoredVersion> findRollbackTarget() throws IOException {
        VersionId id = rollbackVersionOf(header);
        long sameManifestCount = versions.history().versions().stream()
                .filter(version -> version.id().manifest().equals(id.manifest()))
                .count();
        if (id.isExact() || sameManifestCount > 1) {
            versions.computeMissingContentIds(id.manifest());
        }
        if (versions.history().isAmbiguous(id)) {
            throw StoreException.nameRefused(
                    "several versions differ only in their contents, and the rollback does not tell them apart;"
                            + " send the directory again");
        }
        return versions.findAndReserve(id);
    }

    StoredVersion requireRollbackTarget() throws IOException {
        return findRollbackTarget()
                .orElseThrow(() -> StoreException.nameRefused("this member does not have version "
                        + rollbackVersionOf(header).shortText() + " of " + header.fileName()
                        + "; send the directory again"));
    }

    /** Verifies the version of a rollback and makes it current. A modified copy is activated too, because this member has no better one. */
    void rollBack() throws IOException {
        versions.requireNameUsable();
        isRepeat(versions.history()); // Throws early if the rollback is superseded.
        StoredVersion target = requireRollbackTarget();
        Optional<String> damage = Integrity.findDamage(target, versions.opener());
        synchronized (versions.lock()) {
            VersionHistory history = versions.history();
            boolean isRepeat = isRepeat(history);
            List<String> senders = Stream.concat(history.current().stream(), Stream.of(target.asVersion()))
                    .map(version -> version.released().sender())
                    .toList();
            notifyListener(
                    target.files(),
                    target.metadata().id(),
                    isRepeat ? Change.REPEAT : changeTo(target, history),
                    senders,
                    damage);
            if (!isRepeat) {
                versions.activate(target, history.withRollback(target.asVersion(), header.stamp(), clock.millis()));
            }
        }
    }
}
