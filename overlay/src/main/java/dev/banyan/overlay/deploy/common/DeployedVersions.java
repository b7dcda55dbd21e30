package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Lineage;
import dev.banyan.overlay.deploy.core.Sharing;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.overlay.files.release.store.ShadowedFiles;
import dev.banyan.overlay.files.release.store.SharedPaths;
import dev.banyan.overlay.files.release.store.SharedStorage;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.UnsharedFiles;
import dev.banyan.overlay.files.release.store.VersionLayout;
import dev.banyan.overlay.files.release.store.VersionMetadata;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Inspects, activates and deletes the stored versions of one deployed name in a receive directory. Blocking; thread-safe. */
public final class DeployedVersions {

    private static final Logger LOG = LoggerFactory.getLogger(DeployedVersions.class);

    private final ReceivedDirectories directories;
    private final Versions versions;
    private final FileOpener opener;
    private final Pruning pruning;

    public DeployedVersions(ReceivedDirectories directories, Path receiveDirectory, String name) {
        this.directories = directories;
        this.versions = directories.versions(receiveDirectory, name);
        this.opener = versions.opener();
        this.pruning = directories.pruning();
    }

    public static VersionId idOf(Content content) {
        return new VersionId(content.manifest(), content.digest());
    }

    static String supplyName(String name, Content content) {
        return ReceivedDirectories.supplyName(name, idOf(content));
    }

    /** Whether a transfer's header describes the supply of this version: its name, manifest, owners flag and size all agree. */
    public static boolean isSupplyHeaderFor(TransferHeader header, String name, Content content) {
        DirectoryHeader announced = TransferKind.Directory.of(header).directory();
        return header.fileName().equals(supplyName(name, content))
                && announced.version().equals(content.manifest())
                && announced.withOwners() == content.withOwners()
                && header.fileBytes() == content.streamBytes();
    }

    /** The link to the current version. */
    public Path path() {
        return versions.target();
    }

    public Optional<DeploymentFile> state() throws IOException {
        return DeploymentFile.read(versions.layout());
    }

    /** Infers the state from the symbolic link and the ledgers if its file is unreadable; otherwise {@code NONE}. */
    public Follower.Stored inferredState(String self, Environments followed) throws IOException {
        Optional<StoredVersion> current =
                DeploymentFile.isUnreadable(versions.layout()) ? versions.current() : Optional.empty();
        return current.map(version -> Follower.Stored.inferred(
                        self,
                        followed,
                        content -> idOf(content).equals(version.metadata().id())))
                .orElse(Follower.Stored.NONE);
    }

    /**
     * Stores the member's state. If nothing is installed, and there is either nothing else to record or no stored
     * version, deletes the state file instead.
     */
    public void storeState(DeploymentFile state) throws IOException {
        synchronized (versions.lock()) {
            VersionLayout layout = versions.layout();
            if (state.installed().isEmpty()
                    && ((!state.isInUse() && state.lineage().equals(Lineage.NONE))
                            || versions.all().isEmpty())) {
                if (!AtomicFile.at(layout.deploymentFile(), opener).delete()) {
                    return;
                }
            } else {
                Optional<List<Content>> pinnedBefore = state().map(DeploymentFile::pinned);
                layout.createVersionsDirectory();
                JsonFile.write(layout.deploymentFile(), state, opener);
                if (pinnedBefore.equals(Optional.of(state.pinned()))) {
                    return;
                }
            }
        }
        pruning.schedule(versions);
    }

    /** Whether there is a copy that is not known to be modified. */
    public boolean hasUnmodifiedCopy(VersionId id) throws IOException {
        return versions.bestCopy(id)
                .filter(version -> version.modification().isEmpty())
                .isPresent();
    }

    /**
     * Reads the copies of a version until one proves intact, and records their modifications on disk. Returns a
     * modification only if it cannot be recorded; any failure to record a result ends the verification.
     */
    public Optional<String> verify(VersionId id) throws IOException {
        Set<Integer> checkedCopyNumbers = new HashSet<>();
        for (Optional<StoredVersion> next = versions.bestCopy(id);
                next.isPresent() && checkedCopyNumbers.add(next.get().number());
                next = versions.bestCopy(id)) {
            Optional<String> damage = Integrity.findDamage(next.get(), opener);
            try {
                next.get().recordModification(damage);
            } catch (IOException e) {
                LOG.warn("cannot record the condition of {}: {}", next.get().directory(), e.toString());
                return damage;
            }
        }
        return Optional.empty();
    }

