package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.History;
import dev.banyan.overlay.files.release.core.History.Verdict;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import dev.banyan.overlay.files.release.core.Version;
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

/** Applies one release or rollback to this member's stored versions of a directory, as {@link History} decides. Blocking; any thread. */
record Activations(Versions versions, TransferHeader header, Activation.Listener listener, InstantSource clock) {
    static VersionId targetOf(TransferHeader rollback) {
        TransferKind.Rollback kind = TransferKind.Rollback.of(rollback);
        return new VersionId(kind.directory().version(), kind.target().content());
    }

    /**
     * Compares the transfer's stamp with that of the last applied release or rollback.
     *
     * @return whether this transfer took effect earlier
     * @throws StoreException if a later release or rollback has taken effect
     */
    boolean isRepeat(History history) throws StoreException {
        if (!ReleaseClock.isPlausible(header.stamp().millis(), clock.millis())) {
            throw StoreException.refused("the timestamp " + header.stamp().millis() + " from "
                    + header.id().source() + " is implausible; check the clock of that node");
        }
        Verdict verdict = history.judge(header.stamp());
        if (verdict == Verdict.SUPERSEDED) {
            throw StoreException.refused("superseded by a later release or rollback ("
                    + history.applied().transfer() + "); run the command again to make this version current");
        }
        return verdict == Verdict.REPEAT;
    }

    /** Reports a release that took effect earlier, and returns the exception that stops a second copy from being stored. */
    StoreException repeated() throws IOException {
        reportRepeat();
        return StoreException.refused(versions.target() + " was received earlier and has been modified since");
    }

    private void reportRepeat() throws IOException {
        StoredVersion current = versions.get(versions.history().currentNumber());
        report(current.files(), current.metadata().id(), Change.REPEAT, List.of(), Optional.empty());
    }

    private void report(Path files, VersionId id, Change change, List<String> senders, Optional<String> damage)
            throws StoreException {
        listener.activating(new Activation(versions.target(), files, id.text(), change, senders, damage));
    }

    /** Stores a copy that has just arrived, without making it current. */
    StoredVersion store(Path holder, VersionMetadata metadata) throws IOException {
        listener.storing(metadata.id());
        versions.identify(metadata.version());
        synchronized (versions.lock()) {
            versions.requireName();
            return versions.add(holder, metadata);
        }
    }

    /** Stores a copy that has just arrived, and makes it current. */
    StoredVersion release(Path holder, VersionMetadata metadata) throws IOException {
        versions.identify(metadata.version());
        synchronized (versions.lock()) {
            versions.requireName();

            History history = versions.history();
            if (isRepeat(history)) {
                throw repeated();
            }
            History next = history.release(metadata.asVersion(versions.nextNumber(), clock.millis()));
            report(Versions.filesIn(holder), metadata.id(), Change.SWITCH, List.of(), Optional.empty());
            StoredVersion version = versions.add(holder, recorded(metadata, next));
            versions.activate(version, next);
            return version;
        }
    }

    /** Makes a stored copy current that has proved identical to what was sent. */
    void releaseAgain(StoredVersion stored) throws IOException {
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
            History history = versions.history();
            if (isRepeat(history)) {
                reportRepeat();
                return;
            }
            History next = history.release(metadata.asVersion(stored.number(), clock.millis()));
            report(stored.files(), metadata.id(), changeTo(stored, history), List.of(), Optional.empty());
            versions.rewrite(stored, recorded(metadata, next));
            versions.activate(stored, next);
        }
    }

    private static VersionMetadata recorded(VersionMetadata metadata, History next) {
        return metadata.with(metadata.content(), next.current().flatMap(Version::replaced));
    }

    private static Change changeTo(StoredVersion version, History history) {
        return version.number() == history.currentNumber() ? Change.NONE : Change.SWITCH;
    }

    /** The stored copy of a rollback's version; empty if there is none. */
    Optional<StoredVersion> findTarget() throws IOException {
        VersionId id = targetOf(header);
        long alike = versions.history().versions().stream()
                .filter(version -> version.id().manifest().equals(id.manifest()))
                .count();
        if (id.isExact() || alike > 1) {
            versions.identify(id.manifest());
        }
        if (versions.history().isAmbiguous(id)) {
            throw StoreException.refused(
                    "several versions differ only in their contents, and the rollback does not tell them apart;"
                            + " send the directory again");
        }
        return versions.take(id);
    }

    StoredVersion requireTarget() throws IOException {
        return findTarget()
                .orElseThrow(() -> StoreException.refused("this member does not have version "
                        + targetOf(header).shortText() + " of " + header.fileName() + "; send the directory again"));
    }

    /** Verifies the version of a rollback and makes it current. A modified copy is activated too, because this member has no better one. */
    void rollBack() throws IOException {
        versions.requireName();
        isRepeat(versions.history());
        StoredVersion target = requireTarget();
        Optional<String> damage = Integrity.damage(target, versions.opener());
        synchronized (versions.lock()) {
            History history = versions.history();
            boolean isRepeat = isRepeat(history);
            List<String> senders = Stream.concat(history.current().stream(), Stream.of(target.asVersion()))
                    .map(version -> version.released().sender())
                    .toList();
            report(
                    target.files(),
                    target.metadata().id(),
                    isRepeat ? Change.REPEAT : changeTo(target, history),
                    senders,
                    damage);
            if (!isRepeat) {
                versions.activate(target, history.rollBack(target.asVersion(), header.stamp(), clock.millis()));
            }
        }
    }
}
