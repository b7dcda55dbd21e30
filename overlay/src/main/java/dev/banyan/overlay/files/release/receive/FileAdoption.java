package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.base.storage.Clones;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.VersionLayout;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts (reuses) local files that an incoming directory also contains. The blobs of an image are verified and
 * hard-linked. Other files are cloned (reflinked) or copied, because applications modify them; the caller must verify
 * their chunks. Blocking; one thread.
 *
 * @param versions the stored versions of the incoming directory
 * @param verifiedLayout a local OCI layout with trusted blobs; see {@link ReceivedDirectories#withBlobsLinkedFrom}
 */
record FileAdoption(
        TransferHeader header, Versions versions, ContentIndex contentIndex, Optional<Path> verifiedLayout) {
    private static final Logger LOG = LoggerFactory.getLogger(FileAdoption.class);

    /** A shorter file has few whole chunks, and is not worth a clone. */
    private static final long CLONE_BYTES_MIN = 64 * 1024;

    private static final int FILES_MAX = 10_000;

    /**
     * Files with equal lengths but different names are not matched if the length is a multiple of this number.
     * Different shards of a machine-learning model often have the same round length.
     */
    private static final int ROUND_LENGTH_UNIT_BYTES = 1024;

    /** The mode of every file of a pushed image, and therefore of every blob that may be linked: hard links share one mode. */
    private static final int BLOB_MODE = 0600;

    /**
     * A local file that may have the content of a manifest entry.
     *
     * @param position the offset of the entry's content in the directory's stream
     * @param isLink whether the file is a hard link to another file, and therefore must not be written
     */
    record LocalFile(ManifestEntry entry, long position, Path file, boolean isLink) {
        LocalFile withFile(Path other, boolean linked) {
            return new LocalFile(entry, position, other, linked);
        }
    }

    /** Whether the content is a pushed image that this node has requested because a signed record names it. */
    private boolean isImage() {
        return header.kind().isSupply()
                && StoredImages.isRepositoryName(
                        String.valueOf(versions.target().getFileName()))
                && !TransferKind.Directory.of(header).directory().withOwners();
    }

    private Path receiveDirectory() {
        return Objects.requireNonNull(versions.target().getParent());
    }

    /** Whether any file might be adopted, as far as is known without the manifest. */
    boolean mayFindFiles() throws IOException {
        if (!header.isWorthReusing() || isImage()) {
            return header.isWorthReusing();
        }
        String ownName = String.valueOf(versions.target().getFileName());
        return VersionLayout.names(receiveDirectory()).stream()
                .anyMatch(name -> !name.equals(ownName) || Clones.mayBeSupportedIn(receiveDirectory()));
    }

    /**
     * Links, clones or copies the reusable files into the new directory {@code staging}, and returns them.
     *
     * @param room reserves disk space for the copies; if it fails, nothing is copied
     */
    List<LocalFile> stage(ManifestIndex index, Path staging, DirectoryCopy.SpaceReservation room) throws IOException {
        Files.createDirectory(staging);
        List<LocalFile> found = find(index);
        List<LocalFile> staged = new ArrayList<>();
        if (isImage()) {
            found.forEach(source -> link(source, staging).ifPresent(staged::add));
        } else if (Clones.mayBeSupportedIn(staging)) {
            staged.addAll(cloneAll(found, staging));
        }
        Set<Long> stagedPositions = staged.stream().map(LocalFile::position).collect(Collectors.toSet());
        // Files of this directory's own versions are not copied here: the delta transfer copies just their unchanged
        // parts.
        List<LocalFile> toCopy = found.stream()
                .filter(source ->
                        !stagedPositions.contains(source.position()) && (isImage() || !isInOwnVersions(source.file())))
                .toList();
        if (!toCopy.isEmpty() && tryReserve(toCopy, room)) {
            toCopy.forEach(source -> copy(source, staging).ifPresent(staged::add));
        }
        return staged;
    }

    /**
     * Reserves disk space for the copies. A failure only skips the copying. It does not fail the transfer, because a
     * resumed transfer needs less space.
     */
    private static boolean tryReserve(List<LocalFile> toCopy, DirectoryCopy.SpaceReservation room) {
        try {
            room.reserve(toCopy.stream()
                    .mapToLong(source -> source.entry().sizeBytes())
                    .sum());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean isInOwnVersions(Path file) {
        return file.startsWith(StoredName.versions(versions.target()))
                || file.startsWith(StoredName.hiddenVersionsDirectory(versions.target()));
    }

    private List<LocalFile> find(ManifestIndex index) throws IOException {
        long manifestBytes = TransferKind.Directory.of(header).directory().manifestBytes();
        Optional<StoredVersion> current = versions.current();
        boolean isImage = isImage();
        boolean canClone = Clones.mayBeSupportedIn(receiveDirectory());
        List<LocalFile> found = new ArrayList<>();
        List<LocalFile> unmatched = new ArrayList<>();
        for (ManifestReader entries = index.newReader();
                entries.hasNext() && found.size() + unmatched.size() < FILES_MAX; ) {
            ManifestEntry entry = entries.next();
            LocalFile wanted = new LocalFile(entry, manifestBytes + entries.contentOffset(), Path.of(""), false);
            if (isImage) {
                findVerifiedBlob(entry).ifPresent(file -> found.add(wanted.withFile(file, false)));
            } else if (entry.sizeBytes() >= (canClone ? CLONE_BYTES_MIN : ContentIndex.FILE_BYTES_MIN)) {
                Optional<Path> previous = current.map(version -> version.sentLocation(entry))
                        .filter(file -> hasLength(file, entry.sizeBytes()));
                if (previous.isPresent()) {
                    found.add(wanted.withFile(previous.get(), false));
                } else if (entry.sizeBytes() >= ContentIndex.FILE_BYTES_MIN) {
                    unmatched.add(wanted);
                }
            }
        }
        Map<Long, List<Path>> byLength = contentIndex.withLength(
                unmatched.stream().map(source -> source.entry().sizeBytes()).collect(Collectors.toSet()));
        for (LocalFile wanted : unmatched) {
            bestCandidate(wanted.entry(), byLength.getOrDefault(wanted.entry().sizeBytes(), List.of()))
                    .ifPresent(file -> found.add(wanted.withFile(file, false)));
        }
        return found;
    }

    private Optional<Path> findVerifiedBlob(ManifestEntry entry) {
        Optional<Path> verified = verifiedLayout.map(layout -> layout.resolve(entry.path()));
        return StoredImages.digestOf(entry)
                .filter(_ -> entry.mode() == BLOB_MODE && entry.sizeBytes() > 0)
                .flatMap(digest -> contentIndex.withDigest(digest, entry.sizeBytes()).stream()
                        .filter(file -> verified.map(verifiedFile -> hasSameBytes(verifiedFile, file))
                                .orElseGet(() -> ContentIndex.hasDigest(file, digest)))
                        .findFirst()
                        .or(() -> verified));
    }

    /** Compares two files. Reads nothing if they are hard links to one file, as with layers that a client did not upload again. */
    private static boolean hasSameBytes(Path verified, Path file) {
        try {
            return Files.mismatch(verified, file) < 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<Path> bestCandidate(ManifestEntry entry, List<Path> candidates) {
        Path name = RawNames.toPath(entry.path()).getFileName();
        return candidates.stream()
                .filter(file -> Objects.equals(file.getFileName(), name))
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(_ -> entry.sizeBytes() % ROUND_LENGTH_UNIT_BYTES != 0)
                        .findFirst());
    }

    private static boolean hasLength(Path file, long bytes) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && file.toFile().length() == bytes;
    }

    private static Optional<LocalFile> link(LocalFile source, Path staging) {
        try {
            return Optional.of(source.withFile(
                    FileLinks.createHard(staging.resolve("link-" + source.position()), source.file()), true));
        } catch (IOException e) {
            LOG.debug("cannot link {}", source.file(), e);
            return Optional.empty();
        }
    }

    private static Optional<LocalFile> copy(LocalFile source, Path staging) {
        Path copy = staging.resolve("copy-" + source.position());
        try {
            SparseOutputStream.copy(source.file(), copy);
            return Optional.of(source.withFile(copy, false))
                    .filter(_ -> hasLength(copy, source.entry().sizeBytes()));
        } catch (IOException e) {
            LOG.debug("cannot copy {}", source.file(), e);
            return Optional.empty();
        }
    }

    /** Files with the same name go to different directories, because {@link Clones#cloneInto} needs distinct names. */
    private static List<LocalFile> cloneAll(List<LocalFile> sources, Path staging) throws IOException {
        Map<Path, Integer> counts = new HashMap<>();
        Map<Integer, List<LocalFile>> rounds = new TreeMap<>();
        for (LocalFile source : sources) {
            rounds.computeIfAbsent(counts.merge(source.file().getFileName(), 1, Integer::sum), _ -> new ArrayList<>())
                    .add(source);
        }
        List<LocalFile> clones = new ArrayList<>();
        for (Map.Entry<Integer, List<LocalFile>> round : rounds.entrySet()) {
            Path directory = Files.createDirectory(staging.resolve("clones-" + round.getKey()));
            Clones.cloneInto(
                    directory, round.getValue().stream().map(LocalFile::file).toList());
            round.getValue().stream()
                    .map(source ->
                            source.withFile(directory.resolve(source.file().getFileName()), false))
                    .filter(clone -> hasLength(clone.file(), clone.entry().sizeBytes()))
                    .forEach(clones::add);
        }
        return clones;
    }
}
