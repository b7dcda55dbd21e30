package dev.banyan.overlay.release;

import dev.banyan.overlay.bulk.store.ChunkFile;
import dev.banyan.overlay.bulk.store.Directories;
import dev.banyan.overlay.bulk.store.DirectoryCopy;
import dev.banyan.overlay.bulk.store.FileOpener;
import dev.banyan.overlay.bulk.store.Naming;
import dev.banyan.overlay.bulk.store.SourceContent;
import dev.banyan.overlay.bulk.store.StoreException;
import dev.banyan.overlay.bulk.store.StoreException.Kind;
import dev.banyan.overlay.bulk.store.StoredName;
import dev.banyan.overlay.bulk.transfer.Release;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories that a node receives, with their {@link Versions}. Blocking; any thread. */
public final class ReceivedDirectories implements Directories {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedDirectories.class);
    /** A former version is removed so much later than it may be. */
    private static final Duration SLACK = Duration.ofSeconds(5);
    /** Of the digits of a version, for people. */
    private static final int SHOWN_DIGITS = 12;
    /** Of a name that is too long, in characters. */
    private static final int SHOWN_NAME = 40;
    /** Longest name that common file systems take. */
    private static final int NAME_BYTES_MAX = 255;

    private final FileOpener opener;
    private final InstantSource clock;
    private final Executor disk;
    private final boolean ownersAllowed;

    /**
     * @param ownersAllowed whether the operator lets senders say whom files belong to
     * @param clock wall clock, as that of the file system
     * @param disk where former versions are removed later; may refuse
     */
    public ReceivedDirectories(boolean ownersAllowed, FileOpener opener, InstantSource clock, Executor disk) {
        this.ownersAllowed = ownersAllowed;
        this.opener = opener;
        this.clock = clock;
        this.disk = disk;
    }

    @Override
    public void require(Path target, TransferHeader header) throws StoreException {
        Release release = header.release().orElseThrow();
        if (release.format() != Release.FORMAT) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive the directory " + header.fileName() + ": a newer Banyan sends it in the format "
                            + release.format() + "; upgrade Banyan at this node");
        }
        try {
            requireLength(target, header.fileName());
            Versions versions = new Versions(target, opener);
            versions.requireName();
            if (release.isReturn()) {
                known(versions.find(release.version()), header.fileName(), release.version());
            }
        } catch (IOException e) {
            throw StoreException.of("look at", target, e);
        }
    }

    /** The name of the directory with the versions is longer. */
    private static void requireLength(Path target, String name) throws StoreException {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        String versions = String.valueOf(StoredName.versions(target).getFileName());
        int most = bytes + NAME_BYTES_MAX - versions.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > most) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive the directory " + name.substring(0, Math.min(name.length(), SHOWN_NAME))
                            + "...: its name has " + bytes + " bytes, at most " + most
                            + " are possible; send it under a shorter name");
        }
    }

    private static Versions.Version known(Optional<Versions.Version> found, String name, String version)
            throws StoreException {
        return found.orElseThrow(() -> new StoreException(
                Kind.NAME_REFUSED,
                "this member does not have version " + version.substring(0, SHOWN_DIGITS) + " of " + name
                        + "; send the directory again"));
    }

    /**
     * Goes back at the node that tells all others to.
     *
     * @param version all digits of it
     * @param sentMillis when that was ordered
     * @param naming hears of it before
     * @return why it could not, in sentences for people; nothing if it did, or if it has not received the directory
     */
    public static List<String> goBack(
            Path receiveDirectory, String name, String version, long sentMillis, Naming naming) {
        Path target = receiveDirectory.toAbsolutePath().normalize().resolve(name);
        Versions versions = new Versions(target, FileOpener.SYSTEM);
        try {
            if (versions.present().isPresent()) {
                Versions.Version former = known(versions.take(version), name, version);
                naming.about(target, former.files(), true);
                versions.goBack(former, sentMillis);
            }
            return List.of();
        } catch (IOException e) {
            LOG.warn("{} does not go back to version {}: {}", target, version, e.toString());
            return List.of("this node itself did not go back: " + e.getMessage());
        }
    }

    @Override
    public Optional<SourceContent> standing(Path target, TransferHeader header) {
        Release release = header.release().orElseThrow();
        if (release.isReturn()) {
            return Optional.empty();
        }
        Versions versions = new Versions(target, opener);
        long begun = Returns.count();
        try {
            Optional<Versions.Version> known = versions.take(release.version());
            if (known.isEmpty() || !isAsItCame(known.get(), release)) {
                return Optional.empty();
            }
            String before = versions.presentDigest();
            About about = about(
                    header,
                    known.get().about().entries(),
                    known.get().about().withOwners(),
                    before.equals(release.version()) ? known.get().about().before() : before);
            long contentBytes = header.fileBytes() - release.tableBytes();
            return Optional.of(TreeContent.of(known.get().files(), tableOf(known.get()), contentBytes, opener, () -> {
                versions.rewrite(known.get(), about);
                versions.present(known.get(), begun, release.sentAt());
                sweep(target);
            }));
        } catch (IOException e) {
            LOG.info("{} cannot be compared with the {} that is sent: {}", target, header.fileName(), e.toString());
            return Optional.empty();
        }
    }

    @Override
    public Optional<SourceContent> former(Path target) throws IOException {
        Optional<Versions.Version> present = new Versions(target, opener).present();
        if (present.isEmpty()) {
            return Optional.empty();
        }
        Versions.Version version = present.get();
        return Optional.of(TreeContent.of(
                version.files(), tableOf(version), version.about().contentBytes(), opener, () -> {}));
    }

    /** Whether nobody has changed names, modes, times or links in it. */
    private static boolean isAsItCame(Versions.Version version, Release release) throws IOException {
        Path file = Files.createTempFile(version.directory(), "check", "");
        try (FileChannel table = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            return TreeScan.of(version.files(), TreeScan.Selection.ALL, release.withOwners(), table)
                    .version()
                    .equals(release.version());
        }
    }

    private FileChannel tableOf(Versions.Version version) throws IOException {
        return opener.open(Versions.tableIn(version.directory()), Set.of(StandardOpenOption.READ));
    }

    private static About about(TransferHeader header, int entries, boolean withOwners, String before) {
        Release release = header.release().orElseThrow();
        return new About(
                About.FORMAT,
                release.version(),
                header.id().toString(),
                header.id().source(),
                header.fileBytes() - release.tableBytes(),
                entries,
                release.keepVersions(),
                withOwners,
                before);
    }

    @Override
    public DirectoryCopy receive(Path target, TransferHeader header, Path tree, FileChannel stream, BitSet there)
            throws IOException {
        Release release = header.release().orElseThrow();
        if (release.isReturn()) {
            Versions versions = new Versions(target, opener);
            Versions.Version known = known(versions.take(release.version()), header.fileName(), release.version());
            return new VersionReturn(versions, known, release.sentAt(), () -> sweep(target));
        }
        long begun = Returns.count();
        return new ArrivingTree(
                header,
                tree,
                stream,
                there,
                ownersAllowed,
                (holder, index, withOwners) -> land(target, header, holder, index, withOwners, begun),
                opener);
    }

    private ChunkFile land(
            Path target, TransferHeader header, Path holder, TreeIndex index, boolean withOwners, long begun)
            throws IOException {
        Versions versions = new Versions(target, opener);
        versions.requireName();
        Versions.Version version =
                versions.add(holder, about(header, index.entries(), withOwners, versions.presentDigest()));
        versions.present(version, begun, header.release().orElseThrow().sentAt());
        sweep(target);
        return TreeContent.arrived(
                version.files(), tableOf(version), index, version.about().contentBytes(), opener);
    }

    /** Removes what an earlier life of this node would have removed by now, and the rest when its time has come. */
    public void sweepAll(Path receiveDirectory) {
        try {
            Versions.names(receiveDirectory).forEach(name -> {
                Path target = receiveDirectory.toAbsolutePath().resolve(name);
                sweepNow(target);
                sweepLater(target);
            });
        } catch (IOException e) {
            LOG.warn("former versions of directories in {} take room still: {}", receiveDirectory, e.toString());
        }
    }

    /** Removes what is too old by now, and what is so later. A large version takes long, and a transfer must not wait for that. */
    private void sweep(Path target) {
        disk.execute(() -> sweepNow(target));
        sweepLater(target);
    }

    private void sweepLater(Path target) {
        long seconds = Versions.KEEP.plus(SLACK).toSeconds();
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, disk).execute(() -> sweepNow(target));
    }

    private void sweepNow(Path target) {
        try {
            new Versions(target, opener).sweep(clock.instant());
        } catch (IOException e) {
            LOG.warn("former versions of {} take room still: {}", target, e.toString());
        }
    }
}
