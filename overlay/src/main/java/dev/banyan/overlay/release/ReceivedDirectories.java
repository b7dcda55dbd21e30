package dev.banyan.overlay.release;

import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.bulk.disk.DirectoryStore;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.bulk.disk.StoredName;
import dev.banyan.overlay.bulk.transfer.Release;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.release.core.History;
import dev.banyan.overlay.release.core.VersionId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories that a node receives, with their {@link Versions}. Blocking; any thread. */
public final class ReceivedDirectories implements DirectoryStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedDirectories.class);
    /** Of a name that is too long, in characters. */
    private static final int SHOWN_NAME = 40;
    /** Longest name that common file systems take. */
    private static final int NAME_BYTES_MAX = 255;
    /** With the separator as long as the suffix of the hidden versions directory, so every valid name has room for it. */
    private static final int SUPPLY_DIGITS = 9;

    private final boolean ownersAllowed;
    private final FileOpener opener;
    private final InstantSource clock;
    private final Pruning pruning;
    private final Activation.Listener listener;

    /**
     * @param ownersAllowed whether the operator lets senders say whom files belong to
     * @param clock wall clock, as that of the file system
     * @param disk prunes previous versions; may refuse
     */
    public ReceivedDirectories(boolean ownersAllowed, FileOpener opener, InstantSource clock, Executor disk) {
        this(ownersAllowed, opener, clock, new Pruning(clock, disk), activation -> {});
    }

    private ReceivedDirectories(
            boolean ownersAllowed,
            FileOpener opener,
            InstantSource clock,
            Pruning pruning,
            Activation.Listener listener) {
        this.ownersAllowed = ownersAllowed;
        this.opener = opener;
        this.clock = clock;
        this.pruning = pruning;
        this.listener = listener;
    }

    /** The same directories for one transfer, whose listener is told before the name changes. */
    public ReceivedDirectories reportingTo(Activation.Listener other) {
        return new ReceivedDirectories(ownersAllowed, opener, clock, pruning, other);
    }

    /** The file name of a {@link Release#supply}. It differs from the directory's, so that it ends no transfer of that name. */
    public static String supplyName(String name, VersionId version) {
        return name + "@" + version.text().substring(0, SUPPLY_DIGITS);
    }

    private Activations activations(Path target, TransferHeader header) throws StoreException {
        Path directory = target;
        if (header.release().orElseThrow().isSupply()) {
            String name = header.fileName();
            int end = name.length() - SUPPLY_DIGITS - 1;
            if (end < 1 || name.charAt(end) != '@') {
                throw new StoreException(Kind.NAME_REFUSED, name + " does not name a version of a directory");
            }
            directory = target.resolveSibling(name.substring(0, end));
        }
        return new Activations(new Versions(directory, opener), header, listener, opener, clock);
    }

    @Override
    public void require(Path target, TransferHeader header) throws StoreException {
        Release release = header.release().orElseThrow();
        if (release.format() != Release.FORMAT && !release.isSupply()) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive the directory " + header.fileName() + ": it was sent in the newer format "
                            + release.format() + "; upgrade Banyan on this node");
        }
        try {
            Activations activations = activations(target, header);
            Versions versions = activations.versions();
            requireLength(versions.target());
            versions.requireName();
            boolean isRepeat = activations.isRepeat(versions.history());
            if (release.isReturn()) {
                activations.requireTarget();
            } else if (isRepeat && isDamaged(versions)) {
                throw activations.repeated();
            }
        } catch (IOException e) {
            throw StoreException.of("inspect", target, e);
        }
    }

    private boolean isDamaged(Versions versions) throws IOException {
        return versions.current()
                .flatMap(current -> Integrity.damage(current, opener))
                .isPresent();
    }

    /** The name of the directory with the versions is longer. */
    private static void requireLength(Path target) throws StoreException {
        String name = String.valueOf(target.getFileName());
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        String versions = String.valueOf(StoredName.hiddenVersions(target).getFileName());
        int most = bytes + NAME_BYTES_MAX - versions.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > most) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive the directory " + name.substring(0, Math.min(name.length(), SHOWN_NAME))
                            + "...: its name has " + bytes + " bytes, the maximum is " + most
                            + "; send it under a shorter name");
        }
    }

    @Override
    public Optional<SourceContent> standing(Path target, TransferHeader header) {
        Release release = header.release().orElseThrow();
        if (release.isReturn() || release.isSupply()) {
            return Optional.empty();
        }
        try {
            Activations activations = activations(target, header);
            Versions versions = activations.versions();
            Optional<StoredVersion> known = versions.take(new VersionId(release.version(), ""));
            // Files that the application has added are a reason for a fresh copy only if somebody sends it anew.
            if (known.isEmpty() || !activations.isRepeat(versions.history()) && !isAsItCame(known.get(), release)) {
                return Optional.empty();
            }
            return Optional.of(known.get().open(opener, () -> {
                activations.releaseAgain(known.get());
                pruning.schedule(versions);
            }));
        } catch (IOException e) {
            LOG.info("cannot compare {} with the incoming {}: {}", target, header.fileName(), e.toString());
            return Optional.empty();
        }
    }

    @Override
    public Optional<SourceContent> former(Path target) throws IOException {
        Optional<StoredVersion> current = new Versions(target, opener).current();
        return current.isEmpty() ? Optional.empty() : Optional.of(current.get().open(opener));
    }

    @Override
    public StoreException diskFull(Path target, long neededBytes, StoreException failure) {
        try {
            return pruning.describeSurplus(new Versions(target, opener))
                    .map(surplus -> new StoreException(
                            Kind.DISK_FULL, "disk full: " + neededBytes + " bytes are needed; " + surplus, failure))
                    .orElse(failure);
        } catch (IOException e) {
            failure.addSuppressed(e);
            return failure;
        }
    }

    /** Whether nobody has changed names, modes, times or links in it. */
    private static boolean isAsItCame(StoredVersion version, Release release) throws IOException {
        Path file = Files.createTempFile(version.directory(), "check", "");
        try (FileChannel table = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            return DirectoryScan.of(version.files(), DirectoryScan.Selection.ALL, release.withOwners(), table)
                    .version()
                    .equals(release.version());
        }
    }

    @Override
    public DirectoryCopy receive(Path target, TransferHeader header, Path tree, FileChannel stream, BitSet there)
            throws IOException {
        Activations activations = activations(target, header);
        if (header.release().orElseThrow().isReturn()) {
            return new RollbackCopy(activations, () -> pruning.schedule(activations.versions()));
        }
        return new IdentifiedCopy(
                header,
                landing -> new IncomingDirectory(header, tree, stream, there, ownersAllowed, landing, opener),
                (holder, index, withOwners, content) -> land(
                        activations, holder, index, VersionMetadata.of(header, content, index.entries(), withOwners)));
    }

    private ChunkFile land(Activations activations, Path holder, ManifestIndex index, VersionMetadata about)
            throws IOException {
        StoredVersion version = activations.release(holder, about);
        pruning.schedule(activations.versions());
        return DirectoryContent.arrived(
                version.files(), version.openTable(opener), index, about.contentBytes(), opener);
    }

    /** Applies a rollback at the node that sends it, which does not receive its own transfer. */
    public void rollBack(Path receiveDirectory, TransferHeader rollback) throws IOException {
        Activations activations = activations(receiveDirectory.resolve(rollback.fileName()), rollback);
        activations.rollBack();
        pruning.schedule(activations.versions());
    }

    /** Whether this member must download the version of a rollback before it can follow. */
    public boolean needsSupply(Path receiveDirectory, TransferHeader rollback, String member) throws IOException {
        Activations activations = activations(receiveDirectory.resolve(rollback.fileName()), rollback);
        activations.versions().requireName();
        History history = activations.versions().history();
        boolean isOffered = rollback.release()
                .flatMap(Release::rollbackTarget)
                .filter(target -> target.isOfferedTo(member, history.current().isPresent()))
                .isPresent();
        return isOffered
                && history.judge(rollback.stamp()) == History.Verdict.APPLY
                && activations.findTarget().isEmpty();
    }

    /** Opens a stored version as a {@link Release#supply}; empty if this member does not have it. The caller closes the content. */
    public Optional<SentDirectory> supply(Path receiveDirectory, String name, VersionId id) throws IOException {
        Optional<StoredVersion> found =
                new Versions(receiveDirectory.resolve(TransferHeader.requireFileName(name)), opener).take(id);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        VersionMetadata about = found.get().about();
        DirectoryContent content = found.get().open(opener);
        Release release =
                Release.supply(about.version(), content.tableBytes(), about.keepVersions(), about.withOwners());
        return Optional.of(new SentDirectory(content, release, List.of()));
    }

    /** The clock reading of the last release or rollback of a name that took effect here; 0 if there is none. */
    public long appliedMillis(Path receiveDirectory, String name) throws IOException {
        Path target = receiveDirectory.resolve(TransferHeader.requireFileName(name));
        return new Versions(target, opener).history().applied().millis();
    }

    /**
     * Protects a version from pruning until the hook succeeds for another one.
     *
     * @param version the 64 digits that the hook was given
     */
    public void hookSucceeded(Path target, String version) {
        try {
            new Versions(target, opener).hookSucceeded(version);
        } catch (IOException e) {
            LOG.warn("cannot record that the hook for {} succeeded: {}", target, e.toString());
        }
    }

    /** At the start of a node: prunes what is due, and tells apart versions that an older node stored under one ID. */
    public void sweepAll(Path receiveDirectory) {
        try {
            for (String name : VersionLayout.names(receiveDirectory)) {
                Versions versions = new Versions(receiveDirectory.resolve(name), opener);
                pruning.runNowAndLater(versions);
                List<String> manifests = versions.all().stream()
                        .map(version -> version.about().version())
                        .toList();
                for (String manifest : manifests) {
                    if (manifests.indexOf(manifest) != manifests.lastIndexOf(manifest)) {
                        versions.identify(manifest);
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the versions in {}: {}", receiveDirectory, e.toString());
        }
    }
}
