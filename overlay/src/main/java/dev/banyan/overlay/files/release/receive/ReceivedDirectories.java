package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.OwnerApplier;
import dev.banyan.overlay.files.release.scan.DirectoryScan;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.VersionLayout;
import dev.banyan.overlay.files.release.store.VersionMetadata;
import dev.banyan.overlay.files.release.store.Versions;
import dev.banyan.overlay.files.signing.ReleaseSignature;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the directories that a node receives as {@link Versions}, and applies releases and rollbacks to them. Blocking; any thread. */
public final class ReceivedDirectories implements DirectoryStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedDirectories.class);
    /** The number of characters that a message shows of an overlong name. */
    private static final int SHOWN_NAME_CHARS = 40;
    /** The longest name that common file systems accept. */
    private static final int NAME_BYTES_MAX = 255;
    /**
     * The number of version ID digits in a {@link #supplyName}. It keeps a supply name no longer than the name of the
     * hidden versions directory, which {@link #requireNameFits} checks against the length limit.
     */
    private static final int SUPPLY_DIGITS = 9;

    private final boolean ownersAllowed;
    private final FileOpener opener;
    private final Pruning pruning;
    private final DiskBudget budget;
    private final Reservations reservations;
    private final Activation.Listener listener;
    private final Optional<Path> verifiedOciLayout;

    /** @param ownersAllowed whether the operator lets senders choose the owners of files */
    public ReceivedDirectories(boolean ownersAllowed, FileOpener opener, Pruning pruning, DiskBudget budget) {
        this(ownersAllowed, opener, pruning, budget, new Reservations(), _ -> {}, Optional.empty());
    }

    private ReceivedDirectories(
            boolean ownersAllowed,
            FileOpener opener,
            Pruning pruning,
            DiskBudget budget,
            Reservations reservations,
            Activation.Listener listener,
            Optional<Path> verifiedOciLayout) {
        this.ownersAllowed = ownersAllowed && OwnerApplier.canPreserve();
        this.opener = opener;
        this.budget = budget;
        this.pruning = pruning;
        this.reservations = reservations;
        this.listener = listener;
        this.verifiedOciLayout = verifiedOciLayout;
    }

    /** Returns a copy of this store for one transfer, which calls the given listener before it activates a version. */
    public ReceivedDirectories withActivationListener(Activation.Listener activationListener) {
        return new ReceivedDirectories(
                ownersAllowed, opener, pruning, budget, reservations, activationListener, verifiedOciLayout);
    }

    /**
     * Returns a copy of this store that takes the blobs of an image from a local OCI layout. The blobs are hard-linked without being
     * read, so they must match their digests, and must never be written again.
     */
    public ReceivedDirectories withBlobsLinkedFrom(Path layout) {
        return new ReceivedDirectories(
                ownersAllowed, opener, pruning, budget, reservations, listener, Optional.of(layout));
    }

    /** The reason why this node refuses a version that was sent with its files' owners; empty if it accepts the version. */
    public Optional<String> ownersRefusal(boolean withOwners) {
        return withOwners && !ownersAllowed
                ? Optional.of(
                        "--owner needs a node that runs as root with banyan.bulk.receive-owners = on; set that, or omit --owner")
                : Optional.empty();
    }

    public DiskBudget budget() {
        return budget;
    }

    public Reservations reservations() {
        return reservations;
    }

    /**
     * The file name of a {@link TransferKind.Supply}. It must differ from the directory's name, or the supply would
     * supersede a release of that directory.
     */
    public static String supplyName(String name, VersionId version) {
        return supplyName(name, version.text());
    }

    /** As {@link #supplyName(String, VersionId)}, for a {@link VersionId#text}. */
    public static String supplyName(String name, String version) {
        return name + "@" + version.substring(0, SUPPLY_DIGITS);
    }

    public Versions versions(Path receiveDirectory, String name) {
        return new Versions(receiveDirectory.resolve(TransferHeader.requireFileName(name)), opener);
    }

    /** Returns the pruner of surplus versions. Callers schedule it after changing the {@link #versions} of a name. */
    public Pruning pruning() {
        return pruning;
    }

    @Override
    public Path unversionedPath(Path target, TransferHeader header) {
        String name = header.fileName();
        int end = name.length() - SUPPLY_DIGITS - 1;
        return header.kind().isSupply() && end > 0 && name.charAt(end) == '@'
                ? target.resolveSibling(name.substring(0, end))
                : target;
    }

    @Override
    public String describe(TransferHeader header) {
        String name = header.fileName();
        return header.kind().isSupply()
                ? StoredImages.readableName(name.substring(0, Math.max(0, name.length() - SUPPLY_DIGITS - 1)))
                : name;
    }

    private VersionActivator activator(Path target, TransferHeader header) throws StoreException {
        Path name = unversionedPath(target, header);
        if (header.kind().isSupply() && name.equals(target)) {
            throw StoreException.nameRefused(header.fileName() + " does not name a version of a directory");
        }
        return new VersionActivator(new Versions(name, opener), header, listener, pruning.clock());
    }

    private static boolean isRelease(TransferHeader header) {
        return !header.kind().isRollback() && !header.kind().isSupply();
    }

    @Override
    public void checkReceivable(Path target, TransferHeader header) throws StoreException {
        DirectoryHeader directory = TransferKind.Directory.of(header).directory();
        int format = directory.format();
        if (format != DirectoryHeader.FORMAT) {
            throw StoreException.nameRefused("cannot receive the directory " + header.fileName()
                    + ": it was sent in the newer format " + format + "; upgrade Banyan on this node");
        }
        try {
            VersionActivator activator = activator(target, header);
            Versions versions = activator.versions();
            requireNameFits(versions.target());
            versions.requireNameUsable();
            boolean isRepeat = activator.isRepeat(versions.history());
            if (header.kind().isRollback()) {
                activator.requireRollbackTarget();
            } else if (isRelease(header)) {
                if (isRepeat && isCurrentVersionDamaged(versions)) {
                    throw activator.reportRepeatAndRefuse();
                }
                Optional<String> refusal = ownersRefusal(directory.withOwners() && !isRepeat);
                if (refusal.isPresent()) {
                    throw StoreException.nameRefused(refusal.get());
                }
            }
        } catch (IOException e) {
            throw StoreException.of("inspect", target, e);
        }
    }

    private boolean isCurrentVersionDamaged(Versions versions) throws IOException {
        return versions.current()
                .flatMap(current -> Integrity.findDamage(current, opener))
                .isPresent();
    }

    /** Fails if the name of the target's versions directory, which is longer than the target's own, would exceed the length limit. */
    private static void requireNameFits(Path target) throws StoreException {
        String name = String.valueOf(target.getFileName());
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        String versions =
                String.valueOf(StoredName.hiddenVersionsDirectory(target).getFileName());
        int bytesMax = bytes + NAME_BYTES_MAX - versions.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > bytesMax) {
            throw StoreException.nameRefused(
                    "cannot receive the directory " + name.substring(0, Math.min(name.length(), SHOWN_NAME_CHARS))
                            + "...: its name has " + bytes + " bytes, the maximum is " + bytesMax
                            + "; send it under a shorter name");
        }
    }

    @Override
    public Optional<SourceContent> openIncomingVersion(Path target, TransferHeader header) {
        try {
            return isRelease(header) ? openStoredCopy(activator(target, header)) : Optional.empty();
        } catch (IOException e) {
            LOG.info("cannot compare {} with the incoming {}: {}", target, header.fileName(), e.toString());
            return Optional.empty();
        }
    }

    private Optional<SourceContent> openStoredCopy(VersionActivator activator) throws IOException {
        DirectoryHeader directory =
                TransferKind.Directory.of(activator.header()).directory();
        Versions versions = activator.versions();
        Optional<StoredVersion> known = versions.findAndReserve(new VersionId(directory.version(), ""));
        // A modified stored copy (one with added files, for example) is reused only if this release was applied before.
        if (known.isEmpty() || !(activator.isRepeat(versions.history()) || isUnmodified(known.get(), directory))) {
            return Optional.empty();
        }
        return Optional.of(known.get().open(opener, () -> {
            activator.activateStoredCopy(known.get());
            pruning.schedule(versions);
        }));
    }

    @Override
    public Optional<SourceContent> openCurrentVersion(Path target) throws IOException {
        Versions versions = new Versions(target, opener);
        Optional<StoredVersion> current = versions.current();
        try {
            return current.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            versions.holdsImages()
                                    ? current.get().openIgnoringTimes(opener)
                                    : current.get().open(opener));
        } catch (IOException e) {
            Path manifest = Versions.manifestIn(current.orElseThrow().directory());
            LOG.warn("cannot reuse the current version of {}: cannot read {}: {}", target, manifest, e.getMessage());
            return Optional.empty();
        }
    }

    /** Whether the version's names, modes, times and links still match the manifest. */
    private static boolean isUnmodified(StoredVersion version, DirectoryHeader release) throws IOException {
        try (FileChannel manifest = Scratch.open(version.directory(), "check", "")) {
            return DirectoryScan.of(version.files(), DirectoryScan.Selection.ALL, release.withOwners(), manifest)
                    .version()
                    .equals(release.version());
        }
    }

    @Override
    public DirectoryCopy receive(Path target, TransferHeader header, Path tree, FileChannel stream, BitSet storedChunks)
            throws IOException {
        VersionActivator activator = activator(target, header);
        if (header.kind().isRollback()) {
            return new RollbackCopy(activator, () -> pruning.schedule(activator.versions()));
        }
        FileAdoption adoption = new FileAdoption(header, activator.versions(), budget.index(), verifiedOciLayout);
        IncomingDirectory.Committer committer = (holder, index, withOwners, content) -> {
            VersionMetadata metadata = VersionMetadata.of(header, content, index.entryCount(), withOwners);
            StoredVersion version = isRelease(header)
                    ? activator.storeAndActivate(holder, metadata)
                    : activator.store(holder, metadata);
            pruning.schedule(activator.versions());
            return DirectoryContent.ofValidated(
                            version.files(), version.openManifest(opener), index, metadata.contentBytes(), opener)
                    .withLocator(
                            () -> version.files()::resolve,
                            !activator.versions().holdsImages());
        };
        SpaceClaim overhead = budget.claim(tree, describe(header));
        return new IncomingDirectory(
                header, tree, stream, storedChunks, ownersAllowed, committer, opener, adoption, overhead);
    }

    /** Applies a rollback at the node that sends it, which does not receive its own transfer. */
    public void rollBack(Path receiveDirectory, TransferHeader rollback) throws IOException {
        VersionActivator activator = activator(receiveDirectory.resolve(rollback.fileName()), rollback);
        activator.rollBack();
        pruning.schedule(activator.versions());
    }

    /** Whether this member must download the version of a rollback before it can apply the rollback. */
    public boolean needsSupply(Path receiveDirectory, TransferHeader rollback, String member) throws IOException {
        VersionActivator activator = activator(receiveDirectory.resolve(rollback.fileName()), rollback);
        activator.versions().requireNameUsable();
        VersionHistory history = activator.versions().history();
        boolean isOffered = TransferKind.Rollback.of(rollback)
                .target()
                .isOfferedTo(member, history.current().isPresent());
        return isOffered
                && FileLinks.system().canLink(receiveDirectory)
                && history.judge(rollback.stamp()) == VersionHistory.Verdict.APPLY
                && activator.findRollbackTarget().isEmpty();
    }

    /** Opens a stored version as a {@link TransferKind.Supply}; empty if this member does not have it. The caller closes the content. */
    public Optional<SentDirectory> openSupply(Path receiveDirectory, String name, VersionId id) throws IOException {
        Optional<StoredVersion> found = versions(receiveDirectory, name).findAndReserve(id);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        VersionMetadata metadata = found.get().metadata();
        DirectoryContent content = found.get().open(opener);
        DirectoryHeader header = DirectoryHeader.of(
                metadata.version(), content.manifestBytes(), metadata.keepVersions(), metadata.withOwners());
        return Optional.of(new SentDirectory(
                content, header, List.of(), ReleaseSignature.read(found.get().files())));
    }

    /** The clock reading of the last release or rollback of a name that took effect here; 0 if there is none. */
    public long lastAppliedStampMillis(Path receiveDirectory, String name) throws IOException {
        return versions(receiveDirectory, name).history().applied().millis();
    }

    /**
     * Records that the hook succeeded for a version, which is then not pruned until the hook succeeds for another version.
     *
     * @param version the version ID that the hook was given, in 64 hexadecimal digits
     */
    public void recordHookSuccess(Path target, String version) {
        try {
            new Versions(target, opener).recordHookSuccess(version);
        } catch (IOException e) {
            LOG.warn("cannot record that the hook for {} succeeded: {}", target, e.toString());
        }
    }

    /** Prunes every name, and computes the missing content IDs of versions that share a manifest. Call at startup. */
    public void pruneAndIdentifyAll(Path receiveDirectory) {
        try {
            for (String name : VersionLayout.names(receiveDirectory)) {
                Versions versions = new Versions(receiveDirectory.resolve(name), opener);
                pruning.runNowAndLater(versions);
                List<String> manifests = versions.all().stream()
                        .map(version -> version.metadata().version())
                        .toList();
                for (String manifest : manifests) {
                    if (manifests.indexOf(manifest) != manifests.lastIndexOf(manifest)) {
                        versions.computeMissingContentIds(manifest);
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the versions in {}: {}", receiveDirectory, e.toString());
        }
    }
}