    /**
     * Reports whether a version is present, intact and current.
     *
     * @param hasHook whether the member has a hook; if so, the current version is reported as {@link Inspection#sent}
     *     only if its hook has succeeded
     */
    public Inspection inspect(Content content, boolean verify, boolean hasHook) throws IOException {
        VersionId id = idOf(content);
        versions.requireNameUsable();

        Optional<String> unsavedModification = verify ? verify(id) : Optional.empty();
        Optional<StoredVersion> best = versions.bestCopy(id);
        if (best.filter(copy -> copy.modification().isEmpty()).isEmpty()
                && versions.computeMissingContentIds(id.manifest())) {
            return inspect(content, verify, hasHook);
        }
        Optional<StoredVersion> current = versions.current();
        for (String shared : content.shared()) {
            new SharedStorage(path(), opener).requireShareable(shared, current);
        }
        Optional<Content> sent = Optional.empty();
        if (current.isPresent()
                && (!hasHook
                        || versions.history()
                                .goodNumbers()
                                .contains(current.get().number()))) {
            sent = Optional.of(contentOf(current.get(), content));
        }
        if (best.isEmpty()) {
            return new Inspection(Inspection.Presence.MISSING, false, "", sent);
        }
        Optional<String> modification = best.get().modification().or(() -> unsavedModification);
        boolean isCurrent =
                current.map(StoredVersion::number).equals(Optional.of(best.get().number()))
                        && new SharedPaths(best.get().directory()).areLinked(content.shared());
        return new Inspection(
                modification.isEmpty() ? Inspection.Presence.INTACT : Inspection.Presence.MODIFIED,
                isCurrent,
                modification.orElse(""),
                sent);
    }

    /**
     * Describes a stored version. If it has the same ID as {@code deployed}, the {@code withOwners} flag is taken from
     * {@code deployed}, because this member may have stored the version without owners.
     */
    private static Content contentOf(StoredVersion version, Content deployed) throws IOException {
        VersionMetadata metadata = version.metadata();
        Path linked = version.linkTarget();
        return new Content(
                metadata.version(),
                metadata.content(),
                Files.size(Versions.manifestIn(version.directory())) + metadata.contentBytes(),
                metadata.id().equals(idOf(deployed)) ? deployed.withOwners() : metadata.withOwners(),
                linked.equals(version.files()) ? "" : String.valueOf(linked.getFileName()),
                new SharedPaths(version.directory()).linkedPaths());
    }

    /**
     * Links the shared paths of a stored version, and makes it current. Idempotent.
     *
     * @param activation identifies the activation in the history of the name
     * @return the directory or file to which the name points
     */
    public Path activate(Content content, Intent intent, String activation) throws IOException {
        StoredVersion version = requireStored(content);
        // Not under the lock, because shared storage may have to be copied.
        linkSharedPaths(version, content, intent);
        return activate(version, intent.strategy().keepVersions(), activation);
    }

    /** Makes a version current. Its shared paths, if it has any, must already be linked. */
    public Path activate(StoredVersion version, int keepVersions, String activation) throws IOException {
        synchronized (versions.lock()) {
            VersionHistory history = versions.history();
            // Give the version a later timestamp than every release and rollback so far, so that none of those is
            // applied again after the deployment has been removed.
            VersionMetadata deployed = version.metadata()
                    .asDeployed(keepVersions, history.applied().millis() + 1);
            VersionHistory next = history.withRelease(
                    deployed.asVersion(version.number(), pruning.clock().millis())
                            .withReleaseStamp(new ReleaseStamp(deployed.sentMillis(), activation)));
            versions.activate(version, next);
            recordActivation(
                    version, deployed.withIds(deployed.content(), next.current().flatMap(VersionCopy::replaced)));
        }
        pruning.schedule(versions);
        return version.linkTarget();
    }

    /** The version that the name points to. */
    public Optional<StoredVersion> current() throws IOException {
        return versions.current();
    }

    /** Protects a stored version from eviction for a grace period, which leaves time to pin it. */
    void protectFromEviction(Content content) throws IOException {
        versions.findAndReserve(idOf(content));
    }

    /** A note on the files that an application has left in a replaced version; empty if none. */
    public String unsharedFilesNote(StoredVersion replaced) {
        try {
            if (versions.current()
                    .filter(now -> now.number() == replaced.number())
                    .isPresent()) {
                return "";
            }
            return UnsharedFiles.describe(replaced, pruning.discardedNames(), opener)
                    .map(names -> "files written outside the shared paths stay in the previous version, and move to "
                            + path().getFileName() + ".shared/.unshared when it is pruned: " + names)
                    .orElse("");
        } catch (IOException e) {
            LOG.debug("cannot compare {} with its manifest", replaced.directory(), e);
            return "";
        }
    }

    /** A note on the current version's new or changed files that its shared paths hide; empty if none. */
    public String hiddenFilesNote(Optional<StoredVersion> replaced) {
        try {
            Optional<StoredVersion> current = versions.current();
            return (current.isEmpty() ? Optional.<String>empty() : ShadowedFiles.describe(current.get(), replaced))
                    .map(names ->
                            "this version's changes to " + names + " have no effect, because " + path().getFileName()
                                    + ".shared takes precedence; update the files there, or use --unshare")
                    .orElse("");
        } catch (IOException e) {
            LOG.warn("cannot compare the shared paths of {} with its files: {}", path(), e.toString());
            return "";
        }
    }

    public Path directoryOf(Content content) throws IOException {
        return requireStored(content).files();
    }

    /** See {@link ReceivedDirectories#ownersRefusal}. */
    public Optional<String> ownersRefusal(Content content) {
        return directories.ownersRefusal(content.withOwners());
    }

    /** Makes a stored version usable without making it current, and returns its directory or file. */
    public Path prepare(Content content, Intent intent) throws IOException {
        StoredVersion version = requireStored(content);
        if (versions.current()
                .filter(current -> current.number() == version.number())
                .isEmpty()) {
            new SharedPaths(version.directory())
                    .linkProvisionally(
                            new SharedStorage(path(), opener),
                            sharedPaths(version, content, intent),
                            versions.current());
            version.setLinkTarget(content.file());
        }
        return version.linkTarget();
    }

    private StoredVersion requireStored(Content content) throws IOException {
        return versions.bestCopy(idOf(content))
                .orElseThrow(() -> new StoreException(
                        StoreException.Kind.IO,
                        "version " + idOf(content).shortText() + " of " + path() + " has been deleted"));
    }

    /**
     * Returns the version's own shared paths, plus those of the running version. The latter must stay shared even if
     * this version does not list them, which can happen if it is older or comes from another deployer.
     */
    private List<String> sharedPaths(StoredVersion version, Content content, Intent intent) throws IOException {
        if (!content.file().isEmpty()) {
            return List.of();
        }
        // Find the running version through the symbolic link, because its metadata may be damaged.
        Optional<Path> running = StoredName.linkedVersion(path());
        List<String> inherited = new ArrayList<>(Sharing.minus(
                running.isEmpty() ? List.of() : new SharedPaths(running.get()).linkedPaths(),
                intent.sharing().unshared()));
        if (isRevert(content, intent)) {
            inherited.addAll(new SharedPaths(version.directory()).linkedPaths());
            inherited.addAll(
                    intent.kind() == Intent.Kind.ROLLBACK ? intent.sharing().shared() : List.of());
            inherited.removeIf(path -> !canLinkSharedPath(version, path));
        }
        Sharing all = Sharing.NONE.share(content.shared());
        for (String path : inherited) {
            all = all.share(List.of(path));
        }
        return all.shared();
    }

    private static boolean isRevert(Content content, Intent intent) {
        return intent.kind() != Intent.Kind.DEPLOY || !intent.desired().equals(content);
    }

    private static boolean canLinkSharedPath(StoredVersion version, String path) {
        try {
            SharedPaths.requireDirectoryParents(version.files(), List.of(path));
            return true;
        } catch (StoreException e) {
            LOG.warn("{} runs without a path that later versions share: {}", version.directory(), e.getMessage());
            return false;
        }
    }

    private void linkSharedPaths(StoredVersion version, Content content, Intent intent) throws IOException {
        SharedPaths paths = new SharedPaths(version.directory());
        SharedStorage storage = new SharedStorage(path(), opener);
        List<String> allPaths = sharedPaths(version, content, intent);
        List<String> ownPaths =
                Sharing.NONE.share(paths.linkedPaths()).share(content.shared()).shared();
        try {
            paths.link(storage, allPaths, versions.current());
        } catch (IOException e) {
            if (!isRevert(content, intent) || allPaths.equals(ownPaths)) {
                throw e;
            }
            // A rollback must work on a full disk. The next deployment links the paths again, and merges their data.
            LOG.warn(
                    "cannot link {} into {}: {}", Sharing.minus(allPaths, ownPaths), version.directory(), e.toString());
            paths.link(storage, ownPaths, versions.current());
        }
        version.setLinkTarget(content.file());
    }

    /** Rewrites the version's metadata. A failure is only logged, because a rollback must work on a full disk. */
    private void recordActivation(StoredVersion version, VersionMetadata metadata) {
        try {
            versions.rewriteMetadata(version, metadata);
        } catch (IOException e) {
            LOG.warn("cannot record the activation of {}: {}", version.directory(), e.toString());
        }
    }

    /** Opens a version to send; recipients verify it. Empty if no copy is unmodified. The caller closes the content. */
    public Optional<SentDirectory> open(VersionId id, boolean withOwners) throws IOException {
        StoredVersion version = versions.bestCopy(id)
                .filter(best -> best.modification().isEmpty())
                .orElse(null);
        if (version == null) {
            return Optional.empty();
        }
        DirectoryContent content = version.openIgnoringTimes(opener);
        DirectoryHeader header = DirectoryHeader.of(
                id.manifest(), content.manifestBytes(), version.metadata().keepVersions(), withOwners);
        return Optional.of(new SentDirectory(content, header, List.of(), Optional.empty()));
    }

    /** Deletes the name and its versions, but not the shared paths. Does nothing if a version is current, unless {@code evenIfCurrent} is set. */
    public void delete(boolean evenIfCurrent) throws IOException {
        if (evenIfCurrent || versions.current().isEmpty()) {
            versions.deleteAll(pruning.discardedNames());
        }
    }
}
